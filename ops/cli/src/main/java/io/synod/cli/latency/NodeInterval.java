package io.synod.cli.latency;

import io.synod.server.internal.observe.latency.LatencyEvent;
import io.synod.server.internal.observe.latency.Stage;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * One node's measurements between two polls.
 *
 * @param startMs milliseconds since the epoch, by the node's clock.
 * @param missed the number of commits and votes with an untimed stage.
 * @param stages durations in nanoseconds, without the stages that did not occur.
 */
record NodeInterval(
    int node,
    long startMs,
    long endMs,
    long missed,
    Map<Stage, Histogram> stages,
    List<LatencyEvent> latencyEvents) {}
