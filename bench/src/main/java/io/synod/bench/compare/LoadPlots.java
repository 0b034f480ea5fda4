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

/**
 * Adds the plots of one steady load to a report.
 *
 * @param name the start of the names of the files.
 * @param conditions what all lines have in common.
 * @param lines the rounds of each line, by its label.
 */
record LoadPlots(String name, Pacing load, String conditions, Map<String, List<LoadResult>> lines) {
  /** Returns plots with a line for every system that has run in one setup. */
  static LoadPlots ofSystems(final Results results, final Setup setup, final Pacing load) {
    final Map<String, List<LoadResult>> lines = new LinkedHashMap<>();
    for (final SystemUnderTest system : results.systems(setup, load)) {
      lines.put(system.toString(), results.of(system, setup, load));
    }
    return new LoadPlots(setup.fileName(load), load, setup.toString(), lines);
  }

  /** Returns plots with a line for every {@link Contender}. */
  static LoadPlots ofContenders(final Results results, final Pacing load) {
    final Map<String, List<LoadResult>> lines = new LinkedHashMap<>();
    for (final Contender each : Contender.values()) {
      lines.put(each.title, results.of(each.system, each.setup(), load));
    }
    return new LoadPlots(
        "defaults-" + Contender.SYNOD.setup().fileName(load),
        load,
        Contender.COMMAND_LENGTH + " bytes",
        lines);
  }

  /** Plots the latencies of all rounds by their percentile. */
  void writePercentiles(final Report report) throws IOException {
    final Map<String, Histogram> sums = new LinkedHashMap<>();
    lines.forEach(
        (label, rounds) -> {
          final Histogram sum = new Histogram(3);
          rounds.forEach(each -> sum.add(each.histogram()));
          if (sum.getTotalCount() > 0) {
            sums.put(label, sum);
          }
        });
    PercentilePlot.write(
        report.plot(name + ".png", "latency by percentile"),
        Trial.describeLoad(load),
        conditions + ", all rounds",
        sums);
  }

  String timesFile() {
    return name + "-time.png";
  }

  /**
   * Plots the p99 against time, which shows whether a system has settled. Each point is the median
   * of one window over all rounds.
   */
  void writeTimes(final Report report) throws IOException {
    final Plot plot =
        new Plot(
            Trial.describeLoad(load) + ": " + conditions,
            "seconds from the start of the measurement; the warm-up precedes it",
            "p99 of each window");
    plot.markX(0);
    for (final Map.Entry<String, List<LoadResult>> line : lines.entrySet()) {
      final Map<Double, List<Double>> windows =
          line.getValue().stream()
              .flatMap(each -> each.windows().stream())
              .collect(
                  Collectors.groupingBy(
                      Window::endS,
                      TreeMap::new,
                      Collectors.mapping(Window::p99Us, Collectors.toList())));
      if (!windows.isEmpty()) {
        plot.line(
            line.getKey(),
            List.copyOf(windows.keySet()),
            windows.values().stream().map(Spread::median).toList());
      }
    }
    if (!plot.isEmpty()) {
      plot.write(report.plot(timesFile(), "p99 against time"));
    }
  }
}
