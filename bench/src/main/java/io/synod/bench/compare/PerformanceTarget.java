package io.synod.bench.compare;

import io.synod.bench.report.Spread;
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
  private static final Setup LARGE = new Setup(false, false, 1344);
  private static final Setup DURABLE = new Setup(false, true, 64);

  static final List<PerformanceTarget> ALL =
      List.of(
          of(Statistic.P50, 1, SMALL, SystemUnderTest.BASELINE, 1.25),
          of(Statistic.P50, 1, SMALL, SystemUnderTest.AERON_CLUSTER, 0.33),
          of(Statistic.P99, 1, SMALL, SystemUnderTest.BASELINE, 1.4),
          of(Statistic.P99, 1, SMALL, SystemUnderTest.AERON_CLUSTER, 0.4),
          of(Statistic.THROUGHPUT, WINDOW, SMALL, SystemUnderTest.BASELINE, 1),
          of(Statistic.THROUGHPUT, WINDOW, SMALL, SystemUnderTest.AERON_CLUSTER, 4),
          of(Statistic.P99, Trial.OPEN, SMALL, SystemUnderTest.AERON_CLUSTER, 0.4),
          of(Statistic.THROUGHPUT, WINDOW, LARGE, SystemUnderTest.AERON_CLUSTER, 2.5),
          new PerformanceTarget(
              Statistic.THROUGHPUT,
              WINDOW,
              SMALL,
              SystemUnderTest.ORDER_BOOK,
              SystemUnderTest.SYNOD,
              0.85),
          of(Statistic.CPU, WINDOW, SMALL, SystemUnderTest.AERON_CLUSTER, 0.3),
          of(Statistic.THROUGHPUT, WINDOW, DURABLE, SystemUnderTest.AERON_CLUSTER, 3),
          withTls(Statistic.P50, 1, 1.15),
          withTls(Statistic.P999, 1, 1.5),
          withTls(Statistic.THROUGHPUT, WINDOW, 0.85));

  private static PerformanceTarget withTls(
      final Statistic statistic, final int load, final double bound) {
    return new PerformanceTarget(
        statistic, load, SMALL, SystemUnderTest.SYNOD_TLS, SystemUnderTest.SYNOD, bound);
  }

  private static PerformanceTarget of(
      final Statistic statistic,
      final int load,
      final Setup setup,
      final SystemUnderTest reference,
      final double bound) {
    return new PerformanceTarget(statistic, load, setup, SystemUnderTest.SYNOD, reference, bound);
  }

  /** Returns the ratio of a system to the reference; empty if either was not measured. */
  Optional<Spread> ratio(final SystemUnderTest measured, final Results results) {
    return results.ratio(statistic, measured, reference, setup, load);
  }

  boolean isMet(final Spread ratio) {
    return statistic.timesWorse(ratio.median() / bound) <= 1;
  }

  String describeBound() {
    return (statistic == Statistic.THROUGHPUT ? "at least " : "at most ") + bound;
  }
}
