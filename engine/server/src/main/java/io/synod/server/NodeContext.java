package io.synod.server;

import io.synod.api.Authoriser;
import io.synod.api.Durability;
import io.synod.api.EventFilter;
import io.synod.api.Throttle;
import io.synod.api.WarmUpWorkload;
import io.synod.net.tls.TlsContext;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.runtime.NodeLibraries;
import io.synod.server.internal.storage.journal.RequiredJvmFlags;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.EpochNanoClock;

/**
 * The settings of a node.
 *
 * <pre>{@code
 * NodeContext context = new NodeContext()
 *     .clusterId(1)
 *     .nodeId(1)
 *     .members("1=host-a:9000,2=host-b:9000,3=host-c:9000")
 *     .dataDirectory(Path.of("/var/lib/synod"))
 *     .set("lease.ms", 100);
 * }</pre>
 *
 * <p>The first four settings are required, except that a node that joins a running cluster replaces
 * the first three with {@link #join} and {@link #address}. Common settings have a method of their
 * own, and {@link #set(String, String)} sets any setting by name. The page {@code
 * engine/docs/reference/settings.md} gives the unit, bounds and default of each.
 *
 * <p>Setters do not validate. {@link #conclude()}, which {@link SynodNode} calls, reports all
 * problems in one exception. After it has succeeded, every setter throws {@link
 * IllegalStateException}. This class is not thread-safe.
 */
public final class NodeContext {
  private final NodeConfig.Builder builder;
  private NodeConfig config;

  /**
   * Creates a context with the default settings.
   *
   * @throws IllegalStateException if the JVM lacks flags that a node needs, or has libraries that
   *     are too old; the message lists them.
   */
  public NodeContext() {
    NodeLibraries.check();
    RequiredJvmFlags.check();
    builder = NodeConfig.builder();
  }

  /**
   * Reads a UTF-8 file with one {@code name=value} per line. Lines that start with # are comments.
   * A relative path in a setting whose name ends in {@code .file} starts at the directory of this
   * file. Setters override the file, and {@link #conclude()} reports invalid lines.
   *
   * @throws IllegalArgumentException if the file cannot be read.
   */
  public static NodeContext load(final Path file) {
    final NodeContext context = new NodeContext();
    context.builder.load(file);
    return context;
  }

  /**
   * Sets the settings that environment variables give, such as {@code SYNOD_DATA_DIR} for {@code
   * data.dir}. An embedded node ignores these variables unless this method is called. They replace
   * earlier values, and later setters replace them. Empty variables are ignored, and {@link
   * #conclude()} reports unknown ones that start with {@code SYNOD_}.
   *
   * @param variables usually {@link System#getenv()}.
   */
  public NodeContext environment(final Map<String, String> variables) {
    builder().environment(variables);
    return this;
  }

  /**
   * Sets any setting by its name, with the value as it would be written in a settings file, such as
   * {@code 256MiB} or {@code 200ms}.
   */
  public NodeContext set(final String name, final String value) {
    builder().set(name, value);
    return this;
  }

  /** Sets any numeric setting by its name. */
  public NodeContext set(final String name, final long value) {
    return set(name, Long.toString(value));
  }

  /**
   * Returns a setting as text.
   *
   * @return the value that was set, or else the default, or null if there is neither.
   */
  public String get(final String name) {
    return builder.get(name);
  }

  /**
   * Sets {@code cluster.id}, a non-negative number that all nodes and clients of this cluster
   * share.
   */
  public NodeContext clusterId(final long value) {
    return with(NodeSettings.CLUSTER_ID, value);
  }

  /**
   * Sets {@code application.name}, which data directories, snapshots and peers record. A node
   * refuses data and peers with another name. The default is the simple class name of the state
   * machine, so set the name if that class may be renamed or wrapped.
   *
   * @param value 1 to 128 ASCII letters, digits and the characters {@code . _ - $}.
   */
  public NodeContext applicationName(final String value) {
    return with(NodeSettings.APPLICATION_NAME, value);
  }

  /** Sets {@code node.id}, this node's id in {@link #members}, from 1 to 65535. */
  public NodeContext nodeId(final int value) {
    return with(NodeSettings.NODE_ID, value);
  }

  /**
   * Returns {@code node.id}.
   *
   * @throws NumberFormatException if it is not set to a number.
   */
  public int nodeId() {
    return Integer.parseInt(get(NodeSettings.NODE_ID.name()));
  }

  /**
   * Sets {@code members}, the nodes of a new cluster, which must be the same on every node. After
   * the bootstrap it is only a list of nodes to ask for the current members. Each of n members uses
   * n + 2 consecutive ports.
   *
   * @param value a comma-separated list such as {@code 1=a:9000,2=b:9000,3=c:9000/witness}. The
   *     roles are server (the default), witness, observer and proposer.
   */
  public NodeContext members(final String value) {
    return with(NodeSettings.MEMBERS, value);
  }

  /**
   * Sets {@code join}, which makes this node join a running cluster. It then needs an {@link
   * #address}, but no cluster id, node id or members. The same settings work for every restart.
   *
   * @param seeds the addresses of some members, such as {@code a:9000,b:9000}.
   */
  public NodeContext join(final String seeds) {
    return with(NodeSettings.JOIN, seeds);
  }

  /**
   * Sets {@code address}, this node's advertised {@code host:port}. A node needs it to {@link
   * #join}, and for its first start after it was moved.
   */
  public NodeContext address(final String value) {
    return with(NodeSettings.ADDRESS, value);
  }

  /** Sets {@code data.dir}, the directory of this node's journal and snapshots. */
  public NodeContext dataDirectory(final Path value) {
    return with(NodeSettings.DATA_DIR, value.toString());
  }

  /** Returns {@code data.dir}, or null if it is not set. */
  public Path dataDirectory() {
    final String path = get(NodeSettings.DATA_DIR.name());
    return path == null ? null : Path.of(path);
  }

  /**
   * Sets {@code bootstrap}. Pass true only for the first start of a new cluster. Without it, a
   * voting member refuses an empty data directory, because it may have lost its votes.
   */
  public NodeContext bootstrap(final boolean value) {
    return with(NodeSettings.BOOTSTRAP, value);
  }

  /**
   * Sets {@code durability}, the level at which this node stores its votes. The node uses the level
   * on which its cluster has agreed if that is stronger.
   */
  public NodeContext durability(final Durability value) {
    return with(NodeSettings.DURABILITY, value);
  }

  /**
   * Sets {@code max.command.length} in bytes: the limit of a new cluster, and afterwards the
   * capacity of this node's buffers. {@link MembershipChange#set} changes the limit.
   */
  public NodeContext maxCommandLength(final int value) {
    return with(NodeSettings.MAX_COMMAND_LENGTH, value);
  }

  /**
   * Sets {@code election.timeout.ms}, the minimum time without a message from the leader before
   * this node starts an election.
   */
  public NodeContext electionTimeoutMs(final long value) {
    return with(NodeSettings.ELECTION_TIMEOUT_MS, value);
  }

  /**
   * Sets {@code session.timeout.ms}, the time without a message from a client after which its
   * session expires.
   */
  public NodeContext sessionTimeoutMs(final long value) {
    return with(NodeSettings.SESSION_TIMEOUT_MS, value);
  }

  /**
   * Sets {@code snapshot.interval.bytes}, the growth of the log that triggers a snapshot, or 0 for
   * no such trigger.
   */
  public NodeContext snapshotIntervalBytes(final long value) {
    return with(NodeSettings.SNAPSHOT_INTERVAL_BYTES, value);
  }

  /**
   * Sets {@code feed.max.bytes}, the disk space for published events: at least 16 MiB, or 0 for no
   * event feed. The default is a share of the file system, of at most 1 GiB.
   */
  public NodeContext feedMaxBytes(final long value) {
    return with(NodeSettings.FEED_MAX_BYTES, value);
  }

  /**
   * Sets {@code feed.readers}, the clients that may read the event feed if there is no {@linkplain
   * #eventFilter filter}. By default only operators may. The name {@code *} stands for all clients.
   */
  public NodeContext feedReaders(final String... principals) {
    return with(NodeSettings.FEED_READERS, String.join(",", principals));
  }

  /** Sets {@code idle.strategy}, which determines how the node's thread waits for work. */
  public NodeContext idleStrategy(final IdleStrategyType value) {
    return with(NodeSettings.IDLE_STRATEGY, value);
  }

  /**
   * Includes a state machine in the warm-up, which otherwise runs only the engine's code. The node
   * warms up only if the setting {@code warm.up} is {@code auto} or {@code always}.
   */
  public NodeContext warmUpWorkload(final WarmUpWorkload workload) {
    builder().warmUpWorkload(Objects.requireNonNull(workload, "workload"));
    return this;
  }

  /** Sets {@code driver.mode}, which determines where Aeron's media driver runs. */
  public NodeContext driverMode(final DriverMode value) {
    return with(NodeSettings.DRIVER_MODE, value);
  }

  /**
   * Sets {@code aeron.dir}, the media driver's directory. By default the node creates a private one
   * in shared memory.
   */
  public NodeContext aeronDirectory(final Path value) {
    return with(NodeSettings.AERON_DIR, value.toString());
  }

  /**
   * Turns on mutual TLS with a member's directory from {@code synod init} or {@code synod cert
   * issue}. This sets {@code tls.certificate.file}, {@code tls.key.file} and {@code tls.ca.file}.
   * By default nothing is authenticated or encrypted.
   */
  public NodeContext tls(final Path directory) {
    return with(
            NodeSettings.TLS_CERTIFICATE_FILE,
            directory.resolve(TlsContext.CERTIFICATE_FILE).toString())
        .with(NodeSettings.TLS_KEY_FILE, directory.resolve(TlsContext.KEY_FILE).toString())
        .with(NodeSettings.TLS_CA_FILE, directory.resolve(TlsContext.AUTHORITIES_FILE).toString());
  }

  /** Sets the authoriser. By default every admitted client may send every command and query. */
  public NodeContext authoriser(final Authoriser value) {
    builder().authoriser(value);
    return this;
  }

  /** Sets the throttle. By default only the node's settings limit the rate of requests. */
  public NodeContext throttle(final Throttle value) {
    builder().throttle(value);
    return this;
  }

  /**
   * Sets the filter for the event feed, which every client may then subscribe to. Without a filter,
   * only operators and the {@linkplain #feedReaders readers} may, and they read every event.
   */
  public NodeContext eventFilter(final EventFilter value) {
    builder().eventFilter(value);
    return this;
  }

  /**
   * Replaces the host's wall clock as this node's source of cluster time. The node's thread reads
   * the clock, so it must not block.
   */
  public NodeContext wallClock(final EpochNanoClock value) {
    builder().wallClock(value);
    return this;
  }

  /**
   * Validates the settings, reads the TLS and token files that they name, and freezes them. Further
   * calls have no effect.
   *
   * @throws IllegalArgumentException with one line for each problem.
   */
  public NodeContext conclude() {
    if (config == null) {
      config = builder.build();
    }
    return this;
  }

  private NodeContext with(final Setting<?> setting, final Object value) {
    return set(setting.name(), Setting.format(Objects.requireNonNull(value, setting.name())));
  }

  NodeConfig config() {
    return conclude().config;
  }

  NodeConfig.Builder builder() {
    if (config != null) {
      throw new IllegalStateException(
          "the settings cannot be changed after conclude(): create another NodeContext");
    }
    return builder;
  }
}
