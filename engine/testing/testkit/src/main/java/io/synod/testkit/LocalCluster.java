package io.synod.testkit;

import io.synod.api.Declaration;
import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.server.MembershipChange;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.RequiredJvmFlags;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * A cluster of real nodes in this JVM, for integration tests. Each node has its own thread, media
 * driver and journal, and uses free loopback ports.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(3, Ledger::new);
 *     AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
 *   cluster.isolate(cluster.awaitLeader());
 *   client.call(command, 0, length, Duration.ofSeconds(30)); // the next leader replies
 * }
 * }</pre>
 *
 * <p>The first nodes have the ids from 1, and an added node gets the next id. Elections run in real
 * time, so a pause of the host can change the leader at any moment. This class is not thread-safe.
 * {@link LocalClusterExtension} starts and closes a cluster for JUnit.
 */
public final class LocalCluster implements AutoCloseable {
  /** The most nodes in a cluster. */
  public static final int MAX_SIZE = 9;

  private static final int SNAPSHOT_ATTEMPTS = 10;
  private static final long SNAPSHOT_RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int SEGMENT_LENGTH = 8 << 20;
  private static final int TERM_LENGTH = 1 << 20;

  /** Below the ephemeral ports, which the kernel could give away while a node is stopped. */
  private static final int LOWEST_PORT = 10_000;

  private final InProcessCluster cluster;
  private final int firstSize;
  private final Supplier<? extends StateMachine> machines;
  private final Consumer<NodeContext> settings;
  private final Map<Integer, StateMachine> lastMachines = new TreeMap<>();
  private final Map<Integer, PartitionProxy> proxies = new TreeMap<>();

  /** For each member, the place of its ports. A new member reuses the place of a removed one. */
  private final Map<Integer, Integer> places = new TreeMap<>();

  private int highestId;
  private boolean isClosed;

  private LocalCluster(
      final int size,
      final Supplier<? extends StateMachine> machines,
      final Consumer<NodeContext> settings) {
    firstSize = size;
    highestId = size;
    this.machines = machines;
    this.settings = settings;
    final Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    // The second half of the places has the ports that the proxies hide.
    cluster =
        InProcessCluster.temporary(
            Mode.OWN_THREADS, parent, "cluster", LOWEST_PORT, size, 2 * MAX_SIZE);
    IntStream.rangeClosed(1, size).forEach(id -> places.put(id, id));
  }

  /** Starts a cluster without further settings. See {@link #start(int, Supplier, Consumer)}. */
  public static LocalCluster start(
      final int size, final Supplier<? extends StateMachine> machines) {
    return start(size, machines, context -> {});
  }

  /**
   * Starts a new cluster in a temporary directory. It does not wait for an election, because
   * clients do that themselves. If the start fails, nothing stays open.
   *
   * <p>The nodes have the default settings, except that they idle with {@code back-off} and use a
   * {@code segment.length} of 8 MiB and a {@code term.length} of 1 MiB.
   *
   * @param size the number of servers, from 1 to {@link #MAX_SIZE}.
   * @param machines returns a new state machine in its initial state for every start of a node.
   * @param settings adjusts the context before every start of a node, right after its state machine
   *     has been created. It can read {@link NodeContext#nodeId()}, and must not change the ids or
   *     {@code members}.
   * @throws IllegalArgumentException if the size or a setting is invalid.
   * @throws IllegalStateException if the supplier does not return a new instance.
   * @throws RuntimeException if the JVM lacks a flag, or a node cannot start.
   */
  public static LocalCluster start(
      final int size,
      final Supplier<? extends StateMachine> machines,
      final Consumer<NodeContext> settings) {
    return start(size, machines, settings, false);
  }

  /**
   * Like {@link #start(int, Supplier, Consumer)}, with TLS and a temporary certificate authority.
   * Use {@link #clientContext(String)} to connect under any name.
   */
  public static LocalCluster startWithTls(
      final int size,
      final Supplier<? extends StateMachine> machines,
      final Consumer<NodeContext> settings) {
    return start(size, machines, settings, true);
  }

  private static LocalCluster start(
      final int size,
      final Supplier<? extends StateMachine> machines,
      final Consumer<NodeContext> settings,
      final boolean hasTls) {
    RequiredJvmFlags.check();
    if (size < 1 || size > MAX_SIZE) {
      throw new IllegalArgumentException("size=" + size + " must be from 1 to " + MAX_SIZE);
    }
    final LocalCluster cluster = new LocalCluster(size, machines, settings);
    try {
      if (hasTls) {
        cluster.cluster.useTls();
      }
      for (int id = 1; id <= size; id++) {
        cluster.launch(id, true);
      }
      return cluster;
    } catch (final RuntimeException | Error e) {
      CloseHelper.close(e::addSuppressed, cluster);
      throw e;
    }
  }

  /** Returns the number of members, including those that are stopped. */
  public int size() {
    return places.size();
  }

  /** Returns the ids of the members in ascending order, including those that are stopped. */
  public List<Integer> nodeIds() {
    return List.copyOf(places.keySet());
  }

  /**
   * Returns a new context with the cluster id and the endpoints of all nodes. The caller closes the
   * clients that it creates, preferably before the cluster. With TLS, their principal is "client".
   */
  public ClientContext clientContext() {
    return cluster.clientContext(usedPlaces());
  }

  /** Returns a new context for a client with this principal. See {@link #certificate}. */
  public ClientContext clientContext(final String principal) {
    return clientContext().tls(certificate(principal));
  }

  /**
   * Returns the directory with a client's certificate, for example for another process.
   *
   * @throws IllegalArgumentException if a certificate cannot have this name.
   * @throws IllegalStateException unless the cluster was started by {@link #startWithTls}.
   */
  public Path certificate(final String principal) {
    if (!principal.matches(Identity.NAME)) {
      throw new IllegalArgumentException("principal=" + principal + " must match " + Identity.NAME);
    }
    return cluster.certificate(Identity.Role.CLIENT, principal);
  }

  /** Returns the id, which is unique so that a leaked client of an earlier test cannot connect. */
  public long clusterId() {
    return cluster.clusterId();
  }

  /** Returns a node's {@code host:port}, for a client that should use only that node. */
  public String endpoint(final int nodeId) {
    checkId(nodeId);
    return cluster.endpoint(places.get(nodeId));
  }

  /**
   * Returns a running node, for example to read its metrics or to take a snapshot.
   *
   * @throws IllegalStateException if the node is stopped.
   */
  public SynodNode node(final int nodeId) {
    checkRunning(nodeId);
    return NodeInternals.node(cluster.runner(nodeId));
  }

  /**
   * Waits until all nodes that are neither stopped nor isolated follow one of them.
   *
   * @return the leader's id.
   * @throws AssertionError if that takes more than 60 seconds, or a node has failed.
   */
  public int awaitLeader() {
    return cluster.awaitLeader();
  }

  /**
   * Waits until all nodes that are neither stopped nor isolated have applied the same instance, and
   * compares their full hashes. Clients must pause meanwhile, or the nodes may never be level. Only
   * nodes whose state machines have the same {@link Declaration#maxVersion()} are compared.
   *
   * @return the instance and the leader's {@linkplain SynodNode#fullStateHash() full hash}.
   * @throws AssertionError if the states differ, the wait takes more than 60 seconds, or a node has
   *     failed.
   */
  public StateHash awaitSameState() {
    final Map<Integer, StateHash> hashes = new TreeMap<>();
    final int[] leader = {0};
    cluster.await(
        "the nodes to apply the same instance",
        () -> {
          // After a restart of all nodes they are level before they have applied their logs.
          leader[0] = cluster.awaitLeader();
          hashes.putAll(cluster.stateHashes(cluster.connectedIds()));
          final long last = cluster.metric(leader[0], Metric.LAST_INSTANCE);
          return hashes.values().stream().allMatch(hash -> hash.appliedThrough() == last);
        });
    final long versions = hashes.values().stream().map(StateHash::hashVersion).distinct().count();
    if (Set.copyOf(hashes.values()).size() > versions) {
      throw new AssertionError(
          "the nodes have different states, so the state machine is not deterministic,"
              + " or a node has loaded an incomplete snapshot: "
              + hashes);
    }
    return hashes.get(leader[0]);
  }

  /**
   * Takes a snapshot on a node, and waits until it is on disk. A leader of several nodes refuses to
   * take one, so it transfers leadership first. An election interrupts a snapshot, so this method
   * makes several attempts.
   *
   * @return the snapshot's instance.
   * @throws AssertionError if every attempt fails, or a node has failed.
   * @throws IllegalStateException if the node is stopped.
   */
  public long takeSnapshot(final int nodeId) {
    final SynodNode node = node(nodeId);
    for (int attempt = 1; ; attempt++) {
      try {
        if (awaitLeader() == nodeId && size() > 1) {
          cluster.awaitResult("a transfer", node.transferLeadership());
        }
        return cluster.awaitResult("a snapshot", node.takeSnapshot());
      } catch (final CompletionException e) {
        if (attempt == SNAPSHOT_ATTEMPTS) {
          throw new AssertionError("node " + nodeId + " took no snapshot" + cluster.describe(), e);
        }
        LockSupport.parkNanos(SNAPSHOT_RETRY_INTERVAL_NS);
      }
    }
  }

  /**
   * Stops a node cleanly and keeps its data directory. A leader transfers leadership first. To make
   * its peers see a crash instead, {@link #isolate} the node before stopping it.
   *
   * @throws IllegalStateException if the node is stopped.
   */
  public void stop(final int nodeId) {
    checkRunning(nodeId);
    CloseHelper.closeAll(() -> cluster.stop(nodeId), proxies.remove(nodeId));
  }

  /**
   * Starts a node again with a new state machine, which recovers from the node's snapshot and
   * journal. A running node is stopped first. The restarted node is not isolated.
   */
  public void restart(final int nodeId) {
    checkId(nodeId);
    if (cluster.runner(nodeId) != null) {
      stop(nodeId);
    }
    launch(nodeId, false);
  }

  /**
   * Adds a server: starts a new node, waits until it has caught up, and lets it vote.
   *
   * @return the new node's id.
   * @throws IllegalStateException if the cluster already has {@link #MAX_SIZE} members.
   * @throws AssertionError if the change is invalid or has not settled after 60 seconds, for
   *     example because too many nodes are stopped.
   */
  public int add() {
    final int id = join();
    change(new MembershipChange().promote(id));
    return id;
  }

  /**
   * Removes a member, which may be the leader or stopped. Its id is not valid afterwards.
   *
   * @throws AssertionError as {@link #add} does.
   */
  public void remove(final int nodeId) {
    checkId(nodeId);
    change(new MembershipChange().remove(nodeId));
    forget(nodeId);
  }

  /**
   * Replaces a member, which may be the leader or stopped, with a new server that starts empty.
   * Exceptions are those of {@link #add}.
   *
   * @return the new node's id.
   */
  public int replace(final int nodeId) {
    checkId(nodeId);
    final int id = join();
    change(new MembershipChange().promote(id).remove(nodeId));
    forget(nodeId);
    return id;
  }

  /**
   * Partitions a node from its peers, clients and subscribers until {@link #reconnect}. The node
   * keeps running, but its datagrams are lost in both directions, and connections to its TCP port
   * are silent. The admin API, if synod-admin is on the class path, and the TCP connections that
   * the node itself opens are not affected.
   *
   * @throws IllegalStateException if the node is stopped or uses an external media driver.
   */
  public void isolate(final int nodeId) {
    checkRunning(nodeId);
    if (cluster.runner(nodeId).config().driverMode() == DriverMode.EXTERNAL) {
      throw new IllegalStateException("a node with driver.mode=external cannot be isolated");
    }
    proxies.get(nodeId).isolate(true);
  }

  /**
   * Ends the isolation of a node. This has no effect if the node is not isolated.
   *
   * @throws IllegalStateException if the node is stopped.
   */
  public void reconnect(final int nodeId) {
    checkRunning(nodeId);
    proxies.get(nodeId).isolate(false);
  }

  /** Stops all nodes and deletes the temporary directory. Further calls have no effect. */
  @Override
  public void close() {
    isClosed = true;
    CloseHelper.closeAll(cluster, () -> CloseHelper.closeAll(proxies.values()));
  }

  private void launch(final int nodeId, final boolean bootstrap) {
    final NodeContext context =
        new NodeContext()
            .clusterId(clusterId())
            .nodeId(nodeId)
            .bootstrap(bootstrap)
            .idleStrategy(IdleStrategyType.BACK_OFF)
            .set(NodeSettings.SEGMENT_LENGTH.name(), SEGMENT_LENGTH)
            .set(NodeSettings.TERM_LENGTH.name(), TERM_LENGTH);
    // A node would warn about the missing module, which a test does not need.
    if (AdminProvider.find().isEmpty()) {
      context.set(NodeSettings.HTTP_PORT.name(), "off");
    }
    if (highestId > firstSize) {
      cluster.joinSettings(nodeId, places.get(nodeId), usedPlaces()).forEach(context::set);
    } else {
      cluster.settings(nodeId).forEach(context::set);
    }
    final StateMachine machine = newMachine(nodeId);
    settings.accept(context);
    final PartitionProxy proxy =
        new PartitionProxy(Endpoint.parse(cluster.endpoint(MAX_SIZE + places.get(nodeId))));
    // A start that has failed leaves its proxy behind.
    CloseHelper.close(proxies.put(nodeId, proxy));
    cluster.launch(nodeId, NodeInternals.config(context).withNetworkTap(proxy), machine);
  }

  /** Adds an observer on unused ports, and starts it. */
  private int join() {
    if (size() == MAX_SIZE) {
      throw new IllegalStateException("the cluster already has " + MAX_SIZE + " members");
    }
    int place = 1;
    while (places.containsValue(place)) {
      place++;
    }
    final String address = cluster.endpoint(place);
    highestId =
        change(new MembershipChange().addObserver(address)).memberAt(address).orElseThrow().id();
    places.put(highestId, place);
    launch(highestId, false);
    return highestId;
  }

  private Membership change(final MembershipChange change) {
    try {
      return cluster.change(NodeInternals.request(change));
    } catch (final CompletionException e) {
      throw new AssertionError(
          "the change did not settle: " + e.getMessage() + cluster.describe(), e);
    }
  }

  /** Lets a removed node redirect its clients and end, unless it cannot learn of its removal. */
  private void forget(final int nodeId) {
    if (cluster.connectedIds().contains(nodeId)) {
      cluster.await("node " + nodeId + " to end", node(nodeId).terminationFuture()::isDone);
    }
    if (cluster.runner(nodeId) != null) {
      stop(nodeId);
    }
    places.remove(nodeId);
  }

  private StateMachine newMachine(final int nodeId) {
    final StateMachine created =
        Objects.requireNonNull(machines.get(), "the supplier returned null");
    if (lastMachines.values().stream().anyMatch(used -> used == created)) {
      throw new IllegalStateException("the supplier must return a new state machine on every call");
    }
    lastMachines.put(nodeId, created);
    return created;
  }

  private int[] usedPlaces() {
    return places.values().stream().mapToInt(Integer::intValue).toArray();
  }

  private void checkRunning(final int nodeId) {
    checkId(nodeId);
    if (cluster.runner(nodeId) == null) {
      throw new IllegalStateException("node " + nodeId + " is stopped");
    }
  }

  private void checkId(final int nodeId) {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
    if (!places.containsKey(nodeId)) {
      throw new IllegalArgumentException("nodeId=" + nodeId + " must be one of " + nodeIds());
    }
  }
}
