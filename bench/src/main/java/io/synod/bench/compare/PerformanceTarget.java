package io.synod.bench.compare;

import io.synod.bench.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A bound on the ratio of a system to a reference, measured in four JVMs. It is a lower bound for
 * throughput and an upper bound for every other statistic.
 */
record PerformanceTarget(
    Statistic statistic,
    int load,
    Setup setup,
    SystemUnderTest system,
    SystemUnderTest reference,
    double bound) {
  private static final int WINDOW = 256;
  private static final Setup SMALL = new Setup(false, false, 64);

  static final List<PerformanceTarget> ALL = all();

  private static List<PerformanceTarget> all() {
    final List<PerformanceTarget> all = new ArrayList<>();
    for (final boolean isDurable : List.of(false, true)) {
      for (final int length : Setup.DEFAULT_LENGTHS) {
        final Setup setup = new Setup(false, isDurable, length);
        all.add(toBaseline(Statistic.P99, 1, setup, 2));
        all.add(toBaseline(Statistic.P99, WINDOW, setup, 2));
        all.add(toBaseline(Statistic.THROUGHPUT, WINDOW, setup, 0.8));
      }
    }
    all.add(withTls(Statistic.P50, 1, 1.15));
    all.add(withTls(Statistic.P999, 1, 1.5));
    all.add(withTls(Statistic.THROUGHPUT, WINDOW, 0.85));
    return List.copyOf(all);
  }

  private static PerformanceTarget toBaseline(
      final Statistic statistic, final int load, final Setup setup, final double bound) {
    return new PerformanceTarget(
        statistic, load, setup, SystemUnderTest.SYNOD, SystemUnderTest.BASELINE, bound);
  }

  private static PerformanceTarget withTls(
      final Statistic statistic, final int load, final double bound) {
    return new PerformanceTarget(
        statistic, load, SMALL, SystemUnderTest.SYNOD_TLS, SystemUnderTest.SYNOD, bound);
  }

  /** Returns the ratio of the system to the reference; empty if either was not measured. */
  Optional<Spread> ratio(final Results results) {
    return results.ratio(statistic, system, reference, setup, load);
  }

  boolean isMet(final Spread ratio) {
    return statistic.timesWorse(ratio.median() / bound) <= 1;
  }

  String describeBound() {
    return (statistic == Statistic.THROUGHPUT ? "at least " : "at most ") + bound;
  }
}
