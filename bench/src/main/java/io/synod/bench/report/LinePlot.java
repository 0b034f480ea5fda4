package io.synod.bench.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Collects the points of named lines, and plots them in one chart. */
public final class LinePlot {
  private static final int DOT_SIZE = 12;

  private record Point(double x, double y) {}

  private final String title;
  private final String xAxis;
  private final String yAxis;
  private final boolean showsTimes;
  private final Map<String, List<Point>> lines = new LinkedHashMap<>();
  private boolean hasDots;

  private LinePlot(
      final String title, final String xAxis, final String yAxis, final boolean showsTimes) {
    this.title = title;
    this.xAxis = xAxis;
    this.yAxis = yAxis;
    this.showsTimes = showsTimes;
  }

  /** Creates a plot of positive times in microseconds, with a logarithmic y-axis. */
  public static LinePlot ofTimes(final String title, final String xAxis, final String yAxis) {
    return new LinePlot(title, xAxis, yAxis, true);
  }

  /** Draws each point as a dot without lines. The x values must be whole numbers. */
  public LinePlot withDots() {
    hasDots = true;
    return this;
  }

  /** Extends a line, or starts it. */
  public void add(final String line, final double x, final double y) {
    lines.computeIfAbsent(line, key -> new ArrayList<>()).add(new Point(x, y));
  }

  /** Writes the plot to a PNG or SVG file. */
  public void write(final Path file) throws IOException {
    final XYChart chart = PlotStyle.chart(title, xAxis, yAxis);
    if (showsTimes) {
      // Only powers of ten are labelled, so the axis must span whole decades.
      final var times =
          lines.values().stream().flatMap(List::stream).mapToDouble(Point::y).summaryStatistics();
      chart.getStyler().setYAxisMin(Math.pow(10, Math.floor(Math.log10(times.getMin()))));
      chart.getStyler().setYAxisMax(Math.pow(10, Math.floor(Math.log10(times.getMax())) + 1));
    } else {
      chart.getStyler().setYAxisLogarithmic(false).setYAxisMin(0.0);
      chart.setCustomYAxisTickLabelsFormatter("%,.0f"::formatted);
    }
    int index = 0;
    for (final String name : lines.keySet()) {
      final List<Point> points = lines.get(name);
      final double[] x = points.stream().mapToDouble(Point::x).toArray();
      final double[] y = points.stream().mapToDouble(Point::y).toArray();
      final XYSeries series = chart.addSeries(name, x, y);
      PlotStyle.line(series, PlotStyle.color(index++));
      if (hasDots) {
        series.setXYSeriesRenderStyle(XYSeries.XYSeriesRenderStyle.Scatter);
        series.setMarker(SeriesMarkers.CIRCLE);
        series.setMarkerColor(series.getLineColor());
      }
    }
    if (hasDots) {
      chart.getStyler().setMarkerSize(DOT_SIZE);
      chart.setCustomXAxisTickLabelsFormatter(x -> x == Math.rint(x) ? "%.0f".formatted(x) : "");
    }
    PlotStyle.save(chart, file);
  }
}
