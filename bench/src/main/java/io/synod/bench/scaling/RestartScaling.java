package io.synod.bench.scaling;

import com.sun.management.OperatingSystemMXBean;
import io.synod.api.StateMachine;
import io.synod.bench.cluster.Await;
import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.flow.RestingOrders;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.HostInfo;
import io.synod.cli.internal.UserException;
import io.synod.examples.echo.EchoMachine;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.server.SynodNode;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.snapshot.SnapshotDirectory;
import io.synod.server.internal.snapshot.SnapshotManager;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Measures how long a single node takes to restart from a log, and to save and load a snapshot. */
final class RestartScaling {
  private static final int WINDOW = 1024;
  private static final int LENGTH = 64;
  private static final long REPLAY_TIMEOUT_S = 900;
  private static final double SHORT_RESTART_US = 1e6;

  /** A resource that is busy for this share of the time is the bottleneck. */
  private static final double BUSY = 0.8;

  private final int port;

  /** The wall-clock time and CPU time of a restart, and the bytes that it read from disk. */
  private record Restart(double us, double cpuUs, long diskBytes) {
    String bottleneck() {
      if (us < SHORT_RESTART_US) {
        return "fixed costs: opening files and the election";
      }
      return "%s: %.0f%% of a core used, %,d MiB read from disk"
          .formatted(cpuUs >= BUSY * us ? "CPU" : "disk", 100 * cpuUs / us, diskBytes >> 20);
    }
  }

  RestartScaling(final int port) {
    this.port = port;
  }

  Row measureLog(final int commands, final Path directory) throws InterruptedException {
    final Map<String, Long> metrics;
    try (LoopbackCluster cluster = launch(directory, EchoMachine::new)) {
      fill(cluster, CommandSource.echo(LENGTH).first(commands), commands);
      final SynodNode node = cluster.awaitLeader();
      // The metrics are exact once the node has answered an admin command.
      node.stateHash().join();
      metrics = node.metrics();
    }
    final Restart restart =
        restart(directory, EchoMachine::new, metrics.get(Metric.APPLIED_INSTANCE.key()));
    return new Row(
        commands,
        List.of(
            Row.count("journal bytes", metrics.get(Metric.JOURNAL_WRITTEN_BYTES.key())),
            Row.time("restart", restart.us()),
            Row.time("restart/command", restart.us() / commands)),
        restart.bottleneck());
  }

  Row measureState(final int orders, final Path directory)
      throws IOException, InterruptedException {
    final Supplier<StateMachine> books =
        () -> new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
    final Map<String, Long> metrics;
    final double snapshotUs;
    final long bytes;
    try (LoopbackCluster cluster = launch(directory, books)) {
      fill(cluster, RestingOrders.fill(orders).withDefinitions(), orders);
      final SynodNode node = cluster.awaitLeader();
      final long startNs = System.nanoTime();
      final long instance = node.takeSnapshot().get();
      snapshotUs = (System.nanoTime() - startNs) / 1e3;
      bytes =
          Files.size(
              SnapshotDirectory.file(
                  cluster.dataDirectory(1).resolve(SnapshotManager.DIRECTORY), instance));
      metrics = node.metrics();
    } catch (final ExecutionException e) {
      throw new UserException("no snapshot: " + e.getCause().getMessage(), e);
    }
    final double saveUs = metrics.get(Metric.SNAPSHOT_SAVE_MAX_NANOSECONDS.key()) / 1e3;
    final String bottleneck =
        saveUs >= BUSY * snapshotUs
            ? "serializing the state on one thread"
            : "fsync and verification take %.0f%%".formatted(100 * (1 - saveUs / snapshotUs));
    final Restart restart = restart(directory, books, metrics.get(Metric.APPLIED_INSTANCE.key()));
    return new Row(
        orders,
        List.of(
            Row.count("snapshot bytes", (double) bytes),
            Row.time("snapshot on disk", snapshotUs),
            Row.time("state machine paused", saveUs),
            Row.time("restart", restart.us())),
        "snapshot: " + bottleneck + "; restart: " + restart.bottleneck());
  }

  private LoopbackCluster launch(final Path directory, final Supplier<StateMachine> machines) {
    return LoadScaling.launch(directory, port, 1, machines, 1, LENGTH);
  }

  private Restart restart(
      final Path directory, final Supplier<StateMachine> machines, final long applied)
      throws InterruptedException {
    final long diskBytesBefore = diskBytes();
    final long cpuBeforeNs = cpuNs();
    final long startNs = System.nanoTime();
    try (LoopbackCluster cluster = launch(directory, machines)) {
      final SynodNode node = cluster.awaitLeader();
      Await.until(
          "the replay",
          REPLAY_TIMEOUT_S,
          () -> node.metrics().get(Metric.APPLIED_INSTANCE.key()) >= applied);
      return new Restart(
          (System.nanoTime() - startNs) / 1e3,
          (cpuNs() - cpuBeforeNs) / 1e3,
          diskBytes() - diskBytesBefore);
    }
  }

  private static void fill(
      final LoopbackCluster cluster, final CommandSource source, final int count)
      throws InterruptedException {
    try (SynodConnection connection = new SynodConnection(cluster.client())) {
      LoadRun.sendAll(connection, source, count, WINDOW);
    }
  }

  private static long diskBytes() {
    return HostInfo.procValue("self/io", "read_bytes:");
  }

  private static long cpuNs() {
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }
}
