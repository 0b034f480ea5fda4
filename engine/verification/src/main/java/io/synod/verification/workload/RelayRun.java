package io.synod.verification.workload;

import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.run.SimulationRun;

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
