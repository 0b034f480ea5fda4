package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The plan of a comparison. {@link Trial} documents the components that both records share.
 *
 * @param data the parent of each trial's temporary directory.
 */
record Plan(
    int rounds,
    List<Situation> situations,
    List<SystemUnderTest> systems,
    List<Setup> setups,
    List<Pacing> loads,
    TrialSizes workload,
    int port,
    Tuning tuning,
    Path data,
    RemoteHosts remote) {
  private static final long START_AND_STOP_MS = 4_000;
  private static final long TYPICAL_WARM_UP_MS = 30_000;
  private static final long TYPICAL_RESTARTS_MS = 40_000;
  private static final long TYPICAL_MS_PER_MB = 150;

  /** A situation other than the steady one takes about as long as this many loads. */
  private static final int TYPICAL_PERIODS = 12;

  /** Returns the trials of a round, which starts at 1. Each round starts with another system. */
  List<Trial> trials(final int round) {
    final List<Trial> trials = new ArrayList<>();
    for (final Situation situation : situations) {
      for (final List<Setup> group : groups(situation)) {
        final List<SystemUnderTest> order = new ArrayList<>(systems);
        order.removeIf(system -> !takesPart(system, situation, group.get(0)));
        Collections.rotate(order, 1 - round);
        for (final SystemUnderTest system : order) {
          for (final List<Setup> shared : shareNodes(system, group)) {
            for (final List<Pacing> run : runs(system, situation)) {
              trials.add(trial(round, situation, system, shared, run));
            }
          }
        }
      }
    }
    return trials;
  }

  long estimatedMs() {
    final long overheadMs = START_AND_STOP_MS + Math.min(workload.warmUpMs(), TYPICAL_WARM_UP_MS);
    return rounds * trials(1).stream().mapToLong(each -> overheadMs + measuringMs(each)).sum();
  }

  private long measuringMs(final Trial trial) {
    return switch (trial.situation()) {
      case STEADY -> workload.measuredMs() * trial.lengths().size() * trial.loads().size();
      case LARGE_STATE ->
          workload.measuredMs() + TYPICAL_RESTARTS_MS + TYPICAL_MS_PER_MB * trial.setup().stateMb();
      default -> TYPICAL_PERIODS * workload.measuredMs();
    };
  }

  private Trial trial(
      final int round,
      final Situation situation,
      final SystemUnderTest system,
      final List<Setup> shared,
      final List<Pacing> run) {
    final Setup setup = shared.get(0);
    final List<Integer> lengths = shared.stream().map(Setup::length).toList();
    final Tuning chosen = tuning.withIdle(tuning.idleFor(run.get(0)));
    return new Trial(round, situation, system, setup, lengths, run, workload, port, chosen, remote);
  }

  /**
   * Groups the setups that differ only in their length. Only the steady situation has such groups.
   */
  private Collection<List<Setup>> groups(final Situation situation) {
    if (situation == Situation.LARGE_STATE) {
      return workload.statesMb().stream().map(setups.get(0)::withState).map(List::of).toList();
    }
    return situation == Situation.STEADY
        ? setups.stream()
            .collect(
                Collectors.groupingBy(
                    Setup::describeNodes, LinkedHashMap::new, Collectors.toList()))
            .values()
        : List.of(setups.subList(0, 1));
  }

  /**
   * Splits a group into the setups that can share warm JVMs. Orders have a fixed length, and the
   * nodes of plain Aeron are built for one length.
   */
  private static List<List<Setup>> shareNodes(
      final SystemUnderTest system, final List<Setup> group) {
    return switch (system) {
      case ORDER_BOOK -> List.of(group.subList(0, 1));
      case BASELINE, ROUND_TRIP -> group.stream().map(List::of).toList();
      default -> List.of(group);
    };
  }

  private boolean takesPart(
      final SystemUnderTest system, final Situation situation, final Setup setup) {
    if (system == SystemUnderTest.SYNOD_TLS && !remote.isEmpty()) {
      return false;
    }
    if (situation != Situation.STEADY) {
      return situation.systems().contains(system);
    }
    return system != SystemUnderTest.ORDER_BOOK || setup.equals(setups.get(0));
  }

  /** Groups the loads into trials. Aeron Cluster restarts if it needs another idle strategy. */
  private List<List<Pacing>> runs(final SystemUnderTest system, final Situation situation) {
    if (system == SystemUnderTest.ROUND_TRIP || situation != Situation.STEADY) {
      return List.of(List.of(Trial.SINGLE));
    }
    final List<List<Pacing>> runs = new ArrayList<>();
    int first = 0;
    for (int i = 1; i < loads.size() && system == SystemUnderTest.AERON_CLUSTER; i++) {
      if (tuning.idleFor(loads.get(i)) != tuning.idleFor(loads.get(first))) {
        runs.add(loads.subList(first, i));
        first = i;
      }
    }
    runs.add(loads.subList(first, loads.size()));
    return runs;
  }
}
