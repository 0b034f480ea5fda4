package io.synod.bench.compare;

import io.synod.api.Application;
import io.synod.bench.aeroncluster.AeronClusterConnection;
import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.baseline.BaselineConnection;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.cluster.ChildProcess;
import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.Preflight;
import io.synod.bench.load.Connection;
import io.synod.bench.load.SynodConnection;
import io.synod.cli.internal.Json;
import io.synod.client.ClientContext;
import io.synod.examples.echo.EchoApplication;
import io.synod.examples.orderbook.OrderBookApplication;
import io.synod.server.SynodNode;
import io.synod.server.internal.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/** The running nodes of a system under test, and a client for it in this JVM. */
public final class RunningSystem implements AutoCloseable {
  private final Deployment deployment;
  private final Path directory;
  private final Map<String, String> overrides;

  /** In reverse order of creation, which is the order of closing. */
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  private final List<ChildProcess> referenceNodes = new ArrayList<>();
  private final Connection connection;
  private LoopbackCluster cluster;

  /**
   * Starts the system.
   *
   * @param directory an existing directory for data and logs.
   * @param window the maximum number of commands that the client will have in flight.
   */
  public RunningSystem(final Deployment deployment, final Path directory, final int window)
      throws IOException {
    this(deployment, directory, window, Map.of());
  }

  /**
   * Starts the system with further settings.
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
    this.deployment = deployment;
    this.overrides = overrides;
    this.directory = directory;
    try {
      connection =
          switch (deployment.system()) {
            case SYNOD -> startSynod(new EchoApplication(), window);
            case ORDER_BOOK -> startSynod(new OrderBookApplication(), window);
            case AERON_CLUSTER -> {
              startReferenceNodes(AeronClusterSettings.PORT_COUNT);
              yield new AeronClusterConnection(deployment.aeronClusterSettings());
            }
            case BASELINE, TRANSPORT, JOURNAL -> {
              startReferenceNodes(BaselineSettings.PORT_COUNT);
              yield new BaselineConnection(deployment.baselineSettings());
            }
          };
      resources.push(connection);
    } catch (final IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  public Connection connection() {
    return connection;
  }

  /** Returns Synod's nodes, or null if another system is running. */
  public LoopbackCluster cluster() {
    return cluster;
  }

  /**
   * Sends SIGKILL to a node process and waits for it to exit.
   *
   * @param id the node's id, from 1, such as {@link Connection#leaderId()}.
   */
  public void kill(final int id) {
    if (cluster != null) {
      cluster.kill(id);
    } else {
      referenceNodes.get(id - 1).kill();
    }
  }

  /** Starts a killed node process again, with its data. It does not wait for the node. */
  public void restart(final int id) throws IOException {
    if (cluster != null) {
      cluster.start(id);
    } else {
      AeronClusterNode.deleteMarkFiles(directory.resolve("node-" + (id - 1)));
      referenceNodes.set(id - 1, startReferenceProcess(id - 1));
    }
  }

  /** Returns the CPU time of this process and of the node processes that it started. */
  long cpuNs() {
    final List<Long> pids = new ArrayList<>(List.of(ProcessHandle.current().pid()));
    referenceNodes.forEach(node -> pids.add(node.pid()));
    if (cluster != null && !deployment.setup().isOneJvm()) {
      IntStream.rangeClosed(1, LoopbackCluster.NODES).forEach(id -> pids.add(cluster.pid(id)));
    }
    return pids.stream()
        .flatMap(
            pid -> ProcessHandle.of(pid).flatMap(each -> each.info().totalCpuDuration()).stream())
        .mapToLong(Duration::toNanos)
        .sum();
  }

  /** Returns all settings of the first node, including the defaults, and those of the client. */
  String settings() throws IOException {
    final String node =
        cluster == null
            ? Files.readString(directory.resolve(Deployment.SETTINGS_FILE))
            : NodeConfig.builder()
                .load(cluster.settingsFile(1))
                .build()
                .asText()
                .entrySet()
                .stream()
                .map(Object::toString)
                .collect(Collectors.joining("\n"));
    return "# Node\n"
        + node
        + "\n\n# Client\n"
        + connection.settings()
        + "\nidle="
        + deployment.tuning().otherIdle();
  }

  @Override
  public void close() {
    referenceNodes.forEach(ChildProcess::terminate);
    CloseHelper.quietCloseAll(resources);
  }

  private Connection startSynod(final Application application, final int window) {
    final Map<String, String> settings = new HashMap<>(deployment.synodSettings());
    settings.putAll(overrides);
    cluster =
        deployment.setup().isOneJvm()
            ? LoopbackCluster.embedded(
                directory,
                deployment.port(),
                LoopbackCluster.NODES,
                0,
                settings,
                context ->
                    SynodNode.launch(
                        context.applicationName(application.name()),
                        application.createStateMachine()))
            : LoopbackCluster.processes(
                directory,
                deployment.port(),
                settings,
                List.of("--application=" + application.name()));
    resources.push(cluster);
    final ClientContext client = cluster.client();
    return new SynodConnection(
        client.maxInFlightCommands(
            Math.max(client.maxInFlightCommands(), BitUtil.findNextPositivePowerOfTwo(window))));
  }

  private void startReferenceNodes(final int portCount) throws IOException {
    Preflight.checkPorts(deployment.port(), portCount);
    Json.write(deploymentFile(), deployment);
    for (int index = 0; index < LoopbackCluster.NODES; index++) {
      if (deployment.setup().isOneJvm()) {
        resources.push(deployment.startNode(index, directory));
      } else {
        referenceNodes.add(startReferenceProcess(index));
      }
    }
  }

  private ChildProcess startReferenceProcess(final int index) {
    final List<String> flags = new ArrayList<>(LoopbackCluster.JVM_FLAGS);
    overrides.forEach((name, value) -> flags.add("-D" + name + "=" + value));
    final ChildProcess node =
        ChildProcess.start(
            "node " + index,
            directory.resolve("node-" + index + ".log"),
            flags,
            List.of("bench-node", deploymentFile().toString(), Integer.toString(index)));
    // The client must close before the nodes, also before a restarted one.
    resources.addLast(node);
    return node;
  }

  private Path deploymentFile() {
    return directory.resolve("deployment.json").toAbsolutePath();
  }
}
