package io.synod.bench.compare;

import io.synod.bench.compare.Measurement.Window;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.Plot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plots the p99 of each system against time, which shows whether it has settled under a load. */
final class TimePlot {
  private TimePlot() {}

  /** Adds the plot to a report. Each point is the median of one window over all rounds. */
  static void write(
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
      plot.write(report.plot(setup.fileName(load) + "-time.png", "p99 against time"));
    }
  }
}
