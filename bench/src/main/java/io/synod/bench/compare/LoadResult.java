package io.synod.bench.compare;

import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.server.internal.observe.latency.LatencyStats;
import org.HdrHistogram.Histogram;

/**
 * The result of one load of one trial.
 *
 * @param round the round, starting at 1.
 * @param load the commands in flight, or {@link Trial#OPEN} for an open loop.
 * @param ratePerSecond the rate at which commands were due, or 0 for a closed loop.
 * @param perSecond the replies per second.
 * @param cpuUs the CPU time of all processes per reply, in microseconds.
 * @param stealShare the share of the time, from 0 to 1, in which the hypervisor ran other guests,
 *     or -1 if that is unknown. With several hosts, it is the highest share.
 * @param pauses the pauses of all hosts during the measurement.
 * @param latencies the latencies in nanoseconds, as a compressed HdrHistogram in Base64.
 */
record LoadResult(
    int round,
    SystemUnderTest system,
    Setup setup,
    int load,
    long ratePerSecond,
    double perSecond,
    double cpuUs,
    double stealShare,
    Pauses pauses,
    String latencies) {

  double percentileUs(final double percentile) {
    return histogram().getValueAtPercentile(percentile) / 1e3;
  }

  Histogram histogram() {
    return LatencyStats.decode(latencies);
  }
}
