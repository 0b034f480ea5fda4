package io.synod.warmup.internal;

import io.synod.api.ReadConsistency;
import io.synod.api.WarmUpWorkload;
import io.synod.client.SynodClient;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.node.host.NodeRunner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drives the temporary cluster of a warm-up and its client on one thread. Compiled code is
 * discarded when it first takes a branch that it has never taken, so a round covers the situations
 * of a real cluster: single commands, batches, queries, idle periods, a transfer, a failover and a
 * restart.
 */
final class WarmUpLoad implements AutoCloseable {
  private static final int NODES = 3;

  /** Among the ephemeral ports, because another node on this host may need any other. */
  private static final int LOWEST_PORT = 50_000;

  /** The compilers are the bottleneck, so the load leaves most of its core to them. */
  private static final long WORK_NS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int IDLE_STEPS = 3_000;

  /** Enough for the backlog after a pause, which meets the limits of batches and of streams. */
  private static final int MAX_WINDOW = 16_384;

  private static final int QUERY_WINDOW = 4;
  private static final ReadConsistency[] CONSISTENCIES = ReadConsistency.values();

  private final WarmUpSettings settings;
  private final InProcessCluster cluster;
  private final WarmUpWorkload workload;
  private final BooleanSupplier mustStop;
  private final UnsafeBuffer command;
  private final UnsafeBuffer query;
  private final SplittableRandom random = new SplittableRandom(1);
  private final SynodClient client;
  private long sleptNs = System.nanoTime();

  /** The length of the command that the client has yet to accept, or -1. */
  private int commandLength = -1;

  private long commands;
  private long replies;
  private volatile long publishedReplies;
  private long queries;
  private long results;

  /**
   * Bootstraps the cluster and connects a client. If that fails, nothing stays open.
   *
   * @param model the settings of the real node.
   * @param mustStop makes a round throw a {@link CancellationException} once it returns true.
   */
  WarmUpLoad(
      final NodeConfig model,
      final boolean hasTls,
      final WarmUpWorkload workload,
      final BooleanSupplier mustStop)
      throws IOException {
    this.workload = workload;
    this.mustStop = mustStop;
    command = new UnsafeBuffer(ByteBuffer.allocate(model.maxCommandLength()));
    query = new UnsafeBuffer(ByteBuffer.allocate(model.maxCommandLength()));
    settings = new WarmUpSettings(model);
    final Path parent = settings.parentDirectory();
    cluster = InProcessCluster.temporary(Mode.SILENT, parent, "warm-up", LOWEST_PORT, NODES, NODES);
    try {
      if (hasTls) {
        cluster.useTls();
      }
      for (int id = 1; id <= NODES; id++) {
        launch(id, true);
      }
      client =
          cluster.connect(
              settings
                  .client(cluster.clientContext(1, 2, 3))
                  .maxInFlightCommands(MAX_WINDOW)
                  .replyListener((sequence, instance, buffer, offset, length) -> replies++)
                  .queryListener((number, instance, buffer, offset, length) -> results++));
    } catch (final RuntimeException | Error e) {
      CloseHelper.close(e::addSuppressed, cluster);
      throw e;
    }
  }

  /** Runs a round with every kind of load, a transfer, a failover and a restart. */
  void runFaultRound() {
    sendCommands(500, 1);
    sendCommands(30_000, MAX_WINDOW);
    // Without a transfer, its peers see a crash.
    final int stopped = Math.max(1, cluster.leader());
    cluster.stop(stopped);
    sendCommands(5_000, 256);
    sendCommands(500, 1);
    launch(stopped, false);
    sendCommands(5_000, 32);
    sendQueries(200);
    idle();
    transferLeadership();
    sendCommands(2_000, 8);
  }

  /** Runs a round with every kind of load and no faults. */
  void runSteadyRound() {
    sendCommands(3_000, 1);
    sendCommands(10_000, 16);
    sendCommands(20_000, 512);
    sendQueries(1_000);
    idle();
  }

  /** Returns a recent count of the replies. Any thread may call this. */
  long replies() {
    return publishedReplies;
  }

  @Override
  public void close() {
    cluster.close();
  }

  private void launch(final int id, final boolean isBootstrap) {
    final NodeConfig.Builder builder = settings.node(id, cluster.directory());
    cluster.settings(id).forEach(builder::set);
    builder.set(NodeSettings.BOOTSTRAP, isBootstrap);
    cluster.launch(id, builder.build(), workload.createStateMachine());
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A failed transfer only warms up other code.
  private void transferLeadership() {
    cluster.runner(Math.max(1, cluster.leader())).transferLeadership(AdminSource.ANY);
  }

  private void sendCommands(final int count, final int window) {
    final long end = commands + count;
    while (replies < end) {
      int burst = 1 + random.nextInt(window);
      while (burst > 0 && commands - replies < window && offerCommand()) {
        burst--;
      }
      step();
    }
  }

  private boolean offerCommand() {
    if (commandLength < 0) {
      commandLength = workload.encodeCommand(commands + 1, command);
    }
    if (client.offer(command, 0, commandLength) < 0) {
      return false;
    }
    commandLength = -1;
    commands++;
    return true;
  }

  private void sendQueries(final int count) {
    final long end = results + count;
    while (results < end) {
      if (queries - results < QUERY_WINDOW) {
        final int length = workload.encodeQuery(queries + 1, query);
        if (length == WarmUpWorkload.NO_QUERY) {
          return;
        }
        final ReadConsistency consistency = CONSISTENCIES[random.nextInt(CONSISTENCIES.length)];
        if (client.offerQuery(query, 0, length, consistency) > 0) {
          queries++;
        }
      }
      step();
    }
  }

  private void idle() {
    for (int i = 0; i < IDLE_STEPS; i++) {
      step();
    }
  }

  /** Runs the nodes in a random order, so that messages arrive in the orders of a real network. */
  private void step() {
    client.poll();
    for (int i = 0; i <= NODES; i++) {
      final NodeRunner node = cluster.runner(1 + random.nextInt(NODES));
      if (node != null) {
        node.doWork();
      }
    }
    if (System.nanoTime() - sleptNs >= WORK_NS) {
      publishedReplies = replies;
      if (mustStop.getAsBoolean()) {
        throw new CancellationException();
      }
      LockSupport.parkNanos(SLEEP_NS);
      sleptNs = System.nanoTime();
    }
  }
}
