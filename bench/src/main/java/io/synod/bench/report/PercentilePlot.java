package io.synod.bench.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/**
 * Plots latency by percentile, with a logarithmic axis that gives equal width to 90%, 99%, 99.9%
 * and so on. It works without a display.
 */
public final class PercentilePlot {
  private static final int TICKS_PER_HALF_DISTANCE = 10;

  private PercentilePlot() {}

  /**
   * Writes a plot to a .png or .svg file.
   *
   * @param note a description of the measurement, which is shown below the plot.
   * @param curves the latencies in nanoseconds, by their names in the legend.
   */
  public static void write(
      final Path file, final String title, final String note, final Map<String, Histogram> curves)
      throws IOException {
    final Plot plot = new Plot(title, "percentile   (" + note + ")", "latency");
    plot.logarithmicX();
    plot.labelX(PercentilePlot::percentile);
    curves.forEach((name, latencies) -> addLine(plot, name, latencies));
    plot.write(file);
  }

  private static void addLine(final Plot plot, final String name, final Histogram latencies) {
    final List<Double> x = new ArrayList<>();
    final List<Double> us = new ArrayList<>();
    final double end = latencies.getTotalCount();
    for (final HistogramIterationValue value : latencies.percentiles(TICKS_PER_HALF_DISTANCE)) {
      final double rest = 1 - value.getPercentileLevelIteratedTo() / 100;
      x.add(rest <= 1 / end ? end : 1 / rest);
      us.add(value.getValueIteratedTo() / 1e3);
    }
    plot.line(name, x, us);
  }

  /** Labels only the powers of ten. */
  private static String percentile(final double inverse) {
    final int decade = (int) Math.rint(Math.log10(inverse));
    if (Math.abs(Math.pow(10, decade) / inverse - 1) > 1e-6) {
      return "";
    }
    return switch (decade) {
      case 0 -> "0%";
      case 1 -> "90%";
      case 2 -> "99%";
      default -> "99." + "9".repeat(decade - 2) + "%";
    };
  }
}
