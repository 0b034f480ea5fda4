package io.synod.bench.report;

import java.util.Collection;
import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;

/** The minimum, median and maximum of repeated measurements. */
public record Spread(double min, double median, double max) {
  /** Summarizes at least one value. For an even count, the median is the mean of the middle two. */
  public static Spread of(final DoubleStream values) {
    final double[] sorted = values.sorted().toArray();
    if (sorted.length == 0) {
      throw new IllegalArgumentException("nothing was measured");
    }
    return new Spread(
        sorted[0],
        (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2,
        sorted[sorted.length - 1]);
  }

  public static double median(final Collection<Double> values) {
    return of(values.stream().mapToDouble(Double::doubleValue)).median();
  }

  /** Formats ratios with two decimals. */
  public String formatRatio() {
    return format(value -> "%.2f".formatted(value));
  }

  /** Formats the median, followed by the range in brackets if the values differ. */
  public String format(final DoubleFunction<String> formatter) {
    final String separator = min < 0 ? " to " : "–";
    return formatter.apply(median)
        + (min == max ? "" : " (" + formatter.apply(min) + separator + formatter.apply(max) + ")");
  }
}
