package io.synod.verification.workload;

import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;

/** The simulation of one seed with tail-loss probes, as {@code simulate --tail-loss} runs it. */
public final class TailLossRun {
  private final long seed;

  /** Selects the run of a seed. */
  public TailLossRun(final long seed) {
    this.seed = seed;
  }

  /** Prepares the run of a seed. */
  public static SimulationRun of(final long seed) {
    final SimulationPlan plan = StandardWorkload.plan(seed).withFault(Fault.TAIL_LOSS);
    return new SimulationRun(
        ReconfigurationRun.isInCampaign(seed) ? plan.withReconfiguration() : plan);
  }

  /** Runs the simulation and its checkers, and throws if one finds a violation. */
  public SimulationResult run() {
    return of(seed).run();
  }
}
