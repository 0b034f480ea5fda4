package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * Decides whether a client may send a command or a query, or read the event feed. The node that
 * receives the request calls its own authoriser before it processes the request.
 *
 * <p>The first decision about a command is final. The log records a rejection, so a client that
 * resends the command gets the same rejection from any later leader.
 *
 * <p>The node's thread makes the call for every request, so it must not block and should not
 * allocate. It must not read the replicated state, which another thread may be loading.
 */
@FunctionalInterface
public interface Authoriser {
  /** The kind of request. */
  enum Operation {
    /** A command, which is appended to the log. */
    COMMAND,
    /** A query, which only reads the state. */
    QUERY,
    /**
     * A connection that reads the event feed. It is checked once, with an empty buffer. Allowing it
     * is not enough: a client also needs {@code feed.readers} or an {@link EventFilter}.
     */
    FEED
  }

  /**
   * Checks one request. If this method throws, the request is rejected.
   *
   * @param principal the name in the client's certificate. Without TLS, it is the name that the
   *     client states, which may be empty or false.
   * @param buffer the command or query. It is valid only during the call.
   * @return null to allow the request, or else the text that the client receives, truncated to 256
   *     characters.
   */
  String rejectionReason(
      Operation operation, String principal, DirectBuffer buffer, int offset, int length);
}
