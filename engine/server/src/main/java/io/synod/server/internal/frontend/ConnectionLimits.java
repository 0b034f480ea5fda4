package io.synod.server.internal.frontend;

import io.synod.client.Credentials;
import java.util.concurrent.TimeUnit;

/** Limits on clients that the frontend, the transport and the memory budget share. */
public final class ConnectionLimits {
  /** The number of unauthenticated streams that a node serves at the same time. */
  public static final int MAX_UNAUTHENTICATED_STREAMS = 64;

  /** A connection that stays unauthenticated for this long is closed. */
  public static final long AUTHENTICATION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

  /** The heap in bytes that the tunnels of all relayed clients together may use on one node. */
  public static final int RELAY_BUFFER_BUDGET = 6 << 20;

  static final int MAX_ENDPOINT_LENGTH = 300;

  /** Covers all headers of one message, including its signature. */
  private static final int MAX_HEADER_LENGTH = 512;

  private static final int MIN_REPLY_BUFFER_BUDGET = 4 << 20;
  private static final int FULL_REPLY_BUFFERS = 16;

  private ConnectionLimits() {}

  /**
   * Returns the maximum number of connections. Half are for clients with a session and half for
   * read-only clients. Each half exceeds the session limit, so that clients can be told about it.
   */
  public static int maxConnections(final int sessionLimit) {
    return 2 * (sessionLimit + MAX_UNAUTHENTICATED_STREAMS);
  }

  /** Returns the length in bytes of the longest valid message from a client. */
  public static int maxMessageLength(final int maxCommandLength) {
    return Math.max(maxCommandLength, MAX_ENDPOINT_LENGTH + Credentials.MAX_LENGTH)
        + MAX_HEADER_LENGTH;
  }

  /** Returns the bytes by which the reply queues of all slow clients together may grow. */
  public static long replyBufferBudget(final long replyBufferLength) {
    return Math.max(MIN_REPLY_BUFFER_BUDGET, FULL_REPLY_BUFFERS * replyBufferLength);
  }
}
