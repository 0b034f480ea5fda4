package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.Spread;
import io.synod.cli.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All steady loads of a comparison in one table, which has a column for each system. */
final class LoadTable {
  private final Results results;
  private final Losses losses;
  private final List<SystemUnderTest> systems;

  LoadTable(final Results results) {
    this.results = results;
    losses = new Losses(results);
    systems = results.all().stream().map(LoadResult::system).distinct().sorted().toList();
  }

  /** Returns the table in Markdown. The results that Synod loses to Aeron Cluster are bold. */
  String toMarkdown() {
    final Table table =
        new Table(
            Stream.concat(
                    Stream.of("setup", "load", "statistic"),
                    systems.stream().map(SystemUnderTest::toString))
                .toList());
    for (final Setup setup : results.setups()) {
      String setupName = setup.toString();
      for (final Pacing load : results.loads(setup)) {
        String loadName = Trial.describeLoad(load);
        for (final Statistic statistic : Statistic.forLoad(load)) {
          final List<String> row =
              new ArrayList<>(List.of(setupName, loadName, statistic.toString()));
          systems.forEach(system -> row.add(cell(statistic, system, setup, load)));
          table.row(row);
          setupName = "";
          loadName = "";
        }
      }
    }
    return table.toMarkdown();
  }

  /** The latency of an overloaded system depends only on the length of the measurement. */
  private String cell(
      final Statistic statistic,
      final SystemUnderTest system,
      final Setup setup,
      final Pacing load) {
    final boolean hasKeptUp = results.hasKeptUp(system, setup, load);
    final String text =
        hasKeptUp
            ? results.spread(statistic, system, setup, load).format(statistic::format)
            : overload(results.of(system, setup, load));
    return losses.contains(statistic, system, setup, load)
            || (!hasKeptUp && losses.contains(Statistic.THROUGHPUT, system, setup, load))
        ? "**" + text + "**"
        : text;
  }

  private static String overload(final List<LoadResult> rounds) {
    return rounds.isEmpty()
        ? "overloaded"
        : "overloaded at %,.0f/s"
            .formatted(Spread.of(rounds.stream().mapToDouble(LoadResult::perSecond)).median());
  }
}
