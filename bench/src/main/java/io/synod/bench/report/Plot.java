package io.synod.bench.report;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Dimension;
import java.awt.Font;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.apache.batik.svggen.SVGGraphics2D;
import org.knowm.xchart.AnnotationLine;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.Styler.LegendPosition;
import org.knowm.xchart.style.markers.SeriesMarkers;

/**
 * A chart of times on a logarithmic y-axis, in the style of all plots. It works without a display.
 */
public final class Plot {
  private static final int WIDTH = 1200;
  private static final int HEIGHT = 700;
  private static final int DPI = 144;
  private static final int LABEL_GAP = 10;
  private static final float LINE_WIDTH = 2.4f;
  private static final int DOT_SIZE = 10;
  private static final int MAX_MARKED = 9;
  private static final double ZERO_US = 0.1;
  private static final String PNG = ".png";
  private static final String SVG = ".svg";
  private static final String SVG_NAMESPACE = "http://www.w3.org/2000/svg";
  private static final Color GRID = new Color(0xE4E7EB);
  private static final Color INK = new Color(0x27323F);
  private static final Color[] COLORS = {
    new Color(0x0B6E99),
    new Color(0xD9730D),
    new Color(0x448361),
    new Color(0x9065B0),
    new Color(0xC14C8A),
    new Color(0x27323F),
    new Color(0x1FB5AD),
    new Color(0xA3A29E),
    new Color(0xB5342F)
  };

  private final XYChart chart;
  private final DoubleSummaryStatistics times = new DoubleSummaryStatistics();
  private final DoubleSummaryStatistics positions = new DoubleSummaryStatistics();
  private int seriesCount;
  private boolean spansDecades;

  public Plot(final String title, final String xAxis, final String yAxis) {
    System.setProperty("java.awt.headless", "true");
    chart =
        new XYChartBuilder()
            .width(WIDTH)
            .height(HEIGHT)
            .title(title)
            .xAxisTitle(xAxis)
            .yAxisTitle(yAxis)
            .build();
    final var styler = chart.getStyler();
    styler.setChartBackgroundColor(Color.WHITE);
    styler.setPlotBackgroundColor(Color.WHITE);
    styler.setPlotBorderVisible(false);
    styler.setPlotGridLinesColor(GRID);
    styler.setPlotGridLinesStroke(new BasicStroke(1));
    styler.setChartFontColor(INK);
    styler.setAxisTickLabelsColor(INK);
    styler.setChartTitleFont(new Font(Font.SANS_SERIF, Font.BOLD, 18));
    styler.setAxisTitleFont(new Font(Font.SANS_SERIF, Font.PLAIN, 14));
    styler.setAxisTickLabelsFont(new Font(Font.SANS_SERIF, Font.PLAIN, 13));
    styler.setAxisTickPadding(LABEL_GAP);
    styler.setLegendFont(new Font(Font.SANS_SERIF, Font.PLAIN, 13));
    styler.setLegendPosition(LegendPosition.OutsideE);
    styler.setLegendBorderColor(Color.WHITE);
    styler.setChartTitleBoxVisible(false);
    styler.setYAxisLogarithmic(true);
    styler.setMarkerSize(DOT_SIZE);
    styler.setXAxisDecimalPattern("#,###.##");
    chart.setCustomYAxisTickLabelsFormatter(Plot::latency);
  }

  /** Makes the x-axis logarithmic. */
  public void logarithmicX() {
    chart.getStyler().setXAxisLogarithmic(true);
  }

  /** Makes the x-axis logarithmic, and extends it to powers of ten, which alone are labelled. */
  public void decadesX() {
    logarithmicX();
    spansDecades = true;
  }

  /** Labels the x-axis with a function of its values. */
  public void labelX(final Function<Double, String> labels) {
    chart.setCustomXAxisTickLabelsFormatter(labels);
  }

  /** Adds a line through points whose times are in microseconds. */
  public void line(final String name, final List<Double> x, final List<Double> us) {
    add(name, x, us).setMarker(x.size() <= MAX_MARKED ? SeriesMarkers.CIRCLE : SeriesMarkers.NONE);
  }

  /** Marks a position on the x-axis with a vertical line. */
  public void markX(final double x) {
    chart.getStyler().setAnnotationLineColor(INK);
    chart.addAnnotation(new AnnotationLine(x, true, false));
  }

  /** Adds points whose times are in microseconds, without a line. */
  public void dots(final String name, final List<Double> x, final List<Double> us) {
    add(name, x, us).setXYSeriesRenderStyle(XYSeries.XYSeriesRenderStyle.Scatter);
  }

  public boolean isEmpty() {
    return seriesCount == 0;
  }

  private XYSeries add(final String name, final List<Double> x, final List<Double> us) {
    // A logarithmic axis has no zero.
    final List<Double> positive = us.stream().map(each -> each > 0 ? each : ZERO_US).toList();
    positive.forEach(times::accept);
    x.forEach(positions::accept);
    final Color color = COLORS[seriesCount++ % COLORS.length];
    final XYSeries series = chart.addSeries(name, x, positive);
    series.setLineColor(color);
    series.setLineStyle(new BasicStroke(LINE_WIDTH, BasicStroke.CAP_ROUND, BasicStroke.JOIN_ROUND));
    series.setMarkerColor(new Color(color.getRed(), color.getGreen(), color.getBlue(), 0xB0));
    return series;
  }

  /**
   * Writes the chart to a file, unless the JRE has no {@link Fonts}.
   *
   * @throws IllegalArgumentException if the file name does not end in .png or .svg.
   */
  public void write(final Path file) throws IOException {
    if (!Fonts.ARE_AVAILABLE) {
      return;
    }
    // Only powers of ten are labelled, so the axis must span whole decades.
    chart.getStyler().setYAxisMin(Math.pow(10, Math.floor(Math.log10(times.getMin()))));
    chart.getStyler().setYAxisMax(Math.pow(10, Math.floor(Math.log10(times.getMax())) + 1));
    if (spansDecades) {
      chart.getStyler().setXAxisMin(Math.pow(10, Math.floor(Math.log10(positions.getMin()))));
      chart.getStyler().setXAxisMax(Math.pow(10, Math.ceil(Math.log10(positions.getMax() + 1))));
    }
    if (file.toString().endsWith(PNG)) {
      BitmapEncoder.saveBitmapWithDPI(chart, file.toString(), BitmapEncoder.BitmapFormat.PNG, DPI);
    } else if (file.toString().endsWith(SVG)) {
      Svg.save(chart, file);
    } else {
      throw new IllegalArgumentException(
          "a plot's file name must end in .png or .svg: file=" + file);
    }
  }

  /** A class of its own, so that a PNG needs no Batik, which the release archive lacks. */
  private static final class Svg {
    static void save(final XYChart chart, final Path file) throws IOException {
      try (Writer writer = Files.newBufferedWriter(file)) {
        final SVGGraphics2D graphics =
            new SVGGraphics2D(
                DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .getDOMImplementation()
                    .createDocument(SVG_NAMESPACE, "svg", null));
        graphics.setSVGCanvasSize(new Dimension(WIDTH, HEIGHT));
        chart.paint(graphics, WIDTH, HEIGHT);
        graphics.stream(writer, true);
      } catch (final ParserConfigurationException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Labels only the powers of ten. */
  private static String latency(final double us) {
    final double decade = Math.rint(Math.log10(us));
    if (Math.abs(Math.pow(10, decade) / us - 1) > 1e-6) {
      return "";
    }
    if (us >= 1e6 - 1) {
      return String.format(Locale.ROOT, "%.0f s", us / 1e6);
    }
    if (us < 0.9) {
      return String.format(Locale.ROOT, "%.0f ns", us * 1e3);
    }
    return us >= 1e3 - 0.1
        ? String.format(Locale.ROOT, "%.0f ms", us / 1e3)
        : String.format(Locale.ROOT, "%.0f µs", us);
  }
}
