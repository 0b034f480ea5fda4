package io.synod.cli.latency;

import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.SlowCommit;
import io.synod.server.internal.latency.Stage;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * One node's measurements between two polls.
 *
 * @param startMs milliseconds since the epoch, by the node's clock.
 * @param missed the number of commits and votes with an untimed stage.
 * @param stages durations in nanoseconds, without the stages that did not occur.
 * @param clockLeadUs how far the node's clock is at least ahead of this host's; negative if behind.
 */
record NodeInterval(
    int node,
    long startMs,
    long endMs,
    long missed,
    Map<Stage, Histogram> stages,
    List<LatencyEvent> latencyEvents,
    Tail tail,
    long clockLeadUs) {

  /**
   * The answer to {@code /v1/latency/tail}.
   *
   * @param threadCpuNs the CPU time since the process started, by the name of the threads.
   */
  record Tail(List<SlowCommit> commits, Map<String, Long> threadCpuNs) {}
}
