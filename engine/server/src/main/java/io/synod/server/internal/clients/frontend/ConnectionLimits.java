package io.synod.server.internal.clients.frontend;

import io.synod.codec.frame.ClientFrame;
import io.synod.net.protocol.ClientName;

/** Limits on clients that the frontend, the listener and the memory budget share. */
public final class ConnectionLimits {

  /** The longest frame that a client may send before it is authenticated, in bytes. */
  static final int MAX_UNAUTHENTICATED_FRAME_LENGTH =
      ClientName.MAX_LENGTH + ClientFrame.MAX_OVERHEAD;

  /** One principal may use this fraction of the buffers. */
  static final int PRINCIPAL_SHARE_DIVISOR = 4;

  private static final int SPARE_CONNECTIONS = 64;
  private static final int MIN_BUFFER_BUDGET = 4 << 20;
  private static final int FULL_BUFFERS = 16;
  private static final int BUFFERS_OF_BACKLOG = 64;

  private ConnectionLimits() {}

  /**
   * Returns the maximum number of connections for a limit on sessions. There is room for as many
   * read-only clients, and for clients that reconnect or must be told about the limit.
   */
  public static int maxConnections(final int sessionLimit) {
    return 2 * (sessionLimit + SPARE_CONNECTIONS);
  }

  /** Returns the length in bytes of the longest valid frame from a client. */
  public static int maxFrameLength(final int maxCommandLength) {
    return Math.max(maxCommandLength, ClientFrame.BATCH_LENGTH) + ClientFrame.MAX_OVERHEAD;
  }

  /** Returns the bytes by which the input queues of all clients together may grow. */
  public static long inputBudget(final int maxCommandLength) {
    return bufferBudget(2L * maxCommandLength);
  }

  /** Returns the bytes that the backlogs of all clients may hold, for the length of one queue. */
  public static long backlogBudget(final long replyBufferLength) {
    return Math.max(MIN_BUFFER_BUDGET, BUFFERS_OF_BACKLOG * replyBufferLength);
  }

  /**
   * Returns the bytes by which the queues of all clients may grow, for the length of a full one.
   */
  public static long bufferBudget(final long bufferLength) {
    return Math.max(MIN_BUFFER_BUDGET, FULL_BUFFERS * bufferLength);
  }
}
