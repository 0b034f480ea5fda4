package io.synod.server.internal.node.export;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.socket.ClusterConnector;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.node.export.ExportMessage.ArchiveReport;
import io.synod.server.internal.node.export.ExportMessage.ExportStatus;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a subscriber in touch with every member of the newest configuration. A thread for each
 * member sends the report and receives the status, so a dead member or a busy subscriber delays
 * neither. The seeds are asked only while no member answers.
 */
final class MemberWatch implements AutoCloseable {
  private static final int MAX_FRAME_LENGTH = 1 << 30;
  private static final long ANSWER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
  private static final long CLOSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A member, or a seed with the id {@link Greeting#ANY_NODE}. */
  final class Node {
    final int id;

    /** Null unless the node has answered the last request. */
    volatile ExportStatus status;

    /** Whether the node has answered, or has failed on every route. */
    volatile boolean isTried;

    volatile IOException failure;

    /** The subscriber's thread does not read from the node before this time. */
    long retryNs = System.nanoTime();

    private final Endpoint address;
    private final ThreadWorker thread = new ThreadWorker("synod-log-subscriber");

    /** A member whose own address fails is called through the seeds, which forward. */
    private final List<Endpoint> routes;

    private volatile int route;
    private volatile boolean isDropped;

    private Node(final int id, final Endpoint address) {
      this.id = id;
      this.address = address;
      routes =
          Stream.concat(Stream.of(address), isSeed() ? Stream.empty() : seeds.stream())
              .distinct()
              .toList();
    }

    /** Opens a connection, on which the node's status has been received. */
    ExportConnection connect() throws IOException {
      final ExportConnection connection =
          new ExportConnection(connector.connect(routes.get(route), id), MAX_FRAME_LENGTH);
      try {
        connection.awaitStatus(ANSWER_TIMEOUT_NS);
        return connection;
      } catch (final IOException e) {
        connection.close();
        throw e;
      }
    }

    @Override
    public String toString() {
      return isSeed() ? address.toString() : "node " + id + " at " + address;
    }

    private boolean isSeed() {
      return id == Greeting.ANY_NODE;
    }

    private void run() {
      while (!isDropped) {
        if (!isSeed() || members().allMatch(node -> node.isTried && node.status == null)) {
          try (ExportConnection connection = connect()) {
            exchange(connection);
          } catch (final IOException e) {
            status = null;
            if (route == 0 || failure == null) {
              failure = e;
            }
            route = (route + 1) % routes.size();
            isTried = isTried || route == 0;
          }
        }
        LockSupport.parkNanos(route == 0 && !isDropped ? ExportConnection.HEARTBEAT_NS : 0);
      }
    }

    /** Sends the last report once more after the node is dropped. */
    private void exchange(final ExportConnection connection) throws IOException {
      boolean isLast = false;
      while (true) {
        final ExportStatus received = connection.status();
        onDescription(received.description());
        status = received;
        failure = null;
        isTried = true;
        if (isSeed() || isLast) {
          return;
        }
        LockSupport.parkNanos(isDropped ? 0 : ExportConnection.HEARTBEAT_NS);
        isLast = isDropped;
        connection.send(report);
        connection.awaitStatus(ANSWER_TIMEOUT_NS);
      }
    }
  }

  private final List<Endpoint> seeds;
  private final ClusterConnector connector;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private volatile Configuration latest;
  private volatile ArchiveReport report = new ArchiveReport(-1, 0);
  private boolean isClosed;

  MemberWatch(final List<Endpoint> seeds, final ClusterConnector connector) {
    this.seeds = List.copyOf(seeds);
    this.connector = connector;
    synchronized (this) {
      seeds.forEach(seed -> add(Greeting.ANY_NODE, seed));
    }
  }

  /** Begins a second watch, which accepts only the same history. */
  MemberWatch another() {
    return new MemberWatch(seeds, connector);
  }

  void report(final long archivedThrough, final int gaps) {
    report = new ArchiveReport(archivedThrough, gaps);
  }

  /** Returns the members that have a state machine, and so serve the log. */
  synchronized List<Node> learners() {
    return members().filter(node -> latest.member(node.id).isLearner()).toList();
  }

  /** Returns true after every member has been tried, or every seed if no member is known. */
  synchronized boolean isSurveyed() {
    return known().allMatch(node -> node.isTried);
  }

  /** Returns true if a node has not been tried yet, or was only too slow, as on a busy host. */
  synchronized boolean mayAnswerLate() {
    return known()
        .anyMatch(node -> !node.isTried || node.failure instanceof SocketTimeoutException);
  }

  /** Returns true if every node refuses this subscriber, so that waiting would not help. */
  synchronized boolean isRefused() {
    return known().allMatch(node -> node.failure instanceof ProtocolException);
  }

  /** Says why each node does not answer. */
  synchronized String failures() {
    return known()
        .flatMap(node -> Stream.ofNullable(node.failure).map(e -> node + ": " + e.getMessage()))
        .collect(Collectors.joining("; "));
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    nodes.forEach(MemberWatch::drop);
    for (final Node node : nodes) {
      node.thread.join(node.status == null ? 0 : CLOSE_TIMEOUT_NS);
      node.thread.interrupt();
    }
    nodes.forEach(node -> node.thread.join());
  }

  private Stream<Node> known() {
    return latest == null ? nodes.stream() : members();
  }

  private Stream<Node> members() {
    return nodes.stream().filter(node -> !node.isSeed());
  }

  private synchronized void onDescription(final Description description) {
    if (isClosed || (latest != null && description.latest().number() <= latest.number())) {
      return;
    }
    latest = description.latest();
    for (final Node node : members().toList()) {
      if (latest.indexOf(node.id) < 0 || !addressOf(latest.member(node.id)).equals(node.address)) {
        nodes.remove(node);
        drop(node);
      }
    }
    for (final Member member : latest.members()) {
      if (members().noneMatch(node -> node.id == member.id())) {
        add(member.id(), addressOf(member));
      }
    }
  }

  private void add(final int id, final Endpoint address) {
    final Node node = new Node(id, address);
    nodes.add(node);
    node.thread.start(node::run);
  }

  private static void drop(final Node node) {
    node.isDropped = true;
    node.thread.wake();
  }

  private static Endpoint addressOf(final Member member) {
    return Endpoint.parse(member.address());
  }
}
