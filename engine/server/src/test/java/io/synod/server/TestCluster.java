package io.synod.server;

import io.synod.api.StateMachine;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.node.host.NodeLauncher;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * The engine tests' settings and helpers for an {@link InProcessCluster}. By default the test's
 * thread runs the duty cycles of all nodes and clients.
 */
public final class TestCluster extends InProcessCluster {
  public static final long CLUSTER_ID = 4711;

  /** An election timeout that outlasts the pauses of a busy host. */
  public static final long LONG_ELECTION_TIMEOUT_MS = 2_000;

  private static final long LOAD_PAUSE_STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int PORTS_PER_NODE = 10;

  private final Consumer<NodeContext> settings;
  private final Map<Integer, StateMachine> machines = new TreeMap<>();
  private final Map<Integer, Tap> taps = new TreeMap<>();

  /** The proxy outlives the restarts of its node. */
  private static final class Tap implements NetworkTap {
    private TcpProxy proxy;
    private volatile boolean isIsolated;

    @Override
    public Endpoint listenAddress(final Endpoint configured) throws IOException {
      final Endpoint hidden =
          new Endpoint(configured.host(), configured.port() + PORTS_PER_NODE / 2);
      if (proxy == null) {
        proxy = new TcpProxy(configured.toString(), hidden.toString());
      }
      return hidden;
    }

    @Override
    public boolean dropsDatagrams() {
      return isIsolated;
    }
  }

  /** Configures one member for each role, with ids from 1, but starts none. */
  public TestCluster(final Path directory, final int basePort, final String... roles) {
    this(directory, basePort, context -> {}, roles);
  }

  public TestCluster(
      final Path directory,
      final int basePort,
      final Consumer<NodeContext> settings,
      final String... roles) {
    this(Mode.CALLER_THREAD, directory, basePort, settings, roles);
  }

  public TestCluster(
      final Mode mode,
      final Path directory,
      final int basePort,
      final Consumer<NodeContext> settings,
      final String... roles) {
    super(mode, CLUSTER_ID, directory, basePort + PORTS_PER_NODE, PORTS_PER_NODE, List.of(roles));
    this.settings = settings;
  }

  public static TestCluster ofServers(final Path directory, final int basePort, final int count) {
    final String[] roles = new String[count];
    Arrays.fill(roles, "server");
    final TestCluster cluster = new TestCluster(directory, basePort, roles);
    cluster.startAll(count);
    return cluster;
  }

  /** Starts a node outside any cluster, on a journal that the test opens with a faulty disk. */
  public static SynodNode launchOnJournal(
      final NodeContext context,
      final StateMachine machine,
      final BiFunction<JournalSettings, RecoveryProgress, Journal> journals) {
    return NodeInternals.node(
        NodeLauncher.launchOnCallerThread(context.config(), machine, journals));
  }

  public void startAll(final int count) {
    for (int id = 1; id <= count; id++) {
      start(id, true, new EchoMachine());
    }
  }

  public NodeContext context(final int id) {
    return tuned(new NodeContext(), settings(id));
  }

  private NodeContext tuned(final NodeContext context, final Map<String, String> required) {
    required.forEach(context::set);
    context.set("http.port", "off").set("segment.length", 8 << 20).set("term.length", 1 << 20);
    settings.accept(context);
    return context;
  }

  public SynodNode start(final int id, final boolean bootstrap, final StateMachine machine) {
    return start(id, context(id).bootstrap(bootstrap), machine);
  }

  public SynodNode start(final int id, final NodeContext context, final StateMachine machine) {
    machines.put(id, machine);
    final NodeConfig config = NodeInternals.config(context);
    return NodeInternals.node(
        launch(id, taps.containsKey(id) ? config.withNetworkTap(taps.get(id)) : config, machine));
  }

  /** Prepares nodes that have not been started for {@link #isolate}. */
  public void tap(final int... ids) {
    Arrays.stream(ids).forEach(id -> taps.put(id, new Tap()));
  }

  /** Drops a node's datagrams and blocks its TCP port, or stops doing so. */
  public void isolate(final int id, final boolean isIsolated) {
    taps.get(id).isIsolated = isIsolated;
    taps.get(id).proxy.block(isIsolated);
  }

  @Override
  public void close() {
    try {
      super.close();
    } finally {
      taps.values().forEach(tap -> CloseHelper.close(tap.proxy));
    }
  }

  /** Returns the path of a running node's snapshot. The file may not exist. */
  public Path snapshotFile(final int id, final long instance) {
    return SnapshotDirectory.file(
        runner(id).config().dataDirectory().resolve(SnapshotManager.DIRECTORY), instance);
  }

  /** Returns the settings of a node that joins at {@link #endpoint} of {@code place}. */
  public NodeContext joinContext(final int place, final int seed) {
    return tuned(new NodeContext(), joinSettings(place, place, seed));
  }

  /**
   * Starts or restarts a node that joins at {@link #endpoint} of its id. The cluster must have
   * added that address.
   */
  public SynodNode join(final int id, final int seed, final StateMachine machine) {
    return start(id, tuned(new NodeContext().nodeId(id), joinSettings(id, id, seed)), machine);
  }

  /** Sends a change to whichever node leads, until it has settled or proves to be invalid. */
  public Membership change(final MembershipChange change) {
    return change(NodeInternals.request(change));
  }

  /** Returns a node, or null if it is stopped. */
  public SynodNode node(final int id) {
    return runner(id) == null ? null : NodeInternals.node(runner(id));
  }

  public EchoMachine machine(final int id) {
    return (EchoMachine) machines.get(id);
  }

  StateMachine stateMachine(final int id) {
    return machines.get(id);
  }

  /** Fails if there is no such metric. */
  @Override
  public long metric(final int id, final Metric metric) {
    return metric(id, metric.key());
  }

  public long metric(final int id, final Metric metric, final String labelValue) {
    return metric(id, metric.key(labelValue));
  }

  private long metric(final int id, final String name) {
    final Long value = runner(id).metrics().get(name);
    if (value == null) {
      throw new AssertionError("no metric " + name + " in " + runner(id).metrics().keySet());
    }
    return value;
  }

  @Override
  public String describe() {
    final StringBuilder text = new StringBuilder(super.describe());
    connectedIds().forEach(id -> text.append("\nnode ").append(id).append(runner(id).metrics()));
    return text.toString();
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
          final Map<Integer, StateHash> byId = stateHashes(Arrays.stream(ids).boxed().toList());
          Arrays.stream(ids).forEach(id -> hashes.add(byId.get(id)));
          final long first = hashes.get(0).appliedThrough();
          return hashes.stream().allMatch(hash -> hash.appliedThrough() == first);
        });
    return hashes;
  }

  /** Returns the default address of a node's admin API. */
  public String adminApi(final int id) {
    return Endpoint.parse(endpoint(id)).adminApi().toString();
  }
}
