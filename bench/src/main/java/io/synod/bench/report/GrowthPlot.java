package io.synod.bench.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Plots times against a parameter of the scaling benchmark. */
public final class GrowthPlot {
  /**
   * The x-axis is logarithmic if the largest value exceeds the smallest by more than this factor.
   */
  private static final int MAX_LINEAR_RATIO = 20;

  private GrowthPlot() {}

  /**
   * Writes a plot to a .png or .svg file.
   *
   * @param unit the label of the x-axis.
   * @param values the values of the parameter, positive and ascending.
   * @param times for each named line, one positive time in microseconds per value. A line may end
   *     early.
   */
  public static void write(
      final Path file,
      final String title,
      final String unit,
      final List<Integer> values,
      final Map<String, List<Double>> times)
      throws IOException {
    final XYChart chart = PlotStyle.chart(title, unit, "time");
    chart
        .getStyler()
        .setXAxisLogarithmic(values.get(values.size() - 1) > MAX_LINEAR_RATIO * values.get(0));
    chart.getStyler().setXAxisDecimalPattern("#,###");
    int index = 0;
    for (final Map.Entry<String, List<Double>> line : times.entrySet()) {
      final var series =
          chart.addSeries(
              line.getKey(), values.subList(0, line.getValue().size()), line.getValue());
      PlotStyle.line(series, PlotStyle.color(index));
      series.setMarker(SeriesMarkers.CIRCLE);
      series.setMarkerColor(PlotStyle.color(index++));
    }
    PlotStyle.save(chart, file);
  }
}
