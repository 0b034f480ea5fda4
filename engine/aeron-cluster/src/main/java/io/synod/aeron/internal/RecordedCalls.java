package io.synod.aeron.internal;

import io.aeron.cluster.service.Cluster;
import io.synod.api.EventContext;
import io.synod.api.StateMachine;

/**
 * Passes the events of an imported log to the service, with their original positions, times and
 * sessions. The service's requests are dropped, because that log already has their effects.
 */
public final class RecordedCalls {
  /** The lifecycle of the public state machine implements this, so that the tools can reach it. */
  public interface Owner {
    RecordedCalls recordedCalls();
  }

  private static final int MEMBER_ID_IN_TOOLS = 1;

  final ContainerState state;
  private final ServiceContainer<?> container;
  private final RecordedEvent event = new RecordedEvent();
  private CallListener listener = CallListener.NONE;

  public RecordedCalls(final ServiceContainer<?> container, final ContainerState state) {
    this.container = container;
    this.state = state;
  }

  /**
   * Attaches a tool to a state machine that has not been used yet.
   *
   * @throws IllegalArgumentException if it does not run a service of Aeron Cluster.
   */
  public static RecordedCalls attach(final StateMachine machine, final CallListener listener) {
    if (!(machine.lifecycle().orElse(null) instanceof Owner owner)) {
      throw new IllegalArgumentException(
          "name the class of your ClusteredService with --application");
    }
    final RecordedCalls calls = owner.recordedCalls();
    calls.listener = listener;
    calls.container.attach(MEMBER_ID_IN_TOOLS, listener);
    return calls;
  }

  public ServiceContainer<?> container() {
    return container;
  }

  /** Tells the service that it leads. */
  public void lead() {
    container.onRoleChange(Cluster.Role.LEADER);
  }

  /** Returns the position after the last event that the service has received. */
  public long position() {
    return state.logPosition;
  }

  public int sessionCount() {
    return state.sessions.size();
  }

  /** Delivers the event in the first entry of a group. */
  public void deliver(final EventContext context, final RequestList group) {
    final long first = group.head();
    event.wrap(group.buffer(), group.payloadOffset(first), group.payloadLength(first));
    if (isOutOfTurn()) {
      return;
    }
    container.moveTo(group.logPosition(first), event.time());
    listener.onCall(event, group.logPosition(first));
    RuntimeException failure = null;
    try {
      call(context);
    } catch (final RuntimeException e) {
      failure = e;
      throw e;
    } finally {
      listener.onReturn(state.requests.pending, failure);
      state.requests.pending.clear();
    }
  }

  /** Aeron's container also ignores the second opening or closing of a session. */
  private boolean isOutOfTurn() {
    return switch (event.type()) {
      case SESSION_OPEN -> state.sessions.containsKey(event.id());
      case SESSION_CLOSE -> !state.sessions.containsKey(event.id());
      default -> false;
    };
  }

  private void call(final EventContext context) {
    final long id = event.id();
    switch (event.type()) {
      case MESSAGE ->
          container.onMessage(context, null, id, event.payload(), 0, event.payload().capacity());
      case TIMER -> container.onTimer(context, id);
      case SESSION_OPEN -> container.onSessionOpen(context, id, origin());
      case SESSION_CLOSE -> container.onSessionClose(context, id, event.close.closeReason());
      case NEW_TERM ->
          container.onNewTerm(
              context,
              id,
              event.term.termBaseLogPosition(),
              event.term.leaderMemberId(),
              event.term.logSessionId(),
              event.term.appVersion());
      default -> throw new IllegalStateException("no callback receives " + event.type());
    }
  }

  private SessionOrigin origin() {
    final String channel = event.open.responseChannel();
    final byte[] principal = new byte[event.open.encodedPrincipalLength()];
    event.open.getEncodedPrincipal(principal, 0, principal.length);
    return new SessionOrigin(event.open.responseStreamId(), channel, principal);
  }
}
