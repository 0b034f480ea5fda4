package io.synod.bench.scenario;

import io.synod.bench.aeroncluster.AeronClusterSessions;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.compare.Deployment;
import io.synod.bench.compare.RunningSystem;
import io.synod.bench.compare.Setup;
import io.synod.bench.compare.SystemUnderTest;
import io.synod.bench.compare.Tuning;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Report;
import io.synod.bench.run.Measurement;
import io.synod.bench.run.SessionPool;
import io.synod.bench.scenario.ManyClientsScenario.Plan;
import io.synod.cli.internal.UserException;
import io.synod.client.ClientContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.concurrent.IdleStrategy;

/** Runs the loads of the {@link ManyClientsScenario} against one system. */
final class ManyClientsRun {
  enum Load {
    BUSY,
    /** The idle sessions send one keep-alive per second, as the guide recommends. */
    IDLE,
    /** The idle sessions have the timeouts of a new {@link ClientContext}. Only for Synod. */
    IDLE_BY_DEFAULT,
    FEW,
    MANY;

    String describe(final Plan plan) {
      return switch (this) {
        case BUSY -> "1 busy";
        case IDLE -> "1 busy + %,d idle, 1 keep-alive/s".formatted(plan.many());
        case IDLE_BY_DEFAULT -> "1 busy + %,d idle, 10 keep-alives/s".formatted(plan.many());
        case FEW -> "%,d active".formatted(plan.few());
        case MANY -> "%,d active".formatted(plan.many());
      };
    }
  }

  /** The leader's time is that of its whole process, including the time in which it polls idly. */
  record Sample(double perSecond, double leaderUs, double p99Us, Pauses pauses) {}

  /** Sessions that one thread polls as one connection. */
  private record Sessions(Connection all, int count, IntSupplier connected, long keepAliveMs)
      implements AutoCloseable {
    @Override
    public void close() {
      all.close();
    }
  }

  private static final int LENGTH = 64;
  private static final int WINDOW = 256;
  private static final long SLOW_KEEP_ALIVE_MS = 1_000;
  private static final long DEFAULT_KEEP_ALIVE_MS = new ClientContext().keepAliveIntervalMs();
  private static final int KEEP_ALIVES_PER_TIMEOUT = 4;
  private static final int POLLS_PER_KEEP_ALIVE = 5;
  private static final long CONNECT_TIMEOUT_S = 60;
  private static final long SETTLE_MS = 100;
  private static final String SESSION_TIMEOUT = "120s";

  /** The default of a node. The larger value of other benchmarks would take 3 MiB per session. */
  private static final String DEFAULT_MAX_REPLY_LENGTH = "16384";

  private final SystemUnderTest system;
  private final Plan plan;
  private final Report report;
  private final Map<Load, List<Sample>> samples = new EnumMap<>(Load.class);
  private String failure;
  private Deployment deployment;
  private RunningSystem running;

  ManyClientsRun(final SystemUnderTest system, final Plan plan, final Report report) {
    this.system = system;
    this.plan = plan;
    this.report = report;
  }

  /** Returns the samples of a load, which are missing if the system failed. */
  List<Sample> samples(final Load load) {
    return samples.getOrDefault(load, List.of());
  }

  /** Returns why Aeron Cluster did not complete the loads, or null. */
  String failure() {
    return failure;
  }

  /** Measures all loads that apply to the system. */
  void run(final int port) throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory();
        RunningSystem started = start(port, directory)) {
      warmUp(started.connection(), plan.warmUpMs());
      if (system == SystemUnderTest.SYNOD) {
        measureLoads();
        // This comes last, because cold JVMs are very slow to connect with these short timeouts.
        try (Sessions many = connect(plan.many(), DEFAULT_KEEP_ALIVE_MS)) {
          measureIdle(Load.IDLE_BY_DEFAULT, many, plan.measuredMs());
        }
      } else {
        try {
          measureLoads();
        } catch (final UserException | IllegalStateException e) {
          failure = e.getMessage();
        }
      }
    }
  }

  /** Reports how long the sessions take to connect, and to move to the next leader. */
  void runReconnect(final int port) throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory();
        RunningSystem started = start(port, directory);
        PauseMeter pauses = PauseMeter.start()) {
      warmUp(started.connection(), plan.measuredMs());
      final long startNs = System.nanoTime();
      try (Sessions sessions = connect(plan.many(), SLOW_KEEP_ALIVE_MS)) {
        reportTime("connectSeconds", "All sessions were open", startNs, pauses);
        final int leader = started.connection().leaderId();
        final long killedNs = System.nanoTime();
        started.kill(leader);
        await(sessions, () -> hasOtherLeader(sessions, leader) ? sessions.count() : 0);
        reportTime("reconnectSeconds", "All were connected to the next leader", killedNs, pauses);
      }
    }
  }

  private static boolean hasOtherLeader(final Sessions sessions, final int previous) {
    final int leader = sessions.all().leaderId();
    return leader != previous && leader != Connection.NO_LEADER;
  }

  private void reportTime(
      final String key, final String event, final long startNs, final PauseMeter pauses) {
    final double seconds = (System.nanoTime() - startNs) / 1e9;
    report.text("%s after %.1f s (host pauses: %s).".formatted(event, seconds, pauses.take()));
    report.result(key, seconds);
  }

  private RunningSystem start(final int port, final WorkDirectory directory) throws IOException {
    report.progress(system + ": starting and warming up");
    deployment = new Deployment(system, new Setup(false, false, LENGTH), Tuning.DEFAULT, port);
    // Closed sessions may still count when the next ones connect, so the limits are generous.
    final String sessions = Integer.toString(3 * plan.many());
    final Map<String, String> settings =
        system == SystemUnderTest.SYNOD
            ? Map.of(
                "session.limit", sessions,
                "session.timeout.ms", SESSION_TIMEOUT,
                "max.reply.length", DEFAULT_MAX_REPLY_LENGTH)
            : Map.of(
                "aeron.cluster.max.sessions", sessions,
                "aeron.cluster.session.timeout", SESSION_TIMEOUT);
    running = new RunningSystem(deployment, directory.path(), WINDOW, settings);
    return running;
  }

  /** Connecting takes long, so the loads are not interleaved. The busy one is measured twice. */
  private void measureLoads() throws InterruptedException {
    measure(Load.BUSY, running.connection(), WINDOW, plan.measuredMs());
    try (Sessions few = connect(plan.few(), SLOW_KEEP_ALIVE_MS)) {
      measureActive(Load.FEW, few, plan.warmUpMs() / 2);
    }
    try (Sessions many = connect(plan.many(), SLOW_KEEP_ALIVE_MS)) {
      measureIdle(Load.IDLE, many, plan.measuredMs());
      measureActive(Load.MANY, many, plan.measuredMs());
    }
    if (system == SystemUnderTest.SYNOD) {
      measure(Load.BUSY, running.connection(), WINDOW, plan.measuredMs());
    }
  }

  private static void warmUp(final Connection connection, final long maxMs)
      throws InterruptedException {
    new Measurement(Idle.YIELD, maxMs, 1).run("warm-up", connection, LENGTH, WINDOW);
  }

  private Sessions connect(final int count, final long keepAliveMs) {
    final long startNs = System.nanoTime();
    final Sessions sessions = open(count, keepAliveMs);
    try {
      await(sessions, sessions.connected());
    } catch (final RuntimeException e) {
      sessions.close();
      throw e;
    }
    final double seconds = (System.nanoTime() - startNs) / 1e9;
    report.progress("%s: %,d sessions connected in %.1f s".formatted(system, count, seconds));
    return sessions;
  }

  private Sessions open(final int count, final long keepAliveMs) {
    if (system != SystemUnderTest.SYNOD) {
      final AeronClusterSessions sessions =
          new AeronClusterSessions(
              deployment.aeronClusterSettings(), running.connection().leaderId(), count);
      return new Sessions(sessions, count, sessions::connectedCount, keepAliveMs);
    }
    final SessionPool pool =
        new SessionPool(
            count,
            Math.max(WINDOW, count),
            running.cluster()::client,
            context ->
                context
                    .maxCommandLength(LENGTH)
                    .maxInFlightBytes(WINDOW * LENGTH)
                    .keepAliveIntervalMs(keepAliveMs)
                    .leaderTimeoutMs(KEEP_ALIVES_PER_TIMEOUT * keepAliveMs));
    return new Sessions(pool.combined(), count, pool::connectedCount, keepAliveMs);
  }

  private void await(final Sessions sessions, final IntSupplier connected) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONNECT_TIMEOUT_S);
    final IdleStrategy idle = Idle.YIELD.strategy();
    while (connected.getAsInt() < sessions.count()) {
      if (System.nanoTime() - deadlineNs > 0) {
        throw new UserException(
            "only %,d of %,d sessions connected within %d s"
                .formatted(connected.getAsInt(), sessions.count(), CONNECT_TIMEOUT_S));
      }
      idle.idle(
          IdlePoller.pollAll(sessions.all(), sessions.count())
              + IdlePoller.pollAll(running.connection(), 1));
    }
  }

  private void measureIdle(final Load load, final Sessions idle, final long warmUpMs)
      throws InterruptedException {
    try (IdlePoller poller =
        new IdlePoller(idle.all(), idle.count(), idle.keepAliveMs() / POLLS_PER_KEEP_ALIVE)) {
      measure(load, running.connection(), WINDOW, warmUpMs);
      poller.checkFailure();
    }
  }

  private void measureActive(final Load load, final Sessions active, final long warmUpMs)
      throws InterruptedException {
    try (IdlePoller poller =
        new IdlePoller(running.connection(), 1, DEFAULT_KEEP_ALIVE_MS / POLLS_PER_KEEP_ALIVE)) {
      measure(load, active.all(), Math.max(WINDOW, active.count()), warmUpMs);
      poller.checkFailure();
    }
  }

  private void measure(
      final Load load, final Connection connection, final int window, final long warmUpMs)
      throws InterruptedException {
    final int leader = running.connection().leaderId();
    for (int round = 0; round < plan.rounds(); round++) {
      final Measurement.Result<Long> result =
          new Measurement(Idle.YIELD, round == 0 ? warmUpMs : SETTLE_MS, plan.measuredMs())
              .run(
                  load.name(),
                  connection,
                  CommandSource.echo(LENGTH),
                  Pacing.closed(window),
                  () -> running.cpuNs(leader));
      final double perSecond = result.report().perSecond();
      final double commands = Math.max(1, perSecond * result.report().seconds());
      final double leaderUs = Math.max(1, result.after() - result.before()) / 1e3 / commands;
      samples
          .computeIfAbsent(load, key -> new ArrayList<>())
          .add(new Sample(perSecond, leaderUs, result.report().percentileUs(99), result.pauses()));
      report.progress(
          "%s, %s: %,.0f commands/s, %.1f µs of leader CPU each"
              .formatted(system, load.describe(plan), perSecond, leaderUs));
    }
  }
}
