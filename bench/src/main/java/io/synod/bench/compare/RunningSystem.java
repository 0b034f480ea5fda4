package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterConnection;
import io.synod.bench.baseline.BaselineConnection;
import io.synod.bench.baseline.TcpEchoConnection;
import io.synod.bench.load.Await;
import io.synod.bench.load.Connection;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.process.ProcessCluster;
import io.synod.client.ClientContext;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntPredicate;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/** The running nodes of a system under test, and a client for it in this JVM. */
final class RunningSystem implements AutoCloseable {
  private static final long LEADER_TIMEOUT_S = 60;

  private final Deployment deployment;
  private final Nodes nodes;
  private final Connection connection;

  /** Connects to nodes that have been started, and takes ownership of them. */
  RunningSystem(
      final Deployment deployment, final Nodes nodes, final Path directory, final int window) {
    this.deployment = deployment;
    this.nodes = nodes;
    try {
      connection = connect(directory, window);
    } catch (final RuntimeException e) {
      try (nodes) {
        // A node that has exited explains more than the client's timeout does.
        nodes.checkAlive();
        throw e;
      }
    }
  }

  Connection connection() {
    return connection;
  }

  /** Returns the nodes, which must run on this host. */
  LocalNodes local() {
    return (LocalNodes) nodes;
  }

  ProcessCluster processes() {
    return local().processes();
  }

  /** Returns Synod's nodes on loopback, or null if another system is running. */
  LoopbackCluster cluster() {
    return local().cluster();
  }

  /** Returns the sum of a counter over Synod's nodes, or 0 if another system is running. */
  long sum(final Metric metric) {
    return cluster() == null
        ? 0
        : LoopbackCluster.IDS.stream().mapToLong(id -> cluster().metric(id, metric)).sum();
  }

  /** Returns the leader's id. This polls the connection, on which no load may be running. */
  int pollForLeader() throws InterruptedException {
    return pollForLeader("a leader", id -> id != Connection.NO_LEADER);
  }

  /** Polls the connection until its leader meets a condition, and returns the leader's id. */
  int pollForLeader(final String description, final IntPredicate condition)
      throws InterruptedException {
    Await.until(
        description,
        LEADER_TIMEOUT_S,
        () -> {
          IdlePoller.pollAll(connection, 1);
          return condition.test(connection.leaderId());
        });
    return connection.leaderId();
  }

  Nodes nodes() {
    return nodes;
  }

  /** Reads the usage of this process and of the node processes. */
  Usage usage() {
    return Usage.of(List.of(ProcessHandle.current().pid())).plus(nodes.usage());
  }

  /** Returns all settings of the first node, including the defaults, and those of the client. */
  String settings() throws IOException {
    return "# Node\n"
        + nodes.settings()
        + "\n\n# Client\n"
        + connection.settings()
        + "\nidle="
        + deployment.tuning().otherIdle();
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(connection, nodes);
  }

  private Connection connect(final Path directory, final int window) {
    return switch (deployment.system()) {
      case SYNOD, SYNOD_TLS, SYNOD_ADAPTER, ORDER_BOOK -> {
        final ClientContext client = deployment.client(directory);
        yield new SynodConnection(
            client.maxInFlightCommands(
                Math.max(
                    client.maxInFlightCommands(), BitUtil.findNextPositivePowerOfTwo(window))));
      }
      case AERON_CLUSTER -> new AeronClusterConnection(deployment.aeronClusterSettings());
      case BASELINE, ROUND_TRIP -> new BaselineConnection(deployment.baselineSettings());
      case TCP_ECHO -> new TcpEchoConnection(deployment.baselineSettings(), 1);
    };
  }
}
