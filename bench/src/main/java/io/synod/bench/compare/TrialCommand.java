package io.synod.bench.compare;

import io.synod.bench.run.WorkDirectory;
import io.synod.cli.ChildProcess;
import io.synod.cli.Json;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs one trial in a new JVM, whose JIT compiler has not seen any other system. */
@Command(
    name = "bench-trial",
    hidden = true,
    description = "Runs one trial of synod bench compare.")
public final class TrialCommand implements Callable<Integer> {

  private static final String TRIAL_FILE = "trial.json";
  private static final String OUTCOME_FILE = "outcome.json";

  /** A trial that exceeds these multiples of its warm-up and its duration by this time has hung. */
  private static final long GRACE_S = 600;

  private static final int MAX_WARM_UPS = 4;
  private static final int MAX_PERIODS = 20;
  private static final long MAX_S_PER_MB = 3;

  @Parameters(index = "0", paramLabel = "FILE", description = "The trial, as JSON.")
  private Path file;

  @Parameters(
      index = "1",
      paramLabel = "NAMESPACE",
      description = "The network namespace of the comparison, if the trial has its own.")
  private String outerNamespace;

  /** Runs this command as a child process, in a temporary directory below {@code data}. */
  static Outcome fork(final Trial trial, final Path data, final Consumer<String> progress)
      throws IOException, InterruptedException {
    final boolean isLossy = trial.situation() == Situation.LOSS;
    try (WorkDirectory directory = WorkDirectory.onIdleDisk(data)) {
      final Path input = directory.path().resolve(TRIAL_FILE);
      final Path output = directory.path().resolve(OUTCOME_FILE);
      final Path log = directory.path().resolve("client.log");
      Json.write(input, trial);
      try (ChildProcess client =
          ChildProcess.start(
              "the client",
              log,
              isLossy ? LossyLoopback.launcher() : List.of(),
              trial.tuning().collector().jvmFlags(),
              List.of(
                  "bench-trial", input.toString(), isLossy ? LossyLoopback.namespace() : "none"))) {
        final long limitMs =
            trial.lengths().size()
                * ((MAX_WARM_UPS + trial.loads().size()) * trial.workload().warmUpMs()
                    + (MAX_PERIODS + trial.loads().size()) * trial.workload().measuredMs());
        awaitEnd(
            client,
            GRACE_S
                + TimeUnit.MILLISECONDS.toSeconds(limitMs)
                + MAX_S_PER_MB * trial.setup().stateMb(),
            log,
            progress);

        if (!Files.exists(output)) {
          client.checkAlive();
        }
      }
      return Json.read(output, Outcome.class);
    }
  }

  /** Waits for the trial's process, and passes on the progress that it logs. */
  private static void awaitEnd(
      final ChildProcess client,
      final long timeoutS,
      final Path log,
      final Consumer<String> progress)
      throws IOException, InterruptedException {
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8))) {
      for (long waitedS = 0; waitedS < timeoutS; waitedS++) {
        final boolean hasEnded = client.process().waitFor(1, TimeUnit.SECONDS);
        reader
            .lines()
            .filter(line -> line.startsWith(SituationTrial.PROGRESS))
            .forEach(line -> progress.accept(line.substring(SituationTrial.PROGRESS.length())));
        if (hasEnded) {
          return;
        }
      }
    }
    throw new UserException(
        "the client has not ended after " + timeoutS + " s: " + client.lastLines());
  }

  @Override
  public Integer call() throws Exception {
    final Path directory = file.toAbsolutePath().getParent();
    final Trial trial = Json.read(file, Trial.class);
    final SituationTrial situation =
        switch (trial.situation()) {
          case STEADY -> new SteadyTrial(trial);
          case FAILOVER -> new FailoverTrial(trial);
          case LOSS -> new LossTrial(trial, outerNamespace);
          case MANY_CLIENTS -> new ManyClientsTrial(trial);
          case LARGE_STATE ->
              trial.system().isSynod()
                  ? new SynodLargeStateTrial(trial)
                  : new AeronLargeStateTrial(trial);
        };
    return Termination.guard(
        () -> {
          Json.write(directory.resolve(OUTCOME_FILE), situation.run(directory));
          return 0;
        });
  }
}
