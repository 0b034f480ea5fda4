package io.synod.bench.compare;

import io.synod.bench.run.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Times every interface that users call beside a plain baseline, for one table. The interfaces need
 * different clusters, so the trial runs {@link TrialStage}s in sequence.
 */
final class InterfacesTrial implements TrialProgram {
  /** The number of loads with a warm-up and a duration that would take as long as all of them. */
  static final int LOADS = ClientsStage.LOADS + 2 + 3 * TrialStage.NODE_WARM_UPS / 2;

  /** The time for the starts of the clusters and for the tools. */
  static final long TYPICAL_JOBS_MS = 420_000;

  private static final int SMALL_LOG = 5_000;
  private static final int LARGEST_LOG = 1_000_000;

  /** The large log grows with the duration, so that a quick comparison stays quick. */
  private static final int LOGGED_COMMANDS_PER_MS = 100;

  private final Trial trial;
  private final Outcome outcome;
  private final List<String> failures = new ArrayList<>();

  InterfacesTrial(final Trial trial) {
    this.trial = trial;
    outcome = new Outcome(trial);
  }

  @Override
  public Outcome run(final Path directory) throws IOException, InterruptedException {
    outcome.settings = run(new ClientsStage(trial), directory).settings;
    final ServiceStage onAeron = new ServiceStage(trial.on(SystemUnderTest.AERON_CLUSTER), null);
    run(onAeron, directory);
    run(new ServiceStage(trial.on(SystemUnderTest.SYNOD_ADAPTER), onAeron), directory);
    final long large =
        Math.min(LARGEST_LOG, LOGGED_COMMANDS_PER_MS * trial.workload().measuredMs());
    for (final long commands :
        large > SMALL_LOG ? List.of((long) SMALL_LOG, large) : List.of(large)) {
      run(new ToolsStage(trial, commands), directory);
      run(new MigrationStage(trial.on(SystemUnderTest.AERON_CLUSTER), commands), directory);
    }
    outcome.isComplete = failures.isEmpty();
    outcome.failure = failures.isEmpty() ? null : String.join("; ", failures);
    return outcome;
  }

  /** A stage that fails after its first row does not keep the later ones from running. */
  private Outcome run(final TrialStage stage, final Path parent)
      throws IOException, InterruptedException {
    try (WorkDirectory directory = WorkDirectory.onIdleDisk(parent)) {
      final Outcome part = stage.run(directory.path());
      outcome.samples.addAll(part.samples);
      if (part.failure != null) {
        failures.add(part.failure);
      }
      return part;
    }
  }
}
