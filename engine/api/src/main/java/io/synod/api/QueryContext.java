package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * The sender of a query, the position in the log at which it is answered, and a way to reply. It is
 * valid only during {@link StateMachine#onQuery}.
 */
public interface QueryContext {
  /** Returns the last instance that was applied to the state, or 0 if there is none. */
  long instance();

  /**
   * Returns the cluster time of {@link #instance()}, in nanoseconds since 1970-01-01T00:00:00Z. It
   * is 0 before the first command.
   */
  long clusterTimeNs();

  /** Returns the application version that is active after {@link #instance()}. */
  int applicationVersion();

  /**
   * Returns the {@linkplain CommandContext#principal() principal} of the client that sent the
   * query. Read-only clients also have a principal.
   */
  String principal();

  /**
   * Sends the query's result. If the state machine does not call this method, the client receives
   * an empty result.
   *
   * @param buffer the result, which is copied before the call returns.
   * @param length the result's length in bytes, at most {@link EventContext#MAX_MESSAGE_LENGTH}.
   * @throws IllegalArgumentException if the result is too long.
   * @throws IllegalStateException if the query already has a result.
   */
  void reply(DirectBuffer buffer, int offset, int length);
}
