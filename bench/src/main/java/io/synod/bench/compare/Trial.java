package io.synod.bench.compare;

import io.synod.bench.load.CommandSupplier;
import io.synod.cli.Choice;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * One run of one system in one situation, in new JVMs.
 *
 * @param round the round, starting at 1.
 * @param payloads the commands for which the steady situation repeats its loads. The first has the
 *     length of the setup.
 * @param loads the loads of the steady situation, which are measured in sequence. Each is the
 *     number of commands in flight in a closed loop, or {@link #OPEN} for an open loop.
 * @param port the first port.
 */
record Trial(
    int round,
    Situation situation,
    SystemUnderTest system,
    Setup setup,
    List<Payload> payloads,
    List<Integer> loads,
    TrialSizes workload,
    int port,
    Tuning tuning,
    Agents agents) {
  /** The value in {@link #loads} that stands for an open loop. */
  static final int OPEN = 0;

  /**
   * A length of commands, in bytes.
   *
   * @param ratePerSecond the rate of the open loop, or 0 for half of the preceding load's
   *     throughput.
   */
  record Payload(int length, long ratePerSecond) {}

  /** Returns a copy with the rate of the open loop for each of its setups. */
  Trial withRates(final ToLongFunction<Setup> rates) {
    final List<Payload> rated =
        payloads.stream()
            .map(
                each ->
                    new Payload(each.length(), rates.applyAsLong(setup.withLength(each.length()))))
            .toList();
    return new Trial(round, situation, system, setup, rated, loads, workload, port, tuning, agents);
  }

  Deployment deployment() {
    return new Deployment(system, setup, tuning, port, agents.hosts());
  }

  /** Returns a new source of commands for the system. */
  CommandSupplier source() {
    return system.source(setup.length());
  }

  /** Names the part of the comparison in which all systems take turns. */
  String part() {
    return situation == Situation.STEADY
        ? setup.describeNodes()
        : Choice.word(situation) + ", " + setup;
  }

  static String describeLoad(final int load) {
    return load == OPEN ? "open loop" : load + " in flight";
  }
}
