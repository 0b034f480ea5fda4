package io.synod.server.internal.config;

import static io.synod.server.internal.config.Setting.budget;
import static io.synod.server.internal.config.Setting.choice;
import static io.synod.server.internal.config.Setting.flag;
import static io.synod.server.internal.config.Setting.number;
import static io.synod.server.internal.config.Setting.optionalPath;
import static io.synod.server.internal.config.Setting.powerOfTwo;
import static io.synod.server.internal.config.Setting.text;

import io.synod.api.Durability;
import io.synod.codec.frame.ClientFrame;
import io.synod.net.protocol.ClientName;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.ReplicaSettings;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.statemachine.ReplyCache;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The table of all node settings, in the order of the documentation.
 *
 * <p>To add a setting, declare it here and pass it on in {@code PackageSettings}. Constraints
 * between settings belong in {@link ConfigChecks}. {@code SettingsDocumentsTest} generates {@code
 * ops/node.properties} and {@code engine/docs/reference/settings.md} from this table.
 */
public final class NodeSettings {
  /** The value of http.port that derives it from the node's address. */
  public static final String AUTO = "auto";

  /** The value of http.port that disables the admin API. */
  public static final String OFF = "off";

  /** The file that marks data.dir as used. Its presence makes the bootstrap settings optional. */
  public static final String MANIFEST_FILE_NAME = "manifest";

  /** Aeron limits a message to this fraction of term.length. */
  public static final int MESSAGES_PER_TERM = 8;

  /** Every message without a value fits a datagram of this many bytes. */
  public static final int MIN_MTU = 1_024;

  /** With TLS, this much of mtu is set aside for a datagram's nonce and tag, and for alignment. */
  public static final int ENCRYPTION_OVERHEAD = 32;

  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;
  private static final long HOUR_MS = 3_600_000;
  private static final int MAX_MTU = 65_504;

  private static final List<Setting<?>> TABLE = new ArrayList<>();

  public static final Setting<Long> CLUSTER_ID =
      add(
          number("cluster.id", "", null, 0, Long.MAX_VALUE),
          "Identifies the cluster. Use the same value on all its nodes and clients, and a"
              + " different value for every other cluster. It never changes.");

  public static final Setting<String> APPLICATION_NAME =
      add(
          text("application.name", "name", "", NodeSettings::checkApplicationName),
          "The name of the application. The node refuses data and peers of an application"
              + " with another name. If empty, the simple class name of the state machine is used."
              + " It never changes.");

  public static final Setting<Long> APPLICATION_VERSION =
      add(
          number("application.version", "", 0L, 0, Integer.MAX_VALUE),
          "The application version at which a new cluster starts, or 0 for the state"
              + " machine's maxVersion. It must be the same on every node, including witnesses."
              + " Only the bootstrap uses this; later versions are activated through the log.");

  public static final Setting<Boolean> APPLICATION_STATELESS =
      add(
          flag("application.stateless", false),
          "Declares that an Aeron Cluster service has no state, so that a snapshot without a"
              + " message may replace the log. Otherwise such a snapshot fails.");

  public static final Setting<Boolean> APPLICATION_ROLE_DEPENDENT =
      add(
          flag("application.role.dependent", false),
          "Declares that the messages of an Aeron Cluster service may differ between the nodes, for"
              + " example because they contain the member id, or only the leader sends some. Otherwise a node whose"
              + " messages differ does not lead. Set it on every node.");

  public static final Setting<Long> NODE_ID =
      add(
          number("node.id", "", null, 1, 0xFFFF),
          "This node's id in members. A node that joins gets its id from the cluster.");

  public static final Setting<String> MEMBERS =
      add(
          text(
              "members",
              "comma-separated list of id=host:port or id=host:port/role",
              null,
              NodeSettings::checkNotBlank),
          "The nodes of a new cluster. Use the same value on every node. After the bootstrap"
              + " the members come from the log, and this is only a list of nodes to ask for them."
              + " The role is server (the default), witness (votes but has no state machine),"
              + " observer (has a state machine but neither votes nor leads) or proposer (has a"
              + " state machine and may lead, but does not vote). Each member needs two ports:"
              + " port for replication (UDP) and for clients and members (TCP), and port + 1 for the"
              + " admin API (TCP).");

  public static final Setting<String> JOIN =
      add(
          text(
              "join",
              "comma-separated list of host:port",
              "",
              value -> checkList(value, ClusterMember::parseEndpoints)),
          "The addresses of members of the cluster that this node joins. The node waits until"
              + " synod members add or replace has listed its address. It then needs none of"
              + " cluster.id, node.id and members, and it restarts even if these nodes are gone.");

  public static final Setting<String> ADDRESS =
      add(
          text("address", "host:port", "", value -> checkList(value, ClusterMember::parseEndpoint)),
          "This node's advertised host and first port. Set it to join a cluster, and after"
              + " synod members move. If empty, the node uses the address under which the cluster"
              + " lists it.");

  public static final Setting<String> ADDRESS_OVERRIDES =
      add(
          text(
              "address.overrides",
              "comma-separated list of id=host:port",
              "",
              value -> checkList(value, ClusterMember::parseOverrides)),
          "The addresses that this node uses instead of those under which the cluster lists"
              + " its members. Set it on every node if all of them move at once, and remove it after"
              + " synod members move has recorded the new addresses.");

  public static final Setting<String> BIND_ADDRESS =
      add(
          text("bind.address", "host or host:port", "", BindAddress::problemOf),
          "The local address of all listening sockets, if it differs from this node's address"
              + " in members. Give a port if ports are mapped. If empty, the node listens on its"
              + " address in members, or on all interfaces if peers could not reach it there.");

  public static final Setting<Long> QUORUM_PHASE1 =
      add(
          number("quorum.phase1", "acceptors", 0L, 0, 32),
          "The number of promises that elect a leader, or 0 for a majority. The two quorums"
              + " together must exceed the number of voting members.");

  public static final Setting<Long> QUORUM_PHASE2 =
      add(
          number("quorum.phase2", "acceptors", 0L, 0, 32),
          "The number of votes that choose a value, or 0 for a majority.");

  public static final Setting<String> DATA_DIR =
      add(
          text("data.dir", "path", null, NodeSettings::checkDataDirectory),
          "The directory of this node's journal and snapshots. Nodes must not share it.");

  public static final Setting<Boolean> BOOTSTRAP =
      add(
          flag("bootstrap", false),
          "Set this only for the first start of a new cluster. It allows the node to vote"
              + " with an empty data directory.");

  public static final Setting<Long> FORMAT_VERSION =
      add(
          number("format.version", "", 0L, 0, 0xFFFF),
          "The format version at which a new cluster starts, or 0 for the highest of this"
              + " build. State an older one to keep the option of a rollback to an older build. Only"
              + " the bootstrap uses this; later versions are activated through the log.");

  public static final Setting<Durability> DURABILITY =
      add(
          choice("durability", Durability.DURABLE),
          "When a vote is acknowledged: after fsync (durable), or after it is written to the page"
              + " cache (replicated). Bootstrap every node with the same value, and change it"
              + " later with synod settings set. A node runs at its cluster's level if this is not"
              + " set or is weaker. To raise the level, first restart each node with it.");

  public static final Setting<Profile> PROFILE =
      add(
          choice("profile", Profile.DEFAULT),
          "With small, a node fits a container with 256 MiB of memory and 64 MiB of /dev/shm,"
              + " at the cost of latency and throughput. A profile changes the defaults of other"
              + " settings. Use the same value on every node.");

  public static final Setting<Long> WINDOW_INSTANCES =
      add(
          powerOfTwo(
              "window.instances", "instances", 1024L, 1, ReplicaSettings.MAX_WINDOW_INSTANCES),
          "The maximum number of instances in flight, that is, proposed but not yet chosen.");

  public static final Setting<Long> MAX_COMMAND_LENGTH =
      add(
          number("max.command.length", "bytes", 64 * KIB, 1, ClientFrame.MAX_PAYLOAD_LENGTH),
          "The maximum length of a command or query. Bootstrap every node with the same"
              + " value, and change it later with synod settings set. After the bootstrap this"
              + " setting only sizes the node's buffers, which always hold the highest limit that"
              + " the cluster has had. To raise the limit, first restart each node with it.");

  public static final Setting<Long> ELECTION_TIMEOUT_MS =
      add(
          number("election.timeout.ms", "milliseconds", 200L, 10, HOUR_MS),
          "The minimum time without a message from the leader before a node starts an"
              + " election. The leader sends a heartbeat every 25 ms (50 ms with profile=small), and"
              + " at least four in this time.");

  public static final Setting<Long> CALLBACK_TIMEOUT_MS =
      add(
          number("callback.timeout.ms", "milliseconds", 5_000L, 10, HOUR_MS),
          "For how long one command, timer or query may run without causing an election. After"
              + " that, the node counts as hung: it falls silent and logs its stack trace.");

  public static final Setting<Boolean> CRASH_HINTS =
      add(
          flag("crash.hints", true),
          "If the leader's process dies, its kernel closes the control connections of the followers,"
              + " which then do not wait for election.timeout.ms.");

  public static final Setting<String> PREFERRED_LEADERS =
      add(
          text(
              "preferred.leaders",
              "comma-separated list of node ids",
              "",
              NodeSettings::checkNodeIds),
          "The servers that should lead, the most preferred first. A leader transfers"
              + " leadership to a more preferred server that has been healthy for a few seconds, and"
              + " to the first healthy one when it shuts down. If empty, no server is preferred.");

  public static final Setting<Long> LEASE_MS =
      add(
          number("lease.ms", "milliseconds", 0L, 0, HOUR_MS),
          "The duration of the leader lease, or 0 for no leases. After acknowledging a"
              + " heartbeat, a node elects no other leader for this long, so the leader can serve"
              + " lease reads without a round trip. It must not exceed election.timeout.ms."
              + " Bootstrap every node with the same value, and change it later with synod settings"
              + " set.");

  public static final Setting<Long> LEASE_DRIFT_PERCENT =
      add(
          number("lease.drift.percent", "percent", 1L, 0, LeaseSettings.MAX_DRIFT_PERCENT),
          "How much faster or slower any node's monotonic clock may run. If a clock drifts"
              + " more, lease reads may be stale. Bootstrap every node with the same value, and"
              + " change it later with synod settings set.");

  public static final Setting<Long> MAX_CLOCK_SKEW_MS =
      add(
          number("max.clock.skew.ms", "milliseconds", 500L, 10, HOUR_MS),
          "How far this node's wall clock may differ from the majority's. A clock that"
              + " differs more is reported and is not used for cluster time.");

  public static final Setting<IdleStrategyType> IDLE_STRATEGY =
      add(
          choice("idle.strategy", IdleStrategyType.AUTO),
          "How the node's thread waits for work. With auto, it spins while it has a core to"
              + " itself, and yields otherwise. Use busy-spin only on a dedicated core, and back-off"
              + " to save CPU time at the cost of latency. With sleep, an idle node uses even less,"
              + " but its next commit takes tens of milliseconds.");

  public static final Setting<Long> CPU =
      add(
          number("cpu", "", -1L, -1, 4095),
          "The core to which the node's thread is pinned, or -1 for none.");

  public static final Setting<WarmUpMode> WARM_UP =
      add(
          choice("warm.up", WarmUpMode.OFF),
          "Whether the node runs a temporary cluster before it starts, so that its first"
              + " commits are as fast as later ones. We recommend auto for production: a start then"
              + " takes up to warm.up.timeout.ms longer, unless the cluster has no quorum without"
              + " this node. With always, it warms up even then. An embedded node needs synod-warmup.");

  public static final Setting<Long> WARM_UP_TIMEOUT_MS =
      add(
          number("warm.up.timeout.ms", "milliseconds", 60_000L, 1, HOUR_MS / 2),
          "The maximum duration of the warm-up. It ends earlier if the JIT compiler is idle.");

  public static final Setting<DriverMode> DRIVER_MODE =
      add(
          choice("driver.mode", DriverMode.INVOKER),
          "Where Aeron's media driver runs: on the node's thread (invoker), on three threads"
              + " of its own (dedicated), or in another process (external).");

  public static final Setting<Boolean> NETWORK_ENCRYPTED =
      add(
          flag("network.encrypted", false),
          "States that the network between the members is encrypted and admits nobody else, as with"
              + " WireGuard. The members then do not encrypt their datagrams although they use TLS."
              + " TLS with driver.mode=external requires this. Use the same value on every node.");
  public static final Setting<Boolean> DRIVER_TUNING =
      add(
          flag("driver.tuning", true),
          "Tunes the embedded media driver for low latency. If false, the driver runs Aeron's"
              + " stock duty cycle. Datagrams are validated either way.");

  public static final Setting<String> AERON_DIR =
      add(
          optionalPath("aeron.dir"),
          "The directory of the media driver. If empty, the node creates a private one in"
              + " shared memory. It is required with driver.mode=external.");

  public static final Setting<Long> MTU =
      add(
          number("mtu", "bytes", 1408L, MIN_MTU, MAX_MTU)
              .mustBe("a multiple of 32, such as 1408 or 8192", mtu -> mtu % 32 == 0),
          "The maximum length of a datagram without its IP and UDP headers, but with the 28 bytes"
              + " that TLS adds. The default fits"
              + " most networks. Use 8192 on loopback and with jumbo frames.");

  public static final Setting<Long> TERM_LENGTH =
      add(
          powerOfTwo("term.length", "bytes", 16 * MIB, 64 * KIB, 1024 * MIB),
          "The length of an Aeron term buffer between nodes. It must be more than 8 times"
              + " max.command.length. It also limits the total length of the values in flight.");

  public static final Setting<Long> SEGMENT_LENGTH =
      add(
          number("segment.length", "bytes", 256 * MIB, 64 * KIB, 1024 * MIB),
          "The length of a journal segment file. The default is lowered to fit a small volume.");

  public static final Setting<Long> DISK_RESERVE_BYTES =
      add(
          budget("disk.reserve.bytes", 256 * MIB, 64 * KIB),
          "The disk space that the node leaves free. If the next journal segment does not"
              + " fit, the node stops voting until space is available. The default is lowered to fit"
              + " a small volume.");

  public static final Setting<Long> JOURNAL_MAX_BYTES =
      add(
          number("journal.max.bytes", "bytes", 0L, 0, Long.MAX_VALUE),
          "The maximum total length of the journal. At this limit the node stops voting until"
              + " a snapshot allows it to compact the log. If 0, the limit is the length whose index"
              + " fits the heap.");

  public static final Setting<Long> SNAPSHOT_INTERVAL_BYTES =
      add(
          budget("snapshot.interval.bytes", 1024 * MIB, 64 * KIB),
          "The growth of the log that triggers a snapshot, or 0 for no such trigger. Nodes"
              + " with the same value stagger their snapshots. A rolling restart changes it safely."
              + " The default is lowered to fit a small volume, and a node that is short of space"
              + " takes its snapshots earlier."
              + " For an Aeron Cluster service the default is 0, in every profile.");

  public static final Setting<Long> SNAPSHOT_INTERVAL_MS =
      add(
          number("snapshot.interval.ms", "milliseconds", 0L, 0, 366L * 24 * 3600 * 1000),
          "The elapsed cluster time that triggers a snapshot, or 0 for no such trigger.");

  public static final Setting<String> HISTORY_MAX_BYTES =
      add(
          Setting.text(
              "history.max.bytes",
              "bytes, 0 or at least " + HistoryBudget.MIN_BYTES + ", or auto",
              HistoryBudget.AUTO,
              HistoryBudget::check),
          "The disk space for older snapshots and log, from which corrected code can rebuild the"
              + " state and a lagging member can catch up. They yield if anything else needs the"
              + " space. The two newest snapshots and their log do not count. If 0, the node keeps"
              + " only the newest snapshot. The default is a quarter of the file system, but at"
              + " most 256 MiB on tmpfs.");

  public static final Setting<Long> ARCHIVE_MAX_LAG_MS =
      add(
          number("archive.max.lag.ms", "milliseconds", 60_000L, 0, 366L * 24 * 3600 * 1000),
          "The node warns if a value stays unarchived for longer than this. It does so after an"
              + " archiver has reported once. With 0, it forgets the archiver at each start and never warns about the lag.");

  public static final Setting<Long> STATE_HASH_INTERVAL_MS =
      add(
          number("state.hash.interval.ms", "milliseconds", 1_000L, 0, HOUR_MS),
          "The time from a change of the state until the nodes compare their hashes and record them in"
              + " the log. A node that differs from its peers or from a recorded hash stops. The shortest"
              + " interval of any node applies. If it is 0 on every node, no hashes are recorded.");

  public static final Setting<Boolean> TLS_REQUIRED =
      add(
          flag("tls.required", true),
          "Whether a node without TLS refuses to listen on any address but loopback. If false,"
              + " every host that reaches its ports can pose as any client or member, and can read"
              + " all data.");

  public static final Setting<String> TLS_CERTIFICATE_FILE =
      add(
          optionalPath("tls.certificate.file"),
          "The PEM file with this member's certificate, followed by those of intermediate"
              + " authorities. If it is set, every connection needs mutual TLS, and the datagrams"
              + " between members are encrypted. If empty, nothing is authenticated or encrypted."
              + " Set it on all nodes or on none. The three TLS files are reloaded when they change.");

  public static final Setting<String> TLS_KEY_FILE =
      add(
          optionalPath("tls.key.file"),
          "The PEM file with the private key of tls.certificate.file, without a passphrase."
              + " Only its owner may have access to the file.");

  public static final Setting<String> TLS_CA_FILE =
      add(
          optionalPath("tls.ca.file"),
          "The PEM file with the authorities whose certificates this node accepts.");

  public static final Setting<Long> SESSION_LIMIT =
      add(
          number("session.limit", "sessions", 1024L, 1, 1 << 16),
          "The maximum number of client sessions. The same number of read-only clients may"
              + " connect in addition.");

  public static final Setting<Long> SESSION_LIMIT_PER_PRINCIPAL =
      add(
          number("session.limit.per.principal", "sessions", 0L, 0, 1 << 16),
          "The maximum number of sessions of one principal, or 0 for no such limit. It keeps"
              + " one authenticated client from using up session.limit, and also bounds its"
              + " connections to each node. The leader's value applies to new sessions.");

  public static final Setting<Long> REQUEST_RATE_LIMIT =
      add(
          number("request.rate.limit", "requests per second", 0L, 0, 1_000_000_000),
          "The rate of commands and queries that this node accepts from all clients together, or 0"
              + " for no limit. Requests beyond it are not rejected: they wait, and their clients see back pressure.");

  public static final Setting<Long> REQUEST_RATE_LIMIT_PER_PRINCIPAL =
      add(
          number("request.rate.limit.per.principal", "requests per second", 0L, 0, 1_000_000_000),
          "Like request.rate.limit, but for all connections of one principal together.");

  public static final Setting<Long> SESSION_TIMEOUT_MS =
      add(
          number("session.timeout.ms", "milliseconds", 10_000L, 100, HOUR_MS),
          "The time without a message from a client after which its session expires, to within"
              + " 0.3 s. A client that does not read its replies for a quarter of this time is evicted.");

  public static final Setting<Long> REPLY_CACHE_BYTES =
      add(
          number(
              "reply.cache.bytes",
              "bytes",
              ReplyCache.DEFAULT_LIMIT,
              ReplyCache.MIN_LIMIT,
              ReplyCache.MAX_LIMIT),
          "The limit on the cached, unacknowledged replies of all sessions together, in"
              + " direct memory. Above it, the sessions that hold the most lose their oldest"
              + " replies. Use the same value on every node. A rolling restart changes it safely,"
              + " because the leader writes its value to the log when it next opens a session.");

  public static final Setting<Long> REPLY_BUFFER_LENGTH =
      add(
          powerOfTwo("reply.buffer.length", "bytes", MIB, 4 * KIB, 1 << 29),
          "The length of each client's queue of replies and pushes. Longer bursts wait in direct memory"
              + " that all clients share, of 64 times this length. If that runs out, the client"
              + " that is furthest behind is disconnected.");

  public static final Setting<String> HTTP_PORT =
      add(
          text("http.port", "port, auto or off", AUTO, NodeSettings::checkHttpPort),
          "The TCP port of the admin API. With auto it is the node's port plus 1.");

  public static final Setting<String> ADMIN_BIND_ADDRESS =
      add(
          text("admin.bind.address", "host", "", NodeSettings::checkAdminBindAddress),
          "The only local address on which the admin API, the metrics and the console are"
              + " served, at http.port. The address of bind.address then serves only the probes."
              + " If empty, it serves everything.");

  public static final Setting<String> ADMIN_TOKEN_FILE =
      add(
          optionalPath("admin.token.file"),
          "The private file with a token that allows all admin requests. With TLS, operators use"
              + " their certificates, and only the console's buttons need this. Without TLS and"
              + " this token, requests that change something are served on loopback only.");

  public static final Setting<String> ADMIN_READ_TOKEN_FILE =
      add(
          optionalPath("admin.read.token.file"),
          "The private file with a token that allows only reading the status and the metrics, for"
              + " Prometheus and the console. Without TLS and this token, anybody may read.");

  public static final Setting<String> FEED_MAX_BYTES =
      add(
          text(
              "feed.max.bytes",
              "bytes, 0 or at least " + FeedBudget.MIN_BYTES + ", or auto",
              FeedBudget.AUTO,
              FeedBudget::check),
          "The maximum total length of the published events that this node keeps in"
              + " data.dir/feed, for subscribers and for processes that tail its Chronicle Queue. The"
              + " oldest events yield to new ones. With auto, they take up to a sixteenth of the file"
              + " system, but at most 1 GiB, or 64 MiB on tmpfs, and the feed opens at its first use."
              + " If 0, the node has no event feed and discards the events.");

  public static final Setting<String> FEED_READERS =
      add(
          text(
              "feed.readers",
              "comma-separated list of principals, or *",
              "",
              NodeSettings::checkPrincipals),
          "The clients that may read every event of the feed, or * for all clients. Operators"
              + " need not be listed. If the application has an event filter, every client may"
              + " subscribe, and the filter decides what it reads. Use the same value on every node.");

  public static final Setting<Long> FEED_CONNECTION_LIMIT =
      add(
          number("feed.connection.limit", "connections", 1024L, 8, 1 << 16),
          "The maximum number of connections to this node's event feed. A subscriber uses up to"
              + " three. At the limit, the principal with the most connections loses one.");

  private NodeSettings() {}

  public static List<Setting<?>> all() {
    return List.copyOf(TABLE);
  }

  private static <T> Setting<T> add(final Setting<T> row, final String help) {
    final Setting<T> setting = row.withHelp(help);
    TABLE.add(setting);
    return setting;
  }

  private static String checkList(final String value, final Consumer<String> parser) {
    try {
      if (!value.isEmpty()) {
        parser.accept(value);
      }
      return null;
    } catch (final IllegalArgumentException e) {
      return "is not valid: " + e.getMessage();
    }
  }

  private static String checkNotBlank(final String value) {
    return value.isBlank() ? "must not be empty" : null;
  }

  private static String checkDataDirectory(final String path) {
    return path.isBlank() ? checkNotBlank(path) : PathSyntax.check(path);
  }

  private static String checkApplicationName(final String name) {
    return name.matches("[A-Za-z0-9._$-]{0,128}")
        ? null
        : "must be at most 128 ASCII letters, digits and the characters . _ - $";
  }

  private static String checkNodeIds(final String value) {
    return value.matches("|\\s*\\d{1,5}\\s*(,\\s*\\d{1,5}\\s*)*")
        ? null
        : "must be a comma-separated list of node ids";
  }

  private static String checkPrincipals(final String value) {
    final String name = ClientName.REGEX;
    return value.matches("\\s*(|\\*|" + name + "(\\s*,\\s*" + name + ")*)\\s*")
        ? null
        : "must be * or the names of clients, separated by commas, such as audit,kafka";
  }

  private static String checkAdminBindAddress(final String value) {
    final boolean hasPort = value.contains(":") && !value.endsWith("]");
    return hasPort
        ? "must be a host without a port, with an IPv6 address in brackets; the port is http.port"
        : BindAddress.problemOf(value);
  }

  private static String checkHttpPort(final String value) {
    if (value.equals(AUTO) || value.equals(OFF)) {
      return null;
    }
    try {
      final int port = Integer.parseInt(value);
      return port >= 1 && port <= 0xFFFF ? null : "must be from 1 to 65535";
    } catch (final NumberFormatException e) {
      return "must be a port, auto or off";
    }
  }
}
