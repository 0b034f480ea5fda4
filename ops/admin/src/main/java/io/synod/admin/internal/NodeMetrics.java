package io.synod.admin.internal;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.runtime.metrics.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/**
 * Converts a node's published counters and its latency histograms to Prometheus's data model at
 * scrape time. Names, help texts and labels are built once, because the garbage of a scrape brings
 * the next collection closer, and that also pauses the node's thread. This class is thread-safe.
 */
public final class NodeMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  /** The upper bounds of the latency buckets in seconds. */
  private static final double[] BOUNDS = {
    1e-6,
    2.5e-6,
    5e-6,
    1e-5,
    2.5e-5,
    5e-5,
    1e-4,
    2.5e-4,
    5e-4,
    1e-3,
    2.5e-3,
    5e-3,
    0.01,
    0.025,
    0.05,
    0.1,
    0.25,
    0.5,
    1,
    2.5,
    10,
    Double.POSITIVE_INFINITY
  };

  private static final MetricMetadata STAGES =
      new MetricMetadata(
          "synod_stage_duration_seconds",
          "Duration of commits, for each command, and of votes, and of their stages.");
  private static final MetricMetadata READY =
      new MetricMetadata("synod_is_ready", "1 if the node is ready; /ready says why it is not.");
  private static final MetricMetadata FAILED =
      new MetricMetadata("synod_has_failed", "1 if the node has failed and stopped voting.");
  private static final MetricMetadata STALE =
      new MetricMetadata(
          "synod_is_stale",
          "1 if the node's thread is blocked, so that its metrics are out of date.");
  private static final MetricMetadata WARNINGS =
      new MetricMetadata("synod_warnings", "Current warnings, which synod status prints.");
  private static final MetricMetadata NODE =
      new MetricMetadata("synod_node", "Identity of the node, and its role in the configuration.");
  private static final InfoSnapshot BUILD =
      info(
          new MetricMetadata("synod_build", "Versions of Synod and of the JVM."),
          Labels.of(
              "version",
              Objects.requireNonNullElse(
                  Metric.class.getPackage().getImplementationVersion(), "unknown"),
              "java_version",
              System.getProperty("java.version")));

  private record Series(Family family, Labels labels) {}

  private final AdminSource node;
  private final int nodeId;
  private final Labels identity;
  private final Map<String, Family> families = new HashMap<>();
  private final Map<String, Series> seriesByKey = new HashMap<>();
  private final Map<Stage, HistogramDataPointSnapshot> emptyStages = new EnumMap<>(Stage.class);

  /** Prepares the metrics of a node that has started. */
  public NodeMetrics(final AdminSource node) {
    this.node = node;
    final Map<String, String> settings = node.settings();
    nodeId = StatusJson.nodeId(settings);
    identity =
        Labels.of(
            "cluster_id", settings.getOrDefault("cluster.id", ""),
            "node_id", Integer.toString(nodeId),
            "application", settings.getOrDefault("application.name", ""));
    for (final Metric metric : Metric.values()) {
      families.put(metric.metricName(), new Family(metric.metricName(), metric.help()));
    }
    node.applicationMetricHelp()
        .forEach((name, help) -> families.put(name, new Family(name, help)));
    for (final Stage stage : Stage.values()) {
      emptyStages.put(stage, point(Labels.of("stage", stage.label()), new long[BOUNDS.length], 0));
    }
  }

  /** Returns the current values in a list that the caller may change. */
  public synchronized List<MetricSnapshot> collect() {
    node.metrics()
        .forEach(
            (key, value) -> {
              final Series series = seriesByKey.computeIfAbsent(key, this::parse);
              series.family.add(series.labels, value);
            });
    final List<MetricSnapshot> snapshots = new ArrayList<>(2 * families.size());
    families.values().forEach(family -> family.drainTo(snapshots));
    addStages(snapshots);
    snapshots.add(gauge(READY, node.notReadyReason().isEmpty() ? 1 : 0));
    snapshots.add(gauge(FAILED, node.failure().isEmpty() ? 0 : 1));
    snapshots.add(gauge(STALE, node.isStale() ? 1 : 0));
    snapshots.add(gauge(WARNINGS, node.warnings().size()));
    snapshots.add(info(NODE, identity.add("role", StatusJson.role(node, nodeId))));
    snapshots.add(BUILD);
    return snapshots;
  }

  static GaugeSnapshot gauge(final MetricMetadata metadata, final double value) {
    return new GaugeSnapshot(
        metadata, List.of(new GaugeDataPointSnapshot(value, Labels.EMPTY, null)));
  }

  private static InfoSnapshot info(final MetricMetadata metadata, final Labels labels) {
    return new InfoSnapshot(metadata, List.of(new InfoDataPointSnapshot(labels)));
  }

  /** A key is {@code name} or {@code name{label="value"}}, and contains no escapes. */
  private Series parse(final String key) {
    final String[] parts = key.split("[{=\"}]+", -1);
    return new Series(
        families.get(parts[0]), parts.length == 1 ? Labels.EMPTY : Labels.of(parts[1], parts[2]));
  }

  /**
   * Stages that have not occurred are exported as 0. Otherwise {@code rate()} would miss the first
   * commits of a new leader, which are the slow ones.
   */
  private void addStages(final List<MetricSnapshot> snapshots) {
    final Map<Stage, HistogramDataPointSnapshot> points = new EnumMap<>(Stage.class);
    node.readLatencies(
        (stage, histogram) ->
            points.put(stage, point(emptyStages.get(stage).getLabels(), histogram)));
    if (!points.isEmpty()) {
      emptyStages.forEach(points::putIfAbsent);
      snapshots.add(new HistogramSnapshot(STAGES, points.values()));
    }
  }

  private static HistogramDataPointSnapshot point(final Labels labels, final Histogram histogram) {
    final long[] counts = new long[BOUNDS.length];
    long fromNs = 0;
    for (int i = 0; i < BOUNDS.length - 1; i++) {
      final long boundNs = Math.round(BOUNDS[i] * NANOS_PER_SECOND);
      counts[i] = histogram.getCountBetweenValues(fromNs, boundNs);
      fromNs = histogram.nextNonEquivalentValue(boundNs);
    }
    counts[BOUNDS.length - 1] = histogram.getTotalCount() - Arrays.stream(counts).sum();
    return point(
        labels, counts, Math.round(histogram.getMean() * (double) histogram.getTotalCount()));
  }

  private static HistogramDataPointSnapshot point(
      final Labels labels, final long[] counts, final long sumNs) {
    return new HistogramDataPointSnapshot(
        ClassicHistogramBuckets.of(BOUNDS, counts),
        (double) sumNs / NANOS_PER_SECOND,
        labels,
        Exemplars.EMPTY,
        0);
  }

  /** The series of one metric, which are gathered during a scrape. */
  private static final class Family {
    private final MetricMetadata metadata;
    private final boolean isCounter;
    private final double divisor;
    private final List<CounterDataPointSnapshot> counters = new ArrayList<>();
    private final List<GaugeDataPointSnapshot> gauges = new ArrayList<>();

    Family(final String name, final String help) {
      final String exported = Metric.exportedName(name);
      isCounter = name.endsWith(Metric.COUNTER_SUFFIX);
      divisor = exported.equals(name) ? 1 : NANOS_PER_SECOND;
      // The client appends the suffix of a counter itself.
      final int length = exported.length() - (isCounter ? Metric.COUNTER_SUFFIX.length() : 0);
      metadata = new MetricMetadata(exported.substring(0, length), help);
    }

    void add(final Labels labels, final long value) {
      if (isCounter) {
        // The client rejects a negative counter, and one overflow must not fail every scrape.
        counters.add(
            new CounterDataPointSnapshot((double) Math.max(0, value) / divisor, labels, null, 0));
      } else {
        gauges.add(new GaugeDataPointSnapshot((double) value / divisor, labels, null));
      }
    }

    void drainTo(final List<MetricSnapshot> snapshots) {
      if (!counters.isEmpty()) {
        snapshots.add(new CounterSnapshot(metadata, counters));
      } else if (!gauges.isEmpty()) {
        snapshots.add(new GaugeSnapshot(metadata, gauges));
      }
      counters.clear();
      gauges.clear();
    }
  }
}
