package io.synod.verification.campaign;

import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.disk.JournalRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;

/**
 * Maps seeds to the runs with which Synod verifies itself.
 *
 * @param required the faults that every run has, in addition to those that its seed draws.
 * @param requiresJournals true if every run uses the production journal. Otherwise most runs use
 *     the faster disks in memory.
 */
public record SeededRuns(Set<Fault> required, boolean requiresJournals) {
  /** The runs of {@code synod simulate} without further options. */
  public static final SeededRuns DEFAULT = new SeededRuns(Set.of(), false);

  private static final int RUNS_PER_JOURNAL_RUN = 16;

  /** Prepares the run of a seed. */
  public SimulationRun of(final long seed) {
    return of(seed, plan(seed));
  }

  /** Prepares a run of a seed's plan, which may have been shrunk. */
  public SimulationRun of(final long seed, final SimulationPlan plan) {
    return hasJournals(seed) ? JournalRun.of(plan) : new SimulationRun(plan);
  }

  /**
   * Returns the plan of a seed.
   *
   * @throws IllegalArgumentException if the required faults exclude each other.
   */
  public SimulationPlan plan(final long seed) {
    final Set<Fault> faults =
        hasJournals(seed) ? JournalRun.requiredFaults(seed, required) : required;
    final SimulationPlan plan =
        SimulationPlan.draw(seed, faults).withWorkload(StandardWorkload.plan(seed).workload());
    return hasJournals(seed) ? JournalRun.adapt(plan) : plan;
  }

  /** Returns true if the nodes of a seed's run use the production journal. */
  public boolean hasJournals(final long seed) {
    return requiresJournals || SimulationPlan.draw(seed).oneIn(RUNS_PER_JOURNAL_RUN, "journal");
  }
}
