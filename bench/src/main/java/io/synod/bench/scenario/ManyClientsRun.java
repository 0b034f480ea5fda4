package io.synod.bench.scenario;

import io.aeron.exceptions.AeronException;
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
    IDLE,
    /** The sessions share the window of the busy client, so their commands share datagrams. */
    FEW_PIPELINED,
    FEW,
    MANY;

    String describe(final Plan plan) {
      return switch (this) {
        case BUSY -> "1 busy";
        case IDLE -> "1 busy + %,d idle".formatted(plan.many());
        case FEW_PIPELINED -> "%,d active, %d in flight in total".formatted(plan.few(), WINDOW);
        case FEW -> "%,d active".formatted(plan.few());
        case MANY -> "%,d active".formatted(plan.many());
      };
    }
  }

  /** The leader's time is that of its whole process, including the time in which it polls idly. */
  record Sample(double perSecond, double leaderUs, double p99Us, Pauses pauses) {}

  /** The time until all sessions were connected, from their first poll. */
  record Wait(double seconds, Pauses pauses) {}

  /** Sessions that one thread polls as one connection. */
  private record Sessions(Connection all, int count, IntSupplier connected)
      implements AutoCloseable {
    @Override
    public void close() {
      all.close();
    }
  }

  private static final int LENGTH = 64;
  private static final int WINDOW = 256;
  private static final long IDLE_POLL_MS = 100;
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
  private Wait connectWait;
  private Wait failoverWait;
  private int killedId = Connection.NO_LEADER;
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

  /** Returns why the system did not complete the loads, or null. */
  String failure() {
    return failure;
  }

  /** Returns how long the larger number of sessions took to connect at once, or null. */
  Wait connectWait() {
    return connectWait;
  }

  /**
   * Returns how long they took to reach the next leader, or null. Only Synod's leader is killed.
   */
  Wait failoverWait() {
    return failoverWait;
  }

  /** Measures the loads until one fails. */
  void run(final int port) throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory();
        RunningSystem started = start(port, directory)) {
      new Measurement(Idle.YIELD, plan.warmUpMs(), 1)
          .run("warm-up", started.connection(), LENGTH, WINDOW);
      try {
        measureLoads();
      } catch (final UserException | IllegalStateException | AeronException e) {
        failure = e.getMessage();
      }
    }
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

  /** Connecting takes long, so the loads are not interleaved. */
  private void measureLoads() throws InterruptedException {
    measure(Load.BUSY, leader(), running.connection(), WINDOW, plan.measuredMs());
    try (Sessions few = open(plan.few())) {
      await("connected", few);
      measureActive(Load.FEW_PIPELINED, few, WINDOW, plan.warmUpMs() / 2);
      measureActive(Load.FEW, few, few.count(), plan.measuredMs());
    }
    try (Sessions many = open(plan.many())) {
      connectWait = await("connected", many);
      try (IdlePoller poller = new IdlePoller(many.all(), many.count(), IDLE_POLL_MS)) {
        measure(Load.IDLE, leader(), running.connection(), WINDOW, plan.warmUpMs() / 2);
        poller.checkFailure();
      }
      measureActive(Load.MANY, many, many.count(), plan.warmUpMs() / 4);
      if (system == SystemUnderTest.SYNOD) {
        killedId = leader();
        running.kill(killedId);
        failoverWait = await("reached the next leader", many);
      }
    }
  }

  private Sessions open(final int count) {
    if (system != SystemUnderTest.SYNOD) {
      final AeronClusterSessions sessions =
          new AeronClusterSessions(
              deployment.aeronClusterSettings(), running.connection().leaderId(), count);
      return new Sessions(sessions, count, sessions::connectedCount);
    }
    final ClientContext defaults = new ClientContext();
    final SessionPool pool =
        new SessionPool(
            count,
            Math.max(WINDOW, count),
            running.cluster()::client,
            context ->
                context
                    .maxCommandLength(LENGTH)
                    .maxInFlightBytes(WINDOW * LENGTH)
                    .keepAliveIntervalMs(defaults.keepAliveIntervalMs())
                    .leaderTimeoutMs(defaults.leaderTimeoutMs()));
    return new Sessions(pool.combined(), count, () -> countConnected(pool));
  }

  private int countConnected(final SessionPool pool) {
    return (int)
        pool.connections().stream()
            .filter(each -> each.client().isConnected() && each.leaderId() != killedId)
            .count();
  }

  /** Polls the sessions until all are connected. */
  private Wait await(final String event, final Sessions sessions) {
    final long startNs = System.nanoTime();
    final long deadlineNs = startNs + TimeUnit.SECONDS.toNanos(CONNECT_TIMEOUT_S);
    final IdleStrategy idle = Idle.YIELD.strategy();
    try (PauseMeter pauses = PauseMeter.start()) {
      while (sessions.connected().getAsInt() < sessions.count()) {
        if (System.nanoTime() - deadlineNs > 0) {
          throw new UserException(
              "only %,d of %,d sessions %s within %d s"
                  .formatted(
                      sessions.connected().getAsInt(), sessions.count(), event, CONNECT_TIMEOUT_S));
        }
        idle.idle(
            IdlePoller.pollAll(sessions.all(), sessions.count())
                + IdlePoller.pollAll(running.connection(), 1));
      }
      final double seconds = (System.nanoTime() - startNs) / 1e9;
      report.progress(
          "%s: %,d sessions %s in %.1f s".formatted(system, sessions.count(), event, seconds));
      return new Wait(seconds, pauses.take());
    }
  }

  private void measureActive(
      final Load load, final Sessions active, final int window, final long warmUpMs)
      throws InterruptedException {
    final int leader = leader();
    try (IdlePoller poller = new IdlePoller(running.connection(), 1, IDLE_POLL_MS)) {
      measure(load, leader, active.all(), window, warmUpMs);
      poller.checkFailure();
    }
  }

  private int leader() throws InterruptedException {
    return ClientWait.pollForLeader(running.connection());
  }

  private void measure(
      final Load load,
      final int leader,
      final Connection connection,
      final int window,
      final long warmUpMs)
      throws InterruptedException {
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
