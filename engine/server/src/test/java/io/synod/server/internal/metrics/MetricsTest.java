package io.synod.server.internal.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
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

      A node publishes these metrics in `synod status --json`, in `GET /v1/status` and in the file `counters.dat` in its
      data directory. All values are 64-bit integers and are at most 10 ms old. A counter starts at 0 when the node
      starts, unless its description says otherwise. The feed's metrics exist only if the feed is enabled.
      [Monitoring](../operations/monitoring.md) lists the metrics to alert on.

      A metric with a label has one series for each label value, such as
      `synod_peer_messages_dropped_total{reason="forged"}`.

      | name | kind | unit | description |
      | --- | --- | --- | --- |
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
  void shouldEndNamesWithTheirUnit() {
    for (final Metric metric : Metric.values()) {
      assertEquals(
          metric.unit() == Metric.Unit.BYTES, metric.name().endsWith("_BYTES"), metric.name());
      assertEquals(
          metric.unit() == Metric.Unit.NANOSECONDS,
          metric.name().endsWith("_NANOSECONDS"),
          metric.name());
    }
  }

  @Test
  void shouldKeepTheReferencePageUpToDate() throws IOException {
    final StringBuilder page = new StringBuilder(INTRODUCTION);
    for (final Metric metric : Metric.values()) {
      page.append(row(metric));
    }
    final Path file =
        Path.of(System.getProperty("synod.project"), "engine/doc/reference/metrics.md");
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
            "| `" + metric.metricName() + "`",
            metric.kind().name().toLowerCase(Locale.ROOT),
            metric.unit() == Metric.Unit.NONE ? "" : metric.unit().name().toLowerCase(Locale.ROOT),
            metric.help() + label)
        + " |\n";
  }
}
