package io.synod.server.internal.node.host;

import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.StateHash;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * Real nodes on loopback in this JVM. This is the launcher behind the test kit's {@code
 * LocalCluster}, the warm-up, the JMH benchmarks and the engine's own tests.
 *
 * <p>A wait throws an {@link AssertionError} that describes every node if it takes more than a
 * minute or is interrupted. This class is not thread-safe.
 */
public class InProcessCluster implements AutoCloseable {
  /** The id that {@link #leader()} returns if no node leads. */
  public static final int NO_LEADER = 0;

  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);

  /** How the nodes run. */
  public enum Mode {
    OWN_THREADS,
    /** The nodes run only during {@link InProcessCluster#doWork()} and the waits. */
    CALLER_THREAD,
    /** Like {@link #CALLER_THREAD}, and the nodes log nothing. */
    SILENT
  }

  private final Mode mode;
  private final long clusterId;
  private final Path directory;
  private final int firstPort;
  private final int portsPerNode;
  private final String members;
  private final Map<Integer, NodeRunner> nodes = new TreeMap<>();
  private final Set<Integer> paused = new HashSet<>();
  private final List<SynodClient> clients = new ArrayList<>();
  private final List<AutoCloseable> resources = new ArrayList<>();

  /** The nodes that are not paused, so that a duty cycle needs no iterator. */
  private NodeRunner[] running = {};

  /** Null without TLS. */
  private TemporaryAuthority authority;

  /** Configures one member for each role, with ids from 1, but starts none. */
  public InProcessCluster(
      final Mode mode,
      final long clusterId,
      final Path directory,
      final int firstPort,
      final int portsPerNode,
      final List<String> roles) {
    this.mode = mode;
    this.clusterId = clusterId;
    this.directory = directory;
    this.firstPort = firstPort;
    this.portsPerNode = portsPerNode;
    members =
        IntStream.rangeClosed(1, roles.size())
            .mapToObj(id -> id + "=" + endpoint(id) + "/" + roles.get(id - 1))
            .collect(Collectors.joining(","));
  }

  /**
   * Configures servers on free ports and in a new directory, which {@link #close} deletes. The
   * cluster id is random, so that a leaked client of an earlier cluster cannot connect.
   *
   * @param name becomes part of the directory's name.
   * @param lowestPort where the search for free ports begins.
   * @param maxSize the number of members for which ports are reserved.
   */
  public static InProcessCluster temporary(
      final Mode mode,
      final Path parent,
      final String name,
      final int lowestPort,
      final int size,
      final int maxSize) {
    final PortRange ports = PortRange.reserve(lowestPort, maxSize * ClusterMember.PORTS);
    final OwnedDirectory owned;
    try {
      owned = OwnedDirectory.temporary(parent, name);
    } catch (final IOException e) {
      ports.close();
      throw new IllegalStateException("cannot create a directory in " + parent + ": " + e, e);
    }
    final long clusterId = ThreadLocalRandom.current().nextLong() >>> 1;
    final List<String> roles = Collections.nCopies(size, "server");
    final InProcessCluster cluster =
        new InProcessCluster(
            mode, clusterId, owned.path(), ports.first(), ClusterMember.PORTS, roles);
    cluster.resources.addAll(List.of(owned, ports));
    return cluster;
  }

  /** Adds certificates to the settings of the nodes and clients that are created from now on. */
  public final void useTls() {
    authority = new TemporaryAuthority(directory.resolve("tls"), clusterId);
  }

  /** Returns the directory with the certificate of a client or an operator. */
  public final Path certificate(final Role role, final String name) {
    if (authority == null) {
      throw new IllegalStateException("the cluster has no TLS, so its clients have no names");
    }
    return authority.directory(role, name);
  }

  public final long clusterId() {
    return clusterId;
  }

  public final Path directory() {
    return directory;
  }

  /** Returns the {@code host:port} at a place, from 1. The place of a first member is its id. */
  public final String endpoint(final int place) {
    return PortRange.HOST + ":" + (firstPort + (place - 1) * portsPerNode);
  }

  /** Returns the required settings of one of the first members. */
  public Map<String, String> settings(final int id) {
    return withTls(
        id,
        Map.of(
            NodeSettings.CLUSTER_ID.name(),
            Long.toString(clusterId),
            NodeSettings.NODE_ID.name(),
            Integer.toString(id),
            NodeSettings.MEMBERS.name(),
            members,
            NodeSettings.DATA_DIR.name(),
            dataDirectory(id)));
  }

  /** Returns the required settings of a node that joins through the nodes at other places. */
  public Map<String, String> joinSettings(final int id, final int place, final int... seeds) {
    return withTls(
        place,
        Map.of(
            NodeSettings.JOIN.name(),
            String.join(",", endpoints(seeds)),
            NodeSettings.ADDRESS.name(),
            endpoint(place),
            NodeSettings.DATA_DIR.name(),
            dataDirectory(id)));
  }

  /** Returns the settings of a client of the nodes at these places. */
  public ClientContext clientContext(final int... places) {
    final ClientContext context =
        new ClientContext().clusterId(clusterId).ingressEndpoints(endpoints(places));
    return authority == null ? context : context.tls(certificate(Role.CLIENT, "client"));
  }

  /** Creates a client that the cluster polls and closes. */
  public SynodClient connect(final ClientContext context) {
    final SynodClient client = SynodClient.connect(context);
    clients.add(client);
    return client;
  }

  public NodeRunner launch(final int id, final NodeConfig config, final StateMachine machine) {
    final NodeRunner node =
        switch (mode) {
          case OWN_THREADS -> NodeLauncher.launch(config, machine);
          case CALLER_THREAD -> NodeLauncher.launchOnCallerThread(config, machine, Journal::new);
          case SILENT ->
              NodeLauncher.launchOnCallerThread(config, machine, Journal::new, NodeLogger::silent);
        };
    add(id, node);
    return node;
  }

  /** Takes over a node that the caller has launched. */
  public void add(final int id, final NodeRunner node) {
    nodes.put(id, node);
    resume(id);
  }

  /** Returns a node, or null if it is stopped. */
  public NodeRunner runner(final int id) {
    return nodes.get(id);
  }

  /** Stops a node. Only a leader with its own thread transfers leadership first. */
  public void stop(final int id) {
    final NodeRunner node = nodes.remove(id);
    resume(id);
    node.close();
  }

  /** Stops running the duty cycle of a node on the caller's thread, like SIGSTOP. */
  public void pause(final int id) {
    paused.add(id);
    updateRunning();
  }

  public void resume(final int id) {
    paused.remove(id);
    updateRunning();
  }

  /** Closes a client, which ends its session. */
  public void disconnect(final SynodClient client) {
    clients.remove(client);
    client.close();
  }

  /** Returns the nodes that are not stopped, paused or isolated. */
  public List<Integer> connectedIds() {
    return nodes.keySet().stream().filter(id -> !paused.contains(id) && !isCutOff(id)).toList();
  }

  /** Runs one duty cycle of each node that has no thread, and polls each client. */
  public int doWork() {
    int work = 0;
    if (mode != Mode.OWN_THREADS) {
      for (final NodeRunner node : running) {
        work += node.doWork();
      }
    }
    for (int i = 0; i < clients.size(); i++) {
      work += clients.get(i).poll();
    }
    return work;
  }

  /** Returns the first connected node that leads, or {@link #NO_LEADER}. */
  public int leader() {
    return connectedIds().stream()
        .filter(id -> metric(id, Metric.IS_LEADER) == 1)
        .findFirst()
        .orElse(NO_LEADER);
  }

  /**
   * Waits until all connected nodes follow one of them. The first node that leads is not enough,
   * because a node that campaigned at the same time may still depose it with a higher ballot.
   */
  public int awaitLeader() {
    final int[] leader = {NO_LEADER};
    await(
        "a leader that all nodes follow",
        () -> {
          leader[0] = leader();
          return leader[0] != NO_LEADER
              && connectedIds().stream().allMatch(id -> metric(id, Metric.LEADER_ID) == leader[0]);
        });
    return leader[0];
  }

  /** Returns a metric of a node that is not stopped, or -1 if the node has ended. */
  public long metric(final int id, final Metric metric) {
    return nodes.get(id).metric(metric.key(), -1);
  }

  /** Asks nodes for the hashes of their current states. */
  public Map<Integer, StateHash> stateHashes(final List<Integer> ids) {
    final Map<Integer, CompletableFuture<StateHash>> requests = new HashMap<>();
    ids.forEach(id -> requests.put(id, nodes.get(id).fullStateHash()));
    final Map<Integer, StateHash> hashes = new TreeMap<>();
    requests.forEach((id, request) -> hashes.put(id, awaitResult("a state hash", request)));
    return hashes;
  }

  /**
   * Sends a change to whichever node leads, until it has settled.
   *
   * @throws CompletionException if the change is invalid, or has still failed after a minute.
   */
  public Membership change(final ChangeRequest request) {
    final long startNs = System.nanoTime();
    while (true) {
      await("a leader", () -> leader() != NO_LEADER);
      final NodeRunner leader = nodes.get(leader());
      try {
        if (leader != null) {
          return awaitResult("the outcome of a change", leader.changeMembership(request));
        }
      } catch (final CompletionException e) {
        final boolean isInvalid =
            e.getCause() instanceof MembershipChangeException cause
                && cause.reason() == MembershipChangeException.Reason.INVALID;
        if (isInvalid || System.nanoTime() - startNs > TIMEOUT_NS) {
          throw e;
        }
      }
      step();
    }
  }

  /** Waits for a future, and throws a {@link CompletionException} if it has failed. */
  public <T> T awaitResult(final String what, final CompletableFuture<T> future) {
    await(what, future::isDone);
    return future.join();
  }

  /** Waits for a condition. It also fails if a node with its own thread has failed. */
  public void await(final String what, final BooleanSupplier condition) {
    final long startNs = System.nanoTime();
    while (true) {
      if (mode == Mode.OWN_THREADS
          && Arrays.stream(running).anyMatch(n -> !n.failure().isEmpty())) {
        throw new AssertionError("a node has failed" + describe());
      }
      if (condition.getAsBoolean()) {
        return;
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("interrupted while waiting for " + what + describe());
      }
      if (System.nanoTime() - startNs > TIMEOUT_NS) {
        throw new AssertionError("timed out waiting for " + what + describe());
      }
      step();
    }
  }

  /** Describes each client and each node that is not stopped, on a line of its own. */
  public String describe() {
    final StringBuilder text = new StringBuilder();
    nodes.keySet().forEach(id -> text.append("\n  node " + id + ": ").append(describe(id)));
    clients.forEach(client -> text.append("\n  client: ").append(client.connectionProblem()));
    return text.toString();
  }

  /** Closes the clients and the nodes. Further calls have no effect. */
  @Override
  public void close() {
    final List<AutoCloseable> all = new ArrayList<>(clients);
    all.addAll(nodes.values());
    all.addAll(resources);
    clients.clear();
    nodes.clear();
    resources.clear();
    updateRunning();
    CloseHelper.closeAll(all);
  }

  private String describe(final int id) {
    final NodeRunner node = nodes.get(id);
    if (!node.failure().isEmpty()) {
      return "failed: " + node.failure();
    }
    final String state = paused.contains(id) ? "paused" : "running";
    return (isCutOff(id) ? "isolated" : state)
        + (" leader=" + metric(id, Metric.LEADER_ID))
        + (" applied=" + metric(id, Metric.APPLIED_INSTANCE))
        + (" warnings=" + node.warnings());
  }

  private boolean isCutOff(final int id) {
    return nodes.get(id).config().networkTap().dropsDatagrams();
  }

  private void step() {
    doWork();
    if (mode == Mode.OWN_THREADS) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
  }

  private void updateRunning() {
    running =
        nodes.keySet().stream()
            .filter(id -> !paused.contains(id))
            .map(nodes::get)
            .toArray(NodeRunner[]::new);
  }

  private Map<String, String> withTls(final int place, final Map<String, String> settings) {
    final Map<String, String> all = new HashMap<>(settings);
    if (authority != null) {
      all.putAll(authority.nodeSettings(endpoint(place)));
    }
    return all;
  }

  private String[] endpoints(final int... places) {
    return Arrays.stream(places).mapToObj(this::endpoint).toArray(String[]::new);
  }

  private String dataDirectory(final int id) {
    return directory.resolve("node-" + id).toString();
  }
}
