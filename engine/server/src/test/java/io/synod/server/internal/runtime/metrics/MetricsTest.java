package io.synod.server.internal.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.MetricRegistry;
import io.synod.paxos.Configuration;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsTest {
  private static final String UPDATE = "synod.docs.update";
  private static final String INTRODUCTION =
      """
      # Metrics

      <!-- Generated from Metric.java. To update, run MetricsTest with -Dsynod.docs.update=true. -->

      A node exports these metrics to Prometheus at `GET /metrics`. [Monitoring](../operations/monitoring.md) shows how to
      scrape them, and a state machine can [add its own](../guides/state-machines.md#metrics).

      ## The node's counters

      The same series are in `GET /v1/status`, `synod status --json`, `SynodNode.metrics()` and the file `counters.dat` in
      the data directory, under keys such as `synod_peer_messages_dropped_total{reason="forged"}`. Those values are 64-bit
      integers, so **they have `_nanoseconds` in place of `_seconds`**. All other names are the same.

      Values are at most 10 ms old. A counter starts at 0 when the node starts, unless its description says otherwise. The
      feed's metrics exist only if the feed is enabled. The series with the label `peer` follow the membership; two
      members that both do not vote have none for each other.

      | name | kind | description |
      | --- | --- | --- |
      """;

  private static final String COMPUTED =
      """

      ## Only in /metrics

      These are computed at each scrape. The bounds of the histogram's buckets are 1, 2.5 and 5 times the powers of ten from
      1 µs to 2.5 s, and 10 s. Its sum and its bounds are accurate to about 1%.

      | name | kind | description |
      | --- | --- | --- |
      | `synod_stage_duration_seconds` | histogram | Duration of commits, for each command, and of votes. Label `stage`: a [stage](../operations/monitoring.md#latency-breakdown), or `machine-pause`. |
      | `synod_is_ready` | gauge | 1 if `GET /ready` returns 200. |
      | `synod_is_stale` | gauge | 1 if the node's thread has been blocked for 5 seconds. The counters above are then out of date, and name no leader. |
      | `synod_has_failed` | gauge | 1 if the node has failed and stopped voting. It then exports none of the counters above. |
      | `synod_warnings` | gauge | Current [warnings](../operations/monitoring.md#warnings). |
      | `synod_node_info` | gauge | Always 1. Labels `cluster_id`, `node_id`, `application` and `role`, which is `server`, `witness`, `proposer`, `observer`, `non-voting-witness` or `removed`. |
      | `synod_build_info` | gauge | Always 1. Labels `version` and `java_version`. |
      | `process_start_time_seconds` | gauge | Start of the JVM since the Unix epoch. |
      | `process_cpu_seconds_total` | counter | User and system CPU time. |
      | `process_resident_memory_bytes` | gauge | Resident memory, including the mapped journal and Aeron's buffers. |
      | `process_open_fds` | gauge | Open file descriptors. |
      | `process_max_fds` | gauge | Limit of open file descriptors. |
      | `jvm_memory_used_bytes` | gauge | Used memory, including garbage. Label `area`: `heap`. |
      | `jvm_memory_max_bytes` | gauge | Limit of the memory. Label `area`: `heap`. |
      | `jvm_gc_collection_seconds` | summary | Number and total duration of collections. Label `gc`: the collector. |
      | `jvm_threads_current` | gauge | Live Java threads. |
      """;

  @TempDir private Path directory;

  @Test
  void shouldPublishTheCurrentValuesToTheCountersFile() {
    final Path path = directory.resolve("counters.dat");
    try (CountersFile file = CountersFile.create(path)) {
      final Metrics metrics = new Metrics(file);
      final AtomicLong votes = new AtomicLong();
      metrics.register(Metric.VOTES, votes::get);
      metrics.register(Metric.DATAGRAMS_DROPPED, "no_space", () -> 3);
      votes.set(7);
      assertEquals(-1, file.value(Metric.VOTES.key(), -1));

      metrics.publish();

      assertEquals(
          Map.of("synod_votes_total", 7L, "synod_datagrams_dropped_total{reason=\"no_space\"}", 3L),
          CountersFile.read(path));
      assertEquals(metrics.values(), file.values());
    }
  }

  @Test
  void shouldPublishWithoutAllocating() {
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    final int rounds = 1_000_000;
    try (CountersFile file = CountersFile.create(directory.resolve("counters.dat"))) {
      final Metrics metrics = new Metrics(file);
      metrics.register(Metric.VOTES, new AtomicLong()::incrementAndGet);
      metrics.publish();
      final long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < rounds; i++) {
        metrics.publish();
      }
      final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(allocated < rounds, "allocated bytes: " + allocated);
    }
  }

  @Test
  void shouldHideAbsentSeriesAndReuseTheSpaceOfRemovedOnes() {
    final Path path = directory.resolve("counters.dat");
    try (CountersFile file = CountersFile.create(path)) {
      final Metrics metrics = new Metrics(file);
      metrics.register(Metric.PEER_LAG_INSTANCES.key(1), () -> Metrics.ABSENT);
      for (int id = 1; id <= 2 * CountersFile.MAX_COUNTERS; id++) {
        metrics.unregister(Metric.PEER_IS_UP.key(id - 1));
        metrics.register(Metric.PEER_IS_UP.key(id), () -> 1);
      }
      metrics.publish();

      final Map<String, Long> expected = Map.of("synod_peer_is_up{peer=\"1024\"}", 1L);
      assertEquals(expected, file.values());
      assertEquals(expected, metrics.values());
      assertEquals(expected, CountersFile.read(path));
    }
  }

  @Test
  void shouldHoldAllSeriesOfTheLargestCluster() {
    int count = MetricRegistry.MAX_SERIES;
    for (final Metric metric : Metric.values()) {
      count +=
          metric.label().equals("peer")
              ? Configuration.MAX_MEMBERS
              : Math.max(1, metric.labelValues().size());
    }
    assertTrue(count <= CountersFile.MAX_COUNTERS, "series=" + count);
  }

  @Test
  void shouldRejectDuplicateAndUndeclaredSeries() {
    final Metrics metrics = new Metrics();
    metrics.register(Metric.VOTES, () -> 0);

    assertThrows(IllegalStateException.class, () -> metrics.register(Metric.VOTES, () -> 0));
    assertThrows(
        IllegalArgumentException.class, () -> metrics.register(Metric.DATAGRAMS_DROPPED, () -> 0));
    assertThrows(
        IllegalArgumentException.class,
        () -> metrics.register(Metric.DATAGRAMS_DROPPED, "undeclared", () -> 0));
  }

  @Test
  void shouldKeepTheReferencePageUpToDate() throws IOException {
    final StringBuilder page = new StringBuilder(INTRODUCTION);
    for (final Metric metric : Metric.values()) {
      page.append(row(metric));
    }
    page.append(COMPUTED);
    final Path file =
        Path.of(System.getProperty("synod.project"), "engine/docs/reference/metrics.md");
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, page);
    }
    assertEquals(
        page.toString(), Files.readString(file), "run this test with -D" + UPDATE + "=true");
  }

  private static String row(final Metric metric) {
    final String label =
        metric.labelValues().isEmpty()
            ? (metric.label().isEmpty() ? "" : " Label `" + metric.label() + "`: a node id.")
            : metric.labelValues().stream()
                .collect(Collectors.joining("`, `", " Label `" + metric.label() + "`: `", "`."));
    return String.join(
            " | ",
            "| `" + Metric.exportedName(metric.metricName()) + "`",
            metric.kind().name().toLowerCase(Locale.ROOT),
            metric.help() + label)
        + " |\n";
  }
}
