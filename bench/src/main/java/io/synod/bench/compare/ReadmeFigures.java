package io.synod.bench.compare;

import io.synod.bench.jmh.JmhSummary;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.Spread;
import io.synod.cli.Durations;
import io.synod.cli.Table;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The table and the plot that the README takes from the results. */
final class ReadmeFigures {
  private static final Setup SETUP = new Setup(false, 64);

  private final Map<Study, Results> studies;
  private final Table table = new Table("", "Synod with TLS", "Aeron Cluster");

  private ReadmeFigures(final Map<Study, Results> studies) {
    this.studies = studies;
  }

  /** Returns Markdown that names its plot as the results page does. */
  static String of(final Map<Study, Results> studies, final JmhSummary commit) {
    final List<Pacing> rates = studies.get(Study.RATES_ON_DISK).loads(SETUP);
    final ReadmeFigures figures = new ReadmeFigures(studies);
    figures.addLoad(Study.CLOSED_LOOPS, Trial.SINGLE, Statistic.P50);
    figures.addLoad(Study.CLOSED_LOOPS, Pacing.closed(256), Statistic.THROUGHPUT);
    for (final Pacing rate : rates) {
      figures.addLoad(Study.RATES_ON_DISK, rate, Statistic.P50, Statistic.P99, Statistic.P999);
    }
    figures.addFailover();
    figures.addSnapshot();
    return "%s\n\n![p99 against time](%s)\n\nA JMH benchmark runs three replicas in one thread, without a network. Its median commit takes %s."
        .formatted(
            figures.table.toMarkdown().strip(),
            LoadPlots.timesFile(SETUP, rates.get(rates.size() / 2)),
            medians(commit));
  }

  private void addLoad(final Study study, final Pacing load, final Statistic... statistics) {
    final Results results = studies.get(study);
    addRow(
        Trial.describeLoad(load) + ": " + join(statistics, Statistic::toString),
        system ->
            results.hasKeptUp(system, SETUP, load)
                ? join(
                    statistics,
                    each -> each.format(results.spread(each, system, SETUP, load).median()))
                : "overloaded");
  }

  private void addFailover() {
    addRow(
        "the client's wait after the leader is killed",
        system ->
            times(
                Study.FAILOVER, system, FailoverTrial.TITLE, FailoverTrial.KILLED, Spread::median));
  }

  private void addSnapshot() {
    final String size = studies.get(Study.LARGE_STATE).situations().get(0).samples.get(0).row;
    final String period = LargeStateTrial.table(LargeStateTrial.SNAPSHOT);
    addRow(
        "the longest pause during a snapshot of " + size,
        system -> times(Study.LARGE_STATE, system, period, size, Spread::max));
  }

  private void addRow(final String name, final Function<SystemUnderTest, String> cell) {
    table.row(
        name, cell.apply(SystemUnderTest.SYNOD_TLS), cell.apply(SystemUnderTest.AERON_CLUSTER));
  }

  /** Summarises the first column of a row of a situation's table, on plain loopback. */
  private String times(
      final Study study,
      final SystemUnderTest system,
      final String title,
      final String row,
      final ToDoubleFunction<Spread> summary) {
    final DoubleStream us =
        studies.get(study).situations().stream()
            .filter(each -> each.network.isLoopback() && each.subject.equals(system.toString()))
            .flatMap(each -> each.samples.stream())
            .filter(each -> each.table.equals(title) && each.row.equals(row))
            .mapToDouble(each -> each.cells.get(0).value());
    return Durations.format(summary.applyAsDouble(Spread.of(us)));
  }

  private static String medians(final JmhSummary commit) {
    return commit.latencies().entrySet().stream()
        .map(
            each ->
                "%s with the %s"
                    .formatted(
                        Durations.format(each.getValue().getValueAtPercentile(50) / 1e3),
                        each.getKey().replace("commit, ", "")))
        .collect(Collectors.joining(", and "));
  }

  private static String join(final Statistic[] statistics, final Function<Statistic, String> text) {
    return Stream.of(statistics).map(text).collect(Collectors.joining(" / "));
  }
}
