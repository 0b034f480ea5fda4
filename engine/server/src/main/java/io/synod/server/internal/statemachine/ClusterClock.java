package io.synod.server.internal.statemachine;

import io.synod.paxos.Configuration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochNanoClock;

/**
 * The time that a leader stamps on values: the monotonic clock plus an offset.
 *
 * <p>The offset is that of the local wall clock if it agrees with the reference clock within the
 * maximum skew, and otherwise that of the reference clock. The reference is the latest clock that a
 * majority of the acceptors has reached, so a minority of wrong clocks cannot move cluster time
 * ahead. The local monotonic clock may be wrong as well, so it only bridges the time between two
 * samples. Followers maintain the offset too, so it is ready when they are elected.
 *
 * <p>Cluster time never goes back. If the log is ahead, time passes at half speed until the clocks
 * have caught up, so timers and session timeouts keep running.
 */
public final class ClusterClock implements EpochNanoClock {
  /** Returned by {@link #nanoTime} while too few acceptors have reported their clocks. */
  public static final long UNKNOWN = Long.MIN_VALUE;

  private static final long UPDATE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long AT_ONCE = -1;

  private final PeerClocks clocks;
  private final long maxSkewNs;
  private final LongSupplier appliedNs;
  private final ClockWarnings warnings;
  private boolean isConfirmed = true;
  private boolean hadMajority;
  private boolean isKnown;
  private long offsetNs;
  private long updatedNs;
  private long updateDueNs;

  /** The cluster time when a majority of the clocks was last sampled. */
  private long agreedNs;

  private long lastNs;
  private long lastUptimeNs;

  /**
   * Creates the cluster clock of a node.
   *
   * @param clocks the samples of this node's clock and of the acceptors' clocks.
   * @param maxSkewNs how far a wall clock may differ from the majority's and still be used.
   * @param appliedNs supplies the cluster time of the last applied value.
   * @param logger receives a line when a wrong clock is found or corrected.
   */
  public ClusterClock(
      final PeerClocks clocks,
      final long maxSkewNs,
      final LongSupplier appliedNs,
      final Consumer<String> logger) {
    this.clocks = clocks;
    this.maxSkewNs = maxSkewNs;
    this.appliedNs = appliedNs;
    warnings = new ClockWarnings(clocks, maxSkewNs, logger);
  }

  /** Compares the clocks if that is due. Call it at least every few milliseconds. */
  public void doWork() {
    final long nowNs = clocks.uptimeNs();
    if (nowNs >= updateDueNs || !isKnown) {
      update(nowNs);
    }
  }

  /** Uses the clocks of another configuration's acceptors. Cluster time continues meanwhile. */
  public void reconfigure(final Configuration configuration) {
    clocks.reconfigure(configuration);
    warnings.reset();
    updateDueNs = AT_ONCE;
  }

  /**
   * Sets whether the node's own log confirms the configuration. One that a peer only claims could
   * make a single wrong clock a majority, so cluster time does not follow its clocks.
   */
  public void isConfirmed(final boolean value) {
    isConfirmed = value;
  }

  /** Returns one sentence for each current clock problem. Any thread may call this method. */
  public List<String> warnings() {
    return warnings.current();
  }

  @Override
  public long nanoTime() {
    final long nowNs = clocks.uptimeNs();
    if (updateDueNs == AT_ONCE || nowNs - updatedNs > 2 * UPDATE_INTERVAL_NS) {
      update(nowNs);
    }
    if (!isKnown) {
      return UNKNOWN;
    }

    final long passedNs = nowNs - lastUptimeNs;
    lastNs = Math.max(nowNs + offsetNs, Math.max(lastNs + passedNs / 2, appliedNs.getAsLong()));
    lastUptimeNs = nowNs;
    return lastNs;
  }

  private void update(final long nowNs) {
    final long pauseNs = nowNs - updatedNs;
    if (pauseNs >= ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS) {
      // Only new samples can tell a pause of this node from a jump of its monotonic clock.
      offsetNs -= pauseNs;
      lastUptimeNs = Math.min(nowNs, lastUptimeNs + pauseNs);
    }
    updatedNs = nowNs;
    updateDueNs = nowNs + UPDATE_INTERVAL_NS;
    clocks.update();

    final long logOffsetNs = appliedNs.getAsLong() - nowNs;
    offsetNs = Math.max(offsetNs, logOffsetNs);
    if (isConfirmed && clocks.hasMajority()) {
      hadMajority = true;
      offsetNs = agreedOffsetNs(Math.max(logOffsetNs, agreedNs - nowNs));
      agreedNs = nowNs + offsetNs;
    }
    // With flexible quorums, a leader that can commit must continue without a majority.
    isKnown = hadMajority && (clocks.hasMajority() || clocks.hasPhase2Quorum());
    warnings.update(nowNs, logOffsetNs);
  }

  private long agreedOffsetNs(final long reachedNs) {
    // Cluster time can be one skew and one sample's age ahead of the majority, and a correct clock
    // one skew behind it.
    final int rank =
        clocks.referenceRank(reachedNs, 2 * maxSkewNs + ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS);
    final long minNs = clocks.rankedMinNs(rank);
    final long maxNs = clocks.rankedMaxNs(rank);
    final long ownNs = clocks.minOffsetNs(clocks.ownIndex());
    if (ownNs <= minNs + maxSkewNs && ownNs >= maxNs - maxSkewNs) {
      return ownNs;
    }
    return Math.max(minNs, Math.min(offsetNs, maxNs));
  }
}
