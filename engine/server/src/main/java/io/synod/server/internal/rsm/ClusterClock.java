package io.synod.server.internal.rsm;

import io.synod.paxos.internal.Configuration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochNanoClock;

/**
 * The time that a leader stamps on values: the monotonic clock plus an offset.
 *
 * <p>The offset is that of the local wall clock if a majority of the acceptors agrees with it
 * within the maximum skew. Otherwise the previous offset is kept, and corrected only as far as a
 * majority of the clocks demands. A minority of wrong clocks therefore cannot move cluster time.
 * Followers maintain the offset too, so it is ready when they are elected.
 *
 * <p>Cluster time never goes back. If the log is ahead, time passes at half speed until the clocks
 * have caught up, so timers and session timeouts keep running.
 */
public final class ClusterClock implements EpochNanoClock {
  /** Returned by {@link #nanoTime} until a majority of the acceptors has reported its clocks. */
  public static final long UNKNOWN = Long.MIN_VALUE;

  private static final long UPDATE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private final PeerClocks clocks;
  private final long maxSkewNs;
  private final LongSupplier appliedNs;
  private final ClockWarnings warnings;
  private boolean isKnown;
  private long offsetNs;
  private long updateDueNs;
  private long lastNs;
  private long lastUptimeNs;

  /**
   * Creates the cluster clock of a node.
   *
   * @param clocks the samples of this node's clock and of the acceptors' clocks.
   * @param maxSkewNs how far a wall clock may differ from the majority's and still be used.
   * @param appliedNs supplies the cluster time of the last applied value.
   * @param log receives a line when a wrong clock is found or corrected.
   */
  public ClusterClock(
      final PeerClocks clocks,
      final long maxSkewNs,
      final LongSupplier appliedNs,
      final Consumer<String> log) {
    this.clocks = clocks;
    this.maxSkewNs = maxSkewNs;
    this.appliedNs = appliedNs;
    warnings = new ClockWarnings(clocks, maxSkewNs, log);
  }

  /** Compares the clocks if that is due. Call it at least every few milliseconds. */
  public void doWork() {
    final long nowNs = clocks.uptimeNs();
    if (nowNs < updateDueNs && isKnown) {
      return;
    }
    updateDueNs = nowNs + UPDATE_INTERVAL_NS;
    clocks.update();
    final long logOffsetNs = appliedNs.getAsLong() - clocks.uptimeNs();
    offsetNs = Math.max(offsetNs, logOffsetNs);
    if (clocks.hasMajority()) {
      isKnown = true;
      offsetNs = agreedOffsetNs(logOffsetNs);
    }
    warnings.update(nowNs, logOffsetNs);
  }

  /** Uses the clocks of another configuration's acceptors. Cluster time continues meanwhile. */
  public void reconfigure(final Configuration configuration) {
    clocks.reconfigure(configuration);
    warnings.reset();
    updateDueNs = 0;
  }

  /** Returns one sentence for each current clock problem. Any thread may call this method. */
  public List<String> warnings() {
    return warnings.current();
  }

  @Override
  public long nanoTime() {
    if (!isKnown) {
      return UNKNOWN;
    }
    final long nowNs = clocks.uptimeNs();
    final long passedNs = nowNs - lastUptimeNs;
    lastNs = Math.max(nowNs + offsetNs, Math.max(lastNs + passedNs / 2, appliedNs.getAsLong()));
    lastUptimeNs = nowNs;
    return lastNs;
  }

  private long agreedOffsetNs(final long logOffsetNs) {
    // The log can be one skew ahead of the majority, and a correct clock one skew behind it.
    final long earliestNs = clocks.earliestNs(logOffsetNs - 2 * maxSkewNs);
    final long latestNs = clocks.latestNs();
    final long ownNs = clocks.minOffsetNs(clocks.ownIndex());
    if (ownNs <= earliestNs + maxSkewNs && ownNs >= latestNs - maxSkewNs) {
      return ownNs;
    }
    return Math.max(earliestNs, Math.min(offsetNs, latestNs));
  }
}
