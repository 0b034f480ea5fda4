package io.synod.bench.jmh;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;

class JmhSuiteTest {
  /** Otherwise {@code synod bench all} would skip it, and nothing would check its work. */
  @Test
  void shouldHaveASuiteForEveryBenchmark() throws IOException {
    assertEquals(
        benchmarks().stream().map(BenchmarkListEntry::getUserClassQName).collect(toSet()),
        Stream.of(JmhSuite.values()).map(suite -> suite.benchmark().getName()).collect(toSet()));
  }

  @Test
  void shouldHaveAReadableNameForEveryBenchmarkAndParameter() throws IOException {
    for (final BenchmarkListEntry entry : benchmarks()) {
      final String benchmark = JmhResults.shortName(entry.getUsername());
      assertReadable(RowNames.of(benchmark, Map.of()));
      entry
          .getParams()
          .orElse(Map.of())
          .forEach(
              (key, values) ->
                  Stream.of(values)
                      .forEach(
                          value -> assertReadable(RowNames.of(benchmark, Map.of(key, value)))));
    }
  }

  private static void assertReadable(final String name) {
    assertFalse(name.contains("Benchmark.") || name.contains("="), name);
  }

  private static Collection<BenchmarkListEntry> benchmarks() throws IOException {
    try (InputStream list = JmhSuite.class.getResourceAsStream(BenchmarkList.BENCHMARK_LIST)) {
      return BenchmarkList.readBenchmarkList(list);
    }
  }
}
