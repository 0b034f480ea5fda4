package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterSessions;
import io.synod.bench.baseline.TcpEchoConnection;
import io.synod.bench.compare.Outcome.Chart;
import io.synod.bench.compare.Outcome.Style;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.run.SessionPool;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.metrics.Metric;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.BitUtil;
import org.agrona.concurrent.IdleStrategy;

/**
 * Measures how idle and active sessions affect the throughput and the cost of the leader, and how
 * long many sessions take to connect and to follow a failover.
 */
final class ManyClientsTrial extends SituationTrial {
  /** The number of loads that a cluster runs. */
  static final int LOADS = 5;

  private static final int WINDOW = 256;
  private static final long IDLE_POLL_MS = 100;

  private static final Chart CHART =
      new Chart(
          "many-clients",
          "The leader's CPU time per command",
          "active sessions",
          "time",
          Style.LOGARITHMIC_LINES);

  /** Sessions that one thread polls as one connection. */
  private record Sessions(Connection all, int count, IntSupplier connected)
      implements AutoCloseable {
    @Override
    public void close() {
      all.close();
    }
  }

  /** The leader's time is that of its whole process, including the time in which it polls idly. */
  private record Load(double perSecond, double leaderUs) {}

  /** A reading of the leader's process. Only Synod counts its batches. */
  private record Counts(long cpuNs, long batches) {}

  private int killedId = Connection.NO_LEADER;

  ManyClientsTrial(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    // Closed sessions may still count when the next ones connect, so the limits are generous.
    final String limit = Integer.toString(3 * workload.sessions());
    return trial.system().isSynod()
        ? Map.of("session.limit", limit)
        : Map.of("aeron.cluster.max.sessions", limit, "aeron.cluster.session.timeout", "120s");
  }

  @Override
  int window() {
    return WINDOW;
  }

  @Override
  void measure() throws InterruptedException {
    if (trial.system() == SystemUnderTest.TCP_ECHO) {
      measureEcho(workload.sessions() / 10);
      measureEcho(workload.sessions());
    } else {
      measureCluster();
    }
  }

  private void measureEcho(final int count) throws InterruptedException {
    try (Connection all = new TcpEchoConnection(trial.deployment().baselineSettings(), count)) {
      measureActive(new Sessions(all, count, () -> count));
    }
  }

  private void measureCluster() throws InterruptedException {
    system.pollForLeader();
    final Load few;
    try (Sessions sessions = open(workload.sessions() / 10)) {
      await("connected", sessions);
      // The sessions share the window of the busy client, so their commands share writes.
      measureActive(sessions, ", " + WINDOW + " in flight in total", WINDOW);
      few = measureActive(sessions);
    }
    // This comes just before the idle sessions, so that both loads run the same compiled code.
    final Load busy = measureLoad("1 busy", system.pollForLeader(), system.connection(), WINDOW);
    try (Sessions sessions = open(workload.sessions())) {
      if (trial.system().isSynod()) {
        await("connected", sessions);
      } else if (!connects("connected", sessions)) {
        // On few cores, this many streams overload Aeron Cluster's media drivers.
        outcome
            .sample("Connecting", "%,d sessions".formatted(sessions.count()))
            .count("connected within " + TIMEOUT_S + " s", sessions.connected().getAsInt());
        return;
      }
      final Load idle = measureBesideIdle(sessions);
      final Sample ratios = outcome.sample("Ratios", "");
      ratios.ratio("throughput with idle sessions / without", idle.perSecond(), busy.perSecond());
      ratios.ratio(
          "leader CPU/command with idle sessions / without", idle.leaderUs(), busy.leaderUs());
      final Load many = measureActive(sessions);
      ratios.ratio(
          "leader CPU/command with many active sessions / with few",
          many.leaderUs(),
          few.leaderUs());
      if (trial.system().isSynod()) {
        killedId = system.pollForLeader();
        system.processes().kill(killedId);
        await("reached the next leader", sessions);
        final int survivor = killedId % LoopbackCluster.NODES + 1;
        outcome
            .sample("Sessions that expired during the trial", "")
            .count("sessions", (double) system.cluster().metric(survivor, Metric.SESSIONS_EXPIRED));
      }
    }
  }

  private Sessions open(final int count) {
    if (!trial.system().isSynod()) {
      final AeronClusterSessions sessions =
          new AeronClusterSessions(
              trial.deployment().aeronClusterSettings(), system.connection().leaderId(), count);
      return new Sessions(sessions, count, sessions::connectedCount);
    }
    final int length = trial.setup().length();
    // Loading the certificates takes seconds, in which the busy client's session must not expire.
    try (IdlePoller poller = new IdlePoller(system.connection(), 1, IDLE_POLL_MS)) {
      final SessionPool pool =
          new SessionPool(
              count,
              Math.max(WINDOW, count),
              () -> system.cluster().client(Deployment.CLIENT),
              context ->
                  context
                      .maxCommandLength(length)
                      .maxInFlightBytes(WINDOW * BitUtil.findNextPositivePowerOfTwo(length)));
      poller.checkFailure();
      return new Sessions(pool.combined(), count, () -> countConnected(pool));
    }
  }

  private int countConnected(final SessionPool pool) {
    return (int)
        pool.connections().stream()
            .filter(each -> each.client().isConnected() && each.leaderId() != killedId)
            .count();
  }

  private void await(final String event, final Sessions sessions) {
    if (!connects(event, sessions)) {
      throw new UserException(
          "only %,d of %,d sessions %s within %d s"
              .formatted(sessions.connected().getAsInt(), sessions.count(), event, TIMEOUT_S));
    }
  }

  /**
   * Polls the sessions until all are connected, and records how long that took. Returns false after
   * the timeout.
   */
  private boolean connects(final String event, final Sessions sessions) {
    final String row = "%,d sessions %s".formatted(sessions.count(), event);
    final long startNs = System.nanoTime();
    final IdleStrategy idle = Idle.YIELD.strategy();
    try (PauseMeter pauses = PauseMeter.start()) {
      while (sessions.connected().getAsInt() < sessions.count()) {
        if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(TIMEOUT_S)) {
          return false;
        }
        idle.idle(
            IdlePoller.pollAll(sessions.all(), sessions.count())
                + IdlePoller.pollAll(system.connection(), 1));
      }
      outcome
          .sample("Connecting", row)
          .time("time", (System.nanoTime() - startNs) / 1e3)
          .pauses(pauses.take());
      return true;
    }
  }

  private Load measureBesideIdle(final Sessions idle) throws InterruptedException {
    try (IdlePoller poller = new IdlePoller(idle.all(), idle.count(), IDLE_POLL_MS)) {
      final Load load =
          measureLoad(
              "1 busy and %,d idle".formatted(idle.count()),
              system.pollForLeader(),
              system.connection(),
              WINDOW);
      poller.checkFailure();
      return load;
    }
  }

  private Load measureActive(final Sessions active) throws InterruptedException {
    final Load load = measureActive(active, "", active.count());
    outcome.point(CHART, "", active.count(), load.leaderUs());
    return load;
  }

  private Load measureActive(final Sessions active, final String note, final int window)
      throws InterruptedException {
    final int leader = system.pollForLeader();
    try (IdlePoller poller = new IdlePoller(system.connection(), 1, IDLE_POLL_MS)) {
      final Load load =
          measureLoad("%,d active%s".formatted(active.count(), note), leader, active.all(), window);
      poller.checkFailure();
      return load;
    }
  }

  private Load measureLoad(
      final String row, final int leader, final Connection connection, final int window)
      throws InterruptedException {
    final Measurement.Result<Counts> result =
        measure(
            connection,
            trial.source(),
            Pacing.closed(window),
            workload.warmUpMs(),
            workload.measuredMs(),
            () -> counts(leader));
    final Counts before = result.before();
    final Counts after = result.after();
    final Load load =
        new Load(
            result.report().perSecond(), (after.cpuNs - before.cpuNs) / 1e3 / result.commands());
    outcome
        .sample("Throughput and the leader's cost", row)
        .count("commands/s", load.perSecond())
        .time("leader CPU/command", load.leaderUs())
        .ratio("commands/batch", result.commands(), (double) (after.batches - before.batches))
        .time("p99", result.report().percentileUs(99))
        .pauses(result.pauses());
    return load;
  }

  private Counts counts(final int leader) {
    return new Counts(
        Usage.of(List.of(system.processes().pid(leader))).cpuNs(),
        system.sum(Metric.BATCHES_PROPOSED));
  }
}
