package io.synod.verification.campaign;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Runs the seeds of {@link SeededRuns} for a caller in another class loader, with which it shares
 * only the JDK's types.
 */
public final class DrawnRuns implements LongConsumer {
  private final SeededRuns runs;

  /** Selects the runs that have the named faults. */
  public DrawnRuns(final List<String> faults, final Boolean requiresJournals) {
    runs =
        new SeededRuns(
            faults.stream().map(Fault::valueOf).collect(Collectors.toSet()), requiresJournals);
  }

  @Override
  public void accept(final long seed) {
    // A run with journals takes several times as long, and helps only the mutants that need one.
    if (runs.requiresJournals() || !runs.hasJournals(seed)) {
      runs.of(seed).run();
    }
  }
}
