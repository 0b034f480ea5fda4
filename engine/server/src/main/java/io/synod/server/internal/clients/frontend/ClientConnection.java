package io.synod.server.internal.clients.frontend;

import io.synod.net.protocol.FrameChannel;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.QueryApplier;
import java.util.EnumSet;

/**
 * The state of one client's connection to this node. A connection is local and is lost with the
 * node. The client's session is replicated state and outlives its connections.
 */
public final class ClientConnection {
  /**
   * What the client may do. The {@link ConnectionTable} makes all transitions.
   *
   * <pre>
   * UNAUTHENTICATED -> IDLE -> PROPOSING -> PROPOSED -> ADMITTED
   *                     |
   *                     +----> READ_ONLY
   * </pre>
   *
   * <p>The loss of leadership returns a connection with a session to IDLE. Any state can change to
   * REJECTED or CLOSED.
   */
  enum State {
    /** The client has yet to state its name, and may send nothing else. */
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
    /** The connection has left the table, and its buffers are released. */
    CLOSED
  }

  /**
   * When the connection is read next. The {@link ReadQueues} make all transitions.
   *
   * <pre>
   * UNQUEUED -> READABLE -> UNQUEUED
   * UNQUEUED -> WAITING  -> UNQUEUED
   * </pre>
   */
  enum ReadState {
    /** It is being read, or no input has been reported since it was. */
    UNQUEUED,
    /** It may have input, and is read in one of the next duty cycles. */
    READABLE,
    /** Its commands wait for room at the leader. Nothing is read until it gets a turn. */
    WAITING
  }

  /**
   * A control message that states the latest values. It is encoded only when it can be sent, so a
   * slow client never has many queued.
   */
  enum Notice {
    /** Lists the members. */
    CLUSTER,
    /** Names the leader. */
    LEADER,
    /** Shows that the node is alive, and numbers its latest push. */
    KEEP_ALIVE_ACK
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

  /** The name in the client's certificate, or null if it has none. */
  final String certifiedName;

  final RequestVerdict verdict = new RequestVerdict();
  final ReadPause pause;
  final ArrivalWindow arrival;

  /** The notices that the {@link ControlPublisher} has yet to send. */
  final EnumSet<Notice> due = EnumSet.noneOf(Notice.class);

  // The ConnectionTable keeps the state, the client's identity and the positions in its lists.
  State state = State.UNAUTHENTICATED;
  long stateSinceNs;
  Quota quota;

  /** Null until the client is authenticated, as is {@link #queries}. */
  String principal;

  QueryApplier.Client queries;
  int index;
  int pushIndex;
  boolean isScheduled;

  // SessionAdmission binds the connection to a session.
  Request request;
  long sessionId;

  /** The read round after which it is certain whether the claimed session exists, or 0. */
  long readRound;

  /** The number of the session's latest push. */
  long pushedThrough;

  // The IngressAdapter shares the node among the connections that have input.
  ReadState readState = ReadState.UNQUEUED;

  /** True if the last read had so many frames that the next one may not overtake the others. */
  boolean isFlooding;

  /**
   * True if the input has had a backlog ever since commands had to wait for their share of time.
   */
  boolean isPaced;

  /** The bytes by which a long frame has exceeded the connection's turns so far. */
  int turnDebt;

  /** The requests to skip when a partly accepted frame is offered again, or 0. */
  long acceptedThrough;

  // The ConnectionLimiter measures its timeouts from these times.
  long lastHeardNs;
  long lastFrameNs;
  long leaderlessSinceNs;

  /** True if the client has sent a query that only a node with a leader can answer. */
  boolean needsLeader;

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
    pause = new ReadPause(nowNs);
    arrival = new ArrivalWindow(nowNs);
    stateSinceNs = nowNs;
    lastHeardNs = nowNs;
    lastFrameNs = nowNs;
    leaderlessSinceNs = nowNs;
  }

  boolean isWaitingForTurn() {
    return readState == ReadState.WAITING;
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
        && (state == State.PROPOSING || !replies.isFlushed() || !due.isEmpty());
  }
}
