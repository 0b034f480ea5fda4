package io.synod.bench.scaling;

import io.synod.api.StateMachine;
import io.synod.bench.cluster.Await;
import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.run.Measurement;
import io.synod.bench.run.SessionPool;
import io.synod.examples.echo.EchoMachine;
import io.synod.server.SynodNode;
import io.synod.server.internal.metrics.Metric;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Measures echo commands while the servers, the sessions, the window or the payload vary. */
final class LoadScaling {
  private static final int WINDOW = 256;
  private static final int LENGTH = 64;
  private static final int MIN_LIMIT = 256;
  private static final long CONNECT_TIMEOUT_S = 120;

  private final int port;
  private final Measurement measurement;

  /** The metrics of the leader and of one follower, and the client's busy time, at one instant. */
  private record Reading(
      Map<String, Long> leader, Map<String, Long> follower, long clientBusyNs, long nowNs) {}

  LoadScaling(final int port, final long warmUpMs, final long measuredMs) {
    this.port = port;
    measurement = new Measurement(Idle.YIELD, warmUpMs, measuredMs);
  }

  /** Launches embedded servers with limits that fit every value of every axis. */
  static LoopbackCluster launch(
      final Path directory,
      final int port,
      final int servers,
      final Supplier<StateMachine> machines,
      final int maxSessions,
      final int maxReplyLength) {
    final Map<String, String> settings =
        Map.of(
            "http.port", "off",
            "snapshot.interval.bytes", "0",
            "session.window", Integer.toString(Pacing.MAX_WINDOW),
            "session.limit", Integer.toString(Math.max(maxSessions, MIN_LIMIT)),
            "max.reply.length", Integer.toString(Math.max(maxReplyLength, MIN_LIMIT)));
    return LoopbackCluster.embedded(
        directory,
        port,
        servers,
        0,
        settings,
        context -> SynodNode.launch(context, machines.get()));
  }

  Row measure(final Axis axis, final int value, final Path directory) throws InterruptedException {
    final int sessions = axis == Axis.SESSIONS ? value : 1;
    final int window = axis == Axis.WINDOW ? value : Math.max(WINDOW, sessions);
    final int length = axis == Axis.PAYLOAD ? value : LENGTH;
    final int servers = axis == Axis.NODES ? value : LoopbackCluster.NODES;
    // The maximum reply length sizes each client's stream, and therefore its shared memory.
    final int maxReplyLength = Math.max(length, CommandSource.MAX_LENGTH / sessions);
    try (LoopbackCluster cluster =
        launch(directory, port, servers, EchoMachine::new, 2 * sessions, maxReplyLength)) {
      final SynodNode leader = cluster.awaitLeader();
      final SynodNode follower =
          cluster.nodes().stream().filter(node -> node != leader).findFirst().orElse(leader);
      try (SessionPool pool = new SessionPool(sessions, window, cluster::client)) {
        awaitConnected(pool);
        final TimedConnection client = new TimedConnection(pool.combined());
        final Measurement.Result<Reading> result =
            measurement.run(
                "load",
                client,
                CommandSource.echo(length),
                Pacing.closed(window),
                () ->
                    new Reading(
                        leader.metrics(), follower.metrics(), client.busyNs(), System.nanoTime()));
        return row(value, servers, window, result);
      }
    }
  }

  private static void awaitConnected(final SessionPool pool) throws InterruptedException {
    Await.until(
        "all sessions",
        CONNECT_TIMEOUT_S,
        () -> {
          pool.combined().poll((sequence, buffer, offset, length) -> {});
          return pool.connectedCount() == pool.connections().size();
        });
  }

  private static Row row(
      final int value,
      final int servers,
      final int window,
      final Measurement.Result<Reading> result) {
    final Reading before = result.before();
    final Reading after = result.after();
    final ToDoubleFunction<Metric> leader =
        metric -> after.leader().get(metric.key()) - before.leader().get(metric.key());
    final String busy = Metric.DUTY_CYCLE_BUSY_NANOSECONDS.key();
    final double leaderNs = leader.applyAsDouble(Metric.DUTY_CYCLE_BUSY_NANOSECONDS);
    final double followerNs =
        servers == 1 ? 0 : after.follower().get(busy) - before.follower().get(busy);
    final double clientNs = after.clientBusyNs() - before.clientBusyNs();
    final double elapsedNs = after.nowNs() - before.nowNs();
    final double commands = Math.max(1, leader.applyAsDouble(Metric.COMMANDS_APPLIED));
    final double batchSize = commands / Math.max(1, leader.applyAsDouble(Metric.CHOSEN_INSTANCE));
    final Utilization utilization =
        new Utilization(
            Runtime.getRuntime().availableProcessors(),
            servers,
            leaderNs / elapsedNs,
            followerNs / elapsedNs,
            clientNs / elapsedNs,
            window / batchSize,
            Math.min(1, leader.applyAsDouble(Metric.REPLIES_DELAYED) / commands));
    return new Row(
        value,
        List.of(
            Row.count("commands/s", result.report().perSecond()),
            Row.time("p50", result.report().percentileUs(50)),
            Row.time("p99", result.report().percentileUs(99)),
            Row.time("leader busy/command", leaderNs / 1e3 / commands),
            Row.time("follower busy/command", followerNs / 1e3 / commands),
            Row.time("client busy/command", clientNs / 1e3 / commands),
            Row.count("commands/instance", batchSize),
            Row.count(
                "bytes/command to a follower",
                leader.applyAsDouble(Metric.PEER_SENT_BYTES) / commands)),
        utilization.bottleneck());
  }
}
