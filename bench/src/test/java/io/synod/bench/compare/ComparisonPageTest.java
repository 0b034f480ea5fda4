package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Report;
import io.synod.cli.Json;
import io.synod.server.internal.latency.LatencyStats;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ComparisonPageTest {

  @TempDir private Path directory;
  private final Results results = new Results();

  @Test
  void shouldSayWhereSynodLosesWhenItDoes() throws IOException {
    measured(1, SystemUnderTest.AERON_CLUSTER, 100, 1_000_000);
    measured(1, SystemUnderTest.SYNOD, 50, 1_500_000);
    measured(2, SystemUnderTest.AERON_CLUSTER, 100, 1_000_000);
    measured(2, SystemUnderTest.SYNOD, 50, 900_000);
    measured(3, SystemUnderTest.AERON_CLUSTER, 100, 1_000_000);
    measured(3, SystemUnderTest.SYNOD, 50, 1_300_000);
    measured(1, SystemUnderTest.BASELINE, 100, 100_000);

    final String page = page();
    assertTrue(page.contains("worse than Aeron Cluster in 5 of 5 results"), page);
    assertTrue(
        page.contains(
            "| p99 | 256 in flight | REPLICATED, 64 bytes | 1.30 ms |"
                + " 1.00 ms | 1.30 (0.90–1.50) | no |"),
        page);
    assertTrue(page.contains("| Synod / bare Aeron | 0.50 |"), page);
  }

  @Test
  void shouldSayThatSynodLosesNowhereWhenItDoesNot() throws IOException {
    measured(1, SystemUnderTest.AERON_CLUSTER, 100, 1_000_000);
    measured(1, SystemUnderTest.SYNOD, 500, 100_000);
    measured(1, SystemUnderTest.BASELINE, 100, 100_000);

    final String page = page();
    assertTrue(page.contains("worse than Aeron Cluster in 0 of 5 results."), page);
    assertTrue(page.contains("| Synod / bare Aeron | 5.00 |"), page);
    assertTrue(page.contains(" | 1.2% |"), page);
  }

  @Test
  void shouldDivideLatenciesByTheMedianRoundTripAndShowThePausesOfAllRounds() throws IOException {
    measured(1, SystemUnderTest.ROUND_TRIP, Trial.SINGLE, 1, 10_000, 50_000);
    measured(1, SystemUnderTest.SYNOD, Trial.SINGLE, 1, 30_000, 90_000);
    measured(2, SystemUnderTest.ROUND_TRIP, Trial.SINGLE, 1, 20_000, 50_000);
    measured(2, SystemUnderTest.SYNOD, Trial.SINGLE, 1, 48_000, 90_000);
    measured(2, SystemUnderTest.SYNOD, Pacing.open(1000), 1000, 60_000, 120_000);
    measured(2, SystemUnderTest.SYNOD, Pacing.closed(256), 1, 1, 1);

    final String page = page();
    assertTrue(page.contains("| 2.6 (2.4–3.0) | 6.0 (4.5–9.0) |"), page);
    assertTrue(page.contains("| Synod | 1,000/s offered | REPLICATED"), page);
    assertFalse(page.contains("| Synod | 256 in flight |"), page);
    assertTrue(page.contains("| 1.2, 1.2% | 2, up to 92 ms |"), page);
  }

  @Test
  void shouldGiveTheHighestRateThatEachSystemSustainsWithinAP99() throws IOException {
    for (int round = 1; round <= 3; round++) {
      measured(round, SystemUnderTest.SYNOD_TLS, Pacing.open(1000), 1000, 1, 900_000);
      measured(round, SystemUnderTest.SYNOD_TLS, Pacing.open(2000), 2000, 1, 15_000_000);
      measured(round, SystemUnderTest.AERON_CLUSTER, Pacing.open(1000), 1000, 1, 2_000_000);
      // It keeps up in only one round.
      measured(round, SystemUnderTest.AERON_CLUSTER, Pacing.open(2000), 2000.0 / round, 1, 1);
    }

    final String page = page();
    assertTrue(page.contains("| Synod with TLS | 1,000/s | 1,000/s | 2,000/s | 2,000/s |"), page);
    assertTrue(page.contains("| Aeron Cluster | none | 1,000/s | 1,000/s | 1,000/s |"), page);
    assertTrue(page.contains("did not keep up:** Aeron Cluster (1,000/s in round 2), Aeron"), page);
    assertTrue(page.contains("worse than Aeron Cluster in 0 of 3 results"), page);
  }

  @Test
  void shouldCountTheRoundsAndRatesThatAnOverloadHasCutOff() throws IOException {
    for (int round = 1; round <= 3; round++) {
      measured(round, SystemUnderTest.SYNOD, Pacing.open(1000), 500, 1, 1000);
      measured(round, SystemUnderTest.AERON_CLUSTER, Pacing.open(1000), 1000, 1, 2_000_000);
    }
    measured(1, SystemUnderTest.AERON_CLUSTER, Pacing.open(2000), 2000, 1, 1_000_000);
    measured(2, SystemUnderTest.AERON_CLUSTER, Pacing.open(2000), 2000, 1, 7_000_000);

    final String page = page();
    assertTrue(page.contains("| Aeron Cluster | none | 1,000/s | 2,000/s | 2,000/s |"), page);
    assertTrue(page.contains("| overloaded |"), page);
  }

  @Test
  void shouldMarkLossesAndOverloadsInTheTableOfTheResultsPage() {
    measured(1, SystemUnderTest.AERON_CLUSTER, Pacing.open(1000), 1000, 2_000, 5_000);
    measured(1, SystemUnderTest.SYNOD_TLS, Pacing.open(1000), 1000, 1_000, 7_000);
    measured(1, SystemUnderTest.AERON_CLUSTER, Pacing.open(2000), 2000, 2_000, 5_000);
    measured(1, SystemUnderTest.SYNOD_TLS, Pacing.open(2000), 1500, 1_000, 1_000);
    measured(1, SystemUnderTest.AERON_CLUSTER, Pacing.open(3000), 2900, 2_000, 5_000);
    measured(1, SystemUnderTest.SYNOD_TLS, Pacing.open(3000), 1600, 1_000, 1_000);

    final String table = new LoadTable(results).toMarkdown();
    assertTrue(table.contains("| p50 | 2.0 µs | 1.0 µs |"), table);
    assertTrue(table.contains("| p99 | 5.0 µs | **7.0 µs** |"), table);
    assertTrue(table.contains("| p50 | 2.0 µs | **overloaded at 1,500/s** |"), table);
    assertTrue(table.contains("| overloaded at 2,900/s | **overloaded at 1,600/s** |"), table);
  }

  @Test
  void shouldNameTrialsThatFailed() throws IOException {
    measured(1, SystemUnderTest.SYNOD, 500, 100_000);
    results.fail(Trials.of(1, Situation.STEADY, SystemUnderTest.AERON_CLUSTER), "no reply");

    final String page = page();
    assertTrue(page.contains("not both measured"), page);
    assertTrue(page.contains("round 1, Aeron Cluster, REPLICATED"), page);
    assertFalse(page.contains("Synod / Aeron Cluster | 0"), page);
  }

  @Test
  void shouldSummariseTheRoundsOfASituationAndKeepTheSamplesOfAFailedTrial() throws IOException {
    killed(1, SystemUnderTest.SYNOD, 20_000, null);
    killed(1, SystemUnderTest.AERON_CLUSTER, 600_000, null);
    killed(2, SystemUnderTest.SYNOD, 40_000, "no leader");
    final String page = page();

    assertTrue(
        page.contains("| Synod: killed | 2 | 30.00 ms (20.00 ms–40.00 ms) | 2, up to 22 ms |"),
        page);
    assertTrue(page.contains("| Synod / Aeron Cluster: killed |  | 0.05 |"), page);
    assertTrue(page.contains("round 2, Synod, failover, REPLICATED, 64 bytes: no leader"), page);
    assertFalse(page.contains("Where Synod loses"), page);
  }

  private void killed(
      final int round, final SystemUnderTest system, final double waitUs, final String failure) {
    final Trial trial = Trials.of(round, Situation.FAILOVER, system);
    final Outcome outcome = new Outcome(trial);
    outcome.sample("Waits", "killed").time("wait", waitUs).pauses(new Pauses(1, 20 + round));
    outcome.failure = failure;
    results.add(trial, Json.parse(Json.text(outcome), Outcome.class));
  }

  private String page() throws IOException {
    final Report report = new Report("page", "", directory, new PrintWriter(new StringWriter()));
    new ComparisonPage(results, report).write();
    report.save();
    return Files.readString(directory.resolve("page.md"));
  }

  /** Adds a result whose CPU time per command is the inverse of its throughput. */
  private void measured(
      final int round, final SystemUnderTest system, final double perSecond, final long latencyNs) {
    measured(round, system, Pacing.closed(256), perSecond, latencyNs, latencyNs);
  }

  private void measured(
      final int round,
      final SystemUnderTest system,
      final Pacing load,
      final double perSecond,
      final long p50Ns,
      final long p99Ns) {
    final Histogram latencies = new Histogram(3);
    latencies.recordValueWithCount(p50Ns, 90);
    latencies.recordValueWithCount(p99Ns, 10);
    final Trial trial = Trials.of(round, Situation.STEADY, system);
    final Outcome outcome = new Outcome(trial);
    outcome.loads.add(
        new LoadResult(
            round,
            system,
            Trials.SETUP,
            load,
            perSecond,
            1e6 / perSecond,
            0.012,
            new Pauses(1, 90 + round),
            LatencyStats.encode(latencies),
            List.of(new Measurement.Window(1, p99Ns / 1e3))));
    results.add(trial, outcome);
  }
}
