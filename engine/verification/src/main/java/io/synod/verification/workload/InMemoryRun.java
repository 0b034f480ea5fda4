package io.synod.verification.workload;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.run.SimulationRun;

/** The simulation of one seed, with a standard workload and disks in memory. */
public final class InMemoryRun {
  private final long seed;

  /** Selects the run of a seed. */
  public InMemoryRun(final long seed) {
    this.seed = seed;
  }

  /** Prepares the run of a seed. */
  public static SimulationRun of(final long seed) {
    return new SimulationRun(StandardWorkload.plan(seed));
  }

  /**
   * Runs the simulation and its checkers.
   *
   * @throws SimulationFailure if a checker finds a violation.
   */
  public SimulationResult run() {
    return of(seed).run();
  }
}
