package io.synod.admin.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.paxos.Configuration;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.replica.membership.Memberships;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the conversion of known values. {@code PrometheusTest} scrapes real nodes. */
class MetricsEndpointTest {
  private final Map<String, Long> values = new HashMap<>();
  private final Histogram commits = new Histogram(16, 60_000_000_000L, 2);
  private final MetricsEndpoint endpoint = new MetricsEndpoint();
  private final AdminSource node =
      (AdminSource)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {AdminSource.class},
              (proxy, method, arguments) -> answer(method.getName(), arguments));

  @BeforeEach
  void addEverySeries() {
    for (final Metric metric : Metric.values()) {
      metric.labelValues().forEach(value -> values.put(metric.key(value), 1L));
      if (metric.labelValues().isEmpty()) {
        values.put(metric.label().isEmpty() ? metric.key() : metric.key(2), 1L);
      }
    }
  }

  @Test
  void shouldExportValuesInBaseUnits() throws IOException {
    values.put(Metric.PEER_SILENCE_NANOSECONDS.key(2), 1_500_000_000L);
    values.put(Metric.DUTY_CYCLE_BUSY_NANOSECONDS.key(), 250_000_000L);
    values.put(Metric.LEADER_ID.key(), -1L);
    values.put("shop_wait_nanoseconds_total{queue=\"a/b\"}", 2_000_000_000L);
    values.put("shop_wait_nanoseconds_total{queue=\"overflowed\"}", -5L);
    commits.recordValueWithCount(20_000, 3);
    commits.recordValue(25_000);
    commits.recordValue(26_000);
    commits.recordValue(30_000_000_000L);

    final List<String> lines = scrape();

    for (final String expected :
        List.of(
            "synod_peer_silence_seconds{peer=\"2\"} 1.5",
            "synod_duty_cycle_busy_seconds_total 0.25",
            "# TYPE synod_duty_cycle_busy_seconds_total counter",
            "synod_leader_id -1.0",
            "synod_datagrams_dropped_total{reason=\"malformed\"} 1.0",
            "# HELP shop_wait_seconds_total Time spent waiting.",
            "shop_wait_seconds_total{queue=\"a/b\"} 2.0",
            "synod_is_ready 0.0",
            "synod_has_failed 0.0",
            "synod_is_stale 1.0",
            "synod_warnings 2.0",
            "synod_node_info{application=\"shop\",cluster_id=\"7\",node_id=\"1\",role=\"server\"} 1",
            "synod_stage_duration_seconds_bucket{stage=\"commit\",le=\"1.0E-5\"} 0",
            "synod_stage_duration_seconds_bucket{stage=\"commit\",le=\"2.5E-5\"} 4",
            "synod_stage_duration_seconds_bucket{stage=\"commit\",le=\"10.0\"} 5",
            "synod_stage_duration_seconds_count{stage=\"commit\"} 6",
            "synod_stage_duration_seconds_count{stage=\"vote\"} 0")) {
      assertTrue(lines.contains(expected), () -> expected + " in\n" + String.join("\n", lines));
    }
    final String sum = "synod_stage_duration_seconds_sum{stage=\"commit\"} ";
    final String line =
        lines.stream().filter(each -> each.startsWith(sum)).findFirst().orElseThrow();
    assertEquals(30, Double.parseDouble(line.substring(sum.length())), 0.3);

    values.remove(Metric.PEER_SILENCE_NANOSECONDS.key(2));
    assertFalse(scrape().stream().anyMatch(each -> each.contains("synod_peer_silence_seconds")));
  }

  @Test
  void shouldDocumentEveryExportedMetric() throws IOException {
    commits.recordValue(1);
    final String page =
        Files.readString(
            Path.of(System.getProperty("synod.project"), "engine/docs/reference/metrics.md"));
    final List<String> names =
        scrape().stream()
            .filter(line -> line.startsWith("# TYPE "))
            .map(line -> line.split(" ", -1)[2])
            .toList();
    assertTrue(names.size() > Metric.values().length);
    assertEquals(
        List.of(), names.stream().filter(name -> !page.contains("| `" + name + "` |")).toList());
  }

  @Test
  void shouldAllocateLittle() throws IOException {
    commits.recordValue(1);
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    endpoint.scrape(node);
    final long before = threads.getCurrentThreadAllocatedBytes();
    final int length = endpoint.scrape(node).length;
    final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 7L * length, "allocated=" + allocated + " length=" + length);
  }

  private List<String> scrape() throws IOException {
    return new String(endpoint.scrape(node), StandardCharsets.UTF_8).lines().toList();
  }

  @SuppressWarnings("unchecked")
  private Object answer(final String method, final Object[] arguments) {
    return switch (method) {
      case "settings" -> Map.of("node.id", "1", "cluster.id", "7", "application.name", "shop");
      case "metrics" -> values;
      case "applicationMetricHelp" -> Map.of("shop_wait_nanoseconds_total", "Time spent waiting.");
      case "notReadyReason" -> "has no quorum";
      case "isStale" -> true;
      case "failure" -> "";
      case "warnings" -> List.of("one", "two");
      case "knownMembership" -> Memberships.of(Configuration.servers(1, 2, 3), 2);
      case "readLatencies" -> {
        ((BiConsumer<Stage, Histogram>) arguments[0]).accept(Stage.COMMIT, commits);
        yield null;
      }
      default -> throw new AssertionError("a scrape must not call " + method);
    };
  }
}
