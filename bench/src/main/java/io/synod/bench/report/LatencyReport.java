package io.synod.bench.report;

import io.synod.cli.Durations;
import io.synod.cli.Table;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The latencies and throughput of one measured load.
 *
 * @param pacing a description of how the commands were paced.
 * @param seconds the duration of the measurement.
 * @param perSecond the replies per second.
 * @param latencies the latencies in nanoseconds.
 */
public record LatencyReport(
    String name, String pacing, double seconds, double perSecond, Histogram latencies) {
  private static final double NS_PER_US = 1e3;
  private static final int TICKS_PER_HALF_DISTANCE = 5;
  public static final List<Double> BRIEF_PERCENTILES = List.of(50.0, 99.0, 99.9);
  public static final List<Double> PERCENTILES = List.of(50.0, 90.0, 99.0, 99.9, 99.99);

  /** Returns the latency in microseconds at a percentile from 0 to 100. */
  public double percentileUs(final double percentile) {
    return latencies.getValueAtPercentile(percentile) / NS_PER_US;
  }

  public static Table table(final List<LatencyReport> reports) {
    return table(reports, PERCENTILES);
  }

  /** Returns a table with fewer percentiles, which fits into 80 columns. */
  public static Table briefTable(final List<LatencyReport> reports) {
    return table(reports, BRIEF_PERCENTILES);
  }

  private static Table table(final List<LatencyReport> reports, final List<Double> percentiles) {
    final List<String> header = new ArrayList<>(List.of("", "commands/s"));
    percentiles.forEach(percentile -> header.add(label(percentile)));
    header.addAll(List.of("max", "commands"));
    final Table table = new Table(header);
    for (final LatencyReport report : reports) {
      final List<String> row =
          new ArrayList<>(List.of(report.name, "%,.0f".formatted(report.perSecond)));
      percentiles.forEach(percentile -> row.add(Durations.format(report.percentileUs(percentile))));
      row.add(Durations.format(report.latencies.getMaxValue() / NS_PER_US));
      row.add("%,d".formatted(report.latencies.getTotalCount()));
      table.row(row);
    }
    return table;
  }

  /** Returns all results for a JSON file. The keys include the units. */
  public Map<String, Object> toJson() {
    final Map<String, Object> results = new LinkedHashMap<>();
    results.put("name", name);
    results.put("pacing", pacing);
    results.put("seconds", seconds);
    results.put("commandsPerSecond", perSecond);
    results.put("commands", latencies.getTotalCount());
    results.put("meanUs", latencies.getMean() / NS_PER_US);
    for (final double percentile : PERCENTILES) {
      results.put(label(percentile) + "Us", percentileUs(percentile));
    }
    results.put("maxUs", latencies.getMaxValue() / NS_PER_US);
    return results;
  }

  /** Writes the percentile distribution in HdrHistogram's text format, in microseconds. */
  public void writeHgrm(final Path file) throws IOException {
    writeHgrm(file, latencies);
  }

  /** Writes latencies that were recorded in nanoseconds, as {@link #writeHgrm(Path)} does. */
  public static void writeHgrm(final Path file, final Histogram latencies) throws IOException {
    try (OutputStream stream = Files.newOutputStream(file);
        PrintStream text = new PrintStream(stream, false, StandardCharsets.UTF_8)) {
      latencies.outputPercentileDistribution(text, TICKS_PER_HALF_DISTANCE, NS_PER_US);
    }
  }

  /** Returns a name such as p99.9. */
  public static String label(final double percentile) {
    return percentile == Math.rint(percentile)
        ? "p" + (int) percentile
        : "p" + String.format(Locale.ROOT, "%s", percentile);
  }
}
