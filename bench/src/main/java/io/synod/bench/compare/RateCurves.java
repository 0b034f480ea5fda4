package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.Plot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.cli.Durations;
import io.synod.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;

/** The p99 of each system as a function of the offered rate, in one setup. */
final class RateCurves {
  private static final List<Double> LIMITS_US = List.of(1e3, 5e3, 20e3, 100e3);

  private record Point(long ratePerSecond, double p99Us) {}

  private final Setup setup;
  private final Map<SystemUnderTest, List<Point>> curves = new EnumMap<>(SystemUnderTest.class);

  /** A curve has the rates with which its system has kept up in most rounds. */
  RateCurves(final Results results, final Setup setup) {
    this.setup = setup;
    for (final Pacing load : results.loads(setup)) {
      for (final SystemUnderTest system : results.systems(setup, load)) {
        final List<LoadResult> rounds = results.of(system, setup, load);
        if (load.isOpen() && results.hasKeptUp(system, setup, load)) {
          // A round that a lower rate has overloaded counts as the worst.
          final Spread p99 =
              Spread.of(
                  DoubleStream.concat(
                          rounds.stream().mapToDouble(Statistic.P99::of),
                          DoubleStream.generate(() -> Double.POSITIVE_INFINITY))
                      .limit(results.rounds(system, setup)));
          curves
              .computeIfAbsent(system, each -> new ArrayList<>())
              .add(new Point(load.ratePerSecond(), p99.median()));
        }
      }
    }
  }

  /** Returns the highest rate of each system within several limits, unless there are no rates. */
  Optional<Table> sustained() {
    final List<String> header = new ArrayList<>(List.of("highest rate, " + setup));
    LIMITS_US.forEach(limit -> header.add("p99 within " + Durations.format(limit)));
    final Table table = new Table(header);
    curves.forEach(
        (system, points) -> {
          final List<String> row = new ArrayList<>(List.of(system.toString()));
          for (final double limitUs : LIMITS_US) {
            row.add(
                points.stream()
                    .filter(point -> point.p99Us <= limitUs)
                    .reduce((lower, higher) -> higher)
                    .map(point -> "%,d/s".formatted(point.ratePerSecond))
                    .orElse("none"));
          }
          table.row(row);
        });
    return curves.isEmpty() ? Optional.empty() : Optional.of(table);
  }

  void write(final Report report) throws IOException {
    if (curves.isEmpty()) {
      return;
    }
    final Plot plot =
        new Plot(
            "p99 by offered rate: " + setup,
            "commands/s; a line ends at the last rate that was sustained",
            "p99");
    plot.decadesX();
    curves.forEach(
        (system, points) ->
            plot.line(
                system.toString(),
                points.stream().map(point -> (double) point.ratePerSecond).toList(),
                points.stream().map(Point::p99Us).toList()));
    plot.write(report.plot(setup.fileName() + "-rates.png", "p99 by offered rate"));
    report.markdown(sustained().orElseThrow().toMarkdown());
  }
}
