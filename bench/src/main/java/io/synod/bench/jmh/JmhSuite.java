package io.synod.bench.jmh;

import io.synod.cli.Choice;
import io.synod.cli.JvmFlags;
import io.synod.cli.UserException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** The JMH benchmarks, grouped by the names that {@code synod bench} accepts. */
public enum JmhSuite {
  CODEC("Encode, decode and checksum messages", CodecBenchmark.class),
  JOURNAL("Append and read votes, against a plain mapped file", JournalBenchmark.class),
  ORDER_BOOK("Apply order flows to the exchange", ExchangeBenchmark.class),
  ORDER_MIX("Apply the commands of 100 accounts to the exchange", MatchingBenchmark.class),
  SESSIONS("Apply new and duplicate commands of 1 and 1,000 sessions", SessionBenchmark.class),
  BOOK_SNAPSHOT("Save and load the exchange's state", SnapshotBenchmark.class),
  COMMIT("One commit on three replicas in one thread, without a network", CommitBenchmark.class),
  CLUSTER(
      "Commands through three nodes and a client in one thread, over UDP", ClusterBenchmark.class),
  QUERIES("One query of each consistency level, in the same cluster", ReadBenchmark.class);

  /** How long to run. */
  public enum Length {
    /** Long enough for reliable results. */
    FULL,
    /** Short, for a first impression. */
    QUICK,
    /** A moment without a fork, which only runs the benchmarks' checks of their work. */
    SMOKE
  }

  private final String description;
  private final Class<?> benchmark;

  JmhSuite(final String description, final Class<?> benchmark) {
    this.description = description;
    this.benchmark = benchmark;
  }

  /** Returns the suite that has this name on the command line, such as {@code order-book}. */
  public static Optional<JmhSuite> named(final String name) {
    return Stream.of(values()).filter(suite -> Choice.word(suite).equals(name)).findFirst();
  }

  /** Returns a one-line description for the list of benchmarks. */
  public String description() {
    return description;
  }

  Class<?> benchmark() {
    return benchmark;
  }

  /**
   * Runs the suites, and returns the number of benchmarks that ran.
   *
   * @param result the file to which the results are written as JSON, for {@link JmhSummary}.
   * @param progress receives a line for each fork, and the output of the forks.
   * @throws UserException if a benchmark or one of its checks fails.
   */
  public static int run(
      final List<JmhSuite> suites,
      final Length length,
      final Path result,
      final PrintWriter progress) {
    final ChainedOptionsBuilder options =
        new OptionsBuilder()
            // The first profiler starts first and stops last, so its allocations are not attributed
            // to the benchmark.
            .addProfiler(CostProfiler.class)
            .addProfiler(GCProfiler.class)
            .shouldFailOnError(true)
            .jvmArgsAppend(JvmFlags.current().toArray(String[]::new))
            .resultFormat(ResultFormatType.JSON)
            .result(result.toString());
    suites.forEach(suite -> options.include("\\b" + suite.benchmark.getSimpleName() + "\\b"));
    switch (length) {
      case FULL -> time(options, 3, 5, 5, 2_000);
      case QUICK -> time(options, 1, 3, 3, 1_000);
      case SMOKE -> time(options, 0, 0, 1, 100).mode(Mode.AverageTime);
    }
    try {
      return new Runner(options.build(), new JmhProgress(progress)).run().size();
    } catch (final RunnerException e) {
      throw new UserException(describe(e), e);
    }
  }

  /** JMH attaches a benchmark's exception to its own cause as a suppressed one. */
  private static String describe(final RunnerException e) {
    if (e.getCause() == null || e.getCause().getSuppressed().length == 0) {
      return "JMH failed: " + e;
    }
    final Throwable cause = e.getCause().getSuppressed()[0];
    final String place =
        Stream.of(cause.getStackTrace())
            .filter(frame -> frame.toString().contains("Benchmark.java:"))
            .findFirst()
            .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
            .orElse("");
    return "the results are invalid, because a benchmark failed" + place + ": " + cause;
  }

  private static ChainedOptionsBuilder time(
      final ChainedOptionsBuilder options,
      final int forks,
      final int warmups,
      final int measurements,
      final long milliseconds) {
    return options
        .forks(forks)
        .warmupIterations(warmups)
        .warmupTime(TimeValue.milliseconds(milliseconds))
        .measurementIterations(measurements)
        .measurementTime(TimeValue.milliseconds(milliseconds));
  }
}
