package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.server.internal.latency.LatencyStats;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The result of one load of one trial.
 *
 * @param round the round, starting at 1.
 * @param perSecond the replies per second.
 * @param cpuUs the CPU time of all processes per reply, in microseconds.
 * @param stealShare the share of the time, from 0 to 1, in which the hypervisor ran other guests,
 *     or -1 if that is unknown. With several hosts, it is the highest share.
 * @param pauses the pauses of all hosts during the measurement.
 * @param latencies the latencies in nanoseconds, as a compressed HdrHistogram in Base64.
 * @param windows the p99 against time, from the start of the warm-up.
 */
record LoadResult(
    int round,
    SystemUnderTest system,
    Setup setup,
    Pacing load,
    double perSecond,
    double cpuUs,
    double stealShare,
    Pauses pauses,
    String latencies,
    List<Measurement.Window> windows) {
  /** A system keeps up with an open loop if it answers this share of the due commands in time. */
  private static final double KEPT_UP = 0.98;

  /** A smaller shortfall may be due to one stall near the end of the measurement. */
  private static final double OVERLOADED = 0.8;

  boolean isOverloaded() {
    return perSecond < OVERLOADED * load.ratePerSecond();
  }

  boolean hasKeptUp() {
    return perSecond >= KEPT_UP * load.ratePerSecond();
  }

  double percentileUs(final double percentile) {
    return histogram().getValueAtPercentile(percentile) / 1e3;
  }

  Histogram histogram() {
    return LatencyStats.decode(latencies);
  }
}
