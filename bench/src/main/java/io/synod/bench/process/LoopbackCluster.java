package io.synod.bench.process;

import io.synod.cli.AdminClient;
import io.synod.cli.ChildProcess;
import io.synod.cli.ClusterOptions;
import io.synod.cli.FreePorts;
import io.synod.cli.IdentityOption;
import io.synod.cli.JvmFlags;
import io.synod.cli.UserException;
import io.synod.client.ClientContext;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.server.internal.runtime.metrics.CountersFile;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * Three {@code synod node} processes on loopback, with the JVM flags that the launcher scripts give
 * a node. In a comparison on several hosts, each host starts only its own node.
 *
 * <p>Each node keeps its data, its settings file and its log in one shared directory. A node
 * bootstraps if it has no data, and recovers otherwise.
 */
public final class LoopbackCluster extends ProcessCluster {
  public static final List<Integer> IDS = List.of(1, 2, 3);
  public static final int NODES = 3;

  /** Distance between the first ports of consecutive nodes. */
  public static final int PORT_STRIDE = 100;

  public static final long CLUSTER_ID = ClusterOptions.DEFAULT_CLUSTER_ID;
  public static final int MTU = 8192;

  /** The heap and collector flags of {@code synod node} in the default profile. */
  public static final List<String> JVM_FLAGS = JvmFlags.ofNode();

  private static final long DISK_BYTES_PER_NODE = 1L << 30;
  private static final long SHARED_MEMORY_BYTES_PER_NODE = 400L << 20;
  private static final int PROBE_TIMEOUT_MS = 250;

  private final Hosts hosts;
  private final Path directory;
  private final int basePort;
  private final Map<String, String> settings;
  private final List<String> options;
  private final List<String> jvmFlags = new ArrayList<>(JVM_FLAGS);
  private final boolean isRestarted;
  private final OwnedDirectory buffers;

  /** Null without TLS. */
  private TemporaryAuthority authority;

  private AdminClient admin = AdminClient.PLAIN;

  /**
   * Prepares a cluster, and starts no node.
   *
   * @param ids the nodes that belong on this host.
   * @param settings overrides for every node.
   * @param options additional arguments of {@code synod node}.
   * @throws UserException if a port is in use, space is short, or only some nodes have data.
   */
  public LoopbackCluster(
      final Hosts hosts,
      final List<Integer> ids,
      final Path directory,
      final int basePort,
      final Map<String, String> settings,
      final List<String> options) {
    this.hosts = hosts;
    this.directory = directory;
    this.basePort = basePort;
    this.settings = Map.copyOf(settings);
    this.options = options;
    Preflight.checkSpace(
        directory, ids.size() * DISK_BYTES_PER_NODE, ids.size() * SHARED_MEMORY_BYTES_PER_NODE);
    ids.forEach(
        id -> FreePorts.check(endpoint(id).host(), endpoint(id).port(), ClusterMember.PORTS));
    isRestarted = hasData();
    buffers = OwnedDirectory.unique(OwnedDirectory.memory(), "nodes");
  }

  /** Prepares a cluster on loopback, and starts all of its nodes. */
  public static LoopbackCluster processes(
      final Path directory,
      final int basePort,
      final Map<String, String> settings,
      final List<String> options) {
    return new LoopbackCluster(Hosts.LOOPBACK, IDS, directory, basePort, settings, options)
        .startAll(false);
  }

  /** Like {@link #processes}, with TLS. */
  public static LoopbackCluster processesWithTls(
      final Path directory,
      final int basePort,
      final Map<String, String> settings,
      final List<String> options) {
    return new LoopbackCluster(Hosts.LOOPBACK, IDS, directory, basePort, settings, options)
        .startAll(true);
  }

  private LoopbackCluster startAll(final boolean hasTls) {
    try {
      if (hasTls) {
        useTls();
      }
      IDS.forEach(this::start);
      return this;
    } catch (final RuntimeException e) {
      CloseHelper.quietClose(this);
      throw e;
    }
  }

  /** Turns on TLS with a new authority. No node may have started. */
  public void useTls() {
    authority = new TemporaryAuthority(directory.toAbsolutePath(), CLUSTER_ID);
  }

  /** Returns the directory of a client or an operator, for {@code --identity}. This needs TLS. */
  public Path identity(final Role role, final String name) {
    final Path party = authority.directory(role, name);
    TemporaryAuthority.write(
        party,
        IdentityOption.SETTINGS_FILE,
        "cluster.id=" + CLUSTER_ID + "\nmembers=" + members() + "\n");
    return party;
  }

  /** Returns a client of the nodes' admin API, with an operator's rights. */
  public AdminClient admin() {
    if (authority != null && admin.identity() == null) {
      admin = new AdminClient(TlsContext.of(identity(Role.OPERATOR, "admin")), null, null);
    }
    return admin;
  }

  /** Adds a JVM flag to the nodes that start from now on. */
  public void addJvmFlag(final String flag) {
    jvmFlags.add(flag);
  }

  /** Replaces {@link #JVM_FLAGS} for the nodes that start from now on. */
  public void setJvmFlags(final List<String> flags) {
    jvmFlags.clear();
    jvmFlags.addAll(flags);
  }

  /** Reads a counter from a node's counters file without disturbing the node; 0 if it is absent. */
  public long metric(final int id, final Metric metric) {
    return CountersFile.read(dataDirectory(id).resolve("counters.dat"))
        .getOrDefault(metric.key(), 0L);
  }

  /** Asks a node's readiness probe. */
  public boolean isReady(final int id) {
    try {
      final URI probe = URI.create("http://" + endpoint(id).adminApi() + "/ready");
      final HttpURLConnection http =
          (HttpURLConnection) probe.toURL().openConnection(Proxy.NO_PROXY);
      http.setConnectTimeout(PROBE_TIMEOUT_MS);
      http.setReadTimeout(PROBE_TIMEOUT_MS);
      try {
        return http.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        http.disconnect();
      }
    } catch (final IOException notListeningYet) {
      return false;
    }
  }

  /** Returns true if the nodes found the data of an earlier run. */
  public boolean isRestarted() {
    return isRestarted;
  }

  public Path settingsFile(final int id) {
    return directory.resolve("node-" + id + ".properties");
  }

  public Endpoint endpoint(final int id) {
    return endpoint(hosts, basePort, id);
  }

  public List<Endpoint> adminApis() {
    return endpoints().stream().map(Endpoint::adminApi).toList();
  }

  private static Endpoint endpoint(final Hosts hosts, final int basePort, final int id) {
    return new Endpoint(hosts.node(id - 1), basePort + (id - 1) * PORT_STRIDE);
  }

  /** Returns the endpoints of the nodes in the order of their ids. */
  public List<Endpoint> endpoints() {
    return IDS.stream().map(this::endpoint).toList();
  }

  /** Returns the endpoints, separated by commas. */
  public String addresses() {
    return endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(","));
  }

  /** Returns a new client context that points at this cluster, without a certificate. */
  public ClientContext client() {
    return client(hosts, basePort);
  }

  /** Returns a new context for a client, which has this name if the cluster has TLS. */
  public ClientContext client(final String name) {
    return authority == null ? client() : client().tls(authority.directory(Role.CLIENT, name));
  }

  /** Returns a new client context for nodes that may run on other hosts. */
  public static ClientContext client(final Hosts hosts, final int basePort) {
    return new ClientContext()
        .clusterId(CLUSTER_ID)
        .ingressEndpoints(
            IDS.stream()
                .map(id -> endpoint(hosts, basePort, id).toString())
                .toArray(String[]::new));
  }

  /** Writes the settings file of a node, and returns its path. */
  public Path writeSettings(final int id) {
    final Map<String, String> all = new LinkedHashMap<>();
    all.put("cluster.id", Long.toString(CLUSTER_ID));
    all.put("node.id", Integer.toString(id));
    all.put("members", members());
    all.put("bootstrap", Boolean.toString(!Files.exists(dataDirectory(id))));
    all.put("data.dir", dataDirectory(id).toString());
    all.put("mtu", Integer.toString(MTU));
    all.put("aeron.dir", buffers.path().resolve("node-" + id).toString());
    if (authority != null) {
      all.putAll(authority.nodeSettings(endpoint(id).toString()));
    }
    all.putAll(settings);
    try {
      return Files.write(settingsFile(id), all.entrySet().stream().map(Object::toString).toList());
    } catch (final IOException e) {
      throw new UserException(directory + " cannot be written: " + e.getMessage(), e);
    }
  }

  @Override
  protected ChildProcess launch(final int id, final List<String> arguments) {
    final List<String> command = new ArrayList<>(List.of("node", writeSettings(id).toString()));
    command.addAll(options);
    command.addAll(arguments);
    final Path log = directory.resolve("node-" + id + ".log");
    return ChildProcess.start("node " + id, log, jvmFlags, command);
  }

  @Override
  public void close() {
    try (buffers) {
      super.close();
    }
  }

  private String members() {
    return IDS.stream().map(id -> id + "=" + endpoint(id)).collect(Collectors.joining(","));
  }

  public Path dataDirectory(final int id) {
    return directory.resolve("node-" + id);
  }

  /** Refuses partial data: a server that bootstraps again would forget its promises. */
  private boolean hasData() {
    final List<Path> found =
        IDS.stream().map(this::dataDirectory).filter(Files::exists).map(Path::getFileName).toList();
    if (!found.isEmpty() && found.size() < NODES) {
      throw new UserException(
          "%s has data of %s but not of the other nodes; choose another directory, or remove it"
              .formatted(directory, found));
    }
    return !found.isEmpty();
  }
}
