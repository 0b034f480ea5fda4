package io.synod.server.internal.replica.group;

import io.synod.paxos.Replica;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.PeerClocks;
import java.util.concurrent.TimeUnit;

/**
 * Verifies a hint that the leader's process has died, and then ends the election timeout early.
 *
 * <p>A hint is not authenticated, so it only makes this node ping the leader with clock probes. One
 * reply refutes the hint. The detector counts pings instead of measuring time, so that a pause of
 * this node, or of its whole host, is not mistaken for the leader's silence.
 */
final class CrashDetector {
  private static final int PINGS = 4;
  private static final int PINGS_PER_ELECTION_TIMEOUT = 50;

  private final Replica replica;
  private final PeerNetwork peers;
  private final PeerClocks clocks;
  private final long minIntervalNs;
  private final ErrorLogger logger;

  private int suspect = Replica.NO_LEADER;
  private long suspectedNs;
  private long intervalNs;
  private long nextPingNs;
  private int pings;
  private long hints;
  private long refutedHints;

  CrashDetector(
      final Replica replica,
      final PeerNetwork peers,
      final PeerClocks clocks,
      final long electionTimeoutNs,
      final ErrorLogger logger) {
    this.replica = replica;
    this.peers = peers;
    this.clocks = clocks;
    this.logger = logger;
    minIntervalNs = electionTimeoutNs / PINGS_PER_ELECTION_TIMEOUT;
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.CRASH_HINTS, () -> hints);
    metrics.register(Metric.CRASH_HINTS_REFUTED, () -> refutedHints);
  }

  void doSlowWork(final long nowNs) {
    final int hinted = peers.takeCrashHint();
    if (hinted != PeerNetwork.NO_HINT
        && hinted == replica.status().leaderId()
        && hinted != suspect) {
      hints++;
      suspect = hinted;
      suspectedNs = nowNs;
      // On a long link, the pings span two round trips.
      intervalNs = Math.max(minIntervalNs, 2 * clocks.roundTripNs(suspect) / PINGS);
      nextPingNs = nowNs;
      pings = 0;
    }
    if (suspect != Replica.NO_LEADER && nowNs - nextPingNs >= 0) {
      verify(nowNs);
    }
  }

  /**
   * Handles the reply to a clock probe.
   *
   * @param originNs when the probe was sent. The reply to an earlier one may predate the crash.
   */
  void onReply(final int from, final long originNs) {
    if (from == suspect && originNs - suspectedNs >= 0) {
      refutedHints++;
      suspect = Replica.NO_LEADER;
      logger.onInfo(
          Kind.ROLE, "ignored a false crash hint: its leader, node {}, has answered", from);
    }
  }

  private void verify(final long nowNs) {
    if (replica.status().leaderId() != suspect) {
      suspect = Replica.NO_LEADER;
    } else if (pings < PINGS
        || replica.status().leaderSilenceNs() < PINGS * intervalNs
        // The replica would wait for the lease anyway, and then all candidates would start at once.
        || replica.status().isLeaseGranted()) {
      pings++;
      // Small delays of the duty cycle must not add up.
      nextPingNs = nowNs + Math.max(intervalNs / 2, intervalNs - (nowNs - nextPingNs));
      clocks.ping(suspect);
    } else {
      replica.onLeaderCrashed();
      logger.onInfo(
          Kind.ROLE,
          "lost its leader: the host of node {} reported a crash, and the node has not answered"
              + " for {} ms",
          suspect,
          TimeUnit.NANOSECONDS.toMillis(nowNs - suspectedNs));
      suspect = Replica.NO_LEADER;
    }
  }
}
