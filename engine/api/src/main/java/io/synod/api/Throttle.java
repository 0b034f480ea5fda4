package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * Limits the rate of each principal's requests before they reach the log. The node that receives a
 * request asks its own throttle. A query is checked just before it would run, and is rejected if it
 * is beyond the limit. A command or a connection waits, together with all that the client sends
 * after it.
 *
 * <p>A client must therefore observe its limit. If it stays behind for a second, or disconnects
 * while it is behind, the node closes its session and discards its waiting commands. It gets more
 * time for a backlog that the node has caused, as by a snapshot. To pace clients instead, use the
 * setting {@code request.rate.limit.per.principal}.
 *
 * <p>A throttle need not be deterministic. It may read the replicated state, but must not change
 * it. It runs on the node's thread, and never overlaps a call of the state machine. While a
 * snapshot is saved or loaded, commands and queries therefore wait, and connections pass without a
 * call. A throttle must not block and should not allocate.
 */
@FunctionalInterface
public interface Throttle {
  /** The kind of request. */
  enum Request {
    /** A client connects to a new session, to an existing one, or for reading. */
    CONNECTION,
    /** A command, which is appended to the log. */
    COMMAND,
    /** A query, which only reads the state. */
    QUERY
  }

  /**
   * Decides whether one request passes. A request passes once on each connection on which it is
   * sent. If this method throws, the request is rejected.
   *
   * @param principal as in {@link CommandContext#principal()}.
   * @param nowNs the node's monotonic time in nanoseconds, as in {@link System#nanoTime()}.
   * @param buffer the command or query, which is valid only during the call. It is empty for a
   *     connection.
   * @return 0 to let the request pass, or else the nanoseconds after which it could pass.
   */
  long delayNs(
      Request request, String principal, long nowNs, DirectBuffer buffer, int offset, int length);
}
