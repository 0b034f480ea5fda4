package io.synod.bench.compare;

import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.run.Measurement;
import io.synod.cli.internal.CompilerThreads;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.Termination;
import io.synod.cli.internal.process.ChildProcess;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.server.internal.latency.LatencyStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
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

  private static final String OUTCOME_FILE = "outcome.json";
  private static final long GRACE_S = 180;
  private static final int WARM_UP_WINDOW = 256;
  private static final long SETTLE_MS = 3_000;

  /** Longer, because the small batches of an open loop may take paths that are not yet compiled. */
  private static final long OPEN_LOOP_SETTLE_MS = 12_000;

  @Parameters(paramLabel = "FILE", description = "The trial, as JSON.")
  private Path file;

  /** Runs this command as a child process, in a temporary directory below {@code data}. */
  static LoadResult.Outcome fork(final Trial trial, final Path data)
      throws IOException, InterruptedException {
    try (WorkDirectory directory = WorkDirectory.onIdleDisk(data)) {
      final Path input = directory.path().resolve("trial.json");
      final Path output = directory.path().resolve(OUTCOME_FILE);
      Json.write(input, trial);
      try (ChildProcess client =
          ChildProcess.start(
              "the client",
              directory.path().resolve("client.log"),
              LoopbackCluster.JVM_FLAGS,
              List.of("bench-trial", input.toString()))) {
        final long durationMs = trial.warmUpMs() + trial.loads().size() * trial.measuredMs();
        client.awaitEnd(GRACE_S + TimeUnit.MILLISECONDS.toSeconds(durationMs));
        if (!Files.exists(output)) {
          client.checkAlive();
        }
      }
      return Json.read(output, LoadResult.Outcome.class);
    }
  }

  @Override
  public Integer call() throws Exception {
    CompilerThreads.lowerPriority();
    return Termination.guard(
        () -> {
          final Path directory = file.toAbsolutePath().getParent();
          Json.write(directory.resolve(OUTCOME_FILE), run(Json.read(file, Trial.class), directory));
          return 0;
        });
  }

  private static LoadResult.Outcome run(final Trial trial, final Path directory)
      throws IOException, InterruptedException {
    final Deployment deployment = trial.deployment();
    final int window = Collections.max(trial.loads());
    try (RunningSystem system =
        trial.agents().isEmpty()
            ? new RunningSystem(deployment, directory, window)
            : new RunningSystem(
                deployment, new RemoteNodes(deployment, trial.agents().clients()), window)) {
      try {
        return new LoadResult.Outcome(measureLoads(trial, system), system.settings());
      } finally {
        // A node that has exited invalidates the results, and explains more than a timeout does.
        system.nodes().checkAlive();
      }
    }
  }

  private static List<LoadResult> measureLoads(final Trial trial, final RunningSystem system)
      throws InterruptedException {
    final List<LoadResult> results = new ArrayList<>();
    system.awaitLeaderOnFirstHost();
    final CommandSource source = trial.system().source(trial.setup().length());
    new Measurement(
            trial.tuning().otherIdle(), trial.warmUpMs(), 1, system.nodes()::remoteCompilingNs)
        .run("warm-up", system.connection(), source, Pacing.closed(WARM_UP_WINDOW), () -> 0);
    double lastPerSecond = 0;
    for (final int load : trial.loads()) {
      final long rate =
          trial.ratePerSecond() > 0
              ? trial.ratePerSecond()
              : Math.max(1, Math.round(lastPerSecond / 2));
      final LoadResult result =
          measure(
              trial,
              system,
              source,
              load,
              load == Trial.OPEN ? Pacing.open(rate) : Pacing.closed(load));
      results.add(result);
      lastPerSecond = result.perSecond();
    }
    return results;
  }

  private static LoadResult measure(
      final Trial trial,
      final RunningSystem system,
      final CommandSource source,
      final int load,
      final Pacing pacing)
      throws InterruptedException {
    final long settleMs =
        Math.min(pacing.isOpen() ? OPEN_LOOP_SETTLE_MS : SETTLE_MS, trial.warmUpMs());
    final Measurement.Result<Usage> result =
        new Measurement(
                trial.tuning().otherIdle(),
                settleMs,
                trial.measuredMs(),
                system.nodes()::remoteCompilingNs)
            .run(Trial.describeLoad(load), system.connection(), source, pacing, system::usage);
    final LatencyReport report = result.report();
    final double commands = Math.max(1, report.perSecond() * report.seconds());
    return new LoadResult(
        trial.round(),
        trial.system(),
        trial.setup(),
        load,
        pacing.ratePerSecond(),
        report.perSecond(),
        (result.after().cpuNs() - result.before().cpuNs()) / 1e3 / commands,
        Math.max(result.stealShare(), result.after().stealShare()),
        result.pauses().plus(result.after().pauses()),
        LatencyStats.encode(report.latencies()));
  }
}
