package io.synod.server.internal.statemachine;

import io.synod.server.internal.statemachine.SlowQuery.State;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps runaway queries from stopping a majority. A query is a runaway if it hangs or allocates a
 * large part of the heap. It cannot be interrupted, and it may silence its node. The clients then
 * move to the next node, and send the same query or a similar one.
 *
 * <p>A node therefore announces every slow query that it runs. No node then starts the same query,
 * or another query of the same client. The {@link Reserve} may hold back all other queries too.
 * Such queries wait at first, because most slow queries are harmless. They are rejected if {@code
 * callback.timeout.ms} has passed since the slow one began.
 *
 * <p>The quarantine ends if the slow query succeeds within that timeout. Otherwise it continues for
 * as long as the query has run, so that its node can catch up. If the node falls silent, only the
 * quarantine of a runaway remains. It lasts until a minute after the node has returned.
 */
public final class QueryQuarantine {
  /** Holds back all queries while the cluster could not lose another node to one. */
  public interface Reserve {
    /** Handles an announcement of this node or of a peer. */
    void onAnnounced(SlowQuery query, int from);

    /** Decides whether this node may start any query now. */
    Verdict verdict();

    /** Returns true if a node that votes or may lead has fallen silent. */
    boolean isMissing(int nodeId);
  }

  /** What happens to a query, from the mildest to the strictest. */
  public enum Verdict {
    RUN,
    WAIT,
    REJECT
  }

  /** The text with which a query in quarantine is rejected. */
  public static final String REJECTION =
      "LIMIT: the query is in quarantine, because it or another query has hung a node or filled"
          + " its heap; see the nodes' logs, and restart a node that hangs or is down";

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
    State state;

    Suspect(final int nodeId, final SlowQuery announced, final long nowNs) {
      this.nodeId = nodeId;
      client = announced.client();
      query = announced.query();
      startNs = nowNs - announced.ageNs();
      endNs = nowNs + announced.remainingNs();
      state = announced.state();
    }
  }

  private final int nodeId;
  private final long timeoutNs;
  private final NanoClock clock;
  private final Consumer<SlowQuery> announcer;
  private final Reserve reserve;
  private final List<Suspect> suspects = new ArrayList<>();

  // The query that is running, or that ran last.
  private long client;
  private long query;
  private boolean isRunning;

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
      final Reserve reserve) {
    this.nodeId = nodeId;
    this.timeoutNs = timeoutNs;
    this.clock = clock;
    this.announcer = announcer;
    this.reserve = reserve;
  }

  /** Handles a peer's announcement. */
  public void onAnnounced(final SlowQuery announced, final int from) {
    impose(new Suspect(from, announced, clock.nanoTime()));
    reserve.onAnnounced(announced, from);
  }

  /** Returns true if the running callback serves a query, as its throttle and authoriser do. */
  public boolean servesQuery(final Callback callback) {
    return callback == Callback.QUERY || isRunning;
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
      final SlowQuery running = new SlowQuery(client, query, state, ageNs, leaseNs);
      own = new Suspect(nodeId, running, nowNs);
      announce(nowNs);
    }
  }

  /** Asks whether a query may be checked and run. If so, call {@link #end} afterwards. */
  Verdict begin(final long ofClient, final long ofQuery) {
    final Verdict verdict = stricter(verdict(ofClient, ofQuery), reserve.verdict());
    if (verdict == Verdict.RUN) {
      client = ofClient;
      query = ofQuery;
      isRunning = true;
    }
    return verdict;
  }

  /** Reports that the query has returned. */
  public void end(final boolean hasFailed) {
    isRunning = false;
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

  private static Verdict stricter(final Verdict first, final Verdict second) {
    return first.compareTo(second) > 0 ? first : second;
  }

  private boolean isOwnRunning() {
    return own != null && own.state != State.ENDED;
  }

  private void onOwnEnded(final long nowNs, final boolean hasFailed) {
    final long ageNs = nowNs - own.startNs;
    own.endNs = nowNs + (hasFailed || ageNs >= timeoutNs ? ageNs : 0);
    own.state = State.ENDED;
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
    final SlowQuery announced = new SlowQuery(own.client, own.query, own.state, ageNs, remainingNs);
    announcer.accept(announced);
    reserve.onAnnounced(announced, nodeId);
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
      if (suspect.state == State.RUNAWAY && reserve.isMissing(suspect.nodeId)) {
        suspect.endNs = nowNs + RUNAWAY_LEASE_NS;
      } else if (nowNs - suspect.endNs >= 0) {
        suspects.remove(i);
      }
    }
  }
}
