package io.synod.server.internal.frontend;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Owns this node's client connections, bounds their number, and indexes them.
 *
 * <p>A new connection is only a candidate until its sender has proved to be the client that it
 * names. An impostor therefore cannot disturb the connection that the client already has.
 */
final class ConnectionTable implements ClientConnection.Listener {
  /** Limits the connections opened between two sweeps. The media driver opens one per cycle. */
  private static final int MAX_OPENED_PER_SWEEP = 256;

  /** A slow client is evicted after this fraction of the timeout, while its session still lives. */
  private static final int EVICTION_TIMEOUT_DIVISOR = 4;

  private record Client(long clientId, long nonce) {
    static Client of(final ClientConnection connection) {
      return new Client(connection.sender().clientId(), connection.sender().nonce());
    }
  }

  private final List<ClientConnection> all = new ArrayList<>();
  private final Map<ConnectRequest.Sender, ClientConnection> candidates = new HashMap<>();
  private final Map<Client, ClientConnection> byClient = new HashMap<>();
  private final Long2ObjectHashMap<ClientConnection> bySession = new Long2ObjectHashMap<>();
  private final List<ClientConnection> pushRecipients = new ArrayList<>();

  /** The connections with work, so that a duty cycle does not visit all of them. */
  private final ArrayList<ClientConnection> scheduled = new ArrayList<>();

  private final ClientTransport transport;
  private final FrontendCounts counts;
  private final Consumer<String> warnings;
  private final ReplyChannel.Budget replyBudget;
  private final int replyBufferLength;
  private final int sessionLimit;
  private final long sessionTimeoutNs;
  private int admittedCount;
  private int openedSinceSweep;

  ConnectionTable(
      final FrontendSettings settings,
      final ClientTransport transport,
      final FrontendCounts counts,
      final Consumer<String> warnings) {
    this.transport = transport;
    this.counts = counts;
    this.warnings = warnings;
    replyBufferLength = settings.replyBufferLength();
    replyBudget = new ReplyChannel.Budget(ConnectionLimits.replyBufferBudget(replyBufferLength));
    sessionLimit = settings.sessionLimit();
    sessionTimeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.sessionTimeoutMs());
  }

  /** Returns all connections, oldest first. The caller must not change the list. */
  List<ClientConnection> all() {
    return all;
  }

  /** Returns the admitted connections that accept pushes. The caller must not change the list. */
  List<ClientConnection> pushRecipients() {
    return pushRecipients;
  }

  int admittedCount() {
    return admittedCount;
  }

  ClientConnection findCandidate(final ConnectRequest.Sender sender) {
    return candidates.get(sender);
  }

  ClientConnection findByClient(final long clientId, final long nonce) {
    return byClient.get(new Client(clientId, nonce));
  }

  /** Returns a client's authenticated connection with the highest epoch on a stream, or null. */
  ClientConnection findByStream(final int stream, final long clientId, final long nonce) {
    ClientConnection found = null;
    for (int i = 0; i < all.size(); i++) {
      final ClientConnection each = all.get(i);
      if (each.acceptsMessagesFrom(stream)
          && each.sender().clientId() == clientId
          && each.sender().nonce() == nonce
          && (found == null || each.epoch() > found.epoch())) {
        found = each;
      }
    }
    return found;
  }

  /** Returns the connection that was last admitted with a session id, in any state, or null. */
  ClientConnection findBySession(final long sessionId) {
    return bySession.get(sessionId);
  }

  /** Returns the admitted connection of a session, or null. On a follower this needs no lookup. */
  ClientConnection findAdmitted(final long sessionId) {
    final ClientConnection connection = admittedCount == 0 ? null : bySession.get(sessionId);
    return connection != null && connection.isAdmitted() ? connection : null;
  }

  /** Opens a connection as a candidate. Returns null if a limit has been reached. */
  ClientConnection addCandidate(final ConnectRequest request, final long nowNs) {
    if (openedSinceSweep == MAX_OPENED_PER_SWEEP || !hasCapacityFor(request)) {
      counts.overLimit++;
      return null;
    }
    openedSinceSweep++;
    final ReplyChannel replies =
        new ReplyChannel(transport, request.endpoint(), replyBufferLength, replyBudget);
    final ClientConnection connection = new ClientConnection(request, replies, this, nowNs);
    candidates.put(connection.sender(), connection);
    all.add(connection);
    return connection;
  }

  /** Makes a candidate its client's connection, and closes the previous one. */
  void promote(final ClientConnection candidate) {
    candidates.remove(candidate.sender(), candidate);
    final ClientConnection previous = byClient.put(Client.of(candidate), candidate);
    if (previous != null) {
      remove(previous);
    }
  }

  void remove(final ClientConnection connection) {
    if (connection.state() == ClientConnection.State.CLOSED) {
      return;
    }
    connection.close();
    all.remove(connection);
    candidates.remove(connection.sender(), connection);
    byClient.remove(Client.of(connection), connection);
    bySession.remove(connection.sessionId(), connection);
    if (connection.setScheduled(false)) {
      scheduled.remove(connection);
    }
  }

  /** Closes the connection of a slow client. The client may connect again. */
  void evict(final ClientConnection connection) {
    counts.evicted++;
    warnings.accept(
        "evicted a client that does not read its replies: "
            + connection.sender().endpoint()
            + " sessionId="
            + connection.sessionId()
            + " principal="
            + connection.principal());
    remove(connection);
  }

  /** Redirects the clients that send on a stream that has ended or has lost a message. */
  void onStreamEnded(final int stream) {
    for (int i = 0; i < all.size(); i++) {
      final ClientConnection connection = all.get(i);
      if (connection.stream() == stream && !connection.isStreamEnded()) {
        counts.streamsEnded += connection.isAdmitted() ? 1 : 0;
        connection.onStreamEnded();
      }
    }
  }

  /**
   * Passes each connection that has work to a function, which may remove that connection.
   *
   * @return the sum of the function's work counts.
   */
  int serveScheduled(final ToIntFunction<ClientConnection> server) {
    int work = 0;
    for (int i = scheduled.size() - 1; i >= 0; i--) {
      final ClientConnection connection = scheduled.get(i);
      work += server.applyAsInt(connection);
      if (!connection.hasWork() && connection.setScheduled(false)) {
        ArrayListUtil.fastUnorderedRemove(scheduled, i);
      }
    }
    return work;
  }

  /**
   * Closes the connections of clients that are silent, unreachable or too slow.
   *
   * @param stallNs the time for which this node was paused since the previous sweep.
   * @return the number of connections closed.
   */
  int sweep(final long nowNs, final long stallNs) {
    openedSinceSweep = 0;
    final int sizeBefore = all.size();
    for (int i = sizeBefore - 1; i >= 0; i--) {
      final ClientConnection connection = all.get(i);
      final ReplyChannel replies = connection.replies();
      connection.onStall(nowNs, stallNs);
      if (connection.hasTimedOut(nowNs, sessionTimeoutNs)
          || (replies.isBroken() && replies.queuedBytes() == 0)) {
        counts.timeouts++;
        remove(connection);
      } else if (replies.isStuck(nowNs, sessionTimeoutNs / EVICTION_TIMEOUT_DIVISOR)) {
        evict(connection);
      } else {
        connection.acknowledgeIfBackPressured(nowNs);
        connection.acknowledgeIfTunnelIsBusy();
        replies.trim();
      }
    }
    return sizeBefore - all.size();
  }

  void close() {
    for (int i = all.size() - 1; i >= 0; i--) {
      remove(all.get(i));
    }
  }

  @Override
  public void onSessionAssigned(final ClientConnection connection, final long previousSessionId) {
    bySession.remove(previousSessionId, connection);
    bySession.put(connection.sessionId(), connection);
  }

  @Override
  public void onAdmissionChanged(final ClientConnection connection) {
    if (connection.isAdmitted()) {
      admittedCount++;
      if (connection.acceptsPushes()) {
        pushRecipients.add(connection);
      }
    } else {
      admittedCount--;
      pushRecipients.remove(connection);
    }
  }

  @Override
  public void onWorkPending(final ClientConnection connection) {
    if (connection.setScheduled(true)) {
      scheduled.add(connection);
    }
  }

  /**
   * Read-only clients have their own limit, so that they cannot lock out the clients with sessions
   * when this node becomes the leader.
   */
  private boolean hasCapacityFor(final ConnectRequest request) {
    final boolean isReadOnly = request.window() == 0;
    int sameKind = 0;
    for (int i = 0; i < all.size(); i++) {
      sameKind += all.get(i).wantsReadOnly() == isReadOnly ? 1 : 0;
    }
    final int limit = ConnectionLimits.maxConnections(sessionLimit);
    return sameKind < (request.standby() ? sessionLimit / 2 : limit / 2) && all.size() < limit;
  }
}
