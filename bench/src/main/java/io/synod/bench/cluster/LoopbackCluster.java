package io.synod.bench.cluster;

import io.synod.cli.internal.ClusterOptions;
import io.synod.cli.internal.UserException;
import io.synod.client.ClientContext;
import io.synod.client.internal.driver.OwnedDirectory;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.metrics.CountersFile;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * Launches a Synod cluster on loopback, either as child processes or embedded in this JVM. Every
 * benchmark and the demo start their nodes here. An agent of a comparison on several hosts starts
 * only its own server.
 *
 * <p>Node ids start at 1. Each node keeps its data, its settings file and its log in one shared
 * directory. A node bootstraps if it has no data, and recovers otherwise. Not thread-safe.
 */
public final class LoopbackCluster implements AutoCloseable {
  /** Number of servers in a cluster of processes. */
  public static final int NODES = 3;

  /** Distance between the first ports of consecutive nodes. */
  public static final int PORT_STRIDE = 100;

  public static final long CLUSTER_ID = ClusterOptions.DEFAULT_CLUSTER_ID;
  public static final int MTU = ClusterOptions.DEFAULT_MTU;

  /** Heap and collector flags of a node process. */
  public static final List<String> JVM_FLAGS =
      List.of("-Xms256m", "-Xmx512m", "-XX:+UseParallelGC", "-XX:MetaspaceSize=64m");

  private static final long LEADER_TIMEOUT_S = 120;
  private static final long DISK_BYTES_PER_NODE = 1L << 30;
  private static final long SHARED_MEMORY_BYTES_PER_NODE = 400L << 20;

  private final Hosts hosts;
  private final Path directory;
  private final int basePort;
  private final int servers;
  private final int members;
  private final Map<String, String> settings;
  private final OwnedDirectory buffers = OwnedDirectory.unique(OwnedDirectory.memory(), "nodes");
  private final Map<Integer, ChildProcess> processes = new TreeMap<>();
  private final Map<Integer, SynodNode> embeddedNodes = new TreeMap<>();
  private IntConsumer starter;
  private boolean isRestarted;
  private Signals signals;

  private LoopbackCluster(
      final Hosts hosts,
      final Path directory,
      final int basePort,
      final int servers,
      final int observers,
      final Map<String, String> settings) {
    this.hosts = hosts;
    this.directory = directory;
    this.basePort = basePort;
    this.servers = servers;
    this.members = servers + observers;
    this.settings = Map.copyOf(settings);
  }

  /**
   * Starts {@link #NODES} servers as child processes.
   *
   * @param settings overrides for every node.
   * @param options additional arguments of {@code synod node}.
   * @throws UserException if a port is in use, space is short, or only some nodes have data.
   */
  public static LoopbackCluster processes(
      final Path directory,
      final int basePort,
      final Map<String, String> settings,
      final List<String> options) {
    return processes(directory, basePort, settings, options, JVM_FLAGS);
  }

  /** Starts {@link #NODES} servers as child processes, with other flags than {@link #JVM_FLAGS}. */
  public static LoopbackCluster processes(
      final Path directory,
      final int basePort,
      final Map<String, String> settings,
      final List<String> options,
      final List<String> jvmFlags) {
    return someProcesses(
        Hosts.LOOPBACK, ids(NODES), directory, basePort, settings, options, jvmFlags);
  }

  /** Starts those of the {@link #NODES} servers that belong on this host, as child processes. */
  public static LoopbackCluster someProcesses(
      final Hosts hosts,
      final List<Integer> ids,
      final Path directory,
      final int basePort,
      final Map<String, String> settings,
      final List<String> options,
      final List<String> jvmFlags) {
    Preflight.checkSpace(
        directory, ids.size() * DISK_BYTES_PER_NODE, ids.size() * SHARED_MEMORY_BYTES_PER_NODE);
    final LoopbackCluster cluster =
        new LoopbackCluster(hosts, directory, basePort, NODES, 0, settings);
    return cluster.startServers(ids, id -> cluster.startProcess(id, options, jvmFlags));
  }

  /**
   * Starts servers in this JVM. Observers take the ids after the servers, and are not started until
   * {@link #start} is called.
   *
   * @param settings overrides for every node.
   * @param factory creates a node, either on its own thread or invoked by the caller.
   * @throws UserException if a port is in use or only some servers have data.
   */
  public static LoopbackCluster embedded(
      final Path directory,
      final int basePort,
      final int servers,
      final int observers,
      final Map<String, String> settings,
      final Function<NodeContext, SynodNode> factory) {
    final LoopbackCluster cluster =
        new LoopbackCluster(Hosts.LOOPBACK, directory, basePort, servers, observers, settings);
    return cluster.startServers(
        ids(servers + observers),
        id ->
            cluster.embeddedNodes.put(
                id, factory.apply(NodeContext.load(cluster.writeSettings(id)))));
  }

  /**
   * Starts or restarts a node. A node that is not one of the first members joins the cluster, which
   * must list its {@link #endpoint} under this id.
   */
  public void start(final int id) {
    starter.accept(id);
  }

  /** Stops a node gracefully (SIGTERM for a process) and waits for it to exit. */
  public void stop(final int id) {
    CloseHelper.closeAll(processes.get(id), embeddedNodes.remove(id));
  }

  /** Sends SIGKILL to a node process and waits for it to exit. */
  public void kill(final int id) {
    processes.get(id).kill();
  }

  /** Sends SIGSTOP without waiting, because polling {@code /proc} disturbs a measurement. */
  public void suspendAsync(final int id) throws IOException {
    signal(id, "STOP");
  }

  /** Sends SIGCONT to a node process. */
  public void resume(final int id) throws IOException {
    signal(id, "CONT");
  }

  public long pid(final int id) {
    return processes.get(id).pid();
  }

  /** Returns a running embedded node. */
  public SynodNode node(final int id) {
    return embeddedNodes.get(id);
  }

  /** Returns the running embedded nodes in the order of their ids. */
  public List<SynodNode> nodes() {
    return List.copyOf(embeddedNodes.values());
  }

  /** Waits until an embedded node is the leader, and returns it. */
  public SynodNode awaitLeader() throws InterruptedException {
    final List<SynodNode> nodes = nodes();
    Await.until("a leader", LEADER_TIMEOUT_S, () -> nodes.stream().anyMatch(SynodNode::isLeader));
    return nodes.stream().filter(SynodNode::isLeader).findFirst().orElse(nodes.get(0));
  }

  /** Reads a counter from a node's counters file without disturbing the node; 0 if it is absent. */
  public long metric(final int id, final Metric metric) {
    return CountersFile.read(dataDirectory(id).resolve("counters.dat"))
        .getOrDefault(metric.key(), 0L);
  }

  /** Throws a {@link UserException} with the end of the log if a node process has exited. */
  public void checkAlive() {
    processes.values().forEach(ChildProcess::checkAlive);
  }

  /** Returns the ids of the node processes that SIGKILL has ended and that have not restarted. */
  public List<Integer> killedNodes() {
    return processes.keySet().stream().filter(id -> processes.get(id).wasKilled()).toList();
  }

  /** Returns true if the servers found the data of an earlier run. */
  public boolean isRestarted() {
    return isRestarted;
  }

  public Path dataDirectory(final int id) {
    return directory.resolve("node-" + id);
  }

  /** Returns the directory of a node's media driver, which is in shared memory. */
  public Path aeronDirectory(final int id) {
    return buffers.path().resolve("node-" + id);
  }

  public Path settingsFile(final int id) {
    return directory.resolve("node-" + id + ".properties");
  }

  public Endpoint endpoint(final int id) {
    return endpoint(hosts, basePort, id);
  }

  private static Endpoint endpoint(final Hosts hosts, final int basePort, final int id) {
    return new Endpoint(hosts.node(id - 1), basePort + (id - 1) * PORT_STRIDE);
  }

  /** Returns the endpoints of the servers in the order of their ids. */
  public List<Endpoint> endpoints() {
    return IntStream.rangeClosed(1, servers).mapToObj(this::endpoint).toList();
  }

  /** Returns a new client context that points at this cluster. */
  public ClientContext client() {
    return client(
        endpoints(), Integer.parseInt(settings.getOrDefault("mtu", Integer.toString(MTU))));
  }

  /** Returns a new client context for servers that {@link #someProcesses} starts on other hosts. */
  public static ClientContext client(final Hosts hosts, final int basePort, final int mtu) {
    return client(ids(NODES).stream().map(id -> endpoint(hosts, basePort, id)).toList(), mtu);
  }

  private static ClientContext client(final List<Endpoint> endpoints, final int mtu) {
    return new ClientContext()
        .clusterId(CLUSTER_ID)
        .ingressEndpoints(endpoints.stream().map(Endpoint::toString).toArray(String[]::new))
        .mtuLength(mtu);
  }

  @Override
  public void close() {
    // Signal all processes first, so that they shut down in parallel.
    processes.values().forEach(ChildProcess::terminate);
    final List<AutoCloseable> resources = new ArrayList<>(processes.values());
    resources.addAll(embeddedNodes.values());
    resources.add(signals);
    resources.add(buffers);
    CloseHelper.closeAll(resources);
  }

  private LoopbackCluster startServers(
      final List<Integer> localIds, final IntConsumer nodeStarter) {
    starter = nodeStarter;
    try {
      for (final int id : localIds) {
        Preflight.checkPorts(endpoint(id).host(), endpoint(id).port(), members + 2);
      }
      isRestarted = hasData();
      localIds.stream().filter(id -> id <= servers).forEach(starter::accept);
      return this;
    } catch (final RuntimeException e) {
      CloseHelper.quietClose(this);
      throw e;
    }
  }

  private void startProcess(final int id, final List<String> options, final List<String> jvmFlags) {
    final List<String> arguments = new ArrayList<>(List.of("node", writeSettings(id).toString()));
    arguments.addAll(options);
    if (options.contains("--application=echo") && !settings.containsKey("max.reply.length")) {
      // An echo is as long as its command, and the default limit for replies is lower.
      arguments.add(
          "--set=max.reply.length=" + settings.getOrDefault("max.command.length", "65536"));
    }
    final Path log = directory.resolve("node-" + id + ".log");
    processes.put(id, ChildProcess.start("node " + id, log, jvmFlags, arguments));
  }

  private Path writeSettings(final int id) {
    final Map<String, String> all = new LinkedHashMap<>();
    all.put("cluster.id", Long.toString(CLUSTER_ID));
    all.put("node.id", Integer.toString(id));
    if (id > members) {
      all.put(
          "join", endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(",")));
      all.put("address", endpoint(id).toString());
    } else {
      all.put(
          "members",
          IntStream.rangeClosed(1, members)
              .mapToObj(each -> each + "=" + endpoint(each) + (each > servers ? "/observer" : ""))
              .collect(Collectors.joining(",")));
      all.put("bootstrap", Boolean.toString(!Files.exists(dataDirectory(id))));
    }
    all.put("data.dir", dataDirectory(id).toString());
    all.put("mtu", Integer.toString(MTU));
    all.put("aeron.dir", aeronDirectory(id).toString());
    // A benchmark warms its nodes up with its own load.
    all.put("warm.up", "off");
    all.putAll(settings);
    try {
      return Files.write(
          settingsFile(id),
          all.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList());
    } catch (final IOException e) {
      throw new UserException(directory + " cannot be written: " + e.getMessage(), e);
    }
  }

  private static List<Integer> ids(final int count) {
    return IntStream.rangeClosed(1, count).boxed().toList();
  }

  /** Refuses partial data: a server that bootstraps again would forget its promises. */
  private boolean hasData() {
    final List<Path> found =
        IntStream.rangeClosed(1, servers)
            .mapToObj(this::dataDirectory)
            .filter(Files::exists)
            .map(Path::getFileName)
            .toList();
    if (!found.isEmpty() && found.size() < servers) {
      throw new UserException(
          "%s has data of %s but not of the other nodes; choose another directory, or remove it"
              .formatted(directory, found));
    }
    return !found.isEmpty();
  }

  private void signal(final int id, final String name) throws IOException {
    if (signals == null) {
      signals = new Signals();
    }
    signals.send(name, pid(id));
  }
}
