package io.synod.server.internal.frontend;

import io.synod.codec.internal.client.RejectCode;
import io.synod.server.internal.frontend.ClientConnection.State;
import io.synod.server.internal.rsm.ClientSession;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.SessionListener;
import io.synod.server.internal.rsm.SessionTable;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.NanoClock;

/**
 * Handles Connect messages and admits authenticated clients. The leader appends a session-open or
 * keep-alive entry and accepts commands only after that entry is applied. The client therefore
 * learns a sequence number that covers every command that it sent earlier.
 */
final class SessionAdmission implements SessionListener {
  private static final String OTHER_PRINCIPAL = "the session was opened by another principal";

  private final FrontendSettings settings;
  private final ConnectionTable connections;
  private final ConnectionAuthenticator authenticator;
  private final ClientTransport transport;
  private final SessionTable sessions;
  private final CommandProposer proposer;
  private final NanoClock clock;
  private final FrontendCounts counts;
  private boolean isLeading;
  private int configuration;
  private boolean isRemoved;
  private boolean isCatchingUp;

  SessionAdmission(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final ClientTransport transport,
      final SessionTable sessions,
      final CommandProposer proposer,
      final NanoClock clock,
      final FrontendCounts counts,
      final Consumer<String> warnings) {
    this.settings = settings;
    this.connections = connections;
    this.transport = transport;
    this.sessions = sessions;
    this.proposer = proposer;
    this.clock = clock;
    this.counts = counts;
    authenticator = new ConnectionAuthenticator(settings.authenticator(), counts, warnings);
    proposer.replyCacheBytes(settings.replyCacheBytes());
  }

  /** Handles a request from a client, or from an impostor who uses the client's id. */
  void onConnect(final ConnectRequest request) {
    final RejectCode incompatibility = request.incompatibility(settings.clusterId());
    final ClientConnection current =
        incompatibility != null
            ? null
            : connections.findByClient(request.clientId(), request.nonce());
    if (request.standby() && current != null && current.isAdmitted()) {
      // The client treats this node as a standby, but it is the leader under another address.
      return;
    }
    final ClientConnection connection = connectionFor(request, current);
    if (connection == null) {
      return;
    }
    final long nowNs = clock.nanoTime();
    connection.onConfiguration(configuration);
    final boolean isRepeated = connection.onRequest(request, nowNs);
    counts.connectRequests++;
    if (incompatibility != null) {
      reject(connection, incompatibility);
    } else if (authenticator.authenticate(connection, request, isRepeated, nowNs)
        && (connection == current || tryReplace(current, connection))) {
      onAuthenticatedRequest(connection, isRepeated);
      transport.onAuthenticated(request);
    }
  }

  /** Starts to admit the clients that have been waiting for a leader. */
  void onLeading() {
    isLeading = true;
    final List<ClientConnection> all = connections.all();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).state() == State.AWAITING_LEADER) {
        startAdmission(all.get(i));
      }
    }
  }

  void onFollowing() {
    isLeading = false;
    final List<ClientConnection> all = connections.all();
    for (int i = 0; i < all.size(); i++) {
      all.get(i).onFollowing(clock.nanoTime());
    }
  }

  /**
   * Has all clients told the endpoints of a new configuration. A node that it has removed stops
   * serving them, because its state will never be current again.
   */
  void onConfiguration(final int number, final boolean hasRemovedThisNode) {
    configuration = number;
    isRemoved = hasRemovedThisNode;
    for (final ClientConnection connection : connections.all()) {
      connection.onConfiguration(number);
      if (isRemoved && connection.isAuthenticated()) {
        connection.release();
        connection.redirect();
      }
    }
  }

  void isCatchingUp(final boolean value) {
    isCatchingUp = value;
  }

  /** Tries to propose the entry that admits a connection. Returns the work count. */
  int propose(final ClientConnection connection) {
    final boolean isProposed =
        connection.claimedSessionId() == 0
            ? proposer.openSession(
                connection.sender().clientId(),
                connection.sender().nonce(),
                TimeUnit.MILLISECONDS.toNanos(settings.sessionTimeoutMs()),
                Math.min(connection.requestedWindow(), settings.sessionWindow()),
                settings.sessionLimit(),
                connection.principal())
            : verifyClaim(connection)
                && proposer.keepAlive(connection.claimedSessionId(), connection.epoch());
    if (!isProposed) {
      return 0;
    }
    connection.onProposed();
    return 1;
  }

  /** Implements {@link io.synod.server.internal.rsm.SessionExpiry.Presence}. */
  long lastHeardNs(final ClientSession session, final long defaultNs) {
    final ClientConnection admitted = connections.findAdmitted(session.id());
    if (admitted != null) {
      return admitted.lastHeardNs();
    }
    // A session must not expire because the log is slow to admit its client again.
    final ClientConnection proposed = findProposed(session.clientId(), session.nonce());
    return proposed != null && proposed.claimedSessionId() == session.id()
        ? proposed.lastHeardNs()
        : defaultNs;
  }

  @Override
  public void onSessionOpened(final ClientSession session) {
    final ClientConnection connection = findOpening(session.clientId(), session.nonce());
    if (connection != null) {
      admit(connection, session, 0);
    }
  }

  @Override
  public void onSessionRejected(final long clientId, final long nonce) {
    final ClientConnection connection = findOpening(clientId, nonce);
    if (connection != null) {
      reject(connection, RejectCode.SESSION_LIMIT);
    }
  }

  @Override
  public void onSessionKeepAlive(final ClientSession session, final long epoch) {
    final ClientConnection connection = findProposed(session.clientId(), session.nonce());
    if (connection != null && connection.epoch() == epoch) {
      admit(connection, session, session.previousEpoch());
    }
    // An entry from an earlier leadership of this node may have admitted the client, and the entry
    // of a higher epoch from the leader in between may follow it.
    final ClientConnection admitted = connections.findAdmitted(session.id());
    if (admitted != null && admitted.epoch() < session.epoch()) {
      admitted.fence(session.epoch());
    }
  }

  @Override
  public void onEpochFenced(final ClientSession session, final long epoch) {
    final ClientConnection connection = findProposed(session.clientId(), session.nonce());
    if (connection != null && connection.epoch() == epoch) {
      connection.fence(session.epoch());
    }
  }

  @Override
  public void onSessionEnded(final long sessionId) {
    final List<ClientConnection> all = connections.all();
    for (int i = 0; i < all.size() && isLeading; i++) {
      final ClientConnection connection = all.get(i);
      if ((connection.isAdmitted() && connection.sessionId() == sessionId)
          || (connection.state() == State.PROPOSED && connection.claimedSessionId() == sessionId)) {
        reject(connection, RejectCode.SESSION_ENDED);
      }
    }
  }

  /** Returns the connection that a request is for, or null if the request must be ignored. */
  private ClientConnection connectionFor(
      final ConnectRequest request, final ClientConnection current) {
    if (current != null && authenticator.mayUpdate(current, request)) {
      return current;
    }
    final ClientConnection candidate = connections.findCandidate(request.sender());
    if (candidate == null) {
      return connections.addCandidate(request, clock.nanoTime());
    }
    return request.epoch() < candidate.epoch() ? null : candidate;
  }

  /**
   * Lets an authenticated candidate replace the client's current connection, which may be null.
   * Otherwise the candidate is told why not, and the current connection is not affected.
   */
  private boolean tryReplace(final ClientConnection current, final ClientConnection candidate) {
    if (current != null) {
      if (!candidate.principal().equals(current.lastPrincipal())) {
        if (!ownsClaimedSession(candidate)) {
          candidate.reject(RejectCode.NOT_AUTHENTICATED, OTHER_PRINCIPAL);
          return false;
        }
      } else if (candidate.epoch() < current.epoch()) {
        candidate.fence(current.epoch());
        return false;
      }
    }
    connections.promote(candidate);
    return true;
  }

  private void onAuthenticatedRequest(final ClientConnection connection, final boolean isRepeated) {
    final State state = connection.state();
    if (isRemoved || (isCatchingUp && connection.wantsReadOnly())) {
      connection.release();
      connection.redirect();
    } else if (connection.wantsReadOnly()) {
      if (settings.self().isLearner()) {
        connection.admitReadOnly();
      } else {
        reject(connection, RejectCode.NO_STATE);
      }
    } else if (state != State.ADMITTED && connection.isEpochAnnounced()) {
      // The client believes that it is connected, but its commands may have been dropped since. It
      // would ignore a second Connected for this epoch, and would not resend them.
      connection.redirect();
    } else if (!isLeading) {
      connection.awaitLeader();
    } else if (isRepeated && state == State.ADMITTED) {
      connection.repeatResponse();
    } else if (!isRepeated || (state != State.PROPOSING && state != State.PROPOSED)) {
      connection.release();
      startAdmission(connection);
    }
  }

  private void startAdmission(final ClientConnection connection) {
    if (connection.claimedSessionId() == 0
        && connections.admittedCount() >= settings.sessionLimit()) {
      reject(connection, RejectCode.SESSION_LIMIT);
    } else if (connection.claimedSessionId() == 0 && isPrincipalAtLimit(connection)) {
      connection.reject(
          RejectCode.SESSION_LIMIT,
          "this principal has session.limit.per.principal="
              + settings.sessionLimitPerPrincipal()
              + " sessions; close some, or raise the limit");
    } else {
      connection.startProposing();
      propose(connection);
    }
  }

  /** Counts the open and the proposed sessions of the other clients with the same principal. */
  private boolean isPrincipalAtLimit(final ClientConnection connection) {
    if (settings.sessionLimitPerPrincipal() == 0) {
      return false;
    }
    final String principal = connection.principal();
    final MutableInteger count = new MutableInteger();
    sessions.forEach(
        session -> {
          if (session.principal().equals(principal) && !isOfClient(session, connection)) {
            count.increment();
          }
        });
    for (final ClientConnection other : connections.all()) {
      if (other != connection
          && (other.state() == State.PROPOSING || other.state() == State.PROPOSED)
          && other.claimedSessionId() == 0
          && other.principal().equals(principal)) {
        count.increment();
      }
    }
    return count.get() >= settings.sessionLimitPerPrincipal();
  }

  private void admit(
      final ClientConnection connection, final ClientSession session, final long previousEpoch) {
    if (verifyPrincipal(connection, session)) {
      connection.admit(
          session.id(),
          new ClientConnection.Admission(
              session.window(),
              session.appliedThrough(),
              session.confirmedThrough(),
              sessions.pushedThrough(session),
              previousEpoch));
    }
  }

  /**
   * Returns true if a client may resume the session that it claims, and rejects it once it is
   * certain that it may not. Nothing is proposed for an unknown session, because ids can be guessed
   * and another client may be about to open that session.
   */
  private boolean verifyClaim(final ClientConnection connection) {
    final ClientSession session = sessions.find(connection.claimedSessionId());
    if (session == null && mayStillAppear(connection)) {
      return false;
    }
    if (!isOfClient(session, connection)) {
      reject(connection, RejectCode.SESSION_ENDED);
      return false;
    }
    return verifyPrincipal(connection, session);
  }

  /** Rejects a client that knows the ids of a session but is not the principal that opened it. */
  private static boolean verifyPrincipal(
      final ClientConnection connection, final ClientSession session) {
    if (session.principal().equals(connection.principal())) {
      return true;
    }
    connection.reject(RejectCode.NOT_AUTHENTICATED, OTHER_PRINCIPAL);
    return false;
  }

  /** The absence of a session is a read like any other, so a deposed leader must not report it. */
  private boolean mayStillAppear(final ClientConnection connection) {
    if (!proposer.isBeyondLog(connection.claimedSessionId())) {
      return proposer.mayBeProposed(connection.claimedSessionId());
    }
    if (connection.readRound() == 0) {
      connection.awaitReadRound(proposer.confirmLeadership());
    }
    return !proposer.isConfirmed(connection.readRound());
  }

  private boolean ownsClaimedSession(final ClientConnection connection) {
    final ClientSession session = sessions.find(connection.claimedSessionId());
    return isOfClient(session, connection) && session.principal().equals(connection.principal());
  }

  private static boolean isOfClient(
      final ClientSession session, final ClientConnection connection) {
    return session != null
        && session.clientId() == connection.sender().clientId()
        && session.nonce() == connection.sender().nonce();
  }

  private ClientConnection findProposed(final long clientId, final long nonce) {
    final ClientConnection connection = connections.findByClient(clientId, nonce);
    return connection != null && connection.state() == State.PROPOSED ? connection : null;
  }

  /**
   * Returns the connection that waits for a new session, or null. A client that resumes its session
   * must wait for its own entry. A late duplicate of the session-open entry comes before that, and
   * commands of the client's previous process may still be applied between the two.
   */
  private ClientConnection findOpening(final long clientId, final long nonce) {
    final ClientConnection connection = findProposed(clientId, nonce);
    return connection != null && connection.claimedSessionId() == 0 ? connection : null;
  }

  private void reject(final ClientConnection connection, final RejectCode code) {
    connection.reject(
        code,
        switch (code) {
          case SESSION_LIMIT ->
              "session.limit="
                  + settings.sessionLimit()
                  + " sessions are open; close some, or raise the limit";
          case SESSION_ENDED ->
              "the session was closed, was silent for session.timeout.ms (a client that is"
                  + " not polled is silent), or belongs to another cluster; open a new session";
          case NO_STATE ->
              "the node is a witness and has no state to read; connect to a server or an"
                  + " observer";
          case VERSION ->
              "the client's protocol version is too old for the node: update the client";
          case OTHER_CLUSTER -> "the node belongs to another cluster; check the client's clusterId";
          default -> throw new IllegalArgumentException("no standard reason: code=" + code);
        });
  }
}
