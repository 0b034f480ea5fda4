package io.synod.bench.scenario;

import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.compare.Deployment;
import io.synod.bench.compare.RunningSystem;
import io.synod.bench.compare.Setup;
import io.synod.bench.compare.SystemUnderTest;
import io.synod.bench.compare.Tuning;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.Spread;
import io.synod.bench.run.WarmUp;
import io.synod.cli.internal.CompilerThreads;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.Termination;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.server.ClientWarmUp;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures one variant of {@link ColdStartCommand} in a new JVM, so that the client is cold too.
 */
@Command(
    name = "bench-cold-start-trial",
    hidden = true,
    description = "Runs one variant of synod bench cold-start.")
public final class ColdStartTrial implements Callable<Integer> {
  static final String OUTCOME_FILE = "outcome.json";
  static final int LENGTH = 64;
  static final long READY_TIMEOUT_S = 180;

  private static final long READY_POLL_MS = 200;

  /** A system and whether its nodes and its client warm up. */
  enum Variant {
    WARM("Synod, warm-up", SystemUnderTest.SYNOD, true),
    COLD("Synod, warm.up=off", SystemUnderTest.SYNOD, false),
    AERON_CLUSTER("Aeron Cluster", SystemUnderTest.AERON_CLUSTER, false),
    WARM_BOOK("order book, warm-up", SystemUnderTest.ORDER_BOOK, true),
    COLD_BOOK("order book, warm.up=off", SystemUnderTest.ORDER_BOOK, false);

    final String title;
    final SystemUnderTest system;
    final boolean warmsUp;

    Variant(final String title, final SystemUnderTest system, final boolean warmsUp) {
      this.title = title;
      this.system = system;
      this.warmsUp = warmsUp;
    }
  }

  /**
   * The input of a trial.
   *
   * @param seconds how long the latency is recorded after each event.
   * @param limitS the limit of each warm-up. The wait for the steady state gets half as long.
   */
  record Plan(Variant variant, int port, int rate, int seconds, int limitS) {}

  /** The median latency of each second, in microseconds, and the pauses of the host meanwhile. */
  record Period(List<Double> mediansUs, PauseMeter.Pauses pauses) {
    double medianUs() {
      return Spread.median(mediansUs);
    }
  }

  /**
   * The result of a trial.
   *
   * @param elections the elections won before the leader was killed, or null if that is unknown.
   * @param restarting the time until the restarted node was ready, or null if that is unknown.
   */
  record Outcome(
      double startS,
      Long elections,
      Period started,
      Period steady,
      Period failedOver,
      Period restarting,
      Period restarted) {}

  @Parameters(paramLabel = "FILE", description = "The plan, as JSON.")
  private Path file;

  @Override
  public Integer call() throws Exception {
    CompilerThreads.lowerPriority();
    final Path directory = file.toAbsolutePath().getParent();
    final Plan plan = Json.read(file, Plan.class);
    return Termination.guard(
        () -> {
          Json.write(directory.resolve(OUTCOME_FILE), run(plan, directory));
          return 0;
        });
  }

  private static Outcome run(final Plan plan, final Path directory)
      throws IOException, InterruptedException {
    final Variant variant = plan.variant();
    if (variant.warmsUp) {
      ClientWarmUp.run(Duration.ofSeconds(plan.limitS()));
    }
    final Map<String, String> settings =
        variant == Variant.AERON_CLUSTER
            ? AeronClusterSettings.SYNOD_TIMEOUTS
            : Map.of(
                "warm.up",
                variant.warmsUp ? "auto" : "off",
                "warm.up.timeout.ms",
                plan.limitS() + "s");
    final Deployment deployment =
        new Deployment(
            variant.system, new Setup(false, false, LENGTH), Tuning.DEFAULT, plan.port());
    final long startNs = System.nanoTime();
    try (RunningSystem system =
        new RunningSystem(deployment, directory, Pacing.MAX_WINDOW, settings)) {
      for (int id = 1; system.cluster() != null && id <= LoopbackCluster.NODES; id++) {
        while (!isReady(system.cluster(), id, startNs)) {
          TimeUnit.MILLISECONDS.sleep(READY_POLL_MS);
        }
      }
      return measure(plan, system, (System.nanoTime() - startNs) / 1e9);
    }
  }

  private static Outcome measure(final Plan plan, final RunningSystem system, final double startS)
      throws IOException, InterruptedException {
    final LoopbackCluster cluster = system.cluster();
    try (PauseMeter pauses = PauseMeter.start();
        LoadRun load =
            LoadRun.start(
                system.connection(),
                plan.variant().system.source(LENGTH),
                Pacing.open(plan.rate()),
                Tuning.DEFAULT.otherIdle())) {
      final Period started = record(load, pauses, plan.seconds());
      WarmUp.ofOwnProcesses().await(TimeUnit.SECONDS.toMillis(plan.limitS()) / 2);
      final Period steady = record(load, pauses, plan.seconds() / 2);
      final Long elections = cluster == null ? null : electionsWon(cluster);

      final int leader = ClientWait.awaitLeader(system.connection(), load);
      system.kill(leader);
      final Period failedOver = record(load, pauses, plan.seconds());

      system.restart(leader);
      Period restarting = null;
      if (cluster != null) {
        final long restartNs = System.nanoTime();
        final List<Double> medians = new ArrayList<>();
        do {
          medians.add(nextMedianUs(load));
        } while (!isReady(cluster, leader, restartNs));
        restarting = new Period(medians, pauses.take());
      }
      final Period restarted = record(load, pauses, plan.seconds());
      return new Outcome(startS, elections, started, steady, failedOver, restarting, restarted);
    }
  }

  private static Period record(final LoadRun load, final PauseMeter pauses, final int seconds)
      throws InterruptedException {
    load.restartMeasurement();
    pauses.take();
    final List<Double> medians = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      medians.add(nextMedianUs(load));
    }
    return new Period(medians, pauses.take());
  }

  /** A second without any reply counts as a latency of one second, which is a lower bound. */
  private static double nextMedianUs(final LoadRun load) throws InterruptedException {
    TimeUnit.SECONDS.sleep(1);
    final LoadRun.Sample sample = load.sample();
    return sample.latencies().getTotalCount() == 0
        ? sample.seconds() * 1e6
        : sample.latencies().getValueAtPercentile(50) / 1e3;
  }

  private static long electionsWon(final LoopbackCluster cluster) {
    return IntStream.rangeClosed(1, LoopbackCluster.NODES)
        .mapToLong(id -> cluster.metric(id, Metric.ELECTIONS_WON))
        .sum();
  }

  private static boolean isReady(final LoopbackCluster cluster, final int id, final long startNs) {
    cluster.checkAlive();
    if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(READY_TIMEOUT_S)) {
      throw new UserException("node " + id + " is not ready after " + READY_TIMEOUT_S + " s");
    }
    try {
      final URI probe = URI.create("http://" + cluster.endpoint(id) + "/ready");
      final HttpURLConnection connection =
          (HttpURLConnection) probe.toURL().openConnection(Proxy.NO_PROXY);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (final IOException notListeningYet) {
      return false;
    }
  }
}
