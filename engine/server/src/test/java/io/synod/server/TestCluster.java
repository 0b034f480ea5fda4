package io.synod.server;

import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.StateHash;
import io.synod.server.internal.metrics.Metric;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * A cluster of real nodes and clients on loopback. The test's thread runs all their duty cycles.
 */
public final class TestCluster implements AutoCloseable {
  public static final long CLUSTER_ID = 4711;

  /** An election timeout that outlasts the pauses of a busy host. */
  public static final long LONG_ELECTION_TIMEOUT_MS = 2_000;

  private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long LOAD_PAUSE_STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int PORTS_PER_NODE = 10;

  private final Path directory;
  private final int basePort;
  private final String members;
  private final Consumer<NodeContext> settings;
  private final Map<Integer, SynodNode> nodes = new TreeMap<>();
  private final Map<Integer, StateMachine> machines = new TreeMap<>();
  private final List<SynodNode> paused = new ArrayList<>();
  private final List<SynodClient> clients = new ArrayList<>();

  /** Configures one member for each role, with ids from 1, but starts none. */
  public TestCluster(final Path directory, final int basePort, final String... roles) {
    this(directory, basePort, context -> {}, roles);
  }

  public TestCluster(
      final Path directory,
      final int basePort,
      final Consumer<NodeContext> settings,
      final String... roles) {
    this.directory = directory;
    this.basePort = basePort;
    this.settings = settings;
    final List<String> texts = new ArrayList<>();
    for (int i = 0; i < roles.length; i++) {
      texts.add((i + 1) + "=" + endpoint(i + 1) + "/" + roles[i]);
    }
    members = String.join(",", texts);
  }

  public static TestCluster ofServers(final Path directory, final int basePort, final int count) {
    final String[] roles = new String[count];
    java.util.Arrays.fill(roles, "server");
    final TestCluster cluster = new TestCluster(directory, basePort, roles);
    cluster.startAll(count);
    return cluster;
  }

  public void startAll(final int count) {
    for (int id = 1; id <= count; id++) {
      start(id, true, new EchoMachine());
    }
  }

  public NodeContext context(final int id) {
    return tuned(new NodeContext().clusterId(CLUSTER_ID).nodeId(id).members(members), id);
  }

  private NodeContext tuned(final NodeContext context, final int id) {
    context
        .dataDirectory(directory.resolve("node-" + id))
        .set("http.port", "off")
        .set("segment.length", 8 << 20)
        .set("term.length", 1 << 20);
    settings.accept(context);
    return context;
  }

  public SynodNode start(final int id, final boolean bootstrap, final StateMachine machine) {
    return start(id, context(id).bootstrap(bootstrap), machine);
  }

  public SynodNode start(final int id, final NodeContext context, final StateMachine machine) {
    machines.put(id, machine);
    final SynodNode node = SynodNode.launchOnCallerThread(context, machine);
    nodes.put(id, node);
    return node;
  }

  /** Returns the settings of a node that joins at {@link #endpoint} of {@code place}. */
  public NodeContext joinContext(final int place, final int seed) {
    final NodeContext context = new NodeContext().join(endpoint(seed)).address(endpoint(place));
    return tuned(context, place);
  }

  /**
   * Starts or restarts a node that joins at {@link #endpoint} of its id. The cluster must have
   * added that address, and the seed must run with {@code http.port=auto}.
   */
  public SynodNode join(final int id, final int seed, final StateMachine machine) {
    return start(
        id,
        tuned(new NodeContext().nodeId(id).join(endpoint(seed)).address(endpoint(id)), id),
        machine);
  }

  /** Sends a change to whichever node leads, until it has settled or proves to be invalid. */
  public Membership change(final MembershipChange change) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (true) {
      await("a leader", () -> leader() != 0);
      final CompletableFuture<Membership> result = nodes.get(leader()).changeMembership(change);
      await("the outcome of a change", result::isDone);
      try {
        return result.join();
      } catch (final CompletionException e) {
        if (!(e.getCause() instanceof MembershipChangeException cause)
            || cause.reason() == MembershipChangeException.Reason.INVALID
            || System.nanoTime() - deadlineNs >= 0) {
          throw e;
        }
      }
    }
  }

  public void stop(final int id) {
    nodes.remove(id).close();
  }

  /** Stops running a node's duty cycle until it is resumed, like SIGSTOP. */
  public SynodNode pause(final int id) {
    final SynodNode node = nodes.remove(id);
    paused.add(node);
    return node;
  }

  public void resume(final int id, final SynodNode node) {
    paused.remove(node);
    nodes.put(id, node);
  }

  public SynodNode node(final int id) {
    return nodes.get(id);
  }

  public EchoMachine machine(final int id) {
    return (EchoMachine) machines.get(id);
  }

  StateMachine stateMachine(final int id) {
    return machines.get(id);
  }

  public long metric(final int id, final Metric metric) {
    return metric(id, metric.key());
  }

  public long metric(final int id, final Metric metric, final String labelValue) {
    return metric(id, metric.key(labelValue));
  }

  private long metric(final int id, final String name) {
    final Long value = nodes.get(id).metrics().get(name);
    if (value == null) {
      throw new AssertionError("no metric " + name + " in " + nodes.get(id).metrics().keySet());
    }
    return value;
  }

  public String endpoint(final int id) {
    return "127.0.0.1:" + (basePort + id * PORTS_PER_NODE);
  }

  public ClientContext clientContext(final int... ids) {
    final String[] endpoints = new String[ids.length];
    for (int i = 0; i < ids.length; i++) {
      endpoints[i] = endpoint(ids[i]);
    }
    return new ClientContext().clusterId(CLUSTER_ID).ingressEndpoints(endpoints);
  }

  public SynodClient connect(final ClientContext context) {
    final SynodClient client = SynodClient.connect(context);
    clients.add(client);
    return client;
  }

  /**
   * Waits until all running nodes follow one leader. The first node that leads is not enough,
   * because a node that campaigned at the same time may still depose it with a higher ballot.
   */
  public int awaitLeader() {
    await("a leader that all nodes follow", () -> isFollowedByAll(leader()));
    return leader();
  }

  private boolean isFollowedByAll(final int leader) {
    return leader != 0
        && nodes.keySet().stream().allMatch(id -> metric(id, Metric.LEADER_ID) == leader);
  }

  public int leader() {
    for (final Map.Entry<Integer, SynodNode> node : nodes.entrySet()) {
      if (node.getValue().isLeader()) {
        return node.getKey();
      }
    }
    return 0;
  }

  public int drive() {
    int work = 0;
    for (final SynodNode node : nodes.values()) {
      work += node.doWork();
    }
    for (int i = 0; i < clients.size(); i++) {
      work += clients.get(i).poll();
    }
    return work;
  }

  public void await(final String what, final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadlineNs >= 0) {
        final StringBuilder state = new StringBuilder("timed out waiting for " + what);
        nodes.forEach((id, node) -> state.append("\nnode ").append(id).append(node.metrics()));
        clients.forEach(client -> state.append("\nclient: ").append(client.connectionProblem()));
        throw new AssertionError(state);
      }
      drive();
    }
  }

  /**
   * Repeats a load until a condition on snapshots or compaction holds. No fixed load guarantees
   * one: a node skips a snapshot while it is still saving, and a fetch starts over if its source
   * replaces the snapshot first. The pauses between loads grow, so that both eventually finish.
   */
  public void awaitUnderLoad(
      final String what, final Runnable load, final BooleanSupplier condition) {
    final long[] pauseNs = {0};
    final long[] nextLoadNs = {System.nanoTime()};
    await(
        what,
        () -> {
          if (condition.getAsBoolean()) {
            return true;
          }
          if (System.nanoTime() - nextLoadNs[0] >= 0) {
            load.run();
            pauseNs[0] += LOAD_PAUSE_STEP_NS;
            nextLoadNs[0] = System.nanoTime() + pauseNs[0];
          }
          return false;
        });
  }

  /** Waits until the nodes have applied the same instance, and returns their hashes. */
  public List<StateHash> awaitHashes(final int... ids) {
    final List<StateHash> hashes = new ArrayList<>();
    await(
        "equal applied instances",
        () -> {
          hashes.clear();
          for (final int id : ids) {
            final CompletableFuture<StateHash> question = nodes.get(id).stateHash();
            await("a state hash", question::isDone);
            hashes.add(question.join());
          }
          final long first = hashes.get(0).appliedThrough();
          return hashes.stream().allMatch(hash -> hash.appliedThrough() == first);
        });
    return hashes;
  }

  @Override
  public void close() {
    CloseHelper.closeAll(clients);
    CloseHelper.closeAll(nodes.values());
    CloseHelper.closeAll(paused);
  }
}
