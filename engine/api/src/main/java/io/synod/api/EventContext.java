package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * The position in the log at which a state machine is called, and the actions that it may take
 * there. A context is valid only during the call and on the calling thread.
 *
 * <p>Everything here is a deterministic function of the log. The node includes timers and the
 * sequence numbers of pushes and events in its snapshots, so the state machine need not save them.
 */
public interface EventContext {
  /** The session id with which {@link #push} addresses every open session. */
  long ALL_SESSIONS = 0;

  /** The largest value of {@link Declaration#maxTimers()}. */
  int MAX_TIMERS = 1 << 20;

  /** The maximum length of a reply, push, query result or event, in bytes. */
  int MAX_MESSAGE_LENGTH = 1 << 20;

  /** The maximum interval of a repeating timer, in nanoseconds (about 36 years). */
  long MAX_INTERVAL_NS = 1L << 60;

  /**
   * Returns the log instance that is being applied. Instances start at 1, and the commands of a
   * batch share one instance.
   */
  long instance();

  /**
   * Returns cluster time, in nanoseconds since 1970-01-01T00:00:00Z. This is the only clock that a
   * state machine may read. The leader records it in the log, so it is the same on every node, and
   * it never decreases.
   */
  long clusterTimeNs();

  /**
   * Returns the application version that is active at this instance, from {@link
   * Declaration#minVersion()} to {@link Declaration#maxVersion()}. The log records each activation,
   * so a command that is replayed sees the same version as when it was first applied.
   */
  int applicationVersion();

  /**
   * Schedules a timer that fires once, as {@link #schedule(long, long, long)} does with an interval
   * of 0.
   */
  default boolean schedule(final long timerId, final long deadlineNs) {
    return schedule(timerId, deadlineNs, 0);
  }

  /**
   * Schedules a timer, replacing any timer with the same id.
   *
   * <p>{@link StateMachine#onTimer} is called at the first instance whose cluster time has reached
   * the deadline, before that instance's commands. Timers that are due together fire in order of
   * deadline, then of id. If the deadline has already passed, the timer fires as soon as cluster
   * time advances.
   *
   * @param timerId any number by which the state machine identifies the timer.
   * @param deadlineNs the cluster time of the first expiry, in nanoseconds since
   *     1970-01-01T00:00:00Z.
   * @param intervalNs the period in nanoseconds, counted from {@code deadlineNs}, up to {@link
   *     #MAX_INTERVAL_NS}, or 0 to fire once. Periods that are missed while the cluster is down are
   *     skipped.
   * @return false if the timer was not set because {@link Declaration#maxTimers()} other timers are
   *     set. The state machine must then refuse whatever needs the timer.
   * @throws IllegalArgumentException if the interval is out of range.
   */
  boolean schedule(long timerId, long deadlineNs, long intervalNs);

  /** Cancels a timer. This has no effect if the timer is not set. */
  void cancel(long timerId);

  /**
   * Sends an unsolicited message, such as a fill, to one client or to all clients.
   *
   * <p>A client receives every message, in order, for as long as its connection lasts. A message is
   * not sent again after a failover, or after the node has disconnected a client that fell too far
   * behind (see {@code reply.buffer.length}). The client is then told how many messages it has
   * missed. Use {@link #publish} if messages must not be lost.
   *
   * @param sessionId the recipient, or {@link #ALL_SESSIONS}. The call has no effect if the session
   *     has ended.
   * @param buffer the message, which is copied before the call returns.
   * @param length the message's length in bytes.
   * @throws IllegalArgumentException if the length exceeds {@link #MAX_MESSAGE_LENGTH}.
   */
  void push(long sessionId, DirectBuffer buffer, int offset, int length);

  /**
   * Publishes an event, such as a trade, to the cluster's event feed. Events are numbered
   * consecutively from 1. A subscriber receives each event exactly once and in order, even across
   * failovers, as long as a node still retains it. By default each node keeps the newest events in
   * a share of its disk ({@code feed.max.bytes}).
   *
   * @param buffer the event, which is copied before the call returns.
   * @param length the event's length in bytes.
   * @return false, on every node alike, if the event is longer than {@link #MAX_MESSAGE_LENGTH}. It
   *     is then not published and gets no number.
   */
  boolean publish(DirectBuffer buffer, int offset, int length);

  /**
   * Ends a session as soon as the current call of the state machine has returned. Until then, the
   * session can still get its reply and pushes. No later command of the session is applied, even if
   * it is in the same instance, and its client is told that the session has ended.
   *
   * <p>Sessions end in the order of the calls. For each, {@link StateMachine#onSessionClosed} is
   * called with {@link SessionCloseReason#TERMINATED} before any other command or timer. The reply
   * cache ends with the session, so a reply that was lost is not resent, and the client reports the
   * outcome of that command as unknown. The client may open a new session.
   *
   * @param sessionId one session. The call has no effect if no open session has this id.
   */
  void closeSession(long sessionId);
}
