package io.synod.server.internal.clients.frontend;

import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.FrameChannel;
import io.synod.server.internal.clients.frontend.ClientConnection.ClientId;
import io.synod.server.internal.clients.frontend.ClientConnection.Notice;
import io.synod.server.internal.clients.frontend.ClientConnection.State;
import io.synod.server.internal.statemachine.QueryApplier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/** Owns this node's client connections, indexes them, and accounts for their resources. */
final class ConnectionTable {
  /** The connections with input. */
  final ReadQueues reads = new ReadQueues();

  /** The connections with other work, so that a duty cycle does not visit all of them. */
  final ArrayDeque<ClientConnection> scheduled = new ArrayDeque<>();

  /** The ended connections whose sessions must be closed: they were throttled, or asked for it. */
  final ArrayDeque<ClientConnection> abandoned = new ArrayDeque<>();

  static final int READ_LENGTH = 64 << 10;

  private final ArrayList<ClientConnection> all = new ArrayList<>();
  private final ArrayList<ClientConnection> pushRecipients = new ArrayList<>();
  private final Map<ClientId, List<ClientConnection>> admitting = new LinkedHashMap<>();
  private final Long2ObjectHashMap<ClientConnection> bySession = new Long2ObjectHashMap<>();
  private final Long2ObjectHashMap<ClientConnection> connectedById = new Long2ObjectHashMap<>();
  private final Map<String, Quota> quotas = new HashMap<>();
  private final FrameChannel.Scratch scratch =
      new FrameChannel.Scratch(ByteBuffer.allocateDirect(READ_LENGTH));
  private final FrontendSettings settings;
  private final NanoClock clock;
  private final long inputBudget;
  private final long outputBudget;
  private final BacklogPool backlogs;
  private Quota total;
  private Quota strangers;
  private long lastId;

  ConnectionTable(final FrontendSettings settings, final NanoClock clock) {
    this.settings = settings;
    this.clock = clock;
    inputBudget = ConnectionLimits.inputBudget(settings.maxCommandLength());
    outputBudget = ConnectionLimits.bufferBudget(settings.replyBufferLength());
    backlogs = new BacklogPool(ConnectionLimits.backlogBudget(settings.replyBufferLength()));
  }

  BacklogPool backlogs() {
    return backlogs;
  }

  /** Returns all connections. Closing one moves the last into its place. */
  List<ClientConnection> all() {
    return all;
  }

  /** Returns the admitted connections that accept pushes, which are removed in the same way. */
  List<ClientConnection> pushRecipients() {
    return pushRecipients;
  }

  long nowNs() {
    return clock.nanoTime();
  }

  int admittedCount() {
    return bySession.size();
  }

  /** Returns the number of connections whose queries are accepted. */
  int connectedCount() {
    return connectedById.size();
  }

  /** Returns the admitted connection of a session, or null. On a follower this needs no lookup. */
  ClientConnection findAdmitted(final long sessionId) {
    return bySession.isEmpty() ? null : bySession.get(sessionId);
  }

  /** Returns the connection with this id if its queries are accepted, or else null. */
  ClientConnection findConnected(final long id) {
    return connectedById.get(id);
  }

  /** Returns a copy of the connections that wait for admission to a session, oldest first. */
  List<ClientConnection> findAdmitting(final long clientId, final long nonce) {
    final List<ClientConnection> found =
        admitting.isEmpty() ? null : admitting.get(new ClientId(clientId, nonce));
    return found == null ? List.of() : List.copyOf(found);
  }

  /** Returns a copy of all connections that wait for admission and match a condition. */
  List<ClientConnection> findAdmitting(final Predicate<ClientConnection> condition) {
    return admitting.isEmpty()
        ? List.of()
        : admitting.values().stream().flatMap(List::stream).filter(condition).toList();
  }

  /** Adds an unauthenticated connection. The name is null if the client has no certificate. */
  ClientConnection add(final ByteStream stream, final String name, final String host) {
    if (total == null) {
      total = new Quota(null, inputBudget, outputBudget, settings.rateLimit(), clock.nanoTime());
      strangers = newShare();
    }
    final Quota quota = name == null ? strangers : quotaOf(name);
    final FrameChannel channel =
        new FrameChannel(
            stream,
            scratch,
            ConnectionLimits.MAX_UNAUTHENTICATED_FRAME_LENGTH,
            quota.input,
            quota.output);
    final ReplyChannel replies = new ReplyChannel(channel, settings.replyBufferLength(), backlogs);
    final ClientConnection connection =
        new ClientConnection(--lastId, channel, replies, name, host, clock.nanoTime());
    connection.quota = quota;
    quota.connections++;
    connection.index = all.size();
    all.add(connection);
    return connection;
  }

  /** Charges an authenticated connection to its principal. */
  void identify(final ClientConnection connection, final String principal) {
    connection.principal = principal;
    connection.quota.connections--;
    connection.quota = quotaOf(principal);
    connection.quota.connections++;
    connection.queries = new QueryApplier.Client(connection.id, principal, connection.quota.input);
    connection.channel.input().moveTo(connection.quota.input);
    connection.channel.output().moveTo(connection.quota.output);
    connection.channel.maxFrameLength(ConnectionLimits.maxFrameLength(settings.maxCommandLength()));
  }

  /** Returns true if the principal of a connection has more connections than it may. */
  boolean isOverPrincipalLimit(final ClientConnection connection) {
    return settings.sessionLimitPerPrincipal() > 0
        && connection.quota != strangers
        && connection.quota.connections > settings.maxConnectionsPerPrincipal();
  }

  void transition(final ClientConnection connection, final State next) {
    assert connection.state != State.CLOSED : next;
    unindex(connection);
    connection.state = next;
    connection.stateSinceNs = clock.nanoTime();
    if (next == State.IDLE) {
      connection.due.add(Notice.LEADER);
    } else {
      connection.due.remove(Notice.LEADER);
    }
    if (connection.isAdmitting()) {
      admitting
          .computeIfAbsent(connection.request.client(), client -> new ArrayList<>())
          .add(connection);
    } else if (connection.isConnected()) {
      connectedById.put(connection.id, connection);
    }
    if (connection.isAdmitted()) {
      bySession.put(connection.sessionId, connection);
      if (connection.request.acceptsPushes()) {
        connection.pushIndex = pushRecipients.size();
        pushRecipients.add(connection);
      }
    }
    schedule(connection);
  }

  void schedule(final ClientConnection connection) {
    if (!connection.isScheduled) {
      connection.isScheduled = true;
      scheduled.add(connection);
    }
  }

  /** Has a notice sent to a client in one of the next duty cycles. */
  void schedule(final ClientConnection connection, final Notice notice) {
    connection.due.add(notice);
    schedule(connection);
  }

  void close(final ClientConnection connection) {
    if (connection.state != State.CLOSED) {
      if (connection.isAdmitted() && connection.pause.isBehind(clock.nanoTime())) {
        abandoned.add(connection);
      }
      transition(connection, State.CLOSED);
      connection.channel.close();
      connection.replies.close();
      connection.quota.connections--;
      all.get(all.size() - 1).index = connection.index;
      ArrayListUtil.fastUnorderedRemove(all, connection.index);
    }
  }

  /** Forgets the principals that have left, if they are many. */
  void releaseQuotas() {
    if (quotas.size() > 2 * all.size() + 1) {
      quotas.values().removeIf(quota -> quota.isUnused(clock.nanoTime()));
    }
  }

  private void unindex(final ClientConnection connection) {
    if (connection.isAdmitting()) {
      final List<ClientConnection> same = admitting.get(connection.request.client());
      same.remove(connection);
      if (same.isEmpty()) {
        admitting.remove(connection.request.client());
      }
    }
    if (connectedById.remove(connection.id) != null) {
      connection.queries.clear();
    }
    if (connection.isAdmitted()) {
      bySession.remove(connection.sessionId);
      if (connection.request.acceptsPushes()) {
        pushRecipients.get(pushRecipients.size() - 1).pushIndex = connection.pushIndex;
        ArrayListUtil.fastUnorderedRemove(pushRecipients, connection.pushIndex);
      }
    }
  }

  /** Clients that have no names cannot be told apart, so they share all buffers. */
  private Quota quotaOf(final String principal) {
    return quotas.computeIfAbsent(
        principal,
        name ->
            name.isEmpty()
                ? new Quota(
                    total,
                    inputBudget,
                    outputBudget,
                    settings.rateLimitPerPrincipal(),
                    clock.nanoTime())
                : newShare());
  }

  private Quota newShare() {
    final int divisor = ConnectionLimits.PRINCIPAL_SHARE_DIVISOR;
    return new Quota(
        total,
        inputBudget / divisor,
        outputBudget / divisor,
        settings.rateLimitPerPrincipal(),
        clock.nanoTime());
  }
}
