package io.synod.bench.run;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.Plot;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the knee of the latency curve, beyond which a little more load causes much more latency. It
 * measures the maximum throughput, and then the latency at rising shares of that throughput.
 */
final class Ramp {
  /** The maximum number of commands in flight. */
  static final int WINDOW = Pacing.MAX_WINDOW;

  private static final int SATURATING_WINDOW = 1024;
  private static final int[] SHARES = {10, 25, 40, 55, 70, 80, 90, 100};

  /** The precision of the knee, in percent of the maximum throughput. */
  private static final int PRECISION = 4;

  /** A load is below the knee if its p99 is at most this multiple of the lightest load's p99. */
  private static final double TOLERABLE_GROWTH = 5;

  private final FlowRun flow;
  private final PrintWriter out;

  /** The results by their percentage of the maximum throughput. */
  private final TreeMap<Integer, LatencyReport> reports = new TreeMap<>();

  private final Set<Integer> missed = new TreeSet<>();
  private LatencyReport saturated;
  private LatencyReport knee;

  Ramp(final FlowRun flow, final PrintWriter out) {
    this.flow = flow;
    this.out = out;
  }

  /** Runs each load for the duration that the options give, and prints the results. */
  void run(final CommandSupplier source) throws InterruptedException {
    out.println("maximum throughput:");
    saturated = flow.run(source, Pacing.closed(SATURATING_WINDOW), "saturated", FaultHook.NONE);
    int sustained = 0;
    int failed = 0;
    for (final int share : SHARES) {
      final boolean isSustained = measure(source, share);
      if (failed == 0) {
        if (isSustained) {
          sustained = share;
        }
        failed = isSustained ? 0 : share;
      }
    }
    while (sustained > 0 && failed - sustained > PRECISION) {
      final int middle = (sustained + failed) / 2;
      if (measure(source, middle)) {
        sustained = middle;
      } else {
        failed = middle;
      }
    }
    knee = reports.get(sustained);
    final List<LatencyReport> all = new ArrayList<>(reports.values());
    all.add(saturated);
    out.println("");
    out.println(LatencyReport.table(all).toString());
    out.println(
        knee == null
            ? "no knee: the cluster did not keep up with the lightest load"
            : String.format(
                Locale.ROOT,
                "knee: %,.0f commands/s, the highest sustained rate with a p99 of at"
                    + " most %.0f times that of the lightest load",
                knee.perSecond(),
                TOLERABLE_GROWTH));
  }

  /**
   * Measures a percentage of the maximum throughput. Returns true if the cluster kept up with a
   * tolerable p99.
   */
  private boolean measure(final CommandSupplier source, final int share)
      throws InterruptedException {
    final Pacing pacing = Pacing.open(Math.max(1, Math.round(saturated.perSecond() * share / 100)));
    out.println(String.format(Locale.ROOT, "%d%%: %,d/s:", share, pacing.ratePerSecond()));
    final LatencyReport report = flow.run(source, pacing, share + "%", FaultHook.NONE);
    reports.put(share, report);
    if (flow.isMissed()) {
      missed.add(share);
      out.println(
          String.format(
              Locale.ROOT,
              "the rate was missed: %,.0f/s; never sent: %,d commands",
              report.perSecond(),
              flow.unsent()));
      return false;
    }
    return report.percentileUs(99)
        <= TOLERABLE_GROWTH * reports.firstEntry().getValue().percentileUs(99);
  }

  /** Plots latency percentiles against the throughput. */
  void plot(final Path file) throws IOException {
    // Beyond saturation, a higher offered rate may give a lower throughput.
    final List<LatencyReport> byRate =
        reports.values().stream()
            .sorted(Comparator.comparingDouble(LatencyReport::perSecond))
            .toList();
    final Plot plot = new Plot("Commit latency by load", "commands per second", "latency");
    for (final double percentile : LatencyReport.BRIEF_PERCENTILES) {
      plot.line(
          LatencyReport.label(percentile),
          byRate.stream().map(LatencyReport::perSecond).toList(),
          byRate.stream().map(report -> report.percentileUs(percentile)).toList());
    }
    plot.write(file);
  }

  /** Returns the results of the open loops in ascending order of their rates. */
  List<LatencyReport> reports() {
    return List.copyOf(reports.values());
  }

  /**
   * Returns the result of the closed loop that saturated the cluster, or null before {@link #run}.
   */
  LatencyReport saturated() {
    return saturated;
  }

  /** Returns the percentages at which the cluster did not keep up. */
  List<Integer> missed() {
    return List.copyOf(missed);
  }

  /** Returns the commands per second at the knee, or 0 if there is none. */
  double knee() {
    return knee == null ? 0 : knee.perSecond();
  }
}
