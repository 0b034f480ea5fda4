package io.synod.cli.latency;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Draws the plots of {@code synod latency}. It is found by {@link java.util.ServiceLoader}, so that
 * a production node needs no plotting library. The file's extension selects PNG or SVG.
 */
public interface Plotter {
  /** A latency in microseconds at some second of a run. */
  record Point(double second, double us) {}

  /** Draws one curve for each named histogram of nanoseconds. */
  void percentiles(Path file, String title, Map<String, Histogram> curves) throws IOException;

  /** Draws named series of latencies over time, some as lines and some as dots. */
  void timeline(
      Path file, String title, Map<String, List<Point>> lines, Map<String, List<Point>> dots)
      throws IOException;
}
