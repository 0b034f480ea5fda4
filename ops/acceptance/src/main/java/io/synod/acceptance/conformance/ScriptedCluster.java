package io.synod.acceptance.conformance;

import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes that serve one session and the event feed. Node 1 leads at first.
 *
 * <p>On a busy machine a correct client may replace a connection at any moment. A case therefore
 * does not prescribe an exchange of frames. It changes how the nodes behave on every connection,
 * and checks the outcome.
 */
final class ScriptedCluster {
  static final long ID = 0x1_0000_0007L;
  static final long HISTORY = 0x7000_0000_0000_0005L;
  static final long SESSION_ID = 0x2_0000_0009L;
  static final InetAddress HOST = InetAddress.getLoopbackAddress();

  /** A member. One that is partitioned from the others keeps an old ballot. */
  static final class Node {
    int id;
    String address;
    int leaderId = 1;
    long ballot = 1;
    boolean isDown;

    /** If true, the node never answers a connection, unless another node has forwarded it. */
    boolean hangs;

    LongPredicate lacksEvent = number -> false;
    long lastEvent = Long.MAX_VALUE;

    /** The history of the node's events. */
    long feedHistory = HISTORY;

    /** The last event that the node's history shares with any other. */
    long lastSafeEvent;

    /** If true, the node is of release 0.1, and ignores histories. */
    boolean isOld;
  }

  final CaseRun trial;
  final List<Node> nodes = new ArrayList<>();
  final List<ScriptedConnection> connections = new ArrayList<>();

  /** Returns the bytes that replace a welcome and end the connection, or null. */
  Function<ScriptedConnection, String> welcome = connection -> null;

  /** Returns the frame that answers a {@code Connect} and ends the connection, or null. */
  Function<ScriptedConnection, Frame> rejection = connection -> null;

  /** Gets each frame that a node wants to send. */
  BiConsumer<ScriptedConnection, Frame> output =
      (connection, frame) -> connection.write(frame.encode());

  /** Returns the reply to the command with this sequence, or null for the usual one. */
  LongFunction<Frame> reply = sequence -> null;

  /** The directory of the nodes' certificate, or null for a cluster without TLS. */
  Path certificate;

  /** The history id of the next welcomes. */
  long history = HISTORY;

  TemporaryAuthority authority;

  /**
   * Returns the application protocol that a node takes instead of the usual one, or "" for none.
   */
  UnaryOperator<String> protocol = UnaryOperator.identity();

  /** The name that the client must state. */
  String clientName = "";

  /** The most bytes in a TCP segment or a TLS record, or 0 to coalesce all that is waiting. */
  int split;

  int delayMs;
  int sessionTimeoutMs = 10_000;
  int window = 1024;
  int maxCommandLength = 1 << 16;
  int configuration = 1;
  long ballot = 1;
  long lastEvent;

  // The session.
  final Map<Long, String> commands = new HashMap<>();
  final Map<Long, String> queries = new HashMap<>();
  String identity;
  long epoch;
  long fencedEpoch;
  boolean acceptsPushes;
  long appliedThrough;
  long repliedThrough;
  long confirmedThrough;
  long pushedThrough;
  int admissions;
  boolean isDisconnected;
  private boolean isHolding;

  ScriptedCluster(final CaseRun trial, final int size) throws IOException {
    this.trial = trial;
    while (nodes.size() < size) {
      add();
    }
  }

  Node add() throws IOException {
    final Node node = new Node();
    nodes.add(node);
    node.id = nodes.size();
    node.address = Wire.listen(trial, wire -> new ScriptedConnection(this, node, wire).run());
    return node;
  }

  Node node(final int id) {
    return nodes.get(id - 1);
  }

  /** Returns an address that refuses connections, and that no other case can get. */
  String closedAddress() throws IOException {
    final Socket socket = new Socket();
    trial.resources.add(socket);
    socket.bind(new InetSocketAddress(HOST, 0));
    return HOST.getHostAddress() + ":" + socket.getLocalPort();
  }

  ScriptedCluster withTls() {
    authority = new TemporaryAuthority(trial.newDirectory(), ID);
    certificate = authority.issue(Role.MEMBER, "node.example:7000");
    return this;
  }

  String members(final String role) {
    return nodes.stream()
        .map(node -> node.id + "=" + node.address + role)
        .collect(Collectors.joining(","));
  }

  /** Writes a client directory that names these members. */
  Path directory(final String members) {
    final Path directory =
        authority == null ? trial.newDirectory() : authority.directory(Role.CLIENT, "ann");
    return CaseRun.describe(directory, ID, members, authority != null);
  }

  TestedClient connect(final String... options) {
    return trial.start(
        ("connect " + directory(members("/server")) + " " + String.join(" ", options)).trim());
  }

  TestedClient subscribe(final String arguments) {
    return trial.start("subscribe " + directory(members("")) + " " + arguments);
  }

  /** Returns the token of the session for this generation. */
  String token(final int generation) {
    return "synod1-%016x%s%016x%08x".formatted(ID, identity, SESSION_ID, generation);
  }

  /** Makes every node answer a hello with this status. */
  void refuse(final int version, final int status, final long clusterId) {
    welcome = connection -> Frame.welcome(version, status, connection.node.id, clusterId);
  }

  Stream<ScriptedConnection> open(final Predicate<ScriptedConnection> filter) {
    return List.copyOf(connections).stream()
        .filter(each -> each.wire.isOpen() && filter.test(each));
  }

  /** Elects a node, or none with 0. The nodes that are partitioned do not learn of it. */
  void elect(final int leaderId, final Integer... partitioned) {
    trial.log("node " + leaderId + " is elected");
    ballot++;
    for (final Node node : nodes) {
      if (!List.of(partitioned).contains(node.id)) {
        node.leaderId = leaderId;
        node.ballot = ballot;
        open(each -> each.node == node && each.isMember()).forEach(ScriptedConnection::sendLeader);
      }
    }
  }

  void crash(final Node node) {
    node.isDown = true;
    open(each -> each.node == node).forEach(each -> each.wire.reset());
  }

  boolean isHolding() {
    return isHolding;
  }

  /** Holds back the replies to commands and queries, or sends those that were held back. */
  void hold(final boolean holds) {
    isHolding = holds;
    open(each -> true).forEach(ScriptedConnection::sendReplies);
  }

  void awaitArrival(final long sequence) {
    trial.await("Command " + sequence + " must be sent.", () -> commands.containsKey(sequence));
  }

  void publish(final int count) {
    lastEvent += count;
    open(each -> each.isFollowing).forEach(ScriptedConnection::sendEvents);
  }

  /** Waits for a connection with a property, and returns it. */
  ScriptedConnection await(final String rule, final Predicate<ScriptedConnection> filter) {
    trial.await(rule, () -> open(filter).findAny().isPresent());
    return open(filter).reduce((first, second) -> second).orElseThrow();
  }
}
