package io.synod.bench.compare;

import io.synod.bench.compare.Outcome.Chart;
import io.synod.bench.compare.Outcome.Point;
import io.synod.bench.compare.Outcome.Style;
import io.synod.bench.compare.Sample.Cell;
import io.synod.bench.compare.Sample.Unit;
import io.synod.bench.network.EmulatedNetwork;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Plot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.cli.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the samples and the points of all trials of one situation into tables and plots. */
final class SituationSection {
  private static final String SYNOD = SystemUnderTest.SYNOD.toString();
  private static final String SYNOD_TLS = SystemUnderTest.SYNOD_TLS.toString();
  private static final List<String> REFERENCES =
      List.of(SystemUnderTest.AERON_CLUSTER.toString(), SYNOD, SystemUnderTest.TCP_ECHO.toString());

  private final Situation situation;
  private final EmulatedNetwork network;

  /** The samples by their table and their row. */
  private final Map<String, Map<String, List<Sample>>> tables = new LinkedHashMap<>();

  /** The points by their chart and their series. */
  private final Map<Chart, Map<String, List<Point>>> charts = new LinkedHashMap<>();

  /** Takes at least one outcome. All must have the same situation and the same network. */
  SituationSection(final List<Outcome> outcomes) {
    situation = outcomes.get(0).situation;
    network = outcomes.get(0).network;
    for (final Outcome outcome : outcomes) {
      outcome.samples.forEach(
          each -> group(tables, each.table, name(outcome.subject, each.row)).add(each));
      outcome.points.forEach(
          each -> group(charts, each.chart(), name(outcome.subject, each.series())).add(each));
    }
  }

  Situation situation() {
    return situation;
  }

  /** Prints the tables to the console. */
  void print(final Report report) {
    tables.forEach(
        (title, rows) -> report.progress("%n%s%n%s".formatted(title + place(), table(rows))));
  }

  void write(final Report report) throws IOException {
    report.markdown(
        "## "
            + (situation == Situation.STEADY ? "The leader's heap" : situation.title)
            + "\n\n"
            + situation.method);
    writeResults(report);
  }

  /** Writes the tables and the plots without a heading. */
  void writeResults(final Report report) throws IOException {
    for (final var table : tables.entrySet()) {
      report.markdown(
          "### " + table.getKey() + place() + "\n\n" + table(table.getValue()).toMarkdown());
    }
    for (final var entry : charts.entrySet()) {
      final Chart chart = entry.getKey();
      if (chart.style() == Style.DOTS || hasLines(entry.getValue())) {
        final Path file = report.plot(chart.name() + network.fileSuffix() + ".png", chart.title());
        plot(chart, entry.getValue()).write(file);
      }
    }
  }

  private static boolean hasLines(final Map<String, List<Point>> series) {
    return series.values().stream().flatMap(List::stream).map(Point::x).distinct().count() > 1;
  }

  private String place() {
    return network.isLoopback() ? "" : " (" + network + ")";
  }

  private static Table table(final Map<String, List<Sample>> rows) {
    final Map<String, Map<String, String>> texts = new LinkedHashMap<>();
    rows.forEach((row, samples) -> texts.put(row, texts(samples)));
    rows.forEach(
        (row, samples) -> {
          final String system = row.startsWith(SYNOD_TLS) ? SYNOD_TLS : SYNOD;
          for (final String other : REFERENCES) {
            final List<Sample> reference = rows.get(row.replace(system, other));
            if (row.startsWith(system) && !other.equals(system) && reference != null) {
              texts.put(row.replace(system, system + " / " + other), ratios(samples, reference));
            }
          }
        });
    texts.values().removeIf(Map::isEmpty);
    final List<String> columns =
        texts.values().stream().flatMap(row -> row.keySet().stream()).distinct().toList();
    final Table table = new Table(Stream.concat(Stream.of(""), columns.stream()).toList());
    texts.forEach(
        (row, cells) ->
            table.row(
                Stream.concat(
                        Stream.of(row), columns.stream().map(each -> cells.getOrDefault(each, "")))
                    .toList()));
    return table;
  }

  /** Returns the text of each column of a row. */
  private static Map<String, String> texts(final List<Sample> samples) {
    final Map<String, String> texts = new LinkedHashMap<>();
    texts.put("samples", Integer.toString(samples.size()));
    columns(samples)
        .forEach(
            (column, cells) ->
                texts.put(column, spread(cells).format(cells.get(0).unit()::format)));
    samples.stream()
        .map(each -> each.pauses)
        .filter(Objects::nonNull)
        .reduce(Pauses::plus)
        .ifPresent(all -> texts.put("pauses", all.toString()));
    return texts;
  }

  /** Divides the medians of two rows, in the columns that are not ratios already. */
  private static Map<String, String> ratios(final List<Sample> row, final List<Sample> reference) {
    final Map<String, List<Cell>> divisors = columns(reference);
    final Map<String, String> texts = new LinkedHashMap<>();
    columns(row)
        .forEach(
            (column, cells) -> {
              final double divisor =
                  divisors.containsKey(column) ? spread(divisors.get(column)).median() : 0;
              if (divisor > 0 && cells.get(0).unit() != Unit.RATIO) {
                texts.put(column, Unit.RATIO.format(spread(cells).median() / divisor));
              }
            });
    return texts;
  }

  private Plot plot(final Chart chart, final Map<String, List<Point>> series) {
    final Plot plot = new Plot(chart.title() + place(), chart.xAxis(), chart.yAxis());
    plot.labelX(x -> x == Math.rint(x) ? "%,.0f".formatted(x) : "");
    if (chart.style() == Style.LOGARITHMIC_LINES) {
      plot.logarithmicX();
    }
    series.forEach(
        (name, points) -> {
          if (chart.style() == Style.DOTS) {
            plot.dots(
                name,
                IntStream.rangeClosed(1, points.size()).asDoubleStream().boxed().toList(),
                points.stream().map(Point::us).sorted().toList());
          } else {
            final Map<Double, List<Double>> rounds = new TreeMap<>();
            points.forEach(
                each -> rounds.computeIfAbsent(each.x(), x -> new ArrayList<>()).add(each.us()));
            plot.line(
                name,
                List.copyOf(rounds.keySet()),
                rounds.values().stream().map(Spread::median).toList());
          }
        });
    return plot;
  }

  private static Map<String, List<Cell>> columns(final List<Sample> samples) {
    return samples.stream()
        .flatMap(each -> each.cells.stream())
        .collect(Collectors.groupingBy(Cell::column, LinkedHashMap::new, Collectors.toList()));
  }

  private static Spread spread(final List<Cell> cells) {
    return Spread.of(cells.stream().mapToDouble(Cell::value));
  }

  private static String name(final String subject, final String row) {
    return row.isEmpty() || subject.isEmpty() ? subject + row : subject + ": " + row;
  }

  private static <K, V> List<V> group(
      final Map<K, Map<String, List<V>>> groups, final K key, final String name) {
    return groups
        .computeIfAbsent(key, each -> new LinkedHashMap<>())
        .computeIfAbsent(name, each -> new ArrayList<>());
  }
}
