package io.synod.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The plan of a comparison. {@link Trial} documents the components that both records share.
 *
 * @param tuning applies if each process has its own JVM.
 * @param oneJvmTuning applies if all share one JVM.
 * @param data the parent of each trial's temporary directory.
 */
record Plan(
    int rounds,
    List<Situation> situations,
    List<SystemUnderTest> systems,
    List<Setup> setups,
    List<Integer> loads,
    Workload workload,
    int port,
    Tuning tuning,
    Tuning oneJvmTuning,
    Path data,
    Agents agents) {
  private static final long START_AND_STOP_MS = 4_000;
  private static final long TYPICAL_WARM_UP_MS = 30_000;

  /** A situation other than the steady one takes about as long as this many loads. */
  private static final int TYPICAL_PERIODS = 12;

  Tuning tuning(final Setup setup) {
    return setup.isOneJvm() ? oneJvmTuning : tuning;
  }

  /** Returns the trials of a round, which starts at 1. Each round starts with another system. */
  List<Trial> trials(final int round) {
    final List<Trial> trials = new ArrayList<>();
    for (final Situation situation : situations) {
      for (final Setup setup : setups(situation)) {
        final List<SystemUnderTest> order = new ArrayList<>(systems);
        order.removeIf(system -> !takesPart(system, situation, setup));
        Collections.rotate(order, 1 - round);
        for (final SystemUnderTest system : order) {
          if (situation == Situation.COLD_START && system.isSynod()) {
            trials.add(trial(round, situation, system, setup, List.of(1), true));
          }
          for (final List<Integer> run : runs(system, situation, setup)) {
            trials.add(trial(round, situation, system, setup, run, false));
          }
        }
      }
    }
    return trials;
  }

  long estimatedMs() {
    final long overheadMs = START_AND_STOP_MS + Math.min(workload.warmUpMs(), TYPICAL_WARM_UP_MS);
    return rounds
        * trials(1).stream()
            .mapToLong(
                each ->
                    each.situation() == Situation.STEADY ? each.loads().size() : TYPICAL_PERIODS)
            .map(periods -> overheadMs + periods * workload.measuredMs())
            .sum();
  }

  private Trial trial(
      final int round,
      final Situation situation,
      final SystemUnderTest system,
      final Setup setup,
      final List<Integer> run,
      final boolean warmsUp) {
    final Tuning chosen = tuning(setup).withIdle(tuning(setup).idleFor(run.get(0)));
    return new Trial(round, situation, system, warmsUp, setup, run, workload, port, chosen, agents);
  }

  /** The other situations kill or watch processes, so each node needs its own. */
  private List<Setup> setups(final Situation situation) {
    final Setup first = setups.get(0);
    return situation == Situation.STEADY
        ? setups
        : List.of(new Setup(false, first.isDurable(), first.length()));
  }

  /** Orders have a fixed length, and the partial systems only serve to explain the targets. */
  private boolean takesPart(
      final SystemUnderTest system, final Situation situation, final Setup setup) {
    if (system == SystemUnderTest.SYNOD_TLS && !agents.isEmpty()) {
      return false;
    }
    if (situation != Situation.STEADY) {
      return situation.systems.contains(system);
    }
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
  private List<List<Integer>> runs(
      final SystemUnderTest system, final Situation situation, final Setup setup) {
    if (system == SystemUnderTest.ROUND_TRIP || situation != Situation.STEADY) {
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
}
