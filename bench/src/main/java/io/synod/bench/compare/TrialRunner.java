package io.synod.bench.compare;

import io.synod.bench.network.NetworkNamespace;
import io.synod.bench.run.WorkDirectory;
import io.synod.cli.ChildProcess;
import io.synod.cli.Json;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs each trial as a {@link TrialCommand} in a child process.
 *
 * @param data the parent of each trial's temporary directory, unless the trial runs in memory.
 * @param saved an existing directory that keeps the outcomes of complete trials, so that an equal
 *     trial need not run again, or null if no outcomes are kept.
 */
record TrialRunner(Path data, Path saved) {
  /**
   * The load's thread would otherwise have to commit memory for the collector, which takes some
   * hosts hundreds of milliseconds and would count against the system under test.
   */
  private static final List<String> CLIENT_HEAP =
      List.of("-Xms512m", "-XX:SoftMaxHeapSize=512m", "-XX:+AlwaysPreTouch");

  private static final String ABORTED_FILE = "aborted.txt";

  /** A trial that exceeds these multiples of its warm-up and its duration by this time has hung. */
  private static final long GRACE_S = 600;

  private static final int MAX_WARM_UPS = 4;
  private static final int MAX_PERIODS = 20;
  private static final long MAX_S_PER_MB = 3;

  /**
   * Returns the outcome of a trial.
   *
   * @param progress receives the steps of a long trial.
   * @throws UserException if the trial has failed before its first result.
   */
  Outcome run(final Trial trial, final Consumer<String> progress)
      throws IOException, InterruptedException {
    if (saved == null) {
      return fork(trial, progress);
    }
    final String key = key(trial);
    final Path file = saved.resolve(key + ".json");
    if (Files.exists(file)) {
      progress.accept("reusing " + file);
      return Json.read(file, Outcome.class);
    }
    try {
      final Outcome outcome = fork(trial, progress);
      checkSameBuild();
      if (outcome.isComplete) {
        final Path partial = saved.resolve(key + ".partial");
        Json.write(partial, outcome);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      } else {
        recordAbort(trial, outcome.failure);
      }
      return outcome;
    } catch (final UserException e) {
      checkSameBuild();
      recordAbort(trial, e.getMessage());
      throw e;
    }
  }

  /** Describes the trials of all runs so far that did not reach their end, and were not saved. */
  static List<String> aborted(final Path saved) throws IOException {
    final Path file = saved.resolve(ABORTED_FILE);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  /** Trials that differ only in their port have the same key. */
  private static String key(final Trial trial) {
    final String text = Json.line(trial).replace("\"port\":" + trial.port(), "");
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private void recordAbort(final Trial trial, final String reason) throws IOException {
    if (!Termination.isInProgress()) {
      Files.write(
          saved.resolve(ABORTED_FILE),
          List.of(trial.describe() + ": " + String.valueOf(reason).replace('\n', ' ')),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }

  /** Each trial loads the jars again, so a new build would change what the later ones measure. */
  private static void checkSameBuild() throws IOException {
    final long startMs = ManagementFactory.getRuntimeMXBean().getStartTime();
    for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.endsWith(".jar") && new File(entry).lastModified() > startMs) {
        throw new IOException(
            entry
                + " was rebuilt during the run: run the command again, and leave this checkout alone meanwhile");
      }
    }
  }

  private Outcome fork(final Trial trial, final Consumer<String> progress)
      throws IOException, InterruptedException {
    final Path parent = trial.setup().isInMemory() ? OwnedDirectory.memory() : data;
    try (WorkDirectory directory = WorkDirectory.onIdleDisk(parent)) {
      final Path input = directory.path().resolve("trial.json");
      final Path output = directory.path().resolve(TrialCommand.OUTCOME_FILE);
      final Path log = directory.path().resolve("client.log");
      Json.write(input, trial);
      try (ChildProcess client = start(trial, input, log)) {
        awaitEnd(client, timeoutS(trial), log, progress);
        if (!Files.exists(output)) {
          client.checkAlive();
        }
      }
      return Json.read(output, Outcome.class);
    }
  }

  private static ChildProcess start(final Trial trial, final Path input, final Path log)
      throws IOException, InterruptedException {
    final boolean isLoopback = trial.setup().network().isLoopback();
    return ChildProcess.start(
        "the client",
        log,
        isLoopback ? List.of() : NetworkNamespace.launcher(),
        Stream.of(trial.tuning().collector().jvmFlags(), CLIENT_HEAP, CheckoutPrograms.jvmFlags())
            .flatMap(List::stream)
            .toList(),
        List.of("bench-trial", input.toString(), isLoopback ? "none" : NetworkNamespace.current()));
  }

  private static long timeoutS(final Trial trial) {
    final int loads =
        switch (trial.situation()) {
          case READS -> ReadsTrial.LOADS;
          case INTERFACES -> InterfacesTrial.LOADS;
          default -> trial.loads().size();
        };
    final long jobsMs =
        trial.situation() == Situation.INTERFACES
            ? MAX_WARM_UPS * InterfacesTrial.TYPICAL_JOBS_MS
            : 0;
    final long limitMs =
        (MAX_WARM_UPS + loads) * trial.workload().warmUpMs()
            + (MAX_PERIODS + loads) * trial.workload().measuredMs();
    return GRACE_S
        + TimeUnit.MILLISECONDS.toSeconds(limitMs + jobsMs)
        + MAX_S_PER_MB * trial.setup().stateMb();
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
}
