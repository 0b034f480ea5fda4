package io.synod.bench.compare;

import io.synod.bench.compare.Measurement.Window;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.PercentilePlot;
import io.synod.bench.report.Plot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** Adds the plots of one steady load to a report. Each has a line for every system. */
final class LoadPlots {
  private LoadPlots() {}

  /** Plots the latencies of all rounds by their percentile. */
  static void writePercentiles(
      final Results results, final Setup setup, final Pacing load, final Report report)
      throws IOException {
    final Map<String, Histogram> lines = new LinkedHashMap<>();
    for (final SystemUnderTest system : results.systems(setup, load)) {
      final Histogram sum = new Histogram(3);
      results.of(system, setup, load).forEach(each -> sum.add(each.histogram()));
      if (sum.getTotalCount() > 0) {
        lines.put(system.toString(), sum);
      }
    }
    PercentilePlot.write(
        report.plot(setup.fileName(load) + ".png", "latency by percentile"),
        Trial.describeLoad(load),
        setup + ", all rounds",
        lines);
  }

  static String timesFile(final Setup setup, final Pacing load) {
    return setup.fileName(load) + "-time.png";
  }

  /**
   * Plots the p99 against time, which shows whether a system has settled. Each point is the median
   * of one window over all rounds.
   */
  static void writeTimes(
      final Results results, final Setup setup, final Pacing load, final Report report)
      throws IOException {
    final Plot plot =
        new Plot(
            Trial.describeLoad(load) + ": " + setup,
            "seconds from the start of the measurement; the warm-up precedes it",
            "p99 of each window");
    plot.markX(0);
    for (final SystemUnderTest system : results.systems(setup, load)) {
      final Map<Double, List<Double>> windows =
          results.of(system, setup, load).stream()
              .flatMap(each -> each.windows().stream())
              .collect(
                  Collectors.groupingBy(
                      Window::endS,
                      TreeMap::new,
                      Collectors.mapping(Window::p99Us, Collectors.toList())));
      if (!windows.isEmpty()) {
        plot.line(
            system.toString(),
            List.copyOf(windows.keySet()),
            windows.values().stream().map(Spread::median).toList());
      }
    }
    if (!plot.isEmpty()) {
      plot.write(report.plot(timesFile(setup, load), "p99 against time"));
    }
  }
}
