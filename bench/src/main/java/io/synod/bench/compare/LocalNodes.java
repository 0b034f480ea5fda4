package io.synod.bench.compare;

import io.synod.api.Application;
import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.cluster.ChildProcess;
import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.Preflight;
import io.synod.cli.internal.Json;
import io.synod.examples.echo.EchoApplication;
import io.synod.examples.exchange.ExchangeApplication;
import io.synod.server.SynodNode;
import io.synod.server.internal.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * The nodes of a deployment that run on this host: all of them on loopback, or the one node of an
 * agent.
 */
final class LocalNodes implements Nodes {
  private final Deployment deployment;
  private final List<Integer> ids;
  private final Path directory;
  private final Map<String, String> overrides;
  private final List<String> jvmFlags;
  private final List<AutoCloseable> embeddedReferences = new ArrayList<>();
  private final Map<Integer, ChildProcess> referenceProcesses = new TreeMap<>();
  private LoopbackCluster cluster;

  /**
   * Starts nodes, and does not wait for them.
   *
   * @param ids the ids of the nodes, from 1.
   * @param directory an existing directory for data and logs.
   * @param overrides node settings for Synod, or system properties for the other systems.
   * @param jvmFlags the flags of a node process.
   */
  LocalNodes(
      final Deployment deployment,
      final List<Integer> ids,
      final Path directory,
      final Map<String, String> overrides,
      final List<String> jvmFlags)
      throws IOException {
    this.deployment = deployment;
    this.ids = ids;
    this.directory = directory;
    this.overrides = overrides;
    this.jvmFlags = jvmFlags;
    try {
      switch (deployment.system()) {
        case SYNOD -> startSynod(new EchoApplication());
        case ORDER_BOOK -> startSynod(new ExchangeApplication());
        case AERON_CLUSTER -> startReferences(AeronClusterSettings.PORT_COUNT);
        default -> startReferences(BaselineSettings.PORT_COUNT);
      }
    } catch (final IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns Synod's nodes, or null if another system is running. */
  LoopbackCluster cluster() {
    return cluster;
  }

  void kill(final int id) {
    if (cluster != null) {
      cluster.kill(id);
    } else {
      referenceProcesses.get(id).kill();
    }
  }

  void restart(final int id) throws IOException {
    if (cluster != null) {
      cluster.start(id);
    } else {
      AeronClusterNode.deleteMarkFiles(referenceDirectory(id));
      startReferenceProcess(id);
    }
  }

  /** Returns the data directory of a node of Aeron Cluster or of the baseline. Ids start at 1. */
  Path referenceDirectory(final int id) {
    return directory.resolve("node-" + (id - 1));
  }

  /** Returns the ids of the node processes, in the order of the nodes. */
  List<Long> pids() {
    return cluster == null || deployment.setup().isOneJvm()
        ? referenceProcesses.values().stream().map(ChildProcess::pid).toList()
        : ids.stream().map(cluster::pid).toList();
  }

  @Override
  public Usage usage() {
    return Usage.of(pids());
  }

  @Override
  public String settings() throws IOException {
    if (cluster == null) {
      return Files.readString(directory.resolve(Deployment.SETTINGS_FILE));
    }
    return NodeConfig.builder().load(cluster.settingsFile(1)).build().asText().entrySet().stream()
        .map(Object::toString)
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void checkAlive() {
    referenceProcesses.values().forEach(ChildProcess::checkAlive);
    if (cluster != null) {
      cluster.checkAlive();
    }
  }

  @Override
  public void close() {
    // Signal all processes first, so that they shut down in parallel.
    referenceProcesses.values().forEach(ChildProcess::terminate);
    CloseHelper.quietCloseAll(referenceProcesses.values());
    CloseHelper.quietCloseAll(embeddedReferences);
    CloseHelper.quietClose(cluster);
  }

  private void startSynod(final Application application) {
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
            : LoopbackCluster.someProcesses(
                deployment.hosts(),
                ids,
                directory,
                deployment.port(),
                settings,
                List.of("--application=" + application.name()),
                jvmFlags);
  }

  private void startReferences(final int portCount) throws IOException {
    Preflight.checkPorts(deployment.hosts().node(ids.get(0) - 1), deployment.port(), portCount);
    Json.write(deploymentFile(), deployment);
    for (final int id : ids) {
      if (deployment.setup().isOneJvm()) {
        embeddedReferences.add(0, deployment.startNode(id - 1, directory));
      } else {
        startReferenceProcess(id);
      }
    }
  }

  private void startReferenceProcess(final int id) {
    final int index = id - 1;
    final List<String> flags = new ArrayList<>(jvmFlags);
    overrides.forEach((name, value) -> flags.add("-D" + name + "=" + value));
    referenceProcesses.put(
        id,
        ChildProcess.start(
            "node " + index,
            directory.resolve("node-" + index + ".log"),
            flags,
            List.of("bench-node", deploymentFile().toString(), Integer.toString(index))));
  }

  private Path deploymentFile() {
    return directory.resolve("deployment.json").toAbsolutePath();
  }
}
