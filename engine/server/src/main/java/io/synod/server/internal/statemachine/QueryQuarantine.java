package io.synod.server.internal.statemachine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.agrona.concurrent.NanoClock;

/**
 * Confines a runaway query to one node. A query is a runaway if it hangs or allocates a large part
 * of the heap. It cannot be interrupted, and it may silence its node. Its client then moves to the
 * next node and sends the query again, which would soon stop a majority.
 *
 * <p>A node therefore announces every slow query that it runs. No node then starts the same query,
 * or another query of the same client. Such queries wait at first, because most slow queries are
 * harmless. They are rejected if {@code callback.timeout.ms} has passed since the slow one began.
 *
 * <p>The quarantine ends if the slow query succeeds within that timeout. Otherwise it continues for
 * as long as the query has run, so that its node can catch up. If the node falls silent, only the
 * quarantine of a runaway remains. It lasts until a minute after the node has returned.
 *
 * <p>Clients and queries are identified by hashes, which are equal on all nodes.
 */
public final class QueryQuarantine {
  /** Sends this node's announcements to its peers. An announcement may be lost. */
  @FunctionalInterface
  public interface Announcer {
    /**
     * Announces a slow query, or its end.
     *
     * @param ageNs the time since the query began.
     * @param remainingNs for how much longer the quarantine lasts, or 0 if it has ended.
     * @param isRunaway whether the query is still running, and is a runaway.
     */
    void announce(long client, long query, long ageNs, long remainingNs, boolean isRunaway);
  }

  /** What happens to a query. */
  public enum Verdict {
    RUN,
    WAIT,
    REJECT
  }

  /** The text with which a query in quarantine is rejected. */
  public static final String REJECTION =
      "LIMIT: the query is in quarantine, because it or another query of this client has hung a"
          + " node or filled its heap; see the nodes' logs, and restart a node that hangs";

  /** For how long the announcement of a query holds that is merely slow. */
  private static final long SLOW_LEASE_NS = TimeUnit.SECONDS.toNanos(1);

  /** The same for a runaway. A full collection of a large heap can take this long. */
  private static final long RUNAWAY_LEASE_NS = TimeUnit.MINUTES.toNanos(1);

  private static final long ANNOUNCE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A query in quarantine. */
  private static final class Suspect {
    final int nodeId;
    final long client;
    final long query;
    final long startNs;
    long endNs;

    /** Whether the query is a runaway whose end has not been announced. */
    boolean isRunaway;

    Suspect(final int nodeId, final long client, final long query, final long startNs) {
      this.nodeId = nodeId;
      this.client = client;
      this.query = query;
      this.startNs = startNs;
    }
  }

  private final int nodeId;
  private final long timeoutNs;
  private final NanoClock clock;
  private final Announcer announcer;
  private final IntPredicate isVoterDown;
  private final List<Suspect> suspects = new ArrayList<>();

  // The call that is running, or that ran last.
  private long client;
  private long query;
  private boolean isChecking;

  /** This node's last slow query, or null if no peer can still have it in quarantine. */
  private Suspect own;

  private boolean isOwnRunning;
  private long announcedNs;

  /**
   * Creates an empty quarantine.
   *
   * @param timeoutNs {@code callback.timeout.ms}, in nanoseconds.
   * @param isVoterDown tells whether a node id belongs to a voter that is silent.
   */
  public QueryQuarantine(
      final int nodeId,
      final long timeoutNs,
      final NanoClock clock,
      final Announcer announcer,
      final IntPredicate isVoterDown) {
    this.nodeId = nodeId;
    this.timeoutNs = timeoutNs;
    this.clock = clock;
    this.announcer = announcer;
    this.isVoterDown = isVoterDown;
  }

  /** Handles a peer's announcement. */
  public void onAnnounced(
      final int from,
      final long ofClient,
      final long ofQuery,
      final long ageNs,
      final long remainingNs,
      final boolean isRunaway) {
    final long nowNs = clock.nanoTime();
    final Suspect suspect = new Suspect(from, ofClient, ofQuery, nowNs - ageNs);
    suspect.endNs = nowNs + remainingNs;
    suspect.isRunaway = isRunaway;
    impose(suspect);
  }

  /** Returns true if the running callback serves a query, as its throttle and authoriser do. */
  public boolean servesQuery(final Callback callback) {
    return callback == Callback.QUERY || isChecking;
  }

  /**
   * Reports that the running query is slow. The watchdog calls this repeatedly, while it has
   * borrowed the engine.
   */
  public void onSlowQuery(final long ageNs, final boolean isRunaway) {
    final long nowNs = clock.nanoTime();
    final boolean isNew = !isOwnRunning || own.query != query;
    if (isNew) {
      own = new Suspect(nodeId, client, query, nowNs - ageNs);
      isOwnRunning = true;
    }
    if (isNew || isRunaway != own.isRunaway || nowNs - announcedNs >= ANNOUNCE_INTERVAL_NS) {
      own.isRunaway = isRunaway;
      own.endNs = nowNs + (isRunaway ? RUNAWAY_LEASE_NS : SLOW_LEASE_NS);
      announce(nowNs);
    }
  }

  /**
   * Asks whether the throttle and the authoriser may check a query. They have a quarantine of their
   * own, because a query that waits for them holds up its client's commands. If the verdict is
   * {@link Verdict#RUN}, call {@link #endCheck} afterwards.
   */
  Verdict beginCheck(final long ofClient, final long ofQuery) {
    final Verdict verdict = begin(~ofClient, ~ofQuery);
    isChecking = verdict == Verdict.RUN;
    return verdict;
  }

  void endCheck() {
    isChecking = false;
    end(false);
  }

  /** Asks whether a query may run. If so, call {@link #end} afterwards. */
  Verdict begin(final long ofClient, final long ofQuery) {
    final Verdict verdict = verdict(ofClient, ofQuery);
    if (verdict == Verdict.RUN) {
      client = ofClient;
      query = ofQuery;
    }
    return verdict;
  }

  /** Reports that the query has returned. This has no effect unless it was announced as slow. */
  public void end(final boolean hasFailed) {
    if (isOwnRunning) {
      onOwnEnded(clock.nanoTime(), hasFailed);
    }
  }

  void doWork() {
    if (own == null && suspects.isEmpty()) {
      return;
    }
    final long nowNs = clock.nanoTime();
    if (own != null && nowNs - announcedNs >= ANNOUNCE_INTERVAL_NS) {
      repeatAnnouncement(nowNs);
    }
    expire(nowNs);
  }

  private Verdict verdict(final long ofClient, final long ofQuery) {
    Verdict verdict = Verdict.RUN;
    for (int i = 0; i < suspects.size(); i++) {
      final Suspect suspect = suspects.get(i);
      if (suspect.client == ofClient || suspect.query == ofQuery) {
        if (clock.nanoTime() - suspect.startNs >= timeoutNs) {
          return Verdict.REJECT;
        }
        verdict = Verdict.WAIT;
      }
    }
    return verdict;
  }

  private void onOwnEnded(final long nowNs, final boolean hasFailed) {
    final long ageNs = nowNs - own.startNs;
    own.endNs = nowNs + (hasFailed || ageNs >= timeoutNs ? ageNs : 0);
    own.isRunaway = false;
    isOwnRunning = false;
    impose(own);
    announce(nowNs);
  }

  /** A peer that has missed the end of the query would keep it in quarantine for a whole lease. */
  private void repeatAnnouncement(final long nowNs) {
    announce(nowNs);
    if (nowNs - own.endNs >= RUNAWAY_LEASE_NS) {
      own = null;
    }
  }

  private void announce(final long nowNs) {
    final long remainingNs = Math.max(0, own.endNs - nowNs);
    announcer.announce(own.client, own.query, nowNs - own.startNs, remainingNs, own.isRunaway);
    announcedNs = nowNs;
  }

  /** A node runs one query at a time, so any announcement shows that its last runaway has ended. */
  private void impose(final Suspect suspect) {
    suspects.removeIf(
        earlier ->
            earlier.nodeId == suspect.nodeId
                && (earlier.query == suspect.query || earlier.isRunaway));
    if (suspect.endNs - clock.nanoTime() > 0) {
      suspects.add(suspect);
    }
  }

  /** The cluster cannot spare a second voter for a runaway, however long the first is down. */
  private void expire(final long nowNs) {
    for (int i = suspects.size() - 1; i >= 0; i--) {
      final Suspect suspect = suspects.get(i);
      if (suspect.isRunaway && isVoterDown.test(suspect.nodeId)) {
        suspect.endNs = nowNs + RUNAWAY_LEASE_NS;
      } else if (nowNs - suspect.endNs >= 0) {
        suspects.remove(i);
      }
    }
  }
}
