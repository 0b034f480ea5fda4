package io.synod.bench.compare;

import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.cli.Choice;
import io.synod.cli.Durations;
import io.synod.cli.UserException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Tries each idle strategy of Aeron Cluster once, so that it is compared at its best. */
final class IdleSearch {
  private static final int WINDOW = 256;
  private static final int LENGTH = 64;
  private static final int RATE = 50_000;
  private static final TrialSizes SIZES = new TrialSizes(15_000, 10_000, 0, 0, List.of(), null);

  private static final int THREADS_PER_NODE = 4;

  /**
   * The results of Aeron Cluster with one idle strategy.
   *
   * @param singleP50Us the median latency with one command in flight.
   * @param perSecond the throughput with many commands in flight.
   * @param openP50Us the median latency in an open loop.
   * @param openP99Us the p99 in an open loop.
   */
  record Candidate(
      Idle idle, double singleP50Us, double perSecond, double openP50Us, double openP99Us) {

    /**
     * Returns the product of the median and the p99, because the report compares both. The p99
     * alone would let its noise select a strategy whose median is several times as long.
     */
    double openLoopCost() {
      return openP50Us * openP99Us;
    }

    @Override
    public String toString() {
      return "%s: %,.0f/s, p50 %s with 1 in flight, p50 %s and p99 %s in an open loop"
          .formatted(
              Choice.word(idle),
              perSecond,
              Durations.format(singleP50Us),
              Durations.format(openP50Us),
              Durations.format(openP99Us));
    }
  }

  private IdleSearch() {}

  /** Returns the plan's tuning with the best strategy for each kind of load. */
  static Tuning tune(final Plan plan, final Report report)
      throws IOException, InterruptedException {
    final Setup setup = new Setup(false, LENGTH);
    final String title = "Aeron Cluster's idle strategy";
    final List<Candidate> candidates = new ArrayList<>();
    report.progress("choosing " + title + ", which takes about four minutes");
    for (final Idle idle : EnumSet.complementOf(EnumSet.of(Idle.AUTO))) {
      if (idle == Idle.BUSY_SPIN && !canSpin(plan.remote())) {
        continue;
      }
      final Trial trial =
          new Trial(
              1,
              Situation.STEADY,
              SystemUnderTest.AERON_CLUSTER,
              setup,
              List.of(Trial.SINGLE, Pacing.closed(WINDOW), Pacing.open(RATE)),
              SIZES,
              plan.port(),
              plan.tuning().withIdle(idle),
              plan.remote());
      try {
        final List<LoadResult> loads =
            plan.runner().run(trial, step -> report.progress("  " + step)).loads;
        final Candidate candidate =
            new Candidate(
                idle,
                loads.get(0).percentileUs(50),
                loads.get(1).perSecond(),
                loads.get(2).percentileUs(50),
                typicalP99Us(loads.get(2)));
        candidates.add(candidate);
        report.progress("  " + candidate);
      } catch (final UserException e) {
        report.progress("  " + Choice.word(idle) + " failed: " + e.getMessage());
      }
    }
    final Tuning best = choose(plan.tuning(), candidates);
    report.condition(
        title,
        "%s; %s with 1 in flight; %s in an open loop; the best of %s"
            .formatted(
                Choice.word(best.idle()),
                Choice.word(best.singleCommandIdle()),
                Choice.word(best.openLoopIdle()),
                candidates));
    return best;
  }

  /** Returns a copy of a tuning with the best candidate for each kind of load. */
  static Tuning choose(final Tuning tuning, final List<Candidate> candidates) {
    return tuning.withIdle(
        best(candidates, each -> -each.perSecond()),
        best(candidates, Candidate::singleP50Us),
        best(candidates, Candidate::openLoopCost));
  }

  /** One pause of the host can decide the p99 of a short load, but not that of most windows. */
  private static double typicalP99Us(final LoadResult load) {
    return Spread.of(
            load.windows().stream()
                .filter(each -> each.endS() > 0)
                .mapToDouble(Measurement.Window::p99Us))
        .median();
  }

  /** Spinning needs a core for each polling thread. On loopback, the client is one more. */
  private static boolean canSpin(final RemoteHosts remote) {
    return remote.isEmpty()
        ? Runtime.getRuntime().availableProcessors() > LoopbackCluster.NODES * THREADS_PER_NODE
        : remote.minCores() >= THREADS_PER_NODE;
  }

  private static Idle best(
      final List<Candidate> candidates, final ToDoubleFunction<Candidate> cost) {
    return candidates.stream()
        .min(Comparator.comparingDouble(cost))
        .map(Candidate::idle)
        .orElse(Idle.YIELD);
  }
}
