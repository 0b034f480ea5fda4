package io.synod.server.internal.clients.frontend;

import io.synod.net.protocol.FrameChannel;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.QueryApplier;
import java.util.concurrent.TimeUnit;

/**
 * The state of one client's connection to this node. A connection is local and is lost with the
 * node. The client's session is replicated state and outlives its connections.
 *
 * <pre>
 * UNAUTHENTICATED -> IDLE -> PROPOSING -> PROPOSED -> ADMITTED
 *                     |
 *                     +----> READ_ONLY
 * </pre>
 *
 * <p>The loss of leadership returns a connection with a session to IDLE. Any state can change to
 * REJECTED or CLOSED. The {@link ConnectionTable} makes all transitions.
 */
public final class ClientConnection {
  /**
   * An exception costs every node many times the work of a command. A connection is not read for
   * this long after each one, so that it cannot starve the others. It gets keep-alives meanwhile.
   */
  private static final long FAILURE_PENALTY_NS = TimeUnit.MICROSECONDS.toNanos(100);

  /** A connection with a backlog is held back again within this time after each delay. */
  private static final long BACKLOG_GAP_NS = TimeUnit.MILLISECONDS.toNanos(50);

  enum State {
    UNAUTHENTICATED,
    /** The client is told who leads, and may ask for admission. */
    IDLE,
    /** The log entry that admits the client has yet to be proposed. */
    PROPOSING,
    /** That entry has been proposed and has not been applied. */
    PROPOSED,
    /** The client has a session. Its commands and queries are accepted. */
    ADMITTED,
    /** The client has no session. Only its queries are accepted. */
    READ_ONLY,
    /** The connection stays open for a moment, so that a reset cannot overtake the rejection. */
    REJECTED,
    CLOSED
  }

  /** The random identity of a session, which is known before the log has given it an id. */
  record ClientId(long clientId, long nonce) {
    static ClientId of(final ClientSession session) {
      return new ClientId(session.clientId(), session.nonce());
    }
  }

  /** A decoded Connect message. */
  record Request(ClientId client, long sessionId, long epoch, int window, boolean acceptsPushes) {}

  /** Identifies the connection's queries. It is negative, so that no session has this id. */
  final long id;

  final FrameChannel channel;
  final ReplyChannel replies;
  final String host;
  final CommandWindow window = new CommandWindow();
  final RequestVerdict verdict = new RequestVerdict();

  /** The name in the client's certificate, or null if it has none. */
  final String certifiedName;

  State state = State.UNAUTHENTICATED;
  long stateSinceNs;
  long lastHeardNs;
  long lastFrameNs;

  /** True if the last read had so many frames that the next one must wait for its turn. */
  boolean isFlooding;

  /**
   * True if the input has had a backlog ever since commands had to wait for their share of time.
   */
  boolean isPaced;

  Quota quota;

  /** The bytes by which a long frame has exceeded the connection's turns so far. */
  int turnDebt;

  private long penaltyEndNs;

  private long heldBackUntilNs;

  /** The start of the latest series of the throttle's delays. */
  long heldBackSinceNs;

  /** The time for which the node itself has let the current backlog of requests build up. */
  long delayedByNodeNs;

  // These are null until the client is authenticated.
  String principal;
  QueryApplier.Client queries;

  // Admission.
  Request request;
  long sessionId;

  /** The read round after which it is certain whether the claimed session exists, or 0. */
  long readRound;

  /** The requests to skip when a partly accepted frame is offered again, or 0. */
  long acceptedThrough;

  /** True if the client has sent a query that only a node with a leader can answer. */
  boolean needsLeader;

  long leaderlessSinceNs;

  /** The number of the session's latest push. */
  long pushedThrough;

  // Control messages that state the latest values, so a slow client never has many queued.
  boolean isClusterDue;
  boolean isLeaderDue;
  boolean isKeepAliveAckDue;

  // The positions in the lists and queues of the table.
  int index;
  int pushIndex;
  boolean isReadable;
  boolean isWaiting;
  boolean isScheduled;

  ClientConnection(
      final long id,
      final FrameChannel channel,
      final ReplyChannel replies,
      final String certifiedName,
      final String host,
      final long nowNs) {
    this.id = id;
    this.channel = channel;
    this.replies = replies;
    this.certifiedName = certifiedName;
    this.host = host;
    stateSinceNs = nowNs;
    lastHeardNs = nowNs;
    lastFrameNs = nowNs;
    leaderlessSinceNs = nowNs;
    penaltyEndNs = nowNs;
    heldBackUntilNs = nowNs - BACKLOG_GAP_NS;
  }

  void penalise(final long nowNs) {
    penaltyEndNs = nowNs + Math.max(0, penaltyEndNs - nowNs) + FAILURE_PENALTY_NS;
  }

  /** Stops reading for a time that the application's throttle has chosen. */
  void holdBack(final long nowNs, final long delayNs) {
    heldBackSinceNs = isBehind(nowNs) ? heldBackSinceNs : nowNs;
    penaltyEndNs = heldBackUntilNs = nowNs + delayNs;
  }

  /** Returns true if requests are probably waiting for the application's throttle. */
  boolean isBehind(final long nowNs) {
    return nowNs - heldBackUntilNs < BACKLOG_GAP_NS;
  }

  boolean isPenalised(final long nowNs) {
    return penaltyEndNs - nowNs > 0;
  }

  boolean isAdmitted() {
    return state == State.ADMITTED;
  }

  boolean isAdmitting() {
    return state == State.PROPOSING || state == State.PROPOSED;
  }

  /** Returns true if the client's queries are accepted. */
  boolean isConnected() {
    return state == State.ADMITTED || state == State.READ_ONLY;
  }

  /** Returns true if the connection still reads frames. */
  boolean isLive() {
    return state != State.REJECTED && state != State.CLOSED;
  }

  boolean isAuthenticated() {
    return isLive() && state != State.UNAUTHENTICATED;
  }

  /** Returns true if the connection needs attention in the next duty cycle. */
  boolean hasWork() {
    return state != State.CLOSED
        && (state == State.PROPOSING
            || !replies.isFlushed()
            || isClusterDue
            || isLeaderDue
            || isKeepAliveAckDue);
  }
}
