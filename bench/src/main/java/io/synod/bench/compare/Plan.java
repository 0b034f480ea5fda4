package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The plan of a comparison. {@link Trial} documents the components that both records share. */
record Plan(
    int rounds,
    List<Situation> situations,
    List<SystemUnderTest> systems,
    List<Setup> setups,
    List<Pacing> loads,
    TrialSizes workload,
    int port,
    Tuning tuning,
    TrialRunner runner,
    RemoteHosts remote) {
  /** The headers of Aeron and Aeron Cluster that precede each command. */
  private static final int HEADERS_LENGTH = 64;

  private static final long START_AND_STOP_MS = 4_000;
  private static final long TYPICAL_RESTARTS_MS = 40_000;
  private static final long TYPICAL_MS_PER_MB = 150;

  /** Returns the trials of a round, which starts at 1. Each round starts with another system. */
  List<Trial> trials(final int round) {
    final List<Trial> trials = new ArrayList<>();
    for (final Situation situation : situations) {
      for (final Setup setup : setupsOf(situation)) {
        final List<SystemUnderTest> order = new ArrayList<>(systems);
        order.removeIf(system -> !takesPart(system, situation, setup));
        Collections.rotate(order, 1 - round);
        for (final SystemUnderTest system : order) {
          for (final List<Pacing> run : runs(system, situation)) {
            final Tuning chosen = tuning.withIdle(tuning.idleFor(run.get(0)));
            trials.add(
                new Trial(round, situation, system, setup, run, workload, port, chosen, remote));
          }
        }
      }
    }
    return trials;
  }

  long estimatedMs() {
    return rounds * trials(1).stream().mapToLong(each -> START_AND_STOP_MS + runningMs(each)).sum();
  }

  private long runningMs(final Trial trial) {
    final long loadMs = workload.warmUpMs() + workload.measuredMs();
    return switch (trial.situation()) {
      case STEADY -> trial.loads().size() * loadMs;
      case FAILOVER -> TYPICAL_RESTARTS_MS;
      case MANY_CLIENTS -> ManyClientsTrial.LOADS * loadMs;
      case READS -> ReadsTrial.LOADS * loadMs;
      case INTERFACES -> InterfacesTrial.LOADS * loadMs + InterfacesTrial.TYPICAL_JOBS_MS;
      case LARGE_STATE ->
          loadMs + TYPICAL_RESTARTS_MS + TYPICAL_MS_PER_MB * trial.setup().stateMb();
    };
  }

  /** A situation other than the steady one runs on every network, but in the first setup only. */
  private List<Setup> setupsOf(final Situation situation) {
    if (situation == Situation.STEADY) {
      return setups;
    }
    final List<Integer> statesMb =
        situation == Situation.LARGE_STATE ? workload.statesMb() : List.of(0);
    return setups.stream()
        .map(each -> setups.get(0).withNetwork(each.network()))
        .distinct()
        .flatMap(each -> statesMb.stream().map(each::withState))
        .toList();
  }

  private boolean takesPart(
      final SystemUnderTest system, final Situation situation, final Setup setup) {
    return situation.systems().contains(system)
        && switch (system) {
          case SYNOD_TLS -> remote.isEmpty();
          // Orders have a fixed length.
          case ORDER_BOOK -> setup.length() == setups.get(0).length();
          // These systems do not fragment commands.
          case BASELINE, ROUND_TRIP, TCP_ECHO -> setup.length() <= tuning.mtu() - HEADERS_LENGTH;
          // Nor do some clients of Aeron Cluster in the other situations.
          case AERON_CLUSTER ->
              situation == Situation.STEADY || setup.length() <= tuning.mtu() - HEADERS_LENGTH;
          default -> true;
        };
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
