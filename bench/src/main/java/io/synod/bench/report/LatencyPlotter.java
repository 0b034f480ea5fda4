package io.synod.bench.report;

import io.synod.cli.internal.UserException;
import io.synod.cli.internal.latency.Plotter;
import java.awt.Color;
import java.io.IOException;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.XYSeries.XYSeriesRenderStyle;

/** Provides the plots of {@code synod latency}. */
public final class LatencyPlotter implements Plotter {
  private static final double MIN_US = 1;
  private static final int DOT_SIZE = 9;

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
    final XYChart chart = PlotStyle.chart(title, "seconds", "latency and event duration");
    int color = 0;
    for (final Map.Entry<String, List<Point>> line : lines.entrySet()) {
      PlotStyle.line(addSeries(chart, line.getKey(), line.getValue()), PlotStyle.color(color++));
    }
    for (final Map.Entry<String, List<Point>> dot : dots.entrySet()) {
      final XYSeries series = addSeries(chart, dot.getKey(), dot.getValue());
      series.setXYSeriesRenderStyle(XYSeriesRenderStyle.Scatter);
      final Color ink = PlotStyle.color(color++);
      series.setMarkerColor(new Color(ink.getRed(), ink.getGreen(), ink.getBlue(), 0xB0));
    }

    final DoubleSummaryStatistics us =
        Stream.concat(lines.values().stream(), dots.values().stream())
            .flatMap(List::stream)
            .mapToDouble(LatencyPlotter::us)
            .summaryStatistics();
    chart.getStyler().setMarkerSize(DOT_SIZE);
    chart.getStyler().setYAxisMin(Math.pow(10, Math.floor(Math.log10(us.getMin()))));
    chart.getStyler().setYAxisMax(Math.pow(10, Math.ceil(Math.log10(us.getMax() * 1.01))));
    PlotStyle.save(chart, file);
  }

  private static void checkFonts() {
    if (!Fonts.ARE_AVAILABLE) {
      throw new UserException(Fonts.MISSING);
    }
  }

  private static XYSeries addSeries(
      final XYChart chart, final String name, final List<Point> points) {
    return chart.addSeries(
        name,
        points.stream().map(Point::second).toList(),
        points.stream().map(LatencyPlotter::us).toList());
  }

  private static double us(final Point point) {
    return Math.max(MIN_US, point.us());
  }
}
