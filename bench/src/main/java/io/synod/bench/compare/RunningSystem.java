package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterConnection;
import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.baseline.BaselineConnection;
import io.synod.bench.cluster.Await;
import io.synod.bench.load.Connection;
import io.synod.bench.load.SynodConnection;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.client.ClientContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/** The running nodes of a system under test, and a client for it in this JVM. */
public final class RunningSystem implements AutoCloseable {
  private static final long LEADER_TIMEOUT_S = 60;

  private final Deployment deployment;
  private final Nodes nodes;
  private final Connection connection;

  /**
   * Starts the system on loopback.
   *
   * @param directory an existing directory for data and logs.
   * @param window the maximum number of commands that the client will have in flight.
   */
  public RunningSystem(final Deployment deployment, final Path directory, final int window)
      throws IOException {
    this(deployment, directory, window, Map.of());
  }

  /**
   * Starts the system on loopback with further settings.
   *
   * @param overrides node settings for Synod, or system properties of the node processes for the
   *     other systems.
   */
  public RunningSystem(
      final Deployment deployment,
      final Path directory,
      final int window,
      final Map<String, String> overrides)
      throws IOException {
    this(
        deployment, new LocalNodes(deployment, deployment.nodeIds(), directory, overrides), window);
  }

  /** Connects to nodes that have been started, and takes ownership of them. */
  RunningSystem(final Deployment deployment, final Nodes nodes, final int window) {
    this.deployment = deployment;
    this.nodes = nodes;
    try {
      connection = connect(window);
    } catch (final RuntimeException e) {
      try (nodes) {
        // A node that has exited explains more than the client's timeout does.
        nodes.checkAlive();
        throw e;
      }
    }
  }

  public Connection connection() {
    return connection;
  }

  /** Returns Synod's nodes on loopback, or null if another system is running. */
  public LoopbackCluster cluster() {
    return local().cluster();
  }

  /**
   * Sends SIGKILL to a node process and waits for it to exit.
   *
   * @param id the node's id, from 1, such as {@link Connection#leaderId()}.
   */
  public void kill(final int id) {
    local().processes().kill(id);
  }

  /** Starts a killed node process again, with its data. It does not wait for the node. */
  public void restart(final int id) throws IOException {
    local().restart(id);
  }

  /** Returns the CPU time of the node process with an id, from 1. */
  public long cpuNs(final int id) {
    return Usage.of(List.of(local().processes().pid(id))).cpuNs();
  }

  /** Returns true if a node of Aeron Cluster has caught up and takes part in no election. */
  public boolean hasJoinedAeronCluster(final int id) {
    return AeronClusterNode.hasJoined(local().referenceDirectory(id));
  }

  /** Waits until Synod has moved its leader to the first host, where the other systems start it. */
  void awaitLeaderOnFirstHost() throws InterruptedException {
    if (connection instanceof SynodConnection && !deployment.hosts().isLoopback()) {
      Await.until(
          "a leader on the first host",
          LEADER_TIMEOUT_S,
          () -> {
            connection.poll((sequence, buffer, offset, length) -> {});
            return connection.leaderId() == 1;
          });
    }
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

  private Connection connect(final int window) {
    return switch (deployment.system()) {
      case SYNOD, ORDER_BOOK -> {
        final ClientContext client =
            nodes instanceof LocalNodes local
                ? local.cluster().client()
                : LoopbackCluster.client(
                    deployment.hosts(), deployment.port(), deployment.tuning().mtu());
        yield new SynodConnection(
            client.maxInFlightCommands(
                Math.max(
                    client.maxInFlightCommands(), BitUtil.findNextPositivePowerOfTwo(window))));
      }
      case AERON_CLUSTER -> new AeronClusterConnection(deployment.aeronClusterSettings());
      case BASELINE, TRANSPORT, JOURNAL, ROUND_TRIP ->
          new BaselineConnection(deployment.baselineSettings());
    };
  }

  /** The public constructors start only local nodes. */
  private LocalNodes local() {
    return (LocalNodes) nodes;
  }
}
