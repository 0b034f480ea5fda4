package io.synod.bench.compare;

import io.synod.bench.run.WorkDirectory;
import io.synod.cli.Json;
import io.synod.cli.Termination;
import io.synod.cli.process.ChildProcess;
import io.synod.cli.process.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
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

  @Parameters(index = "0", paramLabel = "FILE", description = "The trial, as JSON.")
  private Path file;

  @Parameters(
      index = "1",
      paramLabel = "NAMESPACE",
      description = "The network namespace of the comparison, if the trial has its own.")
  private String outerNamespace;

  /** Runs this command as a child process, in a temporary directory below {@code data}. */
  static Outcome fork(final Trial trial, final Path data) throws IOException, InterruptedException {
    final boolean isLossy = trial.situation() == Situation.LOSS;
    try (WorkDirectory directory = WorkDirectory.onIdleDisk(data)) {
      final Path input = directory.path().resolve(TRIAL_FILE);
      final Path output = directory.path().resolve(OUTCOME_FILE);
      Json.write(input, trial);
      try (ChildProcess client =
          ChildProcess.start(
              "the client",
              directory.path().resolve("client.log"),
              isLossy ? LossyLoopback.launcher() : List.of(),
              LoopbackCluster.JVM_FLAGS,
              List.of(
                  "bench-trial", input.toString(), isLossy ? LossyLoopback.namespace() : "none"))) {
        final long limitMs =
            trial.payloads().size()
                * (MAX_WARM_UPS * trial.workload().warmUpMs()
                    + (MAX_PERIODS + trial.loads().size()) * trial.workload().measuredMs());
        client.awaitEnd(GRACE_S + TimeUnit.MILLISECONDS.toSeconds(limitMs));

        if (!Files.exists(output)) {
          client.checkAlive();
        }
      }
      return Json.read(output, Outcome.class);
    }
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
        };
    return Termination.guard(
        () -> {
          Json.write(directory.resolve(OUTCOME_FILE), situation.run(directory));
          return 0;
        });
  }
}
