package io.synod.bench.compare;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Pacing;
import io.synod.cli.Choice;
import java.util.List;

/**
 * One run of one system in one situation, in new JVMs.
 *
 * @param round the round, starting at 1.
 * @param loads the loads of the steady situation, which are measured in sequence.
 * @param port the first port.
 */
record Trial(
    int round,
    Situation situation,
    SystemUnderTest system,
    Setup setup,
    List<Pacing> loads,
    TrialSizes workload,
    int port,
    Tuning tuning,
    RemoteHosts remote) {
  /** The load with one command in flight. */
  static final Pacing SINGLE = Pacing.closed(1);

  Deployment deployment() {
    return new Deployment(system, setup, tuning, port, remote.addresses());
  }

  /** Returns the same trial for another system. */
  Trial on(final SystemUnderTest other) {
    return new Trial(round, situation, other, setup, loads, workload, port, tuning, remote);
  }

  /** Returns a new source of commands for the system. */
  CommandSupplier source() {
    return system.source(setup.length(), workload.orders());
  }

  /** Names the part of the comparison in which all systems take turns. */
  String part() {
    return situation == Situation.STEADY ? setup.toString() : Choice.word(situation) + ", " + setup;
  }

  String describe() {
    return "round " + round + ", " + system + ", " + part();
  }

  static String describeLoad(final Pacing load) {
    return load.isOpen()
        ? "%,d/s offered".formatted(load.ratePerSecond())
        : load.window() + " in flight";
  }
}
