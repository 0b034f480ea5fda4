package io.synod.server.internal.replica.rsm;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Confines a runaway query to one node. A query is a runaway if it hangs or allocates a large part
 * of the heap. It cannot be interrupted, and it may silence its node. Its client then moves to the
 * next node and sends the query again, which would soon stop a majority.
 *
 * <p>The node that runs a runaway therefore announces it. No node then starts the same query, or
 * another query of the same client. Such queries wait at first, because the runaway may be only a
 * slow scan. They are rejected if {@code callback.timeout.ms} has passed since the runaway began.
 *
 * <p>The quarantine ends if the runaway succeeds within that timeout. Otherwise it continues for as
 * long as the runaway has run, so that its node can catch up. If the node falls silent, the
 * quarantine ends a minute after the last announcement.
 *
 * <p>Clients and queries are identified by hashes, which are equal on all nodes.
 */
public final class QueryQuarantine {
  /** Sends this node's announcements to its peers. An announcement may be lost. */
  @FunctionalInterface
  public interface Announcer {
    /**
     * Announces a runaway, and replaces the previous announcement of this node.
     *
     * @param ageNs the time since the runaway began.
     * @param remainingNs for how much longer the quarantine lasts, or 0 if it has ended.
     */
    void announce(long client, long query, long ageNs, long remainingNs);
  }

  /** The text with which a query in quarantine is rejected. */
  public static final String REJECTION =
      "LIMIT: the query is in quarantine, because it or another query of this client has hung a"
          + " node or filled its heap; see the nodes' logs";

  enum Verdict {
    RUN,
    WAIT,
    REJECT
  }

  /** A full collection of a large heap can keep a node from renewing its quarantine this long. */
  private static final long LEASE_NS = TimeUnit.MINUTES.toNanos(1);

  private static final long ANNOUNCE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Runaway(int nodeId, long client, long query, long startNs, long endNs) {}

  private final int nodeId;
  private final long timeoutNs;
  private final NanoClock clock;
  private final Announcer announcer;

  /** The quarantines in force, of which each node has at most one. */
  private final List<Runaway> runaways = new ArrayList<>();

  // The query that is running, or that ran last.
  private long client;
  private long query;
  private boolean isRunaway;
  private boolean hasFailed;

  /** This node's last runaway, or null if no peer can still have it in quarantine by mistake. */
  private Runaway own;

  private long announcedNs;

  /** Creates a quarantine. The timeout is {@code callback.timeout.ms}, in nanoseconds. */
  public QueryQuarantine(
      final int nodeId, final long timeoutNs, final NanoClock clock, final Announcer announcer) {
    this.nodeId = nodeId;
    this.timeoutNs = timeoutNs;
    this.clock = clock;
    this.announcer = announcer;
  }

  /** Handles a peer's announcement. */
  public void onAnnounced(
      final int from,
      final long ofClient,
      final long ofQuery,
      final long ageNs,
      final long remainingNs) {
    final long nowNs = clock.nanoTime();
    impose(new Runaway(from, ofClient, ofQuery, nowNs - ageNs, nowNs + remainingNs));
  }

  /**
   * Reports that the running query is a runaway. The watchdog calls this repeatedly, while it has
   * borrowed the engine.
   */
  public void onRunaway(final long ageNs) {
    final long nowNs = clock.nanoTime();
    if (!isRunaway || nowNs - announcedNs >= ANNOUNCE_INTERVAL_NS) {
      own = new Runaway(nodeId, client, query, nowNs - ageNs, nowNs + LEASE_NS);
      isRunaway = true;
      announce(nowNs);
    }
  }

  Verdict verdict(final long ofClient, final long ofQuery) {
    Verdict verdict = Verdict.RUN;
    for (int i = 0; i < runaways.size(); i++) {
      final Runaway runaway = runaways.get(i);
      if (runaway.client == ofClient || runaway.query == ofQuery) {
        if (clock.nanoTime() - runaway.startNs >= timeoutNs) {
          return Verdict.REJECT;
        }
        verdict = Verdict.WAIT;
      }
    }
    return verdict;
  }

  void onStart(final long ofClient, final long ofQuery) {
    client = ofClient;
    query = ofQuery;
  }

  void onReturn(final boolean isRejected) {
    hasFailed = isRejected;
  }

  /** Must be called between a slow query and the next one. */
  void doWork() {
    if (own == null && runaways.isEmpty()) {
      return;
    }
    final long nowNs = clock.nanoTime();
    if (isRunaway) {
      onRunawayEnded(nowNs);
    } else if (own != null && nowNs - announcedNs >= ANNOUNCE_INTERVAL_NS) {
      repeatAnnouncement(nowNs);
    }
    for (int i = runaways.size() - 1; i >= 0; i--) {
      if (nowNs - runaways.get(i).endNs >= 0) {
        runaways.remove(i);
      }
    }
  }

  private void onRunawayEnded(final long nowNs) {
    final long ageNs = nowNs - own.startNs;
    final long remainingNs = hasFailed || ageNs >= timeoutNs ? ageNs : 0;
    own = new Runaway(nodeId, client, query, own.startNs, nowNs + remainingNs);
    isRunaway = false;
    impose(own);
    announce(nowNs);
  }

  /** A peer that has missed the end of the runaway would keep its quarantine for a whole lease. */
  private void repeatAnnouncement(final long nowNs) {
    announce(nowNs);
    if (nowNs - own.endNs >= LEASE_NS) {
      own = null;
    }
  }

  private void announce(final long nowNs) {
    announcer.announce(own.client, own.query, nowNs - own.startNs, Math.max(0, own.endNs - nowNs));
    announcedNs = nowNs;
  }

  private void impose(final Runaway runaway) {
    runaways.removeIf(earlier -> earlier.nodeId == runaway.nodeId);
    runaways.add(runaway);
  }
}
