package io.synod.server.internal.host;

import io.synod.api.Durability;
import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.client.internal.driver.HostLimits;
import io.synod.client.internal.driver.OwnedDirectory;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Profile;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.group.TransferCoordinator;
import io.synod.server.internal.journal.Journal;
import io.synod.server.internal.runtime.NodeLogger;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/**
 * The temporary cluster of a warm-up: three nodes on loopback, which all run on the caller's
 * thread. They use the production classes, including Aeron and the journal, because the JIT
 * compiler would discard code that was compiled for substitutes. They share no file, port, key or
 * log with the real node.
 */
final class WarmUpCluster implements AutoCloseable {
  static final int NODES = 3;
  private static final int PORTS_PER_NODE = NODES + 2;
  private static final int PORT_ATTEMPTS = 32;
  private static final int MAX_PORT = 0xFFFF;
  private static final String HOST = "127.0.0.1";
  private static final long MIB = 1 << 20;

  /** The space for the journals and the media drivers, with a margin. */
  private static final long BASE_BYTES = 128 * MIB;

  /** Six streams have three terms at each end, and a segment is at least as long as a term. */
  private static final int TERM_COUNT = 64;

  /** Short, because every round waits for an election. */
  private static final long ELECTION_TIMEOUT_MS = 100;

  /** The settings that select the code of a commit or a failover. */
  private static final List<Setting<?>> INHERITED =
      List.of(
          NodeSettings.MTU,
          NodeSettings.WINDOW_INSTANCES,
          NodeSettings.WINDOW_BYTES,
          NodeSettings.MAX_COMMAND_LENGTH,
          NodeSettings.DRIVER_TUNING,
          NodeSettings.CRASH_HINTS,
          NodeSettings.LATENCY_TRACING);

  private final NodeConfig model;
  private final Supplier<StateMachine> machines;
  private final SecureRandom random = new SecureRandom();
  private final long clusterId = random.nextLong() >>> 1;
  private final int firstPort = findPorts();
  private final long termLength;
  private final long neededBytes;
  private final OwnedDirectory directory;
  private final NodeLogger log;

  /** Indexed by the node's id less one. The entry of a stopped node is null. */
  private final NodeAgent[] nodes = new NodeAgent[NODES];

  /**
   * Creates a cluster whose nodes are not started yet.
   *
   * @param model the settings of the real node.
   */
  WarmUpCluster(final NodeConfig model, final Supplier<StateMachine> machines) {
    this.model = model;
    this.machines = machines;
    termLength = Math.max(MIB, BitUtil.findNextPositivePowerOfTwo(9L * model.maxValueLength()));
    neededBytes = BASE_BYTES + TERM_COUNT * termLength;
    directory = OwnedDirectory.unique(HostLimits.parentWithSpace(neededBytes), "warm-up");
    log = NodeLogger.silent();
  }

  /** Bootstraps the cluster. */
  void start() throws IOException {
    // A write to a mapped file on a full file system would crash the JVM.
    if (HostLimits.usableBytes(directory.path()) < neededBytes) {
      throw new IOException(
          "it needs " + neededBytes / MIB + " MiB in /dev/shm or in the temporary directory");
    }
    OwnedDirectory.make(directory.path());
    if (model.keys() != null) {
      final byte[] key = new byte[MessageKeys.MIN_LENGTH];
      random.nextBytes(key);
      Files.writeString(keyFile(), HexFormat.of().formatHex(key));
      Files.setPosixFilePermissions(keyFile(), PosixFilePermissions.fromString("rw-------"));
    }
    for (int index = 0; index < NODES; index++) {
      launch(index, true);
    }
  }

  /** Returns the settings of a client of this cluster. */
  ClientContext clientContext() {
    final ClientContext context =
        new ClientContext()
            .clusterId(clusterId)
            .ingressEndpoints(
                IntStream.range(0, NODES).mapToObj(this::endpoint).toArray(String[]::new))
            .mtuLength(model.mtu())
            .maxCommandLength(model.maxCommandLength())
            .driverTuning(model.driverTuning())
            .keepAliveIntervalMs(ELECTION_TIMEOUT_MS / 2)
            .leaderTimeoutMs(2 * ELECTION_TIMEOUT_MS);
    return model.keys() == null ? context : context.keyFile(keyFile());
  }

  /** Runs one duty cycle of the node with this index, unless it is stopped. */
  void doWork(final int index) {
    if (nodes[index] != null) {
      nodes[index].doWork();
    }
  }

  /** Asks the leader, if there is one, to transfer leadership. */
  @SuppressWarnings("FutureReturnValueIgnored") // A failed transfer only warms up other code.
  void transferLeadership() {
    final int index = leaderIndex();
    if (index >= 0) {
      nodes[index].group().transferLeadership(TransferCoordinator.ANY);
    }
  }

  /** Stops the leader, or any node if none leads, without a transfer. Its peers see a crash. */
  void stopLeader() {
    stop(Math.max(0, leaderIndex()));
  }

  /** Starts the stopped nodes, which recover and catch up. */
  void restart() {
    for (int index = 0; index < NODES; index++) {
      if (nodes[index] == null) {
        launch(index, false);
      }
    }
  }

  /** Stops the nodes and deletes their files. */
  @Override
  public void close() {
    CloseHelper.closeAll(() -> stop(0), () -> stop(1), () -> stop(2), log, directory);
  }

  private int leaderIndex() {
    return IntStream.range(0, NODES)
        .filter(index -> nodes[index] != null && nodes[index].group().replica().isLeader())
        .findFirst()
        .orElse(-1);
  }

  private void stop(final int index) {
    final NodeAgent node = nodes[index];
    nodes[index] = null;
    if (node != null) {
      node.onClose();
    }
  }

  private void launch(final int index, final boolean isBootstrap) {
    final StateMachine machine = machines.get();
    final NodeConfig config =
        settings(index)
            .set(NodeSettings.BOOTSTRAP, isBootstrap)
            .set(NodeSettings.APPLICATION_VERSION, machine.maxVersion())
            .build();
    final NodeAgent node = new NodeAgent(config, machine, Journal::new, log, () -> {});
    node.onStart();
    nodes[index] = node;
  }

  /**
   * Small files and intervals make every round roll segments, take snapshots and compare hashes.
   */
  private NodeConfig.Builder settings(final int index) {
    final NodeConfig.Builder builder = NodeConfig.builder();
    INHERITED.forEach(setting -> inherit(builder, setting));
    final int maxReplyLength = Math.max(model.maxReplyLength(), EchoWorkload.MAX_LENGTH);
    return builder
        .set(NodeSettings.PROFILE, Profile.SMALL)
        .set(NodeSettings.CLUSTER_ID, clusterId)
        .set(NodeSettings.APPLICATION_NAME, "warm-up")
        .set(NodeSettings.NODE_ID, index + 1)
        .set(
            NodeSettings.MEMBERS,
            IntStream.range(0, NODES)
                .mapToObj(each -> (each + 1) + "=" + endpoint(each))
                .collect(Collectors.joining(",")))
        .set(NodeSettings.DATA_DIR, directory.path().resolve("data-" + index).toString())
        .set(NodeSettings.AERON_DIR, directory.path().resolve("aeron-" + index).toString())
        .set(NodeSettings.KEY_FILE, model.keys() == null ? "" : keyFile().toString())
        .set(NodeSettings.HTTP_PORT, NodeSettings.OFF)
        .set(
            NodeSettings.DURABILITY,
            model.durability() == Durability.DURABLE ? Durability.DURABLE : Durability.REPLICATED)
        // With driver threads, every message would wait for one of them to wake up.
        .set(NodeSettings.DRIVER_MODE, DriverMode.INVOKER)
        .set(NodeSettings.IDLE_STRATEGY.name(), "back-off")
        .set(NodeSettings.ELECTION_TIMEOUT_MS, ELECTION_TIMEOUT_MS)
        .set(NodeSettings.HEARTBEAT_INTERVAL_MS, ELECTION_TIMEOUT_MS / 5)
        .set(NodeSettings.LEASE_MS, Math.min(model.leaseMs(), ELECTION_TIMEOUT_MS))
        .set(NodeSettings.MAX_REPLY_LENGTH, maxReplyLength)
        .set(
            NodeSettings.REPLY_BUFFER_LENGTH,
            BitUtil.findNextPositivePowerOfTwo(4L * maxReplyLength))
        .set(NodeSettings.TERM_LENGTH, termLength)
        .set(NodeSettings.SEGMENT_LENGTH, Math.max(4 * MIB, termLength))
        .set(NodeSettings.SNAPSHOT_INTERVAL_BYTES, 8 * MIB)
        .set(NodeSettings.SNAPSHOT_RETAIN_COUNT, 1)
        .set(NodeSettings.STATE_HASH_INTERVAL, 4_096)
        .set(NodeSettings.SESSION_TIMEOUT_MS, model.warmUpTimeoutMs() + 60_000);
  }

  private <T> void inherit(final NodeConfig.Builder builder, final Setting<T> setting) {
    builder.set(setting, model.get(setting));
  }

  private Path keyFile() {
    return directory.path().resolve("key");
  }

  private String endpoint(final int index) {
    return HOST + ":" + (firstPort + index * PORTS_PER_NODE);
  }

  /** Searches among the ephemeral ports, because another node on this host may need any other. */
  private static int findPorts() {
    IOException failure = null;
    for (int attempt = 0; attempt < PORT_ATTEMPTS; attempt++) {
      try {
        final int first = Math.min(bind(0), MAX_PORT - NODES * PORTS_PER_NODE);
        for (int i = 0; i < NODES * PORTS_PER_NODE; i++) {
          bind(first + i);
        }
        return first;
      } catch (final IOException e) {
        failure = e;
      }
    }
    throw new IllegalStateException("no UDP ports are free on " + HOST + ": " + failure, failure);
  }

  private static int bind(final int port) throws IOException {
    try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getAllByName(HOST)[0])) {
      return socket.getLocalPort();
    }
  }
}
