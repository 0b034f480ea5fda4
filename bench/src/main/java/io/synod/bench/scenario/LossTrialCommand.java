package io.synod.bench.scenario;

import io.synod.bench.cluster.LossyLoopback;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.compare.Deployment;
import io.synod.bench.compare.RunningSystem;
import io.synod.bench.compare.Setup;
import io.synod.bench.compare.SystemUnderTest;
import io.synod.bench.compare.Tuning;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.run.Measurement;
import io.synod.cli.internal.CompilerThreads;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.Termination;
import io.synod.cli.internal.process.ChildProcess;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures one system for the {@link LossScenario}, in a network namespace of its own. */
@Command(name = "bench-loss", hidden = true, description = "Runs one system of synod bench loss.")
public final class LossTrialCommand implements Callable<Integer> {
  private static final int COMMAND_LENGTH = 64;
  private static final long GRACE_S = 180;
  private static final String OUTCOME_FILE = "outcome.json";

  /**
   * The rate of loss and the lengths of a trial.
   *
   * @param warmUpMs the maximum warm-up.
   * @param pairs how many periods without loss and with loss are interleaved.
   */
  record Schedule(int lossPerMillion, long warmUpMs, int pairs, long periodMs) {}

  private record Trial(SystemUnderTest system, int port, Schedule schedule, String namespace) {}

  /**
   * The result of one period.
   *
   * @param latencies the latencies in nanoseconds, as a compressed HdrHistogram in Base64.
   */
  record Period(
      double perSecond,
      String latencies,
      LossyLoopback.Counts datagrams,
      long clientProbes,
      long leaderProbes,
      Pauses pauses) {
    Histogram histogram() {
      return LatencyStats.decode(latencies);
    }
  }

  record Pair(Period lossless, Period lossy) {}

  /** The pairs of periods in one state of a system. */
  record Series(String name, List<Pair> pairs) {}

  @Parameters(paramLabel = "FILE", description = "The trial, as JSON.")
  private Path file;

  private Schedule schedule;
  private LossyLoopback network;
  private RunningSystem running;

  /** Runs this command as a child process. */
  static List<Series> fork(final SystemUnderTest system, final int port, final Schedule schedule)
      throws IOException, InterruptedException {
    final List<String> launcher = LossyLoopback.launcher();
    try (WorkDirectory directory = new WorkDirectory()) {
      final Path input = directory.path().resolve("trial.json");
      Json.write(input, new Trial(system, port, schedule, LossyLoopback.namespace()));
      try (ChildProcess client =
          ChildProcess.start(
              "the client",
              directory.path().resolve("client.log"),
              launcher,
              LoopbackCluster.JVM_FLAGS,
              List.of("bench-loss", input.toString()))) {
        final long durationMs = schedule.warmUpMs() + 4 * schedule.periodMs() * schedule.pairs();
        client.awaitEnd(GRACE_S + TimeUnit.MILLISECONDS.toSeconds(durationMs));
        if (!client.hasSucceeded()) {
          client.checkAlive();
        }
      }
      return List.of(Json.read(directory.path().resolve(OUTCOME_FILE), Series[].class));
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

  private List<Series> run(final Trial trial, final Path directory)
      throws IOException, InterruptedException {
    schedule = trial.schedule();
    network = new LossyLoopback(trial.namespace());
    final Setup setup = new Setup(false, false, COMMAND_LENGTH);
    try (RunningSystem system =
        new RunningSystem(
            new Deployment(trial.system(), setup, Tuning.DEFAULT, trial.port()), directory, 1)) {
      running = system;
      // Without loss, a system gets through enough commands. With loss, it compiles its repairs.
      measure(0, schedule.warmUpMs() / 2, 1);
      measure(schedule.lossPerMillion(), schedule.warmUpMs() / 2, 1);
      final List<Series> all = new ArrayList<>(List.of(series(trial.system().toString())));
      if (trial.system() == SystemUnderTest.SYNOD) {
        // Otherwise the second follower hides nearly every loss between the nodes.
        system.kill(ClientWait.pollForLeader(system.connection()) % LoopbackCluster.NODES + 1);
        // The JVMs compile again, in bursts that are too far apart to detect their end.
        measure(schedule.lossPerMillion(), 0, schedule.warmUpMs() / 3);
        all.add(series(trial.system() + ", one follower down"));
      }
      return all;
    }
  }

  private Series series(final String name) throws InterruptedException {
    final List<Pair> pairs = new ArrayList<>();
    for (int i = 0; i < schedule.pairs(); i++) {
      pairs.add(
          new Pair(
              measure(0, 0, schedule.periodMs()),
              measure(schedule.lossPerMillion(), 0, schedule.periodMs())));
    }
    return new Series(name, pairs);
  }

  private Period measure(final int lossPerMillion, final long warmUpMs, final long measuredMs)
      throws InterruptedException {
    network.drop(lossPerMillion);
    final long clientProbes = clientProbes();
    final Measurement.Result<Long> result =
        new Measurement(Idle.YIELD, warmUpMs, measuredMs)
            .run(
                "",
                running.connection(),
                CommandSource.echo(COMMAND_LENGTH),
                Pacing.closed(1),
                this::leaderProbes);
    return new Period(
        result.report().perSecond(),
        LatencyStats.encode(result.report().latencies()),
        network.counts(),
        clientProbes() - clientProbes,
        result.after() - result.before(),
        result.pauses());
  }

  /** No load may be running, because the client is not thread-safe. */
  private long clientProbes() {
    return running.connection() instanceof SynodConnection synod
        ? synod.client().tailLossProbes()
        : 0;
  }

  private long leaderProbes() {
    final LoopbackCluster cluster = running.cluster();
    return IntStream.rangeClosed(1, cluster == null ? 0 : LoopbackCluster.NODES)
        .mapToLong(id -> cluster.metric(id, Metric.TAIL_LOSS_PROBES))
        .sum();
  }
}
