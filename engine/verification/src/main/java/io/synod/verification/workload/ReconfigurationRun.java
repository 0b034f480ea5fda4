package io.synod.verification.workload;

import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.run.SimulationRun;

/** The simulation of one seed in which the configuration changes, with disks in memory. */
public final class ReconfigurationRun {
  /** One in this many seeds of a campaign changes the configuration. */
  private static final int SHARE = 3;

  private final long seed;

  /** Selects the run of a seed. */
  public ReconfigurationRun(final long seed) {
    this.seed = seed;
  }

  /** Prepares the run of a seed. */
  public static SimulationRun of(final long seed) {
    return new SimulationRun(StandardWorkload.plan(seed).withReconfiguration());
  }

  /** Prepares the run of a seed as a campaign does, with or without changes. */
  public static SimulationRun inCampaign(final long seed) {
    return isInCampaign(seed) ? of(seed) : InMemoryRun.of(seed);
  }

  /** Returns true if a campaign runs a seed with changes of the configuration. */
  public static boolean isInCampaign(final long seed) {
    return seed % SHARE == 0;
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
