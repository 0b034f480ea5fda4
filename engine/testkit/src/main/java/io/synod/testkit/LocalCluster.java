package io.synod.testkit;

import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.server.MembershipChange;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.StateHash;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.host.NodeRunner;
import io.synod.server.internal.journal.JvmFlags;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * A cluster of real nodes in this JVM, for integration tests. Each node has its own thread, media
 * driver and journal, and uses UDP on free loopback ports.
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

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int SNAPSHOT_ATTEMPTS = 10;
  private static final long SNAPSHOT_RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int PORTS_PER_NODE = MAX_SIZE + 2;
  private static final int SEGMENT_LENGTH = 8 << 20;
  private static final int TERM_LENGTH = 1 << 20;

  private final String firstMembers;
  private final int firstSize;
  private final Supplier<? extends StateMachine> machines;
  private final Consumer<NodeContext> settings;
  private final PortRange ports;
  private final Path directory;
  private final Map<Integer, SynodNode> nodes = new TreeMap<>();
  private final Map<Integer, StateMachine> lastMachines = new TreeMap<>();
  private final Set<Integer> isolated = new HashSet<>();

  /** For each member, the index of its ports within the range. */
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
    ports = PortRange.reserve();
    try {
      directory = Files.createTempDirectory("synod-cluster-");
    } catch (final IOException e) {
      ports.close();
      throw new UncheckedIOException(e);
    }
    IntStream.rangeClosed(1, size).forEach(id -> places.put(id, id - 1));
    firstMembers = ids().mapToObj(id -> id + "=" + endpoint(id)).collect(Collectors.joining(","));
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
   * @param settings adjusts the context before every start of a node. It can read {@link
   *     NodeContext#nodeId()}, and must not change the ids or {@code members}.
   * @throws IllegalArgumentException if the size or a setting is invalid.
   * @throws IllegalStateException if the supplier does not return a new instance.
   * @throws RuntimeException if the JVM lacks a flag, or a node cannot start.
   */
  public static LocalCluster start(
      final int size,
      final Supplier<? extends StateMachine> machines,
      final Consumer<NodeContext> settings) {
    JvmFlags.check();
    if (size < 1 || size > MAX_SIZE) {
      throw new IllegalArgumentException("size=" + size + " must be from 1 to " + MAX_SIZE);
    }
    final LocalCluster cluster = new LocalCluster(size, machines, settings);
    try {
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
   * clients that it creates, preferably before the cluster.
   */
  public ClientContext clientContext() {
    return new ClientContext()
        .clusterId(clusterId())
        .ingressEndpoints(ids().mapToObj(this::endpoint).toArray(String[]::new));
  }

  /** Returns a node's {@code host:port}, for a client that should use only that node. */
  public String endpoint(final int nodeId) {
    checkId(nodeId);
    return endpointAt(places.get(nodeId));
  }

  /**
   * Returns a running node, for example to read its metrics or to take a snapshot.
   *
   * @throws IllegalStateException if the node is stopped.
   */
  public SynodNode node(final int nodeId) {
    checkId(nodeId);
    final SynodNode node = nodes.get(nodeId);
    if (node == null) {
      throw new IllegalStateException("node " + nodeId + " is stopped");
    }
    return node;
  }

  /**
   * Waits until all nodes that are neither stopped nor isolated follow one of them.
   *
   * @return the leader's id.
   * @throws AssertionError if that takes more than 60 seconds, or a node has failed.
   */
  public int awaitLeader() {
    return await("a leader", this::agreedLeader);
  }

  /**
   * Waits until all nodes that are neither stopped nor isolated have applied the same instance, and
   * compares their states. Clients must pause meanwhile, or the nodes may never be level. Only
   * nodes whose state machines have the same {@link StateMachine#maxVersion()} are compared.
   *
   * @return the instance and the leader's hash.
   * @throws AssertionError if the states differ, the wait takes more than 60 seconds, or a node has
   *     failed.
   */
  public StateHash awaitSameState() {
    return await("the nodes to apply the same instance", this::agreedState);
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
          get(node.transferLeadership());
        }
        return get(node.takeSnapshot());
      } catch (final ExecutionException | TimeoutException e) {
        if (attempt == SNAPSHOT_ATTEMPTS || e instanceof TimeoutException) {
          throw new AssertionError("node " + nodeId + " took no snapshot" + describe(), e);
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
    final SynodNode node = node(nodeId);
    nodes.remove(nodeId);
    isolated.remove(nodeId);
    node.close();
  }

  /**
   * Starts a node again with a new state machine, which recovers from the node's snapshot and
   * journal. A running node is stopped first. The restarted node is not isolated.
   */
  public void restart(final int nodeId) {
    checkId(nodeId);
    if (nodes.containsKey(nodeId)) {
      stop(nodeId);
    }
    launch(nodeId, false);
  }

  /**
   * Adds a server: starts a new node, waits until it has caught up, and lets it vote. The nodes
   * need their admin API for this, which is on by default.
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
   * Partitions a node from its peers and clients. The node keeps running, but its media driver
   * drops every datagram in both directions until {@link #reconnect}. The admin API, the event feed
   * and clients that use shared memory are not affected.
   *
   * @throws IllegalStateException if the node is stopped or uses an external media driver.
   */
  public void isolate(final int nodeId) {
    runnerOf(node(nodeId)).isolate(true);
    isolated.add(nodeId);
  }

  /**
   * Ends the isolation of a node. This has no effect if the node is not isolated.
   *
   * @throws IllegalStateException if the node is stopped.
   */
  public void reconnect(final int nodeId) {
    final SynodNode node = node(nodeId);
    if (isolated.remove(nodeId)) {
      runnerOf(node).isolate(false);
    }
  }

  /** Stops all nodes and deletes the temporary directory. Further calls have no effect. */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    final List<AutoCloseable> resources = new ArrayList<>(nodes.values());
    nodes.clear();
    resources.add(() -> IoUtil.delete(directory.toFile(), false));
    resources.add(ports);
    CloseHelper.closeAll(resources);
  }

  private void launch(final int nodeId, final boolean bootstrap) {
    final NodeContext context =
        new NodeContext()
            .clusterId(clusterId())
            .nodeId(nodeId)
            .dataDirectory(directory.resolve("node-" + nodeId))
            .bootstrap(bootstrap)
            .idleStrategy(IdleStrategyType.BACK_OFF)
            .set(NodeSettings.SEGMENT_LENGTH.name(), SEGMENT_LENGTH)
            .set(NodeSettings.TERM_LENGTH.name(), TERM_LENGTH);
    if (highestId > firstSize) {
      context
          .address(endpoint(nodeId))
          .join(ids().mapToObj(this::endpoint).collect(Collectors.joining(",")));
    } else {
      context.members(firstMembers);
    }
    settings.accept(context);
    nodes.put(nodeId, SynodNode.launch(context, newMachine(nodeId)));
  }

  /** Adds an observer on unused ports, and starts it. */
  private int join() {
    final int place =
        IntStream.range(0, MAX_SIZE)
            .filter(each -> !places.containsValue(each))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException("the cluster already has " + MAX_SIZE + " members"));
    final String address = endpointAt(place);
    highestId =
        change(new MembershipChange().addObserver(address)).memberAt(address).orElseThrow().id();
    places.put(highestId, place);
    launch(highestId, false);
    return highestId;
  }

  /** Sends a change to whichever node leads, until it has settled. */
  private Membership change(final MembershipChange change) {
    final long startNs = System.nanoTime();
    while (true) {
      final SynodNode leader =
          await(
              "a leader",
              () ->
                  connectedIds().stream().map(nodes::get).filter(SynodNode::isLeader).findFirst());
      try {
        return get(leader.changeMembership(change));
      } catch (final ExecutionException | TimeoutException e) {
        final boolean isInvalid =
            e.getCause() instanceof MembershipChangeException cause
                && cause.reason() == MembershipChangeException.Reason.INVALID;
        if (isInvalid || System.nanoTime() - startNs > TIMEOUT.toNanos()) {
          throw new AssertionError("the change did not settle: " + e.getMessage() + describe(), e);
        }
        LockSupport.parkNanos(POLL_INTERVAL_NS);
      }
    }
  }

  /** Lets a removed node redirect its clients and end, unless it cannot learn of its removal. */
  private void forget(final int nodeId) {
    if (connectedIds().contains(nodeId)) {
      final Future<Void> ended = nodes.get(nodeId).terminationFuture();
      await("node " + nodeId + " to end", () -> Optional.of(ended).filter(Future::isDone));
    }
    if (nodes.containsKey(nodeId)) {
      stop(nodeId);
    }
    places.remove(nodeId);
  }

  private String endpointAt(final int place) {
    return PortRange.HOST + ":" + (ports.first() + place * PORTS_PER_NODE);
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

  /** Returns the id, which is unique so that a leaked client of an earlier test cannot connect. */
  public long clusterId() {
    return (long) ports.first() << Integer.SIZE | Integer.toUnsignedLong(directory.hashCode());
  }

  private IntStream ids() {
    return places.keySet().stream().mapToInt(Integer::intValue);
  }

  private List<Integer> connectedIds() {
    return nodes.keySet().stream().filter(id -> !isolated.contains(id)).toList();
  }

  /**
   * The first node that leads is not enough, because a node that campaigned at the same time may
   * still depose it with a higher ballot.
   */
  private Optional<Integer> agreedLeader() {
    final List<Integer> ids = connectedIds();
    return ids.stream()
        .filter(id -> nodes.get(id).isLeader())
        .filter(leader -> ids.stream().allMatch(id -> metric(id, Metric.LEADER_ID) == leader))
        .findFirst();
  }

  private Optional<StateHash> agreedState() {
    // After a restart of all nodes they are level before they have applied their logs.
    final Optional<Integer> leader = agreedLeader();
    if (leader.isEmpty()) {
      return Optional.empty();
    }
    final Map<Integer, StateHash> hashes = new TreeMap<>();
    connectedIds().forEach(id -> hashes.put(id, stateHash(id)));
    final long last = metric(leader.get(), Metric.LAST_INSTANCE);
    if (hashes.values().stream().anyMatch(hash -> hash.appliedThrough() != last)) {
      return Optional.empty();
    }
    final long versions = hashes.values().stream().map(StateHash::hashVersion).distinct().count();
    if (Set.copyOf(hashes.values()).size() > versions) {
      throw new AssertionError(
          "the nodes have different states, so the state machine is not deterministic: " + hashes);
    }
    return Optional.of(hashes.get(leader.get()));
  }

  private StateHash stateHash(final int nodeId) {
    try {
      return get(nodes.get(nodeId).stateHash());
    } catch (final ExecutionException | TimeoutException e) {
      throw new AssertionError("node " + nodeId + " returned no state hash" + describe(), e);
    }
  }

  private static <T> T get(final Future<T> future) throws ExecutionException, TimeoutException {
    try {
      return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for a node", e);
    }
  }

  private <T> T await(final String description, final Supplier<Optional<T>> condition) {
    final long startNs = System.nanoTime();
    while (true) {
      if (nodes.values().stream().anyMatch(node -> !node.failure().isEmpty())) {
        throw new AssertionError("a node has failed" + describe());
      }
      final Optional<T> result = condition.get();
      if (result.isPresent()) {
        return result.get();
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("interrupted while waiting for " + description + describe());
      }
      if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
        throw new AssertionError("timed out waiting for " + description + describe());
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
  }

  private String describe() {
    return ids()
        .mapToObj(id -> "\n  node " + id + ": " + describe(id))
        .collect(Collectors.joining());
  }

  private String describe(final int id) {
    final SynodNode node = nodes.get(id);
    if (node == null) {
      return "stopped";
    }
    if (!node.failure().isEmpty()) {
      return "failed: " + node.failure();
    }
    return (isolated.contains(id) ? "isolated" : "running")
        + " leader="
        + metric(id, Metric.LEADER_ID)
        + " applied="
        + metric(id, Metric.APPLIED_INSTANCE)
        + " warnings="
        + node.warnings();
  }

  private long metric(final int nodeId, final Metric metric) {
    return nodes.get(nodeId).metric(metric.key(), -1);
  }

  private void checkId(final int nodeId) {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
    if (!places.containsKey(nodeId)) {
      throw new IllegalArgumentException("nodeId=" + nodeId + " must be one of " + nodeIds());
    }
  }

  /** Uses reflection so that fault injection stays out of the node's public API. */
  private static NodeRunner runnerOf(final SynodNode node) {
    try {
      final Field runner = SynodNode.class.getDeclaredField("runner");
      runner.setAccessible(true);
      return (NodeRunner) runner.get(node);
    } catch (final ReflectiveOperationException e) {
      throw new IllegalStateException("synod-testkit and synod-server must have one version", e);
    }
  }
}
