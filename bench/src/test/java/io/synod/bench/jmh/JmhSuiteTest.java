package io.synod.bench.jmh;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;

class JmhSuiteTest {
  /** Otherwise {@code synod bench all} would skip it, and nothing would check its work. */
  @Test
  void shouldHaveASuiteForEveryBenchmark() throws IOException {
    try (InputStream list = JmhSuite.class.getResourceAsStream(BenchmarkList.BENCHMARK_LIST)) {
      assertEquals(
          BenchmarkList.readBenchmarkList(list).stream()
              .map(BenchmarkListEntry::getUserClassQName)
              .collect(toSet()),
          Stream.of(JmhSuite.values()).map(suite -> suite.benchmark().getName()).collect(toSet()));
    }
  }
}
