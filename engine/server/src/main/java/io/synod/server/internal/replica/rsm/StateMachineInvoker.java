package io.synod.server.internal.replica.rsm;

import io.synod.api.CommandContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Calls the state machine and serves as its context: it handles replies, timers, pushes and
 * published events. An exception from the state machine is wrapped in a {@link
 * StateMachineException} that names the call and its position in the log.
 *
 * <p>Nodes may differ in {@code max.reply.length}, so that limit affects only what this node sends.
 * A longer message changes the replicated state in the same way as any other.
 */
final class StateMachineInvoker implements CommandContext {
  private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

  private final StateMachine machine;
  private final ReplySink replies;
  private final PushSink pushes;
  private final EventSink events;
  private final SystemState systemState;
  private final SessionTable sessions;
  private final Timers timers;
  private final int maxReplyLength;

  /**
   * The sessions to end after the current call. It is empty between entries, so it is not saved.
   */
  private final ArrayDeque<ClientSession> closing = new ArrayDeque<>();

  private SessionListener sessionListener = SessionListener.NONE;
  private Consumer<String> warnings = text -> {};
  private long tooLong;
  private long instance;
  private long clusterTimeNs;
  private int applicationVersion;

  /** The session whose command is being applied, or null during any other callback. */
  private ClientSession sender;

  private long sequence;
  private boolean isReplied;

  /** True while a sink runs. A failure of the sink must not be blamed on the state machine. */
  private boolean isSending;

  StateMachineInvoker(
      final StateMachine machine,
      final ReplySink replies,
      final PushSink pushes,
      final EventSink events,
      final SystemState systemState,
      final int maxReplyLength) {
    this.machine = machine;
    this.replies = replies;
    this.pushes = pushes;
    this.events = events;
    this.systemState = systemState;
    sessions = systemState.sessions();
    timers = systemState.timers();
    this.maxReplyLength = Math.min(maxReplyLength, ReplyCache.MAX_REPLY_LENGTH);
  }

  void warnings(final Consumer<String> listener) {
    warnings = listener;
  }

  void sessionListener(final SessionListener listener) {
    sessionListener = listener;
  }

  int maxReplyLength() {
    return maxReplyLength;
  }

  /** Advances to an instance and a cluster time, and fires the timers that are then due. */
  void advanceTo(final long toInstance, final long toTimeNs) {
    instance = toInstance;
    clusterTimeNs = toTimeNs;
    while (timers.nextDeadlineNs() <= clusterTimeNs) {
      final long timerId = timers.fire(clusterTimeNs);
      try {
        machine.onTimer(this, timerId);
      } catch (final RuntimeException | Error e) {
        throw withContext(e, "timer=" + timerId);
      }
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
    try {
      machine.onCommand(this, buffer, offset, length);
    } catch (final RuntimeException | Error e) {
      throw withContext(
          e, "the command session=" + session.id() + " sequence=" + number + " bytes=" + length);
    }
    if (!isReplied) {
      answer(EMPTY, 0, 0);
    }
    sender = null;
    endClosingSessions();
  }

  void onSessionOpened(final ClientSession session) {
    try {
      machine.onSessionOpened(this, session.id(), session.principal());
    } catch (final RuntimeException | Error e) {
      throw withContext(e, "the opening of session=" + session.id());
    }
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
    try {
      machine.onSessionClosed(this, session.id(), reason);
    } catch (final RuntimeException | Error e) {
      throw withContext(e, "the end of session=" + session.id());
    }
  }

  void onVersionActivated(final int version) {
    applicationVersion = version;
    try {
      machine.onVersionActivated(this, version);
    } catch (final RuntimeException | Error e) {
      throw withContext(e, "the activation of version=" + version);
    }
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
    answer(buffer, offset, length);
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    if (!Timers.isInterval(intervalNs)) {
      throw new IllegalArgumentException(
          "intervalNs=" + intervalNs + " must be from 0 to " + MAX_INTERVAL_NS);
    }
    if (timers.size() >= machine.maxTimers() && !timers.isSet(timerId)) {
      return false;
    }
    // If a timer could be due at once, rescheduling it would keep the node in one instance forever.
    return timers.schedule(timerId, Math.max(deadlineNs, clusterTimeNs + 1), intervalNs);
  }

  @Override
  public void cancel(final long timerId) {
    timers.cancel(timerId);
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    final boolean fits = fits(length, "a push is dropped");
    isSending = true;
    if (sessionId == ALL_SESSIONS) {
      sessions.onPushToAll();
      if (fits) {
        pushes.onPushToAll(instance, buffer, offset, length);
      }
    } else {
      final ClientSession session = sessions.find(sessionId);
      if (session != null) {
        session.onPush();
        if (fits) {
          pushes.onPush(session, instance, buffer, offset, length);
        }
      }
    }
    isSending = false;
  }

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    // Every node stores the events, so a node's own max.reply.length must not apply.
    if (!fits(length, MAX_EVENT_LENGTH, "an event is not published", "split the event")) {
      return false;
    }
    isSending = true;
    events.onEvent(systemState.publish(), clusterTimeNs, buffer, offset, length);
    isSending = false;
    return true;
  }

  @Override
  public void closeSession(final long sessionId) {
    final ClientSession session = sessions.find(sessionId);
    if (session != null) {
      closing.add(session);
    }
  }

  private void answer(final DirectBuffer buffer, final int offset, final int length) {
    final boolean fits = fits(length, "a reply is replaced by an error");
    // One byte more than any node can send is enough to give every retry the same error.
    final int cached = Math.min(length, ReplyCache.MAX_REPLY_LENGTH + 1);
    isReplied = true;
    isSending = true;
    sender.replies().add(instance, false, buffer, offset, cached);
    if (fits) {
      replies.onReply(sender.id(), sequence, instance, buffer, offset, length);
    } else {
      replies.onReplyTooLong(sender.id(), sequence, maxReplyLength);
    }
    isSending = false;
  }

  private boolean fits(final int length, final String consequence) {
    return fits(length, maxReplyLength, consequence, "raise max.reply.length on every node");
  }

  /** Checks a message's length. Warnings become ever rarer, because a client can provoke them. */
  private boolean fits(
      final int length, final int limit, final String consequence, final String remedy) {
    if (length < 0) {
      throw new IllegalArgumentException("the length of a message is negative: length=" + length);
    }
    if (length > limit && Long.bitCount(++tooLong) == 1) {
      warnings.accept(
          consequence
              + " because it is too long: length="
              + length
              + " limit="
              + limit
              + " instance="
              + instance
              + " occurrences="
              + tooLong
              + "; "
              + remedy);
    }
    return length <= limit;
  }

  private RuntimeException withContext(final Throwable thrown, final String operation) {
    if (!isSending) {
      return new StateMachineException(operation + " instance=" + instance, thrown);
    }
    if (thrown instanceof Error e) {
      throw e;
    }
    return (RuntimeException) thrown;
  }
}
