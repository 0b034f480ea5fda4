package io.synod.bench.compare;

import io.synod.bench.report.Report;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.Progress;
import io.synod.cli.internal.UserException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the trials of a plan. The systems are interleaved, so that host noise affects them all. */
final class Comparison implements Scenario {
  private static final long START_AND_STOP_MS = 4_000;
  private static final long TYPICAL_WARM_UP_MS = 30_000;

  private final Plan plan;
  private final Results results = new Results();

  /** The open-loop rate of each setup, so that all systems get the same one. */
  private final Map<Setup, Long> rates = new HashMap<>();

  private double lastPerSecond;

  /**
   * The plan of a comparison. {@link Trial} documents the components that both records share.
   *
   * @param tuning applies if each process has its own JVM.
   * @param oneJvmTuning applies if all share one JVM.
   * @param data the parent of each trial's temporary directory.
   */
  record Plan(
      int rounds,
      List<SystemUnderTest> systems,
      List<Setup> setups,
      List<Integer> loads,
      long ratePerSecond,
      long warmUpMs,
      long measuredMs,
      int port,
      Tuning tuning,
      Tuning oneJvmTuning,
      Path data,
      Agents agents) {
    Tuning tuning(final Setup setup) {
      return setup.isOneJvm() ? oneJvmTuning : tuning;
    }

    List<SystemUnderTest> systems(final Setup setup) {
      return systems.stream().filter(each -> takesPart(each, setup)).toList();
    }

    /** Orders have a fixed length, and the partial systems only serve to explain the targets. */
    private boolean takesPart(final SystemUnderTest system, final Setup setup) {
      final boolean isFirst = setup.equals(setups.get(0));
      return switch (system) {
        case ORDER_BOOK -> isFirst;
        case JOURNAL ->
            setups.stream().filter(each -> !each.isDurable()).limit(1).anyMatch(setup::equals);
        case TRANSPORT ->
            isFirst || PerformanceTarget.ALL.stream().anyMatch(each -> each.setup().equals(setup));
        default -> true;
      };
    }

    /** Groups the loads into trials. Aeron Cluster restarts if it needs another idle strategy. */
    List<List<Integer>> runs(final SystemUnderTest system, final Setup setup) {
      if (system == SystemUnderTest.ROUND_TRIP) {
        return List.of(List.of(1));
      }
      final List<List<Integer>> runs = new ArrayList<>();
      int first = 0;
      for (int i = 1; i < loads.size() && system == SystemUnderTest.AERON_CLUSTER; i++) {
        if (tuning(setup).idleFor(loads.get(i)) != tuning(setup).idleFor(loads.get(first))) {
          runs.add(loads.subList(first, i));
          first = i;
        }
      }
      runs.add(loads.subList(first, loads.size()));
      return runs;
    }

    int trials() {
      return rounds * (int) runsPerRound().count();
    }

    long estimatedMs() {
      final long overheadMs = START_AND_STOP_MS + Math.min(warmUpMs, TYPICAL_WARM_UP_MS);
      return rounds * runsPerRound().mapToLong(run -> overheadMs + run.size() * measuredMs).sum();
    }

    private Stream<List<Integer>> runsPerRound() {
      return setups.stream()
          .flatMap(setup -> systems(setup).stream().flatMap(each -> runs(each, setup).stream()));
    }
  }

  Comparison(final Plan plan) {
    this.plan = plan;
  }

  /** Saves the page after every round, because a full comparison takes over an hour. */
  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    if (plan.trials() == 0) {
      throw new UserException(
          "the journal system is only measured with --durability=replicated; use transport for durable");
    }
    report.progress(
        "%d trials, about %d min"
            .formatted(plan.trials(), Math.max(1, Math.round(plan.estimatedMs() / 60e3))));
    int done = 0;
    try (Progress progress = Progress.ofSteps("trials", plan.trials())) {
      for (int round = 1; round <= plan.rounds(); round++) {
        for (final Setup setup : plan.setups()) {
          report.progress("%nround %d of %d, %s".formatted(round, plan.rounds(), setup));
          final List<SystemUnderTest> order = new ArrayList<>(plan.systems(setup));
          Collections.rotate(order, 1 - round);
          for (final SystemUnderTest system : order) {
            // Skip the rest after a failure: an open loop takes its rate from the previous trial.
            boolean succeeded = true;
            for (final List<Integer> loads : plan.runs(system, setup)) {
              succeeded = succeeded && measure(report, trial(round, system, setup, loads));
              progress.to(++done);
            }
          }
          checkAnySuccess();
        }
        new ComparisonPage(results, report).write();
        if (round < plan.rounds()) {
          report.save();
        }
      }
    }
    final List<RoundTrips.Multiple> multiples = RoundTrips.of(results);
    if (!multiples.isEmpty()) {
      report.progress(System.lineSeparator() + RoundTrips.table(multiples));
    }
  }

  private void checkAnySuccess() {
    if (results.all().isEmpty() && !results.failures().isEmpty()) {
      throw new UserException("no trial succeeded; the first: " + results.failures().get(0));
    }
  }

  private Trial trial(
      final int round, final SystemUnderTest system, final Setup setup, final List<Integer> loads) {
    final Tuning tuning = plan.tuning(setup);
    final long knownRate = rates.getOrDefault(setup, plan.ratePerSecond());
    final long rate =
        knownRate == 0 && loads.get(0) == Trial.OPEN ? Math.round(lastPerSecond / 2) : knownRate;
    return new Trial(
        round,
        system,
        setup,
        loads,
        rate,
        plan.warmUpMs(),
        plan.measuredMs(),
        plan.port(),
        tuning.withIdle(tuning.idleFor(loads.get(0))),
        plan.agents());
  }

  /** Returns false if the trial failed. */
  private boolean measure(final Report report, final Trial trial)
      throws IOException, InterruptedException {
    final LoadResult.Outcome outcome;
    try {
      outcome = TrialCommand.fork(trial, plan.data());
    } catch (final UserException e) {
      results.fail(trial, e.getMessage());
      report.progress("  " + trial.system() + " failed: " + e.getMessage());
      if (!plan.agents().isEmpty() && results.all().isEmpty()) {
        report.progress(
            "  check that all UDP ports are open between the four hosts, and that the network carries --mtu");
      }
      return false;
    }
    results.add(trial, outcome);
    for (final LoadResult result : outcome.loads()) {
      lastPerSecond = result.perSecond();
      if (result.load() == Trial.OPEN) {
        rates.put(result.setup(), result.ratePerSecond());
      }
      report.progress(
          "  %-22s%-16s%,10.0f/s   p50 %9s   p99 %9s   CPU %5.1f µs   pauses: %s"
              .formatted(
                  result.system(),
                  Trial.describeLoad(result.load()),
                  result.perSecond(),
                  Durations.format(result.percentileUs(50)),
                  Durations.format(result.percentileUs(99)),
                  result.cpuUs(),
                  result.pauses()));
    }
    return true;
  }
}
