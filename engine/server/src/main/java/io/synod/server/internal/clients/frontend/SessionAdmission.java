package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.RejectCode;
import io.synod.server.internal.clients.frontend.ClientConnection.ClientId;
import io.synod.server.internal.clients.frontend.ClientConnection.Request;
import io.synod.server.internal.clients.frontend.ClientConnection.State;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.SessionListener;
import io.synod.server.internal.statemachine.SessionTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Handles Connect messages and admits authenticated clients. The leader appends a session-open or
 * keep-alive entry and accepts commands only after that entry is applied. The client therefore
 * learns a sequence number that covers every command of the session's earlier clients.
 */
final class SessionAdmission implements SessionListener {
  private static final String SESSION_ENDED =
      "the session was closed by a client or the state machine, was silent for session.timeout.ms (a client that is not polled is silent), or belongs to another cluster; open a new session";

  private final FrontendSettings settings;
  private final ConnectionTable connections;
  private final ControlPublisher control;
  private final ReplyBatcher batcher;
  private final ReaderDiversion diversion;
  private final CommandApplier applier;
  private final SessionTable sessions;
  private final CommandProposer proposer;

  /** The principals of the proposed sessions, which open even if their connections have gone. */
  private final Map<ClientId, String> opening = new HashMap<>();

  /** The last instance that an earlier leadership may have proposed. */
  private long inheritedThrough;

  private boolean isLeading;
  private boolean isCatchingUp;

  SessionAdmission(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final ControlPublisher control,
      final ReplyBatcher batcher,
      final ReaderDiversion diversion,
      final CommandApplier applier,
      final CommandProposer proposer) {
    this.settings = settings;
    this.connections = connections;
    this.control = control;
    this.batcher = batcher;
    this.diversion = diversion;
    this.applier = applier;
    sessions = applier.sessions();
    this.proposer = proposer;
    proposer.replyCacheBytes(settings.replyCacheBytes());
  }

  /** A client repeats its request if it has heard of a change of leader meanwhile. */
  void onConnect(final ClientConnection connection, final Request request) {
    if (connection.isAdmitting() && request.equals(connection.request)) {
      return;
    }
    connections.transition(connection, State.IDLE);
    connection.request = request;
    if (request.window() == 0) {
      admitReadOnly(connection);
    } else if (isLeading && verifySameSession(connection, requestedSession(connection))) {
      // A session that is opened first and refused afterwards would hold a place until it expires.
      startAdmission(connection);
    }
  }

  void onLeading() {
    isLeading = true;
    inheritedThrough = proposer.lastInstance();
  }

  /** Read-only clients are not affected. */
  void onFollowing() {
    isLeading = false;
    opening.clear();
    for (int i = 0; i < connections.all().size(); i++) {
      final ClientConnection connection = connections.all().get(i);
      if (connection.isAdmitted() || connection.isAdmitting()) {
        connections.transition(connection, State.IDLE);
      }
    }
  }

  void isCatchingUp(final boolean value) {
    isCatchingUp = value;
  }

  /** Tries to propose the entry that admits a connection. Returns the work count. */
  int propose(final ClientConnection connection) {
    final Request request = connection.request;
    final boolean isProposed =
        request.sessionId() == 0
            ? proposeOpen(request, connection.principal)
            : verifyClaim(connection) && proposer.keepAlive(request.sessionId(), request.epoch());
    if (!isProposed || connection.state != State.PROPOSING) {
      return 0;
    }
    if (request.sessionId() == 0) {
      opening.putIfAbsent(request.client(), connection.principal);
    }
    connections.transition(connection, State.PROPOSED);
    return 1;
  }

  /** Implements {@link io.synod.server.internal.statemachine.SessionExpiry.Presence}. */
  long lastHeardNs(final ClientSession session, final long defaultNs) {
    final ClientConnection admitted = connections.findAdmitted(session.id());
    if (admitted != null) {
      return admitted.lastHeardNs;
    }
    // A session must not expire because the log is slow to admit its client again.
    final List<ClientConnection> admitting =
        connections.findAdmitting(session.clientId(), session.nonce());
    for (int i = admitting.size() - 1; i >= 0; i--) {
      final ClientConnection claimant = admitting.get(i);
      if (claimant.request.sessionId() == session.id()) {
        return claimant.lastHeardNs;
      }
    }
    return defaultNs;
  }

  /**
   * A client that resumes its session must wait for its own entry. A late duplicate of the
   * session-open entry comes before that, and commands of the session's previous client may still
   * be applied between the two.
   */
  @Override
  public void onSessionOpened(final ClientSession session) {
    if (isInherited()) {
      return;
    }
    opening.remove(ClientId.of(session));
    for (final ClientConnection connection : findProposed(session.clientId(), session.nonce(), 0)) {
      admit(connection, session);
    }
  }

  @Override
  public void onSessionRejected(final long clientId, final long nonce) {
    opening.remove(new ClientId(clientId, nonce));
    findProposed(clientId, nonce, 0).forEach(this::rejectAtLimit);
  }

  @Override
  public void onSessionKeepAlive(final ClientSession session, final long epoch) {
    final ClientConnection admitted = connections.findAdmitted(session.id());
    if (admitted != null && admitted.request.epoch() < session.epoch()) {
      control.fence(admitted, session.epoch());
    }
    if (epoch == 0 || isInherited()) {
      return;
    }
    for (final ClientConnection connection :
        findProposed(session.clientId(), session.nonce(), session.id())) {
      if (connection.request.epoch() == epoch) {
        admit(connection, session);
      }
    }
  }

  @Override
  public void onSessionEnded(final long sessionId) {
    final ClientConnection admitted = connections.findAdmitted(sessionId);
    if (admitted != null) {
      // The reply to the command that closed the session must precede the rejection.
      batcher.sendIfFor(admitted);
      control.reject(admitted, RejectCode.SESSION_ENDED, SESSION_ENDED);
    }
    for (final ClientConnection connection :
        connections.findAdmitting(
            each -> each.state == State.PROPOSED && each.request.sessionId() == sessionId)) {
      control.reject(connection, RejectCode.SESSION_ENDED, SESSION_ENDED);
    }
  }

  /**
   * An entry from an earlier leadership admits nobody. The client may already have the replies and
   * the pushes of later instances, and would get those pushes again.
   */
  private boolean isInherited() {
    return applier.instance() <= inheritedThrough;
  }

  private boolean proposeOpen(final Request request, final String principal) {
    return proposer.openSession(
        request.client().clientId(),
        request.client().nonce(),
        TimeUnit.MILLISECONDS.toNanos(settings.sessionTimeoutMs()),
        Math.min(request.window(), settings.sessionWindow()),
        settings.sessionLimit(),
        principal);
  }

  private void admitReadOnly(final ClientConnection connection) {
    final int readers = connections.connectedCount() - connections.admittedCount();
    if (!settings.self().isLearner()) {
      control.reject(
          connection,
          RejectCode.UNAVAILABLE,
          "the node is a witness and has no state to read; connect to a server or an observer");
    } else if (isCatchingUp) {
      control.reject(connection, RejectCode.UNAVAILABLE, "the node has joined and is catching up");
    } else if (diversion.mustDivert(connection)) {
      diversion.divert(connection);
    } else if (readers >= settings.maxConnections() / 2) {
      control.reject(
          connection,
          RejectCode.LIMIT,
          readers + " read-only clients are connected; close some, or raise session.limit");
    } else {
      connection.needsLeader = false;
      connections.transition(connection, State.READ_ONLY);
      control.sendConnected(connection, null);
    }
  }

  private void startAdmission(final ClientConnection connection) {
    final boolean isNew = connection.request.sessionId() == 0;
    if (isNew && connections.admittedCount() >= settings.sessionLimit()) {
      rejectAtLimit(connection);
    } else if (isNew && isPrincipalAtLimit(connection)) {
      control.reject(
          connection,
          RejectCode.LIMIT,
          "this principal has session.limit.per.principal="
              + settings.sessionLimitPerPrincipal()
              + " sessions; close some, or raise the limit");
    } else {
      connection.readRound = 0;
      connections.transition(connection, State.PROPOSING);
      propose(connection);
    }
  }

  /** Counts the open and the proposed sessions of the other clients with the same principal. */
  private boolean isPrincipalAtLimit(final ClientConnection connection) {
    if (settings.sessionLimitPerPrincipal() == 0) {
      return false;
    }
    final Set<ClientId> clients = new HashSet<>();
    sessions.forEach(
        session -> {
          if (session.principal().equals(connection.principal)) {
            clients.add(ClientId.of(session));
          }
        });
    connections
        .findAdmitting(other -> other.principal.equals(connection.principal))
        .forEach(other -> clients.add(other.request.client()));
    opening.forEach(
        (client, principal) -> {
          if (principal.equals(connection.principal)) {
            clients.add(client);
          }
        });
    clients.remove(connection.request.client());
    return clients.size() >= settings.sessionLimitPerPrincipal();
  }

  private void admit(final ClientConnection connection, final ClientSession session) {
    if (!verifyPrincipal(connection, session) || !verifySameSession(connection, session.id())) {
      return;
    }
    if (connection.request.epoch() < session.epoch()) {
      control.fence(connection, session.epoch());
      return;
    }
    final ClientConnection previous = connections.findAdmitted(session.id());
    if (previous != null) {
      control.reject(
          previous, RejectCode.UNAVAILABLE, "the session has moved to another connection");
    }
    connection.sessionId = session.id();
    connection.pushedThrough = sessions.pushedThrough(session);
    connections.transition(connection, State.ADMITTED);
    control.sendConnected(connection, session);
  }

  /**
   * Returns true if a client may resume the session that it claims, and rejects it once it is
   * certain that it may not. Nothing is proposed for an unknown session, because ids can be guessed
   * and another client may be about to open that session.
   */
  private boolean verifyClaim(final ClientConnection connection) {
    final ClientSession session = sessions.find(connection.request.sessionId());
    if (session == null && mayStillAppear(connection)) {
      return false;
    }
    if (session == null || !ClientId.of(session).equals(connection.request.client())) {
      control.reject(connection, RejectCode.SESSION_ENDED, SESSION_ENDED);
      return false;
    }
    return verifyPrincipal(connection, session);
  }

  /** Rejects a client that knows the ids of a session but is not the principal that opened it. */
  private boolean verifyPrincipal(final ClientConnection connection, final ClientSession session) {
    if (session.principal().equals(connection.principal)) {
      return true;
    }
    control.reject(
        connection, RejectCode.NOT_AUTHENTICATED, "the session was opened by another principal");
    return false;
  }

  /**
   * Rejects a connection that was admitted to another session before. Commands do not name their
   * session, so one that is still on its way would be applied again in the new session.
   */
  private boolean verifySameSession(final ClientConnection connection, final long sessionId) {
    if (connection.sessionId == 0 || connection.sessionId == sessionId) {
      return true;
    }
    control.reject(
        connection,
        RejectCode.UNAVAILABLE,
        "this connection has served another session; open a new connection");
    return false;
  }

  /** A client may repeat its request for a new session before it has read the answer. */
  private long requestedSession(final ClientConnection connection) {
    final Request request = connection.request;
    final ClientSession served = sessions.find(connection.sessionId);
    final boolean isRepeated =
        request.sessionId() == 0 && served != null && ClientId.of(served).equals(request.client());
    return isRepeated ? served.id() : request.sessionId();
  }

  /** The absence of a session is a read like any other, so a deposed leader must not report it. */
  private boolean mayStillAppear(final ClientConnection connection) {
    final long sessionId = connection.request.sessionId();
    if (!proposer.isBeyondLog(sessionId)) {
      return proposer.mayBeProposed(sessionId);
    }
    if (connection.readRound == 0) {
      connection.readRound = proposer.confirmLeadership();
    }
    return !proposer.isConfirmed(connection.readRound);
  }

  /** Returns the connections that wait for their entry. The session id is 0 for a new session. */
  private List<ClientConnection> findProposed(
      final long clientId, final long nonce, final long sessionId) {
    final List<ClientConnection> admitting = connections.findAdmitting(clientId, nonce);
    return admitting.isEmpty()
        ? admitting
        : admitting.stream()
            .filter(each -> each.state == State.PROPOSED && each.request.sessionId() == sessionId)
            .toList();
  }

  private void rejectAtLimit(final ClientConnection connection) {
    control.reject(
        connection,
        RejectCode.LIMIT,
        "session.limit="
            + settings.sessionLimit()
            + " sessions are open; close some, or raise the limit");
  }
}
