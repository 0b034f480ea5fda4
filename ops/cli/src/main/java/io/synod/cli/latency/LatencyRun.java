package io.synod.cli.latency;

import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.Stage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** The latencies and events of a cluster during one recording. The number of events is bounded. */
final class LatencyRun {
  private static final int MAX_EVENTS = 10_000;

  private final long startMs;
  private final Map<Integer, Map<Stage, Histogram>> byNode = new TreeMap<>();
  private final Map<Integer, Long> missed = new TreeMap<>();
  private final Map<Role, Long> roleMs = new HashMap<>();
  private final Map<Stage, Histogram> cluster = new EnumMap<>(Stage.class);
  private final List<Sample> samples = new ArrayList<>();
  private final List<NodeEvent> events = new ArrayList<>();
  private final TailCauses causes = new TailCauses();
  private final Map<Integer, NodeInterval> first = new TreeMap<>();
  private final Map<Integer, NodeInterval> last = new TreeMap<>();
  private long endMs;
  private long forgotten;

  /**
   * The latencies of one interval.
   *
   * @param second the middle of the interval, in seconds since the start of the run.
   * @param seconds the length of the interval.
   */
  record Sample(double second, double seconds, double p50Us, double p99Us, double maxUs) {
    /** Summarises durations in nanoseconds. */
    static Sample of(
        final long startMs, final long endMs, final long runMs, final Histogram durations) {
      return new Sample(
          (startMs + endMs - 2 * runMs) / 2e3,
          (endMs - startMs) / 1e3,
          durations.getValueAtPercentile(50) / 1e3,
          durations.getValueAtPercentile(99) / 1e3,
          durations.getMaxValue() / 1e3);
    }
  }

  /** A latency event and the id of its node. */
  record NodeEvent(int node, LatencyEvent event) {}

  private record Role(int node, Stage.Side side) {}

  /** Starts a run at a time in milliseconds since the epoch. */
  LatencyRun(final long startMs) {
    this.startMs = startMs;
    endMs = startMs;
  }

  /** Adds the nodes' measurements of one interval. */
  void add(final Collection<NodeInterval> intervals, final long nowMs) {
    long intervalStartMs = endMs;
    endMs = nowMs;
    final Map<Stage, Histogram> merged = new EnumMap<>(Stage.class);
    for (final NodeInterval interval : intervals) {
      add(interval.stages(), merged);
      add(
          interval.stages(),
          byNode.computeIfAbsent(interval.node(), id -> new EnumMap<>(Stage.class)));
      for (final Stage.Side side : List.of(Stage.Side.LEADER, Stage.Side.FOLLOWER)) {
        if (interval.stages().containsKey(Stage.whole(side))) {
          roleMs.merge(
              new Role(interval.node(), side), interval.endMs() - interval.startMs(), Long::sum);
        }
      }
      if (interval.stages().containsKey(Stage.COMMIT)) {
        // The nodes that were polled after the leader may have answered slowly.
        intervalStartMs = Math.min(intervalStartMs, Math.max(startMs, interval.startMs()));
      }
      first.putIfAbsent(interval.node(), interval);
      last.put(interval.node(), interval);
      missed.merge(interval.node(), interval.missed(), Long::sum);
      interval.latencyEvents().forEach(i -> events.add(new NodeEvent(interval.node(), i)));
    }
    while (events.size() > MAX_EVENTS) {
      dropShortEvents();
    }
    add(merged, cluster);
    causes.add(intervals, cluster.get(Stage.COMMIT));
    final Histogram commits = merged.get(Stage.COMMIT);
    if (commits != null) {
      samples.add(Sample.of(intervalStartMs, nowMs, startMs, commits));
    }
  }

  /**
   * Drops the shorter half of the most frequent kind, so that short gaps cannot displace an
   * election.
   */
  private void dropShortEvents() {
    final Map<LatencyEvent.Kind, List<Long>> lengths = new EnumMap<>(LatencyEvent.Kind.class);
    for (final NodeEvent each : events) {
      lengths
          .computeIfAbsent(each.event().kind(), kind -> new ArrayList<>())
          .add(each.event().durationUs());
    }
    final Map.Entry<LatencyEvent.Kind, List<Long>> most =
        Collections.max(
            lengths.entrySet(), Comparator.comparingInt(entry -> entry.getValue().size()));
    final List<Long> sorted = most.getValue().stream().sorted().toList();
    final long median = sorted.get(sorted.size() / 2);
    final int before = events.size();
    events.removeIf(
        each -> each.event().kind() == most.getKey() && each.event().durationUs() <= median);
    forgotten += before - events.size();
  }

  static void add(final Map<Stage, Histogram> from, final Map<Stage, Histogram> to) {
    from.forEach(
        (stage, histogram) -> {
          if (to.containsKey(stage)) {
            to.get(stage).add(histogram);
          } else {
            to.put(stage, histogram.copy());
          }
        });
  }

  /** The start of the run in UTC, to the second. */
  String startTime() {
    return Instant.ofEpochMilli(startMs).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  double seconds() {
    return (endMs - startMs) / 1e3;
  }

  /** The total length of the intervals in which a node had this role. */
  double seconds(final int node, final Stage.Side side) {
    return roleMs.getOrDefault(new Role(node, side), 0L) / 1e3;
  }

  /** The start of an event in seconds since the start of the run; may be negative. */
  double secondOf(final LatencyEvent event) {
    return (event.startUs() - startMs * 1e3) / 1e6;
  }

  /** The causes of the commits beyond the p99. */
  List<TailCauses.Row> causes() {
    final Histogram commits = cluster.get(Stage.COMMIT);
    return commits == null ? List.of() : causes.beyondP99(commits);
  }

  /** The share of a core that a node's threads have used since the first interval, by name. */
  Map<String, Double> cores(final int node) {
    final NodeInterval from = first.get(node);
    final NodeInterval to = last.get(node);
    final Map<String, Double> cores = new TreeMap<>();
    to.tail()
        .threadCpuNs()
        .forEach(
            (name, cpuNs) -> {
              final long usedNs = cpuNs - from.tail().threadCpuNs().getOrDefault(name, 0L);
              if (usedNs > 0) {
                cores.put(name, usedNs / 1e6 / Math.max(1, to.endMs() - from.endMs()));
              }
            });
    return cores;
  }

  /** The histograms by node id. */
  Map<Integer, Map<Stage, Histogram>> byNode() {
    return byNode;
  }

  long missed(final int node) {
    return missed.getOrDefault(node, 0L);
  }

  /** All nodes together. */
  Map<Stage, Histogram> cluster() {
    return cluster;
  }

  List<Sample> samples() {
    return samples;
  }

  /** The events, in order for each node. */
  Collection<NodeEvent> events() {
    return events;
  }

  /** The number of events that were dropped to stay within the limit. */
  long forgotten() {
    return forgotten;
  }
}
