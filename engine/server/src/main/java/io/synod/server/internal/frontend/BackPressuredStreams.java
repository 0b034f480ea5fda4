package io.synod.server.internal.frontend;

import org.agrona.collections.Long2LongHashMap;

/**
 * Tracks the streams whose next message was back-pressured. Such a message must be verified again
 * each time that it is offered, and a thousand of them in every duty cycle would delay heartbeats.
 * A poll therefore has a budget for wasted verification, and skips the remaining messages. Aeron
 * starts each poll with another stream, so no stream starves.
 */
final class BackPressuredStreams {
  /** No session has this id. */
  static final long NONE = 0;

  /** Verifying this many signed bytes takes about 0.2 ms. */
  static final int MAX_WASTED_BYTES = 256 * 1024;

  private final Long2LongHashMap sessionByStream = new Long2LongHashMap(NONE);
  private long wastedBytes;

  void beginPoll() {
    wastedBytes = 0;
  }

  /** Returns the session whose message waits in a stream, or {@link #NONE}. */
  long sessionOf(final int stream) {
    return sessionByStream.get(stream);
  }

  boolean isBudgetSpent() {
    return wastedBytes >= MAX_WASTED_BYTES;
  }

  /** Records a message that was verified and then back-pressured. */
  void add(final int stream, final long sessionId, final int length) {
    wastedBytes += length;
    if (sessionId != NONE) {
      sessionByStream.put(stream, sessionId);
    }
  }

  void remove(final int stream) {
    sessionByStream.remove(stream);
  }
}
