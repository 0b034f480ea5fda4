package io.synod.server.internal.statemachine;

import io.synod.server.internal.statemachine.SlowQuery.State;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps runaway queries from stopping a majority. A query is a runaway if it hangs or allocates a
 * large part of the heap. It cannot be interrupted, and it may silence its node. The clients then
 * move to the next node, and send the same query or a similar one.
 *
 * <p>A node therefore announces every slow query that it runs. No node then starts the same query,
 * or another query of the same client. While the slow query occupies a voter, the nodes that the
 * cluster cannot spare as well start no query at all. All these queries wait at first, because most
 * slow queries are harmless. They are rejected if {@code callback.timeout.ms} has passed since the
 * slow one began.
 *
 * <p>The quarantine ends if the slow query succeeds within that timeout. Otherwise it continues for
 * the query and its client for as long as the query has run, so that its node can catch up. If the
 * node falls silent, only the quarantine of a runaway remains. It lasts until the node has
 * returned, and a minute longer for the query and its client.
 */
public final class QueryQuarantine {
  /** What the quarantine needs to know about the members of the cluster. */
  public interface Members {
    /** Returns true if a node votes or may lead. */
    boolean takesPart(int nodeId);

    /** Returns true if a node takes part and has fallen silent. */
    boolean isMissing(int nodeId);

    /**
     * Returns true if this node takes no part, or if the cluster could elect a leader and commit
     * without this node, the silent nodes and the nodes with the given ids.
     */
    boolean canSpareThisNode(IntHashSet occupied);
  }

  /** What happens to a query. */
  public enum Verdict {
    RUN,
    WAIT,
    REJECT
  }

  /** The text with which a query in quarantine is rejected. */
  public static final String REJECTION =
      "LIMIT: the query is in quarantine, because it or another query has hung a node or filled"
          + " its heap; see the nodes' logs, and restart a node that hangs";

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
    final boolean isCheck;
    final long startNs;
    long endNs;
    State state;

    /** Whether the query holds its node's thread. A restart frees the thread without an end. */
    boolean occupiesNode;

    Suspect(final int nodeId, final SlowQuery announced, final long nowNs) {
      this.nodeId = nodeId;
      client = announced.client();
      query = announced.query();
      isCheck = announced.isCheck();
      startNs = nowNs - announced.ageNs();
      endNs = nowNs + announced.remainingNs();
      state = announced.state();
      occupiesNode = state != State.ENDED;
    }
  }

  private final int nodeId;
  private final long timeoutNs;
  private final NanoClock clock;
  private final Consumer<SlowQuery> announcer;
  private final Members members;
  private final List<Suspect> suspects = new ArrayList<>();
  private final IntHashSet occupied = new IntHashSet();

  // The call that is running, or that ran last.
  private long client;
  private long query;
  private boolean isChecking;

  /** This node's last slow query, or null if no peer can still have it in quarantine. */
  private Suspect own;

  private long announcedNs;

  /**
   * Creates an empty quarantine.
   *
   * @param timeoutNs {@code callback.timeout.ms}, in nanoseconds.
   * @param announcer sends an announcement to all peers. It may be lost.
   */
  public QueryQuarantine(
      final int nodeId,
      final long timeoutNs,
      final NanoClock clock,
      final Consumer<SlowQuery> announcer,
      final Members members) {
    this.nodeId = nodeId;
    this.timeoutNs = timeoutNs;
    this.clock = clock;
    this.announcer = announcer;
    this.members = members;
  }

  /** Handles a peer's announcement. */
  public void onAnnounced(final SlowQuery announced, final int from) {
    impose(new Suspect(from, announced, clock.nanoTime()));
  }

  /** Reports a message that a peer sends only while no callback holds its thread. */
  public void onPeerFree(final int peerId) {
    for (int i = 0; i < suspects.size(); i++) {
      if (suspects.get(i).nodeId == peerId) {
        suspects.get(i).occupiesNode = false;
      }
    }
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
    final State state = isRunaway ? State.RUNAWAY : State.RUNNING;
    final boolean isNew = !isOwnRunning() || own.query != query;
    if (isNew || state != own.state || nowNs - announcedNs >= ANNOUNCE_INTERVAL_NS) {
      final long leaseNs = isRunaway ? RUNAWAY_LEASE_NS : SLOW_LEASE_NS;
      final SlowQuery running = new SlowQuery(client, query, isChecking, state, ageNs, leaseNs);
      own = new Suspect(nodeId, running, nowNs);
      announce(nowNs);
    }
  }

  /**
   * Asks whether the throttle and the authoriser may check a query. A query that waits for them
   * holds up its client's commands, so it waits only for other checks. If the verdict is {@link
   * Verdict#RUN}, call {@link #endCheck} afterwards.
   */
  Verdict beginCheck(final long ofClient, final long ofQuery) {
    final Verdict verdict = begin(ofClient, ofQuery, true);
    isChecking = verdict == Verdict.RUN;
    return verdict;
  }

  void endCheck() {
    isChecking = false;
    end(false);
  }

  /** Asks whether a query may run. If so, call {@link #end} afterwards. */
  Verdict begin(final long ofClient, final long ofQuery) {
    return begin(ofClient, ofQuery, false);
  }

  /** Reports that the query has returned. This has no effect unless it was announced as slow. */
  public void end(final boolean hasFailed) {
    if (isOwnRunning()) {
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

  private Verdict begin(final long ofClient, final long ofQuery, final boolean isCheck) {
    if (!suspects.isEmpty()) {
      if (isHeld(ofClient, ofQuery, timeoutNs, false)) {
        return Verdict.REJECT;
      }
      if (isHeld(ofClient, ofQuery, 0, isCheck)) {
        return Verdict.WAIT;
      }
    }
    client = ofClient;
    query = ofQuery;
    return Verdict.RUN;
  }

  /** Returns true if the suspects that are at least {@code minAgeNs} old hold a query back. */
  private boolean isHeld(
      final long ofClient, final long ofQuery, final long minAgeNs, final boolean onlyByChecks) {
    final long nowNs = clock.nanoTime();
    occupied.clear();
    for (int i = 0; i < suspects.size(); i++) {
      final Suspect suspect = suspects.get(i);
      if (nowNs - suspect.startNs < minAgeNs || (onlyByChecks && !suspect.isCheck)) {
        continue;
      }
      if (suspect.client == ofClient || suspect.query == ofQuery) {
        return true;
      }
      if (suspect.occupiesNode && members.takesPart(suspect.nodeId)) {
        occupied.add(suspect.nodeId);
      }
    }
    return !occupied.isEmpty() && !members.canSpareThisNode(occupied);
  }

  private boolean isOwnRunning() {
    return own != null && own.occupiesNode;
  }

  private void onOwnEnded(final long nowNs, final boolean hasFailed) {
    final long ageNs = nowNs - own.startNs;
    own.endNs = nowNs + (hasFailed || ageNs >= timeoutNs ? ageNs : 0);
    own.state = State.ENDED;
    own.occupiesNode = false;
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
    final long ageNs = nowNs - own.startNs;
    final long remainingNs = Math.max(0, own.endNs - nowNs);
    announcer.accept(
        new SlowQuery(own.client, own.query, own.isCheck, own.state, ageNs, remainingNs));
    announcedNs = nowNs;
  }

  /**
   * A node runs one query at a time, so any announcement shows that its earlier ones have ended.
   */
  private void impose(final Suspect suspect) {
    suspects.removeIf(
        earlier ->
            earlier.nodeId == suspect.nodeId
                && (earlier.query == suspect.query || earlier.state != State.ENDED));
    if (suspect.endNs - clock.nanoTime() > 0) {
      suspects.add(suspect);
    }
  }

  /** The cluster cannot spare a second voter for a runaway, however long the first is down. */
  private void expire(final long nowNs) {
    for (int i = suspects.size() - 1; i >= 0; i--) {
      final Suspect suspect = suspects.get(i);
      if (suspect.state == State.RUNAWAY && members.isMissing(suspect.nodeId)) {
        suspect.endNs = nowNs + RUNAWAY_LEASE_NS;
      } else if (nowNs - suspect.endNs >= 0) {
        suspects.remove(i);
      }
    }
  }
}
