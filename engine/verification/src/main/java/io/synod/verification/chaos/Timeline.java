package io.synod.verification.chaos;

import io.synod.cli.internal.Durations;
import io.synod.simulator.internal.history.Operation;
import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.geom.Rectangle2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.Styler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/**
 * Plots a round's throughput and commit latency over time, with a shaded band for each fault. Time
 * starts at the first call of a client.
 */
final class Timeline {
  static final String FILE = "timeline.png";

  private static final int WIDTH = 1800;
  private static final int HEADER_HEIGHT = 170;
  private static final int PANEL_HEIGHT = 380;
  private static final int MARGIN = 12;
  private static final int LABEL_OVERHANG = 60;
  private static final long BIN_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final double NS_PER_S = 1e9;
  private static final Color FIRST = new Color(0x0B6E99);
  private static final Color SECOND = new Color(0xA3A29E);
  private static final Font FONT = new Font(Font.SANS_SERIF, Font.PLAIN, 13);
  private static final Color FAULT = new Color(0x38CB912F, true);
  private static final Color NO_QUORUM = new Color(0x40B5342F, true);

  private final List<Bin> bins = new ArrayList<>();
  private final List<Episode> episodes;
  private final long zeroNs;

  private static final class Bin {
    private final List<Long> commitLatenciesNs = new ArrayList<>();
    private int reads;

    /** Returns NaN if nothing was committed, which leaves a gap in the line. */
    double latencyUs(final double quantile) {
      final List<Long> sorted = commitLatenciesNs.stream().sorted().toList();
      return sorted.isEmpty()
          ? Double.NaN
          : Math.max(1, sorted.get((int) (quantile * (sorted.size() - 1))) / 1e3);
    }
  }

  private Timeline(final List<Operation> completed, final List<Episode> episodes) {
    this.episodes = episodes;
    zeroNs = completed.get(0).invokeTimeNs();
    for (final Operation operation : completed) {
      final Bin bin = binAt(operation.returnTimeNs());
      if (operation.isQuery()) {
        bin.reads++;
      } else {
        bin.commitLatenciesNs.add(operation.returnTimeNs() - operation.invokeTimeNs());
      }
    }
    episodes.forEach(episode -> binAt(Math.max(episode.healedNs(), episode.quorumNs())));
  }

  /** Writes the plot to a PNG file, unless no operation was completed. */
  static void write(
      final Path file,
      final String title,
      final List<Operation> completed,
      final List<Episode> episodes)
      throws IOException {
    if (!completed.isEmpty()) {
      new Timeline(completed, episodes).write(file, title);
    }
  }

  private void write(final Path file, final String title) throws IOException {
    final XYChart throughput = throughput();
    final XYChart latency = latency();
    final int height = HEADER_HEIGHT + 2 * PANEL_HEIGHT;
    final BufferedImage image =
        new BufferedImage(WIDTH + LABEL_OVERHANG, height, BufferedImage.TYPE_INT_RGB);
    final Graphics2D graphics = image.createGraphics();
    graphics.setRenderingHint(RenderingHints.KEY_ANTIALIASING, RenderingHints.VALUE_ANTIALIAS_ON);
    graphics.setBackground(Color.WHITE);
    // A first pass lays out the axes. Their labels differ in width, so one panel is then indented.
    paintPanel(graphics, throughput, 0, HEADER_HEIGHT);
    paintPanel(graphics, latency, 0, HEADER_HEIGHT + PANEL_HEIGHT);
    final int indent = (int) Math.round(x(latency, zeroNs) - x(throughput, zeroNs));
    graphics.clearRect(0, 0, image.getWidth(), height);
    paintPanel(graphics, throughput, indent, HEADER_HEIGHT);
    paintPanel(graphics, latency, 0, HEADER_HEIGHT + PANEL_HEIGHT);
    paintHeader(graphics, latency, title);
    ImageIO.write(image, "png", file.toFile());
  }

  private XYChart throughput() {
    final XYChart chart = panel("operations per second");
    chart.setCustomYAxisTickLabelsFormatter(value -> Long.toString(Math.round(value)));
    chart.getStyler().setYAxisMin(0.0);
    addLine(chart, "commits", FIRST, bin -> bin.commitLatenciesNs.size() * NS_PER_S / BIN_NS);
    addLine(chart, "reads", SECOND, bin -> bin.reads * NS_PER_S / BIN_NS);
    return chart;
  }

  private XYChart latency() {
    final XYChart chart = panel("commit latency");
    final double maxUs =
        bins.stream().mapToDouble(bin -> bin.latencyUs(1)).filter(us -> us > 0).max().orElse(0);
    chart.getStyler().setYAxisLogarithmic(true).setYAxisMin(100.0);
    chart.setCustomYAxisTickLabelsFormatter(Durations::format);
    chart.getStyler().setYAxisMax(Math.pow(10, Math.ceil(Math.log10(Math.max(1e4, maxUs)))));
    addLine(chart, "maximum", SECOND, bin -> bin.latencyUs(1));
    addLine(chart, "median", FIRST, bin -> bin.latencyUs(0.5));
    return chart;
  }

  private XYChart panel(final String yAxis) {
    final XYChart chart = new XYChart(WIDTH, PANEL_HEIGHT);
    chart.setXAxisTitle("seconds");
    chart.setYAxisTitle(yAxis);
    chart.getStyler().setChartBackgroundColor(Color.WHITE).setLegendFont(FONT);
    chart.getStyler().setAxisTitleFont(FONT).setAxisTickLabelsFont(FONT);
    chart.getStyler().setPlotContentSize(0.97);
    chart.getStyler().setLegendPosition(Styler.LegendPosition.OutsideS);
    chart.getStyler().setLegendLayout(Styler.LegendLayout.Horizontal);
    chart.getStyler().setXAxisMin(0.0).setXAxisMax(bins.size() * BIN_NS / NS_PER_S);
    return chart;
  }

  private void addLine(
      final XYChart chart,
      final String name,
      final Color color,
      final ToDoubleFunction<Bin> value) {
    final double[] seconds =
        IntStream.range(0, bins.size()).mapToDouble(i -> (i + 0.5) * BIN_NS / NS_PER_S).toArray();
    final double[] values = bins.stream().mapToDouble(value).toArray();
    final XYSeries series = chart.addSeries(name, seconds, values);
    series.setMarker(SeriesMarkers.NONE).setLineColor(color).setLineStyle(new BasicStroke(2));
  }

  private void paintPanel(
      final Graphics2D image, final XYChart chart, final int indent, final int top) {
    final Graphics2D graphics =
        (Graphics2D) image.create(indent, top, WIDTH - indent, PANEL_HEIGHT);
    chart.paint(graphics, WIDTH - indent, PANEL_HEIGHT);
    final double bottom = chart.getScreenYFromChart(chart.getStyler().getYAxisMin());
    for (final Episode episode : episodes) {
      final double left = x(chart, episode.startNs());
      final double right = x(chart, Math.max(episode.healedNs(), episode.quorumNs()));
      graphics.setColor(episode.quorumNs() > episode.startNs() ? NO_QUORUM : FAULT);
      graphics.fill(new Rectangle2D.Double(left, 0, right - left, bottom));
    }
  }

  private void paintHeader(final Graphics2D graphics, final XYChart chart, final String title) {
    graphics.setColor(chart.getStyler().getChartFontColor());
    graphics.setFont(chart.getStyler().getChartTitleFont());
    graphics.drawString(title, MARGIN, 2 * MARGIN);
    graphics.setFont(chart.getStyler().getLegendFont());
    graphics.drawString(
        "Yellow: a fault that leaves a quorum connected. Red: no quorum is connected.",
        MARGIN,
        4 * MARGIN);
    for (final Episode episode : episodes) {
      final Graphics2D label = (Graphics2D) graphics.create();
      label.translate(x(chart, (episode.startNs() + episode.healedNs()) / 2), HEADER_HEIGHT - 2);
      label.rotate(-Math.PI / 3);
      label.drawString(episode.name(), 0, 0);
    }
  }

  private double x(final XYChart chart, final long timeNs) {
    return chart.getScreenXFromChart((timeNs - zeroNs) / NS_PER_S);
  }

  private Bin binAt(final long timeNs) {
    final int index = (int) ((timeNs - zeroNs) / BIN_NS);
    while (bins.size() <= index) {
      bins.add(new Bin());
    }
    return bins.get(index);
  }
}
