package io.synod.server.internal.statemachine;

import io.synod.api.EventContext;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Holds the messages of one callback, in order, until the callback has returned. */
final class PendingOutput {
  /** The kinds of output. The running hash includes the codes, so they must never change. */
  static final int REPLY = 1;

  static final int PUSH = 2;
  static final int EVENT = 3;
  static final int SCHEDULE = 4;
  static final int CANCEL = 5;
  static final int CLOSE = 6;
  static final int FAILURE = 7;

  /** One byte beyond the limit is enough to tell that a message is too long. */
  static final int MAX_KEPT_LENGTH = EventContext.MAX_MESSAGE_LENGTH + 1;

  private static final int LONG_LENGTH = 4 << 10;
  private static final int FULL_LENGTH = 4 << 20;
  private static final int KIND_OFFSET = 0;
  private static final int LENGTH_OFFSET = 4;
  private static final int SESSION_OFFSET = 8;
  private static final int HEADER_LENGTH = 16;

  /** Receives a message, of which the buffer holds at most {@link #MAX_KEPT_LENGTH} bytes. */
  @FunctionalInterface
  interface Handler {
    void onMessage(int kind, long sessionId, DirectBuffer buffer, int offset, int length);
  }

  private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
  private int limit;
  private boolean hasBroadcast;

  /** Copies a message. If its bounds are invalid, this throws and adds nothing. */
  void add(
      final int kind,
      final long sessionId,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length < 0) {
      throw new IllegalArgumentException("the length of a message is negative: length=" + length);
    }
    final int kept = Math.min(length, MAX_KEPT_LENGTH);
    buffer.boundsCheck(offset, kept);
    bytes.putBytes(limit + HEADER_LENGTH, buffer, offset, kept);
    bytes.putInt(limit + KIND_OFFSET, kind);
    bytes.putInt(limit + LENGTH_OFFSET, length);
    bytes.putLong(limit + SESSION_OFFSET, sessionId);
    limit += HEADER_LENGTH + kept;
    if (kind == PUSH && sessionId == EventContext.ALL_SESSIONS) {
      hasBroadcast = true;
    }
  }

  /** Returns true if sending the messages may cost the leader much more than reading a clock. */
  boolean isLong() {
    return hasBroadcast || limit >= LONG_LENGTH;
  }

  /** Returns true if the messages must be passed on before the callback continues. */
  boolean isFull() {
    return limit >= FULL_LENGTH;
  }

  /**
   * Adds the messages to the running hash, passes them on and forgets them.
   *
   * @param keepsReply true while a failure of the callback may still replace its reply.
   */
  void drain(final SystemState systemState, final Handler handler, final boolean keepsReply) {
    final int end = limit;
    limit = 0;
    hasBroadcast = false;
    for (int at = 0; at < end; ) {
      final int kind = bytes.getInt(at + KIND_OFFSET);
      final int length = bytes.getInt(at + LENGTH_OFFSET);
      final long sessionId = bytes.getLong(at + SESSION_OFFSET);
      final int kept = Math.min(length, MAX_KEPT_LENGTH);
      if (keepsReply && kind == REPLY) {
        limit = HEADER_LENGTH + kept;
        System.arraycopy(bytes.byteArray(), at, bytes.byteArray(), 0, limit);
      } else {
        systemState.onOutput(
            kind, Hash.add(sessionId, bytes.byteArray(), at + HEADER_LENGTH, kept));
        handler.onMessage(kind, sessionId, bytes, at + HEADER_LENGTH, length);
      }
      at += HEADER_LENGTH + kept;
    }
  }
}
