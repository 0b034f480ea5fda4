package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.RejectCode;
import io.synod.net.protocol.ByteQueue;
import io.synod.server.internal.clients.frontend.ClientConnection.Notice;
import io.synod.server.internal.clients.frontend.ClientConnection.State;
import io.synod.server.internal.runtime.LogLimiter;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Enforces the limits on the number of connections, and closes the silent and the slow ones. */
final class ConnectionLimiter {
  /** A slow client is evicted after this fraction of the timeout, while its session still lives. */
  private static final int EVICTION_TIMEOUT_DIVISOR = 4;

  /** A client sends something four times in the timeout, so this fraction is an unusual silence. */
  private static final int SILENCE_TIMEOUT_DIVISOR = 3;

  private final FrontendSettings settings;
  private final ConnectionTable connections;
  private final ControlPublisher control;
  private final FrontendCounts counts;
  private final Consumer<String> warnings;
  private final LogLimiter evictionLines = new LogLimiter();
  private final long sessionTimeoutNs;
  private final long electionTimeoutNs;
  private final long silenceNs;
  private final long standbyNs;
  private boolean hearsNoClient;

  ConnectionLimiter(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final ControlPublisher control,
      final FrontendCounts counts,
      final Consumer<String> warnings) {
    this.settings = settings;
    this.connections = connections;
    this.control = control;
    this.counts = counts;
    this.warnings = warnings;
    sessionTimeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.sessionTimeoutMs());
    silenceNs =
        Math.min(sessionTimeoutNs / SILENCE_TIMEOUT_DIVISOR, ClientTimeouts.MAX_CLIENT_SILENCE_NS);
    electionTimeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMs());
    standbyNs =
        Math.min(
            Math.max(
                ClientTimeouts.MIN_STANDBY_NS,
                ClientTimeouts.STANDBY_ELECTION_TIMEOUTS * electionTimeoutNs),
            sessionTimeoutNs / EVICTION_TIMEOUT_DIVISOR);
  }

  /**
   * Rejects a connection if its principal has too many. If the node has too many, the connection
   * with the weakest claim goes, so that a flood cannot lock out other clients.
   */
  void enforceLimits(final ClientConnection connection) {
    if (!connection.channel.stream().isLocal()) {
      hearsNoClient = false;
    }
    if (connections.isOverPrincipalLimit(connection)) {
      refuse(
          connection,
          "this principal has too many connections for session.limit.per.principal="
              + settings.sessionLimitPerPrincipal());
    } else if (connections.all().size() > settings.maxConnections()) {
      ClientConnection weakest = connection;
      for (int i = 0; i < connections.all().size(); i++) {
        final ClientConnection other = connections.all().get(i);
        if (isWeaker(other, weakest)) {
          weakest = other;
        }
      }
      refuse(
          weakest,
          "the node has too many connections for session.limit=" + settings.sessionLimit());
    }
  }

  /** Closes the connection of a slow client. The client may connect again. */
  void evict(final ClientConnection connection, final String fault, final long nowNs) {
    counts.evicted++;
    if (evictionLines.tryAcquire(nowNs)) {
      warnings.accept(
          "evicted a client that "
              + fault
              + ": host="
              + connection.host
              + " sessionId="
              + connection.sessionId
              + " principal="
              + connection.principal
              + " evictions="
              + counts.evicted);
    }
    connections.close(connection);
  }

  /**
   * Checks the timeouts of all connections.
   *
   * @param elapsedNs the time since the previous sweep.
   * @param stallNs the part of that time that does not count against the timeouts.
   */
  void sweep(final long nowNs, final long elapsedNs, final long stallNs, final boolean hasLeader) {
    hearsNoClient = true;
    for (int i = connections.all().size() - 1; i >= 0; i--) {
      final ClientConnection connection = connections.all().get(i);
      // A client's keep-alives are not read while its commands wait for their turn.
      connection.lastHeardNs =
          connection.isWaitingForTurn() ? nowNs : Math.min(nowNs, connection.lastHeardNs + stallNs);
      hearsNoClient &=
          connection.channel.stream().isLocal() || nowNs - connection.lastHeardNs > silenceNs;
      connection.replies.onStall(nowNs, stallNs);
      accountForDelay(connection, nowNs, elapsedNs);
      if (!connection.isLive()) {
        closeAfterLinger(connection, nowNs);
      } else if (hasTimedOut(connection, nowNs)) {
        counts.timeouts++;
        connections.close(connection);
      } else if (connection.replies.isStuck(nowNs, sessionTimeoutNs / EVICTION_TIMEOUT_DIVISOR)) {
        evict(connection, "does not read its replies", nowNs);
      } else if (connection.pause.staysBehind(nowNs, sessionTimeoutNs)) {
        evict(connection, "sends faster than the application's throttle allows", nowNs);
      } else if (mayHaveMissedItsLeader(connection, nowNs)) {
        connections.close(connection);
      } else if (connection.isAuthenticated()) {
        checkInput(connection, nowNs);
        checkLeader(connection, hasLeader, nowNs);
        connection.replies.trim();
      }
    }
    connections.releaseQuotas();
  }

  /**
   * Returns true if all connections from other hosts were unusually silent at the last sweep, and
   * none is newer.
   */
  boolean hearsNoClient() {
    return hearsNoClient;
  }

  /**
   * A close may reset the connection, which destroys what the client has yet to read. A client that
   * may be reading a burst therefore gets as much time as any slow one.
   */
  private void closeAfterLinger(final ClientConnection connection, final long nowNs) {
    final boolean mayBeReading =
        connection.replies.hasSentMuch()
            && nowNs - connection.replies.lastProgressNs()
                <= sessionTimeoutNs / EVICTION_TIMEOUT_DIVISOR;
    if (nowNs - connection.stateSinceNs > ClientTimeouts.REJECTION_LINGER_NS && !mayBeReading) {
      connections.close(connection);
    }
  }

  /**
   * A client with slow listeners may not read as far as the end of its admission before its session
   * expires, but it notices a closed connection when it writes. Any other client has moved on, and
   * only replaces a standby connection.
   */
  private boolean mayHaveMissedItsLeader(final ClientConnection connection, final long nowNs) {
    return connection.state == State.IDLE
        && connection.replies.hasSentMuch()
        && nowNs - connection.stateSinceNs > sessionTimeoutNs / EVICTION_TIMEOUT_DIVISOR;
  }

  /**
   * Requests that have waited for a snapshot, a slow call or a pause reach the throttle as a burst.
   */
  private static void accountForDelay(
      final ClientConnection connection, final long nowNs, final long elapsedNs) {
    final ReadPause pause = connection.pause;
    if (elapsedNs > 2 * ClientTimeouts.SWEEP_INTERVAL_NS) {
      pause.onDelayedByNode(elapsedNs);
    } else if (!pause.isBehind(nowNs)) {
      if (connection.channel.isBackPressured()) {
        pause.onDelayedByNode(elapsedNs);
      } else {
        pause.onCaughtUp();
      }
    }
  }

  private boolean hasTimedOut(final ClientConnection connection, final long nowNs) {
    return connection.state == State.UNAUTHENTICATED
        ? nowNs - connection.stateSinceNs > ClientTimeouts.AUTHENTICATION_NS
        : nowNs - connection.lastHeardNs > sessionTimeoutNs;
  }

  /**
   * A client whose keep-alives wait behind other bytes gets an acknowledgement all the same. It may
   * not hold scarce memory with a frame that it never completes.
   */
  private void checkInput(final ClientConnection connection, final long nowNs) {
    final ByteQueue input = connection.channel.input();
    final boolean isScarce = !input.budget().isAmpleFor(0);
    if (input.isEmpty() || connection.channel.isBackPressured()) {
      connection.lastFrameNs = nowNs;
    } else if (isScarce
        && nowNs - connection.lastFrameNs > sessionTimeoutNs / EVICTION_TIMEOUT_DIVISOR) {
      evict(connection, "does not complete its frame", nowNs);
      return;
    }
    if (!input.isEmpty()) {
      connections.schedule(connection, Notice.KEEP_ALIVE_ACK);
    }
    if (!input.budget().isAmpleFor(ConnectionTable.READ_LENGTH)) {
      input.trim();
      connection.queries.trim();
    }
  }

  /**
   * A node that stays without a leader is probably partitioned. It sends away the clients that need
   * one, because a load balancer chooses another node only for a new connection. A client that has
   * sent only stale queries is still served.
   */
  private void checkLeader(
      final ClientConnection connection, final boolean hasLeader, final long nowNs) {
    final boolean isReader = connection.state == State.READ_ONLY;
    if (hasLeader || (isReader && !connection.needsLeader)) {
      connection.leaderlessSinceNs = nowNs;
    } else if (nowNs - connection.leaderlessSinceNs >= (isReader ? electionTimeoutNs : standbyNs)) {
      control.reject(
          connection,
          RejectCode.UNAVAILABLE,
          "it knows no leader; check that it can reach a majority of the nodes");
    }
  }

  private void refuse(final ClientConnection connection, final String reason) {
    counts.overLimit++;
    control.reject(
        connection,
        RejectCode.LIMIT,
        reason
            + (settings.maxConnections() < ConnectionLimits.maxConnections(settings.sessionLimit())
                ? "; close some, or raise the node's limit on open files (ulimit -n)"
                : "; close some, or raise the limit"));
    connection.channel.flush();
    connections.close(connection);
  }

  /** A rejected connection goes first, and then the oldest one of the largest group not in use. */
  private static boolean isWeaker(final ClientConnection candidate, final ClientConnection other) {
    if (candidate.isLive() != other.isLive()) {
      return !candidate.isLive();
    }
    if (candidate.isConnected() || candidate.isAdmitting()) {
      return false;
    }
    return candidate.quota.connections == other.quota.connections
        ? candidate.id > other.id
        : candidate.quota.connections > other.quota.connections;
  }
}
