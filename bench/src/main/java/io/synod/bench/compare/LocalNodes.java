package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.aeroncluster.EchoService;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.orders.OrderMap;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.process.ProcessCluster;
import io.synod.cli.ChildProcess;
import io.synod.cli.FreePorts;
import io.synod.cli.Json;
import io.synod.examples.echo.EchoApplication;
import io.synod.examples.exchange.ExchangeApplication;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * The nodes of a deployment that run on this host: all of them on loopback, or the one node of a
 * {@link HostCommand}. Ids start at 1.
 */
final class LocalNodes implements Nodes {
  /** The override that replaces the system's usual service. */
  static final String APPLICATION = "application.name";

  private final Deployment deployment;
  private final Path directory;
  private final Map<String, String> overrides;
  private final ProcessCluster processes;

  /**
   * Starts nodes, and does not wait for them.
   *
   * @param directory an existing directory for data and logs.
   * @param overrides node settings for Synod, or system properties for the other systems.
   */
  LocalNodes(
      final Deployment deployment,
      final List<Integer> ids,
      final Path directory,
      final Map<String, String> overrides)
      throws IOException {
    this.deployment = deployment;
    this.directory = directory;
    this.overrides = overrides;
    processes = deployment.system().isSynod() ? prepareSynod(ids) : prepareReferences(ids);
    try {
      ids.forEach(processes::start);
    } catch (final RuntimeException e) {
      close();
      throw e;
    }
  }

  Path directory() {
    return directory;
  }

  ProcessCluster processes() {
    return processes;
  }

  /** Returns Synod's nodes, or null if another system is running. */
  LoopbackCluster cluster() {
    return processes instanceof LoopbackCluster cluster ? cluster : null;
  }

  /** Starts a killed node of Synod or Aeron Cluster with its data, and does not wait for it. */
  void restart(final int id) throws IOException {
    if (cluster() == null) {
      AeronClusterNode.deleteMarkFiles(referenceDirectory(id));
    }
    processes.start(id);
  }

  /** Returns the data directory of a node of Aeron Cluster or of the baseline. */
  Path referenceDirectory(final int id) {
    return directory.resolve("node-" + (id - 1));
  }

  Path log(final int id) {
    return directory.resolve("node-" + id + ".log");
  }

  @Override
  public Usage usage() {
    return Usage.of(processes.pids());
  }

  @Override
  public String settings() throws IOException {
    if (cluster() == null) {
      return Files.readString(directory.resolve(Deployment.SETTINGS_FILE));
    }
    return NodeConfig.builder().load(cluster().settingsFile(1)).build().asText().entrySet().stream()
        .map(Object::toString)
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void checkAlive() {
    processes.checkAlive();
  }

  @Override
  public void close() {
    CloseHelper.quietClose(processes);
  }

  private String application() {
    if (deployment.setup().stateMb() > 0) {
      return OrderMap.class.getName();
    }
    return switch (deployment.system()) {
      case ORDER_BOOK -> new ExchangeApplication().name();
      case SYNOD_ADAPTER -> EchoService.class.getName();
      default -> new EchoApplication().name();
    };
  }

  private ProcessCluster prepareSynod(final List<Integer> ids) {
    final Map<String, String> settings = new HashMap<>(deployment.synodSettings());
    settings.putAll(overrides);
    final List<String> options =
        List.of("--application=" + overrides.getOrDefault(APPLICATION, application()));
    final LoopbackCluster cluster =
        new LoopbackCluster(
            deployment.hosts(), ids, directory, deployment.port(), settings, options);
    cluster.setJvmFlags(deployment.jvmFlags());
    if (deployment.system() == SystemUnderTest.SYNOD_TLS) {
      cluster.useTls();
      cluster.identity(Role.CLIENT, Deployment.CLIENT);
    }
    return cluster;
  }

  private ProcessCluster prepareReferences(final List<Integer> ids) throws IOException {
    FreePorts.check(
        deployment.hosts().node(ids.get(0) - 1),
        deployment.port(),
        deployment.system() == SystemUnderTest.AERON_CLUSTER
            ? AeronClusterSettings.PORT_COUNT
            : BaselineSettings.PORT_COUNT);
    final Path file = directory.resolve("deployment.json").toAbsolutePath();
    Json.write(file, deployment);
    final List<String> flags = new ArrayList<>(deployment.jvmFlags());
    overrides.forEach((name, value) -> flags.add("-D" + name + "=" + value));
    return new ProcessCluster() {
      @Override
      protected ChildProcess launch(final int id, final List<String> arguments) {
        return ChildProcess.start(
            "node " + id,
            log(id),
            flags,
            List.of("bench-node", file.toString(), Integer.toString(id - 1)));
      }
    };
  }
}
