package io.synod.bench.jmh;

import io.synod.bench.jmh.JmhResults.Result;
import io.synod.bench.jmh.JmhResults.Score;
import io.synod.bench.report.Fonts;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.PercentilePlot;
import io.synod.cli.Choice;
import io.synod.cli.Durations;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/** The table, plots and histograms of a run of JMH suites, computed from JMH's JSON file alone. */
public final class JmhSummary {
  /**
   * One benchmark with one combination of parameters, in all its modes.
   *
   * @param average the result in average mode, or else the one in sample mode.
   * @param sampled the times in sample mode, or null.
   */
  private record Row(String name, Result average, Score sampled) {
    static Row of(final Result result) {
      final String name = RowNames.of(result.benchmark(), result.parameters());
      return new Row(name, result, result.isSampled() ? result.time() : null);
    }

    /** The average mode has the better mean, because it does not read the clock so often. */
    Row merge(final Row other) {
      return sampled == null
          ? new Row(name, average, other.sampled)
          : new Row(name, other.average, sampled);
    }
  }

  private final Path json;
  private final Map<JmhSuite, List<Row>> suites = new EnumMap<>(JmhSuite.class);

  private JmhSummary(final Path json, final Collection<Result> results) {
    this.json = json;
    for (final JmhSuite suite : JmhSuite.values()) {
      final Map<String, Row> rows = new LinkedHashMap<>();
      results.stream()
          .filter(result -> result.benchmark().startsWith(suite.benchmark().getSimpleName() + "."))
          .map(Row::of)
          .forEach(row -> rows.merge(row.name(), row, Row::merge));
      if (!rows.isEmpty()) {
        suites.put(suite, List.copyOf(rows.values()));
      }
    }
  }

  /**
   * Reads a file that {@link JmhSuite#run} has written.
   *
   * @throws UserException if the file cannot be read, or has no results. A run that was interrupted
   *     leaves an empty file.
   */
  public static JmhSummary read(final Path json) {
    final JmhSummary summary = new JmhSummary(json, JmhResults.read(json).values());
    if (summary.suites.isEmpty()) {
      throw new UserException(json + " has no results of a JMH suite");
    }
    return summary;
  }

  /**
   * Returns a row for each benchmark and combination of parameters, without the columns that would
   * be empty. If there are several suites, each starts with a row that has only its name.
   */
  public Table table() {
    final Map<String, Function<Row, String>> columns = columns();
    columns.values().removeIf(column -> rows().stream().map(column).allMatch(String::isEmpty));
    final Table table = new Table(List.copyOf(columns.keySet()));
    suites.forEach(
        (suite, rows) -> {
          if (suites.size() > 1) {
            table.row(Choice.word(suite) + ":");
          }
          for (final Row row : rows) {
            table.row(columns.values().stream().map(column -> column.apply(row)).toList());
          }
        });
    return table;
  }

  /** Returns the sampled times in nanoseconds, by the names of their rows. */
  public Map<String, Histogram> latencies() {
    return latencies(rows());
  }

  /**
   * Writes a percentile plot for each suite that has samples, and an .hgrm file for each of its
   * rows. The files are beside the JSON file, and their names start with its name.
   *
   * @param notes receives a note if the JRE has no fonts for the plots.
   * @return the files that were written.
   */
  public List<Path> writeLatencies(final PrintWriter notes) throws IOException {
    final List<Path> files = new ArrayList<>();
    for (final Map.Entry<JmhSuite, List<Row>> suite : suites.entrySet()) {
      final Map<String, Histogram> curves = latencies(suite.getValue());
      if (!curves.isEmpty() && Fonts.ARE_AVAILABLE) {
        files.add(writePlot(suite.getKey(), curves));
      }
      for (final Map.Entry<String, Histogram> curve : curves.entrySet()) {
        files.add(writeHgrm(curve.getKey(), curve.getValue()));
      }
    }
    if (!files.isEmpty() && !Fonts.ARE_AVAILABLE) {
      notes.println(Fonts.MISSING);
    }
    return files;
  }

  private Path writePlot(final JmhSuite suite, final Map<String, Histogram> curves)
      throws IOException {
    final Path file = beside(Choice.word(suite), ".png");
    PercentilePlot.write(file, suite.description(), "sampled by JMH in a closed loop", curves);
    return file;
  }

  private Path writeHgrm(final String name, final Histogram latencies) throws IOException {
    final Path file = beside(name, ".hgrm");
    LatencyReport.writeHgrm(file, latencies);
    return file;
  }

  private Path beside(final String name, final String extension) {
    final String base = json.getFileName().toString().replaceFirst("\\.json$", "");
    final String words = name.toLowerCase(Locale.ROOT).replace(",", "").replaceAll("\\W+", "-");
    return json.resolveSibling(base + "-" + words + extension);
  }

  private List<Row> rows() {
    return suites.values().stream().flatMap(List::stream).toList();
  }

  private Map<String, Function<Row, String>> columns() {
    final Map<String, Function<Row, String>> columns = new LinkedHashMap<>();
    columns.put("benchmark", row -> (suites.size() > 1 ? "  " : "") + row.name());
    columns.put("mean", row -> time(row.average().time().meanNs()));
    columns.put("error", row -> error(row.average().time()));
    columns.put("ops/s", row -> number(1e9 / row.average().time().meanNs()));
    for (final double percentile : LatencyReport.BRIEF_PERCENTILES) {
      columns.put(
          LatencyReport.label(percentile),
          row -> row.sampled() == null ? "" : time(row.sampled().percentileNs(percentile)));
    }
    columns.put("B/op", row -> allocation(row.average().allocated()));
    return columns;
  }

  private static Map<String, Histogram> latencies(final List<Row> rows) {
    final Map<String, Histogram> latencies = new LinkedHashMap<>();
    rows.stream()
        .filter(row -> row.sampled() != null && row.sampled().hasSamples())
        .forEach(row -> latencies.put(row.name(), row.sampled().samples()));
    return latencies;
  }

  /** Returns an empty string if there were too few iterations for a confidence interval. */
  private static String error(final Score time) {
    final double percent = 100 * (time.upperBound() / time.mean() - 1);
    return percent == 0
        ? ""
        : String.format(Locale.ROOT, percent < 1 ? "±%.1f%%" : "±%.0f%%", percent);
  }

  /** Uses the lowest iteration, because JMH counts the tear-down in the last one. */
  private static String allocation(final Score bytes) {
    return bytes == null ? "" : number(bytes.lowest());
  }

  /** Keeps three digits of the times that are too short for {@link Durations}. */
  private static String time(final double ns) {
    if (Math.round(ns) < 1_000) {
      return number(ns) + " ns";
    }
    final double us = ns / 1e3;
    return us < 10 ? String.format(Locale.ROOT, "%.2f µs", us) : Durations.format(us);
  }

  private static String number(final double value) {
    return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
  }
}
