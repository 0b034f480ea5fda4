package io.synod.server.internal.latency;

import java.util.Map;

/**
 * The latencies of about one second, reduced to a few percentiles so that a dashboard can poll them
 * cheaply.
 *
 * @param timeMs the end of the interval in milliseconds since the Unix epoch. It always increases,
 *     even if the wall clock is set back.
 * @param stages the summary of each stage that occurred, by {@link Stage#label}.
 */
public record LatencyInterval(long timeMs, Map<String, Summary> stages) {
  /** The durations of one stage in one interval, in nanoseconds and accurate to 1%. */
  public record Summary(
      long count, long meanNs, long p50Ns, long p90Ns, long p99Ns, long p999Ns, long maxNs) {}
}
