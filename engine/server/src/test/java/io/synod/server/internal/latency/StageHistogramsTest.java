package io.synod.server.internal.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StageHistogramsTest {
  private static final int COMMITS = 300_000;

  @Test
  @Timeout(60)
  void shouldNeverShowHalfACommitWhenReadMeanwhile() throws InterruptedException {
    final StageHistograms histograms = new StageHistograms();
    final Thread writer =
        new Thread(
            () -> {
              for (int i = 0; i < COMMITS; i++) {
                histograms.begin();
                histograms.record(Stage.COMMIT, 30);
                histograms.record(Stage.SENT, 10);
                histograms.record(Stage.REPLIED, 20);
                histograms.end();
              }
            });
    writer.start();
    long before = 0;
    while (writer.isAlive()) {
      final long count = checkWhole(totals(histograms));
      assertTrue(count >= before);
      before = count;
    }
    writer.join();
    assertEquals(COMMITS, checkWhole(totals(histograms)));
  }

  @Test
  void shouldKeepToItsBoundsWhenADurationIsOutside() {
    final StageHistograms histograms = new StageHistograms();
    histograms.begin();
    histograms.record(Stage.COMMIT, Long.MAX_VALUE);
    histograms.record(Stage.COMMIT, -1);
    histograms.end();
    final Histogram commits = totals(histograms).get(Stage.COMMIT);
    assertEquals(2, commits.getTotalCount());
    assertTrue(commits.getMaxValue() >= StageHistograms.HIGHEST_NS);
    assertEquals(0, commits.getMinValue());
  }

  @Test
  void shouldSummariseEachIntervalWhoeverReadsMeanwhile() {
    final StageHistograms histograms = new StageHistograms();
    for (int second = 1; second <= RecentIntervals.CAPACITY + 2; second++) {
      for (int i = 1; i <= 100; i++) {
        histograms.begin();
        histograms.record(Stage.COMMIT, 1000L * second * i);
        histograms.end();
        if (i == 30) {
          histograms.recordPause(0, 1);
          totals(histograms);
        }
      }
      histograms.endInterval(1000L * second);
    }
    // The wall clock is set back.
    histograms.endInterval(5);

    assertEquals(RecentIntervals.CAPACITY, histograms.recent(0).size());
    final List<LatencyInterval> last = histograms.recent(121_000);
    assertEquals(new LatencyInterval(122_001, Map.of()), last.get(1));
    assertEquals(1, last.get(0).stages().get("machine-pause").count());
    final LatencyInterval.Summary commit = last.get(0).stages().get("commit");
    assertEquals(100, commit.count());
    assertEquals(50.5, commit.meanNs() / 122_000.0, 0.5);
    assertEquals(50, commit.p50Ns() / 122_000.0, 0.5);
    assertEquals(90, commit.p90Ns() / 122_000.0, 0.9);
    assertEquals(99, commit.p99Ns() / 122_000.0, 0.99);
    assertEquals(100, commit.maxNs() / 122_000.0, 1);
    assertEquals(
        12_200, LatencyStats.decode(histograms.encode().get(Stage.COMMIT)).getTotalCount());
  }

  static Map<Stage, Histogram> totals(final StageHistograms histograms) {
    final Map<Stage, Histogram> copies = new EnumMap<>(Stage.class);
    histograms.read((stage, total) -> copies.put(stage, total.copy()));
    return copies;
  }

  private static long checkWhole(final Map<Stage, Histogram> totals) {
    if (totals.isEmpty()) {
      return 0;
    }
    final long count = totals.get(Stage.COMMIT).getTotalCount();
    assertEquals(count, totals.get(Stage.SENT).getTotalCount());
    assertEquals(count, totals.get(Stage.REPLIED).getTotalCount());
    return count;
  }
}
