package io.synod.bench.compare;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.cli.ChildProcess;
import io.synod.cli.JvmFlags;
import io.synod.cli.Synod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A part of the {@link InterfacesTrial} that has its own cluster. */
abstract class TrialStage extends SituationTrial {
  static final int WINDOW = 256;

  /** No tool and no load of a fixed length takes longer. */
  static final long JOB_TIMEOUT_S = 900;

  /** New nodes compile their code for as long as this many warm-ups of a client take. */
  static final int NODE_WARM_UPS = 6;

  private static final String TABLE = "Each interface beside its baseline";

  TrialStage(final Trial trial) {
    super(trial);
  }

  @Override
  final int window() {
    return WINDOW;
  }

  /** Adds a row for two loads. */
  final void addRates(final String row, final double perSecond, final double baseline) {
    add(row, perSecond / baseline)
        .count("per second", perSecond)
        .count("baseline per second", baseline);
  }

  /** Adds a row for two jobs. */
  final void addTimes(final String row, final double us, final double baselineUs) {
    add(row, baselineUs / us).time("time", us).time("baseline's time", baselineUs);
  }

  private Sample add(final String row, final double speed) {
    progress("%s: %.2f".formatted(row, speed));
    return outcome.sample(TABLE, row).ratio("speed", speed, 1);
  }

  /** Loads new nodes until their compilers have caught up, which would favour later loads. */
  final void warmUpNodes() throws InterruptedException {
    measure(
        system.connection(),
        trial.source(),
        Pacing.closed(WINDOW),
        NODE_WARM_UPS * workload.warmUpMs(),
        1,
        () -> null);
  }

  /** Returns the commands per second of a closed loop of echoes, after its warm-up. */
  final double rate(final Connection connection, final int length, final int window)
      throws InterruptedException {
    return measure(
            connection,
            CommandSupplier.echo(length),
            Pacing.closed(window),
            workload.warmUpMs(),
            workload.measuredMs(),
            () -> null)
        .report()
        .perSecond();
  }

  /** Returns the microseconds until the first commands of a source have been answered. */
  final double timeLoad(final Connection connection, final CommandSupplier source, final long count)
      throws InterruptedException {
    final long[] left = {count};
    final CommandSupplier first =
        (buffer, offset) -> left[0]-- > 0 ? source.next(buffer, offset) : 0;
    final long startNs = System.nanoTime();
    try (LoadRun run =
        LoadRun.start(connection, first, Pacing.closed(WINDOW), trial.tuning().otherIdle())) {
      run.await("the replies", JOB_TIMEOUT_S, run.generator()::isDone);
      return usSince(startNs);
    }
  }

  /** Returns the microseconds of a {@code synod} command that reads or writes a log. */
  final double timeTool(final String... arguments) throws IOException, InterruptedException {
    return time(JvmFlags.ofTool(), Synod.class, arguments);
  }

  /** Returns the microseconds of a Java program in a new JVM. */
  final double time(final List<String> flags, final Class<?> main, final String... arguments)
      throws IOException, InterruptedException {
    final List<String> command = ChildProcess.javaCommand(flags, main.getName());
    command.addAll(List.of(arguments));
    return time(command);
  }

  /** Returns the microseconds of a program, which must succeed. Its output goes to a file. */
  final double time(final List<String> command) throws IOException, InterruptedException {
    Files.deleteIfExists(output());
    final long startNs = System.nanoTime();
    try (ChildProcess program = ChildProcess.program("a timed program", output(), command)) {
      program.awaitEnd(JOB_TIMEOUT_S);
      if (!program.hasSucceeded()) {
        program.checkAlive();
      }
      return usSince(startNs);
    }
  }

  /** Returns the file with the output of the program that has been timed last. */
  final Path output() {
    return file("output.txt");
  }

  final Path file(final String name) {
    return system.local().directory().resolve(name).toAbsolutePath();
  }

  static double usSince(final long startNs) {
    return (System.nanoTime() - startNs) / 1e3;
  }
}
