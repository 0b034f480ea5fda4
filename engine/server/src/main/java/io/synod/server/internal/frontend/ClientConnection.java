package io.synod.server.internal.frontend;

import io.synod.codec.internal.client.RejectCode;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * The state machine of one client's connection to this node. A connection is local and is lost with
 * the node. The client's session is replicated state and outlives its connections.
 *
 * <pre>
 * UNAUTHENTICATED -> CHALLENGED -> DENIED
 *        |               |
 *        +----> IDLE <---+
 *                |
 *                +--> READ_ONLY
 *                +--> RELAYING
 *                +--> AWAITING_LEADER
 *                |          |
 *                +--> PROPOSING -> PROPOSED -> ADMITTED
 * </pre>
 *
 * <p>A rejection, a higher epoch in the log or the loss of leadership returns a connection to IDLE.
 * A Connect with a new epoch or on a new stream starts again with authentication. Any state can
 * change to CLOSED.
 *
 * <p>Transitions send nothing. They record the {@link Response} that the client is due, and the
 * frontend sends it when the reply channel has space. A newer response replaces an unsent one.
 */
final class ClientConnection {
  enum State {
    /** The authenticator has not decided who the client is. */
    UNAUTHENTICATED,
    /** The client must answer a challenge. */
    CHALLENGED,
    /** The authenticator has rejected the client. This is final for the current epoch. */
    DENIED,
    /** The client is authenticated, and has to ask again to be admitted. */
    IDLE,
    /** The client asked a follower. Admission starts if this node becomes the leader. */
    AWAITING_LEADER,
    /** The log entry that admits the client has yet to be proposed. */
    PROPOSING,
    /** That entry has been proposed and has not been applied. */
    PROPOSED,
    /** The client has a session. Its commands and queries are accepted. */
    ADMITTED,
    /** The client has no session. Only its queries are accepted. */
    READ_ONLY,
    /** The client cannot reach the leader. This node passes on its messages in both directions. */
    RELAYING,
    CLOSED
  }

  /** The control message that is due to the client. */
  enum Response {
    NONE,
    CHALLENGE,
    CONNECTED,
    REDIRECT,
    REJECTED
  }

  /** Observes the transitions that affect the indexes of the {@link ConnectionTable}. */
  interface Listener {
    /** Called after the connection's session id has been set. */
    void onSessionAssigned(ClientConnection connection, long previousSessionId);

    /** Called when the connection enters or leaves {@link State#ADMITTED}. */
    void onAdmissionChanged(ClientConnection connection);

    /** Called when {@link #hasWork} may have become true. */
    void onWorkPending(ClientConnection connection);
  }

  /**
   * The session as of the log entry that admitted the client. The Connected message reports it.
   *
   * @param previousEpoch the highest epoch in the log before that entry, or 0 if there is none.
   */
  record Admission(
      int window,
      long appliedThrough,
      long confirmedThrough,
      long pushedThrough,
      long previousEpoch) {
    static final Admission NONE = new Admission(0, 0, 0, 0, 0);
  }

  /** How long a client that is not connected is remembered, because it may ask again soon. */
  private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(2);

  private static final byte[] NO_CHALLENGE = {};

  private final ConnectRequest.Sender sender;
  private final int generation;
  private final ReplyChannel replies;
  private final Listener listener;
  private State state = State.UNAUTHENTICATED;

  // The latest Connect.
  private long epoch;
  private int stream;
  private long claimedSessionId;
  private int requestedWindow;
  private boolean acceptsPushes;

  // Authentication.
  private String principal;
  private String lastPrincipal;
  private byte[] challenge = NO_CHALLENGE;
  private long unauthenticatedSinceNs;

  // Admission.
  private long readRound;
  private long sessionId;
  private Admission admission = Admission.NONE;

  // Ingress.
  private boolean isStreamEnded;
  private boolean wasBackPressured;
  private long commandsAcceptedThrough;
  private long queriesAcceptedThrough;
  private long lastHeardNs;
  private boolean needsLeader;
  private long leaderlessSinceNs;

  // Egress.
  private Response response = Response.NONE;
  private RejectCode rejectCode;
  private String rejectReason;
  private long latestKnownEpoch;
  private long announcedEpoch;
  private boolean isSessionAnnounced;
  private boolean isKeepAliveAckDue;
  private long pushedThrough;
  private boolean isScheduled;
  private int announcedConfiguration;
  private int latestConfiguration;

  /** Null unless the state is RELAYING. */
  private Tunnel tunnel;

  /** Creates a connection for the first request of a sender. {@link #onRequest} must follow. */
  ClientConnection(
      final ConnectRequest request,
      final ReplyChannel replies,
      final Listener listener,
      final long nowNs) {
    this.replies = replies;
    this.listener = listener;
    sender = request.sender();
    generation = request.generation();
    unauthenticatedSinceNs = nowNs;
  }

  /**
   * Records a Connect message.
   *
   * @return true if it repeats the previous one, with the same epoch and on the same stream.
   */
  boolean onRequest(final ConnectRequest request, final long nowNs) {
    final boolean isRepeated = request.epoch() == epoch && request.stream() == stream;
    if (state == State.RELAYING) {
      release();
    }
    announcedConfiguration = isRepeated ? announcedConfiguration : 0;
    epoch = request.epoch();
    stream = request.stream();
    claimedSessionId = request.sessionId();
    requestedWindow = request.window();
    acceptsPushes = request.acceptsPushes();
    isStreamEnded = false;
    queriesAcceptedThrough = Long.MIN_VALUE;
    lastHeardNs = nowNs;
    listener.onWorkPending(this);
    return isRepeated;
  }

  /** Starts the epoch that a client wants to have relayed. The leader will authenticate it. */
  void onRelayRequest(final long newEpoch, final long nowNs) {
    release();
    epoch = newEpoch;
    latestKnownEpoch = 0;
    pushedThrough = 0;
    lastHeardNs = nowNs;
    response = Response.NONE;
  }

  /** The connection closes the tunnel when it leaves this state. */
  void startRelaying(final Tunnel newTunnel) {
    transitionTo(State.RELAYING);
    tunnel = newTunnel;
  }

  /** Returns the tunnel to the leader, or null if the client is not relayed. */
  Tunnel tunnel() {
    return tunnel;
  }

  /** Notes the number of a configuration after the first, whose endpoints the client must learn. */
  void onConfiguration(final int number) {
    latestConfiguration = number;
    listener.onWorkPending(this);
  }

  boolean areEndpointsDue() {
    return announcedConfiguration < latestConfiguration && isAuthenticated();
  }

  void onEndpointsSent() {
    announcedConfiguration = latestConfiguration;
  }

  /**
   * Forgets who the client is. The caller must report the authenticator's verdict at once. Until
   * then an authenticated connection keeps its state, which a successful verdict does not change.
   */
  void restartAuthentication(final long nowNs) {
    if (isAuthenticated()) {
      unauthenticatedSinceNs = nowNs;
    } else {
      transitionTo(State.UNAUTHENTICATED);
    }
    principal = null;
    challenge = NO_CHALLENGE;
    response = Response.NONE;
  }

  void onAuthenticated(final String name) {
    principal = name;
    lastPrincipal = name;
    if (state == State.UNAUTHENTICATED || state == State.CHALLENGED) {
      transitionTo(State.IDLE);
    }
  }

  /** The authenticator needs more time. It is asked again when the client repeats its request. */
  void onAuthenticationPending() {
    if (state != State.CHALLENGED) {
      transitionTo(State.UNAUTHENTICATED);
    }
  }

  void challenge(final byte[] bytes) {
    challenge = bytes;
    transitionTo(State.CHALLENGED);
    respond(Response.CHALLENGE);
  }

  void deny(final String reason) {
    transitionTo(State.DENIED);
    reject(RejectCode.NOT_AUTHENTICATED, reason);
  }

  /** Sends the response that led to the current state again, because the client has missed it. */
  void repeatResponse() {
    respond(
        switch (state) {
          case CHALLENGED -> Response.CHALLENGE;
          case DENIED -> Response.REJECTED;
          case ADMITTED -> Response.CONNECTED;
          default -> throw new IllegalStateException("no response to repeat: state=" + state);
        });
  }

  void awaitLeader() {
    transitionTo(State.AWAITING_LEADER);
    redirect();
  }

  void startProposing() {
    transitionTo(State.PROPOSING);
    readRound = 0;
    response = Response.NONE;
    listener.onWorkPending(this);
  }

  /** Records the read round after which it is certain whether the claimed session exists. */
  void awaitReadRound(final long round) {
    readRound = round;
  }

  void onProposed() {
    assert state == State.PROPOSING : state;
    transitionTo(State.PROPOSED);
  }

  void admit(final long newSessionId, final Admission newAdmission) {
    assert state == State.PROPOSED : state;
    assignSession(newSessionId, newAdmission);
    pushedThrough = newAdmission.pushedThrough();
    commandsAcceptedThrough = 0;
    isSessionAnnounced = false;
    replies.resendFrom(0);
    transitionTo(State.ADMITTED);
    respond(Response.CONNECTED);
  }

  /** Admits a client without a session. It gets a negative id, which no session can have. */
  void admitReadOnly() {
    transitionTo(State.READ_ONLY);
    needsLeader = false;
    assignSession(sender.clientId() | Long.MIN_VALUE, Admission.NONE);
    respond(Response.CONNECTED);
  }

  /** Tells the client which node leads. The client then connects again with a higher epoch. */
  void redirect() {
    respond(Response.REDIRECT);
  }

  /** Stops serving the client, and tells it the epoch that its next Connect must exceed. */
  void fence(final long latestEpoch) {
    release();
    latestKnownEpoch = latestEpoch;
    redirect();
  }

  void reject(final RejectCode code, final String reason) {
    release();
    rejectCode = code;
    rejectReason = reason;
    respond(Response.REJECTED);
  }

  /** Stops serving the client or admitting it. Its authentication is not affected. */
  void release() {
    switch (state) {
      case AWAITING_LEADER, PROPOSING, PROPOSED, ADMITTED, READ_ONLY, RELAYING ->
          transitionTo(State.IDLE);
      default -> {}
    }
  }

  /** This node is a follower. Read-only clients are not affected. */
  void onFollowing(final long nowNs) {
    switch (state) {
      case AWAITING_LEADER -> redirect();
      case PROPOSING, PROPOSED, ADMITTED -> {
        release();
        lastHeardNs = nowNs;
        redirect();
      }
      default -> {}
    }
  }

  /** The client has sent a query that only a node with a leader can answer. */
  void onLeaderNeeded(final long nowNs) {
    if (!needsLeader) {
      needsLeader = true;
      leaderlessSinceNs = nowNs;
    }
  }

  /** Sends a read-only client to another node if it has needed a leader in vain for too long. */
  void checkLeader(final boolean hasLeader, final long nowNs, final long timeoutNs) {
    if (hasLeader) {
      leaderlessSinceNs = nowNs;
    } else if (state == State.READ_ONLY && needsLeader && nowNs - leaderlessSinceNs >= timeoutNs) {
      release();
      redirect();
    }
  }

  /**
   * A message of the client may have been lost, so later ones are ignored until it connects again.
   * An admitted client still gets the replies to its earlier commands.
   */
  void onStreamEnded() {
    if (state != State.ADMITTED) {
      release();
    }
    isStreamEnded = true;
    redirect();
  }

  void close() {
    transitionTo(State.CLOSED);
    replies.close();
  }

  /**
   * Returns true if a message that arrived on a stream may act for this client. A message on an
   * earlier stream has been resent since, and must not be accepted out of order.
   */
  boolean acceptsMessagesFrom(final int messageStream) {
    return messageStream == stream && isAuthenticated() && !isStreamEnded;
  }

  void onHeard(final long nowNs) {
    lastHeardNs = nowNs;
  }

  void onKeepAlive(final long nowNs) {
    lastHeardNs = nowNs;
    if (isConnected()) {
      isKeepAliveAckDue = true;
      listener.onWorkPending(this);
    } else {
      redirect();
    }
  }

  /** A message must wait in its stream. The client's keep-alives wait too, so it counts as one. */
  void onBackPressure(final long nowNs) {
    wasBackPressured = true;
    lastHeardNs = nowNs;
  }

  /**
   * Acknowledges a back-pressured client, which would otherwise conclude that this node is dead.
   */
  void acknowledgeIfBackPressured(final long nowNs) {
    if (wasBackPressured && isConnected()) {
      onKeepAlive(nowNs);
    }
    wasBackPressured = false;
  }

  /**
   * Acknowledges a relayed client in place of the leader while the tunnel is busy. The leader's own
   * acknowledgement waits behind a long message, and the client would give up on that message.
   */
  void acknowledgeIfTunnelIsBusy() {
    if (tunnel != null && tunnel.takeProgress()) {
      isKeepAliveAckDue = true;
      listener.onWorkPending(this);
    }
  }

  /** Records the commands to skip when a partly accepted message is offered again. */
  void onCommandsAccepted(final long throughSequence) {
    commandsAcceptedThrough = throughSequence;
  }

  /** Records the queries to skip likewise; {@link Long#MIN_VALUE} for none. */
  void onQueriesAccepted(final long throughNumber) {
    queriesAcceptedThrough = throughNumber;
  }

  /** Does not count the time for which this node was paused as the client's silence. */
  void onStall(final long nowNs, final long stallNs) {
    lastHeardNs = Math.min(nowNs, lastHeardNs + stallNs);
  }

  /** Returns true if the client has been silent or unauthenticated for too long. */
  boolean hasTimedOut(final long nowNs, final long sessionTimeoutNs) {
    final long timeoutNs =
        isConnected() || tunnel != null ? sessionTimeoutNs : Math.min(sessionTimeoutNs, LINGER_NS);
    return nowNs - lastHeardNs > timeoutNs
        || (!isAuthenticated()
            && nowNs - unauthenticatedSinceNs > ConnectionLimits.AUTHENTICATION_TIMEOUT_NS);
  }

  /** Queues a message that could not be sent. Returns false if the queue has no space. */
  boolean enqueue(final DirectBuffer message, final int length, final long nowNs) {
    listener.onWorkPending(this);
    return replies.enqueue(message, length, nowNs);
  }

  /** Records the number of the session's latest push, whether or not it can be sent. */
  void onPush(final long number) {
    pushedThrough = number;
  }

  void onResponseSent() {
    if (response == Response.CONNECTED) {
      isSessionAnnounced = true;
      announcedEpoch = epoch;
    } else if (response == Response.REDIRECT) {
      announcedEpoch = 0;
    }
    response = Response.NONE;
  }

  void onKeepAliveAckSent() {
    isKeepAliveAckDue = false;
  }

  /** Returns true if the connection needs attention in the next duty cycle. */
  boolean hasWork() {
    return state == State.PROPOSING
        || response != Response.NONE
        || isKeepAliveAckDue
        || areEndpointsDue()
        || !replies.isWritable();
  }

  /** Sets whether the connection is on the list of those with work. Returns true on a change. */
  boolean setScheduled(final boolean value) {
    final boolean isChange = isScheduled != value;
    isScheduled = value;
    return isChange;
  }

  State state() {
    return state;
  }

  boolean isAuthenticated() {
    return principal != null;
  }

  boolean isAdmitted() {
    return state == State.ADMITTED;
  }

  /** Returns true if the client's queries are accepted. */
  boolean isConnected() {
    return state == State.ADMITTED || state == State.READ_ONLY;
  }

  /** Returns true if the client was sent Connected for its epoch, and no Redirect since. */
  boolean isEpochAnnounced() {
    return epoch == announcedEpoch;
  }

  /** Returns true if the client has been sent the session id that replies and pushes carry. */
  boolean isSessionAnnounced() {
    return isSessionAnnounced;
  }

  boolean isStreamEnded() {
    return isStreamEnded;
  }

  boolean isKeepAliveAckDue() {
    return isKeepAliveAckDue;
  }

  /** Returns the sender of the first request. Only its stream can differ from later requests. */
  ConnectRequest.Sender sender() {
    return sender;
  }

  int generation() {
    return generation;
  }

  ReplyChannel replies() {
    return replies;
  }

  long epoch() {
    return epoch;
  }

  /** Returns the highest epoch of this client that this node knows. */
  long latestEpoch() {
    return Math.max(epoch, latestKnownEpoch);
  }

  int stream() {
    return stream;
  }

  /** Returns the session that the client wants to resume, or 0 if it wants a new one. */
  long claimedSessionId() {
    return claimedSessionId;
  }

  int requestedWindow() {
    return requestedWindow;
  }

  boolean wantsReadOnly() {
    return requestedWindow == 0;
  }

  boolean acceptsPushes() {
    return acceptsPushes;
  }

  /** Returns who the client has proved to be in the current epoch, or null. */
  String principal() {
    return principal;
  }

  /** Returns who the client last proved to be in any epoch, or null. */
  String lastPrincipal() {
    return lastPrincipal;
  }

  byte[] challenge() {
    return challenge;
  }

  /** The id depends on the bytes, so an answer to another node's challenge is recognised. */
  int challengeId() {
    return Math.max(1, Arrays.hashCode(challenge) & Integer.MAX_VALUE);
  }

  long readRound() {
    return readRound;
  }

  /** Returns the id that the client's messages carry, or 0 if it has never been admitted. */
  long sessionId() {
    return sessionId;
  }

  Admission admission() {
    return admission;
  }

  long commandsAcceptedThrough() {
    return commandsAcceptedThrough;
  }

  long queriesAcceptedThrough() {
    return queriesAcceptedThrough;
  }

  long lastHeardNs() {
    return lastHeardNs;
  }

  long pushedThrough() {
    return pushedThrough;
  }

  Response response() {
    return response;
  }

  RejectCode rejectCode() {
    return rejectCode;
  }

  String rejectReason() {
    return rejectReason;
  }

  private void transitionTo(final State next) {
    assert state != State.CLOSED : next;
    final boolean wasAdmitted = isAdmitted();
    state = next;
    if (tunnel != null) {
      tunnel.close();
      tunnel = null;
    }
    if (isAdmitted() != wasAdmitted) {
      listener.onAdmissionChanged(this);
    }
  }

  private void assignSession(final long newSessionId, final Admission newAdmission) {
    final long previousSessionId = sessionId;
    sessionId = newSessionId;
    admission = newAdmission;
    listener.onSessionAssigned(this, previousSessionId);
  }

  private void respond(final Response next) {
    response = next;
    listener.onWorkPending(this);
  }
}
