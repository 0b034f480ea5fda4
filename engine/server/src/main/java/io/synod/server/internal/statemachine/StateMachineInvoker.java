package io.synod.server.internal.statemachine;

import io.synod.api.CommandContext;
import io.synod.api.SessionCloseReason;
import io.synod.codec.snapshot.Outcome;
import io.synod.server.internal.runtime.LogLimiter;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves as the context of the state machine: it handles replies, timers, pushes and published
 * events. Every output and every failure enters the running hash. Messages are passed on after the
 * callback has returned, because the connections may be lent to another thread meanwhile (see
 * {@link CallbackGate}).
 */
final class StateMachineInvoker implements CommandContext {
  private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

  private final UserCode code;
  private final ReplySink replies;
  private final PushSink pushes;
  private final EventSink events;
  private final SystemState systemState;
  private final SessionTable sessions;
  private final Timers timers;
  private final TimerLimit timerLimit;
  private final PendingOutput pending = new PendingOutput();
  private final PendingOutput.Handler deliverer = this::deliver;

  /**
   * The sessions to end after the current call. It is empty between entries, so it is not saved.
   */
  private final ArrayDeque<ClientSession> closing = new ArrayDeque<>();

  private SessionListener sessionListener = SessionListener.NONE;
  private Consumer<String> warnings = text -> {};
  private final LogLimiter tooLongLines = new LogLimiter();
  private long tooLong;
  private long refusedEvents;
  private long instance;
  private long lastCallInstance;
  private long clusterTimeNs;
  private int applicationVersion;

  /** The session whose command is being applied, or null during any other callback. */
  private ClientSession sender;

  private long sequence;
  private boolean isReplied;
  private boolean isReplyCommitted;

  /** The exception of the current callback, or null. */
  private Throwable failure;

  StateMachineInvoker(
      final UserCode code,
      final ReplySink replies,
      final PushSink pushes,
      final EventSink events,
      final SystemState systemState) {
    this.code = code;
    this.replies = replies;
    this.pushes = pushes;
    this.events = events;
    this.systemState = systemState;
    sessions = systemState.sessions();
    timers = systemState.timers();
    timerLimit = new TimerLimit(timers, code.declaration());
  }

  TimerLimit timerLimit() {
    return timerLimit;
  }

  void warnings(final Consumer<String> listener) {
    warnings = listener;
  }

  void sessionListener(final SessionListener listener) {
    sessionListener = listener;
  }

  long refusedEvents() {
    return refusedEvents;
  }

  long lastCallInstance() {
    return lastCallInstance;
  }

  /** Advances to an instance and a cluster time, and fires the timers that are then due. */
  void advanceTo(final long toInstance, final long toTimeNs) {
    instance = toInstance;
    clusterTimeNs = toTimeNs;
    while (timers.nextDeadlineNs() <= clusterTimeNs) {
      final long timerId = timers.fire(clusterTimeNs);
      failure = code.onTimer(this, timerId);
      finishCallback();
      endClosingSessions();
    }
  }

  void onCommand(
      final ClientSession session,
      final long number,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    sender = session;
    sequence = number;
    isReplied = false;
    isReplyCommitted = false;
    failure = code.onCommand(this, buffer, offset, length);
    if (!isReplied) {
      pending.add(PendingOutput.REPLY, session.id(), EMPTY, 0, 0);
    }
    finishCallback();
    sender = null;
    endClosingSessions();
  }

  void onLeaderMessage(final DirectBuffer buffer, final int offset, final int length) {
    failure = code.onLeaderMessage(this, buffer, offset, length);
    finishCallback();
    endClosingSessions();
  }

  void onSessionOpened(final ClientSession session) {
    failure = code.onSessionOpened(this, session);
    finishCallback();
    endClosingSessions();
  }

  void endSession(final ClientSession session, final SessionCloseReason reason) {
    end(session, reason);
    endClosingSessions();
  }

  /** Each callback may close further sessions, which join the queue, so callbacks never nest. */
  private void endClosingSessions() {
    while (!closing.isEmpty()) {
      final ClientSession session = closing.remove();
      if (sessions.find(session.id()) != null) {
        end(session, SessionCloseReason.TERMINATED);
      }
    }
  }

  private void end(final ClientSession session, final SessionCloseReason reason) {
    sessions.remove(session);
    sessionListener.onSessionEnded(session.id());
    failure = code.onSessionClosed(this, session, reason);
    finishCallback();
  }

  void onVersionActivated(final int version) {
    applicationVersion = version;
    failure = code.onVersionActivated(this, version);
    finishCallback();
    endClosingSessions();
  }

  /** Sets the active version without calling the state machine. */
  void applicationVersion(final int version) {
    applicationVersion = version;
  }

  @Override
  public int applicationVersion() {
    return applicationVersion;
  }

  @Override
  public long instance() {
    return instance;
  }

  @Override
  public long clusterTimeNs() {
    return clusterTimeNs;
  }

  @Override
  public long sessionId() {
    return sender.id();
  }

  @Override
  public String principal() {
    return sender.principal();
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    if (sender == null) {
      throw new IllegalStateException(
          "reply is valid only in onCommand; use push to send other messages");
    }
    if (isReplied) {
      throw new IllegalStateException("the command already has a reply; call reply at most once");
    }
    emit(PendingOutput.REPLY, sender.id(), buffer, offset, length);
    isReplied = true;
  }

  @Override
  public void commitReply() {
    isReplyCommitted = isReplied;
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    if (!Timers.isInterval(intervalNs)) {
      throw new IllegalArgumentException(
          "intervalNs=" + intervalNs + " must be from 0 to " + MAX_INTERVAL_NS);
    }
    systemState.onOutput(
        PendingOutput.SCHEDULE, Hash.add(Hash.add(Hash.mix(timerId), deadlineNs), intervalNs));
    if (!timerLimit.admits(timerId, clusterTimeNs)) {
      return false;
    }
    // If a timer could be due at once, rescheduling it would keep the node in one instance forever.
    return timers.schedule(timerId, Math.max(deadlineNs, clusterTimeNs + 1), intervalNs);
  }

  @Override
  public void cancel(final long timerId) {
    systemState.onOutput(PendingOutput.CANCEL, timerId);
    timers.cancel(timerId);
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    if (length > MAX_MESSAGE_LENGTH) {
      throw new IllegalArgumentException(
          "a push is too long: length="
              + length
              + " limit="
              + MAX_MESSAGE_LENGTH
              + "; split the message");
    }
    emit(PendingOutput.PUSH, sessionId, buffer, offset, length);
  }

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    if (!fits(length, "an event is not published")) {
      refusedEvents++;
      return false;
    }
    emit(PendingOutput.EVENT, 0, buffer, offset, length);
    return true;
  }

  @Override
  public void closeSession(final long sessionId) {
    final ClientSession session = sessions.find(sessionId);
    if (session != null) {
      systemState.onOutput(PendingOutput.CLOSE, sessionId);
      closing.add(session);
    }
  }

  private void emit(
      final int kind,
      final long sessionId,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    pending.add(kind, sessionId, buffer, offset, length);
    if (pending.isFull()) {
      drainDuringCallback();
    }
  }

  private void drainDuringCallback() {
    final long startNs = code.time().nanoTime();
    code.enterEngine();
    try {
      pending.drain(systemState, deliverer, !isReplyCommitted);
      code.gate().release();
      code.gate().awaitReaders();
    } catch (final RuntimeException | Error e) {
      code.onEngineFailure(e);
      throw e;
    }
    code.time().onOutput(startNs);
  }

  private void finishCallback() {
    if (failure != null) {
      systemState.onFailure(instance, failure);
    }
    lastCallInstance = instance;
    final boolean isTimed = pending.isLong();
    final long startNs = isTimed ? code.time().nanoTime() : 0;
    pending.drain(systemState, deliverer, false);
    if (isTimed) {
      code.time().onOutput(startNs);
    }
    failure = null;
  }

  private void deliver(
      final int kind,
      final long sessionId,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    switch (kind) {
      case PendingOutput.REPLY -> deliverReply(buffer, offset, length);
      case PendingOutput.PUSH -> deliverPush(sessionId, buffer, offset, length);
      default -> events.onEvent(systemState.publish(), clusterTimeNs, buffer, offset, length);
    }
  }

  private void deliverReply(final DirectBuffer buffer, final int offset, final int length) {
    if (failure != null && !isReplyCommitted) {
      sender.replies().add(instance, Outcome.FAILED, EMPTY, 0, 0);
      replies.onCommandFailed(sender.id(), sequence, instance, failure.getClass().getName());
      return;
    }
    final int cached = Math.min(length, PendingOutput.MAX_KEPT_LENGTH);
    sender.replies().add(instance, Outcome.APPLIED, buffer, offset, cached);
    if (fits(length, "a reply is replaced by an error")) {
      replies.onReply(sender.id(), sequence, instance, buffer, offset, length);
    } else {
      replies.onReplyTooLong(sender.id(), sequence, MAX_MESSAGE_LENGTH);
    }
  }

  private void deliverPush(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    if (sessionId == ALL_SESSIONS) {
      sessions.onPushToAll();
      pushes.onPushToAll(instance, buffer, offset, length);
    } else {
      final ClientSession session = sessions.find(sessionId);
      if (session != null) {
        session.onPush();
        pushes.onPush(session, instance, buffer, offset, length);
      }
    }
  }

  /** Checks a message's length. The warnings are limited, because a client can provoke them. */
  private boolean fits(final int length, final String consequence) {
    if (length <= MAX_MESSAGE_LENGTH) {
      return true;
    }
    tooLong++;
    if (tooLongLines.tryAcquire(clusterTimeNs)) {
      warnings.accept(
          consequence
              + " because it is too long: length="
              + length
              + " limit="
              + MAX_MESSAGE_LENGTH
              + " instance="
              + instance
              + " occurrences="
              + tooLong
              + "; split the message");
    }
    return false;
  }
}
