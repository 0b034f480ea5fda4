package io.synod.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.report.Fonts;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JmhSummaryTest {
  private static final String AVERAGE =
      """
      {"benchmark": "io.synod.bench.jmh.CommitBenchmark.commit", "mode": "avgt",
       "params": {"store": "memory"},
       "primaryMetric": {"score": 800, "scoreConfidence": [760, 840], "scoreUnit": "ns/op"},
       "secondaryMetrics": {"gc.alloc.rate.norm": {"score": 20, "rawData": [[0.01, 40]]}}}
      """;

  private static final String SAMPLED =
      """
      {"benchmark": "io.synod.bench.jmh.CommitBenchmark.commit", "mode": "sample",
       "params": {"store": "memory"},
       "primaryMetric": {"score": 0.9, "scoreUnit": "us/op",
         "scorePercentiles": {"50.0": 0.75, "99.0": 1.5, "99.9": 2000},
         "rawDataHistogram": [[[[0.75, 400], [1.5, 10]], [[0.75, 500]]], [[[0.75, 88], [2000, 2]]]]},
       "secondaryMetrics": {"gc.alloc.rate.norm": {"score": 7}}}
      """;

  private static final String SNAPSHOT =
      """
      {"benchmark": "io.synod.bench.jmh.SnapshotBenchmark.save", "mode": "avgt",
       "params": {"orders": "10000"},
       "primaryMetric": {"score": 12.5, "scoreConfidence": ["NaN", "NaN"], "scoreUnit": "ms/op"}}
      """;

  @TempDir private Path directory;

  @Test
  void shouldJoinTheModesOfABenchmarkInOneRow() throws IOException {
    final String expected =
        """
        benchmark                  mean  error      ops/s     p50      p99    p99.9  B/op
        commit, votes in memory  800 ns    ±5%  1,250,000  750 ns  1.50 µs  2.00 ms   0.0
        """;
    assertEquals(expected, summary(AVERAGE, SAMPLED).table().toString());
    assertEquals(expected, summary(SAMPLED, AVERAGE).table().toString());
  }

  @Test
  void shouldGroupRowsBySuiteAndOmitEmptyColumns() throws IOException {
    assertEquals(
        """
        benchmark                             mean  error      ops/s  B/op
        book-snapshot:
          save a snapshot, 10,000 orders  12.50 ms              80.0
        commit:
          commit, votes in memory           800 ns    ±5%  1,250,000   0.0
        """,
        summary(AVERAGE, SNAPSHOT).table().toString());
  }

  @Test
  void shouldAddTheSamplesOfAllForksAndIterationsInNanoseconds() throws IOException {
    final Map<String, Histogram> latencies = summary(AVERAGE, SAMPLED, SNAPSHOT).latencies();
    assertEquals(Set.of("commit, votes in memory"), latencies.keySet());
    final Histogram commits = latencies.get("commit, votes in memory");
    assertEquals(1_000, commits.getTotalCount());
    assertEquals(988, commits.getCountAtValue(750));
    assertEquals(2, commits.getCountAtValue(2_000_000));
  }

  @Test
  void shouldWriteAPlotAndAHistogramOnlyForSamples() throws IOException {
    final StringWriter notes = new StringWriter();
    final List<Path> files = summary(SAMPLED, SNAPSHOT).writeLatencies(new PrintWriter(notes));

    final Path plot = directory.resolve("run-commit.png");
    final Path histogram = directory.resolve("run-commit-votes-in-memory.hgrm");
    assertEquals(Fonts.ARE_AVAILABLE ? List.of(plot, histogram) : List.of(histogram), files);
    assertEquals(Fonts.ARE_AVAILABLE, Files.exists(plot));
    assertEquals(Fonts.ARE_AVAILABLE ? "" : Fonts.MISSING, notes.toString().strip());
    assertTrue(Files.readString(histogram).matches("(?s).* 0\\.750 .*Total count += +1000].*"));
  }

  /** The baseline has every benchmark, but no samples. */
  @Test
  void shouldSummariseTheBaselineWithoutHistograms() {
    final JmhSummary summary = JmhSummary.read(Path.of("baseline.json"));
    final String table = summary.table().toString();
    assertTrue(table.lines().allMatch(line -> line.length() <= 110), table);
    assertEquals(Map.of(), summary.latencies());
  }

  @Test
  void shouldRejectTheEmptyFileOfAnInterruptedRun() throws IOException {
    final Path json = Files.createFile(directory.resolve("run.json"));
    assertThrows(UserException.class, () -> JmhSummary.read(json));
  }

  private JmhSummary summary(final String... runs) throws IOException {
    final String json = "[" + String.join(",", runs) + "]";
    return JmhSummary.read(Files.writeString(directory.resolve("run.json"), json));
  }
}
