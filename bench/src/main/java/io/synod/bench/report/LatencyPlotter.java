package io.synod.bench.report;

import io.synod.cli.UserException;
import io.synod.cli.latency.Plotter;
import io.synod.cli.latency.Plotter.Point;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Provides the plots of {@code synod latency}. */
public final class LatencyPlotter implements Plotter {
  private static final double MIN_US = 1;

  @Override
  public void percentiles(final Path file, final String title, final Map<String, Histogram> curves)
      throws IOException {
    checkFonts();
    PercentilePlot.write(file, title, "one sample per log instance", curves);
  }

  @Override
  public void timeline(
      final Path file,
      final String title,
      final Map<String, List<Point>> lines,
      final Map<String, List<Point>> dots)
      throws IOException {
    checkFonts();
    final Plot plot = new Plot(title, "seconds", "latency and event duration");
    lines.forEach((name, points) -> plot.line(name, seconds(points), times(points)));
    dots.forEach((name, points) -> plot.dots(name, seconds(points), times(points)));
    plot.write(file);
  }

  private static void checkFonts() {
    if (!Fonts.ARE_AVAILABLE) {
      throw new UserException(Fonts.MISSING);
    }
  }

  private static List<Double> seconds(final List<Point> points) {
    return points.stream().map(Point::second).toList();
  }

  private static List<Double> times(final List<Point> points) {
    return points.stream().map(point -> Math.max(MIN_US, point.us())).toList();
  }
}
