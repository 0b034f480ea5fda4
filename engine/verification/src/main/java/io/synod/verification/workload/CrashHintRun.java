package io.synod.verification.workload;

import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;

/** The simulation of one seed with crash hints, as {@code simulate --crash-hints} runs it. */
public final class CrashHintRun {
  private final long seed;

  /** Selects the run of a seed. */
  public CrashHintRun(final long seed) {
    this.seed = seed;
  }

  /** Prepares the run of a seed. */
  public static SimulationRun of(final long seed) {
    final SimulationPlan plan = StandardWorkload.plan(seed).withFault(Fault.CRASH_HINTS);
    return new SimulationRun(
        ReconfigurationRun.isInCampaign(seed) ? plan.withReconfiguration() : plan);
  }

  /** Runs the simulation and its checkers, and throws if one finds a violation. */
  public SimulationResult run() {
    return of(seed).run();
  }
}
