package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.MetricRegistry;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.test.StatelessMachine;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationMetricsTest {
  private MetricRegistry.Counter counter;
  private MetricRegistry.Gauge gauge;

  @Test
  void shouldUpdateWithoutAllocating() {
    final Metrics metrics = new Metrics();
    register(
            registry -> {
              counter = registry.counter("shop_orders_total", "Orders.", "side", "buy");
              gauge = registry.gauge("shop_stock", "Stock.");
            })
        .registerWith(metrics);
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    final int rounds = 100_000;

    final long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 1; i <= rounds; i++) {
      counter.increment();
      counter.add(-5);
      gauge.set(-i);
    }
    final long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertTrue(allocated < rounds, "allocated bytes: " + allocated);
    assertEquals(
        Map.of("shop_orders_total{side=\"buy\"}", 100_000L, "shop_stock", -100_000L),
        metrics.values());
  }

  @ParameterizedTest
  @CsvSource({
    "counter, orders, Help., '', '', must end in _total",
    "counter, orders_sum_total, Help., '', '', reserves the suffixes",
    "gauge, orders_total, Help., '', '', reserves the suffixes",
    "gauge, order_count, Help., '', '', reserves the suffixes",
    "gauge, openOrders, Help., '', '', lower-case",
    "gauge, '', Help., '', '', lower-case",
    "gauge, synod_orders, Help., '', '', are reserved",
    "gauge, orders, ' ', '', '', help text",
    "gauge, orders, Help., side, '', the label must match",
    "gauge, orders, Help., '', buy, the label must match",
    "gauge, orders, Help., __name__, buy, the label must match",
    "gauge, orders, Help., side, a\"b, the label must match",
    "gauge, wait_seconds, Help., side, buy, already registered",
    "gauge, wait_seconds, Other help., side, sell, conflicts with wait_seconds",
    "gauge, wait_seconds, Help., desk, a, conflicts with wait_seconds",
    "gauge, wait_nanoseconds, Help., side, sell, conflicts with wait_seconds",
    "counter, wait_seconds_total, Help., side, sell, conflicts with wait_seconds"
  })
  void shouldRejectWhatPrometheusCouldNotScrape(
      final String kind,
      final String name,
      final String help,
      final String label,
      final String value,
      final String remedy) {
    assertRejected(
        remedy,
        registry -> {
          registry.gauge("wait_seconds", "Help.", "side", "buy");
          if (kind.equals("counter")) {
            registry.counter(name, help, label, value);
          } else {
            registry.gauge(name, help, label, value);
          }
        });
  }

  @Test
  void shouldRejectTooManyAndLateSeries() {
    assertRejected(
        "\"g128\": the limit is 128",
        registry -> IntStream.range(0, 200).forEach(i -> registry.gauge("g" + i, "Help.")));
    assertThrows(IllegalStateException.class, () -> register(registry -> {}).gauge("g", "Help."));
  }

  private static void assertRejected(final String remedy, final Consumer<MetricRegistry> metrics) {
    final String message =
        assertThrows(IllegalArgumentException.class, () -> register(metrics)).getMessage();
    assertTrue(message.contains(remedy), message);
  }

  private static ApplicationMetrics register(final Consumer<MetricRegistry> metrics) {
    return ApplicationMetrics.of(
        new StatelessMachine() {
          @Override
          public void registerMetrics(final MetricRegistry registry) {
            metrics.accept(registry);
          }
        });
  }
}
