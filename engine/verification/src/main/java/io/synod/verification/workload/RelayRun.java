package io.synod.verification.workload;

import io.synod.testkit.SimulationResult;
import io.synod.testkit.internal.simulation.Fault;
import io.synod.testkit.internal.simulation.SimulationRun;

/** The simulation of one seed in which clients cannot reach the leader, with fixed members. */
public final class RelayRun {
  private final long seed;

  /** Selects the run of a seed. */
  public RelayRun(final long seed) {
    this.seed = seed;
  }

  /** Prepares the run of a seed. */
  public static SimulationRun of(final long seed) {
    return new SimulationRun(StandardWorkload.plan(seed).withFault(Fault.UNREACHABLE_LEADER));
  }

  /** Runs the simulation and its checkers, and throws if one finds a violation. */
  public SimulationResult run() {
    return of(seed).run();
  }
}
