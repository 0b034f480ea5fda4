package io.synod.bench.compare;

import io.synod.api.ReadConsistency;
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
import java.util.stream.Stream;

/** The table and the plot that the README takes from the results. */
final class ReadmeFigures {
  private static final Pacing FULL_WINDOW = Pacing.closed(4096);

  private final Map<Study, Results> studies;
  private final Table table =
      new Table(
          Stream.concat(Stream.of(""), Stream.of(Contender.values()).map(each -> each.title))
              .toList());

  private ReadmeFigures(final Map<Study, Results> studies) {
    this.studies = studies;
  }

  /** Returns Markdown that names its plot as the results page does. */
  static String of(final Map<Study, Results> studies, final JmhSummary commit) {
    final Results defaults = studies.get(Study.DEFAULTS);
    final List<Pacing> rates =
        defaults.loads(Contender.SYNOD.setup()).stream().filter(Pacing::isOpen).toList();
    final ReadmeFigures figures = new ReadmeFigures(studies);
    figures.addLoad(FULL_WINDOW, Statistic.THROUGHPUT);
    figures.addLoad(Pacing.closed(256), Statistic.THROUGHPUT);
    figures.addLoad(Trial.SINGLE, Statistic.P50, Statistic.P99);
    rates.forEach(rate -> figures.addLoad(rate, Statistic.P50, Statistic.P99, Statistic.P999));
    figures.addFailover();
    figures.addSnapshot();
    return """
        %s

        ![p99 against time](%s)

        %s

        A JMH benchmark runs three replicas in one thread, without a network. Its median commit takes %s."""
        .formatted(
            figures.table.toMarkdown().strip(),
            LoadPlots.ofContenders(defaults, rates.get(rates.size() - 1)).timesFile(),
            figures.describeExchangeAndReads(),
            medians(commit));
  }

  private void addLoad(final Pacing load, final Statistic... statistics) {
    final Results results = studies.get(Study.DEFAULTS);
    addRow(
        Trial.describeLoad(load) + ": " + join(statistics, Statistic::toString),
        of ->
            results.hasKeptUp(of.system, of.setup(), load)
                ? join(
                    statistics,
                    each -> each.format(results.spread(each, of.system, of.setup(), load).median()))
                : "overloaded");
  }

  private void addFailover() {
    addTimes(
        "the client's wait after the leader is killed, with equal timeouts",
        system ->
            samples(Study.FAILOVER, system, FailoverTrial.TITLE, FailoverTrial.KILLED).median());
  }

  private void addSnapshot() {
    final String size = studies.get(Study.LARGE_STATE).situations().get(0).samples.get(0).row;
    final String period = LargeStateTrial.table(LargeStateTrial.SNAPSHOT);
    addTimes(
        "the longest pause during a snapshot of " + size,
        system -> samples(Study.LARGE_STATE, system, period, size).max());
  }

  /** The situations are measured only with fsync. */
  private void addTimes(final String name, final ToDoubleFunction<SystemUnderTest> us) {
    addRow(name, of -> of.setup().isDurable() ? Durations.format(us.applyAsDouble(of.system)) : "");
  }

  private void addRow(final String name, final Function<Contender, String> cell) {
    table.row(Stream.concat(Stream.of(name), Stream.of(Contender.values()).map(cell)).toList());
  }

  private String describeExchangeAndReads() {
    final Spread orders =
        studies
            .get(Study.EXCHANGE)
            .spread(
                Statistic.THROUGHPUT,
                SystemUnderTest.ORDER_BOOK,
                Contender.SYNOD.setup(),
                FULL_WINDOW);
    final String row = ReadsTrial.row(ReadConsistency.LINEARIZABLE, 1);
    final Spread reads = samples(Study.READS, Contender.SYNOD.system, ReadsTrial.ALONE, row);
    return "With fsync and without TLS, the example exchange commits %s orders a second. With fsync and TLS, the leader answers %s linearizable reads a second."
        .formatted(
            Statistic.THROUGHPUT.format(orders.median()),
            Statistic.THROUGHPUT.format(reads.median()));
  }

  /** Returns the first column of a row of a situation's table, on plain loopback. */
  private Spread samples(
      final Study study, final SystemUnderTest system, final String title, final String row) {
    return Spread.of(
        studies.get(study).situations().stream()
            .filter(each -> each.network.isLoopback() && each.subject.equals(system.toString()))
            .flatMap(each -> each.samples.stream())
            .filter(each -> each.table.equals(title) && each.row.equals(row))
            .mapToDouble(each -> each.cells.get(0).value()));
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
