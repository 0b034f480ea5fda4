package io.synod.server.internal.peers.transport;

import io.aeron.Publication;

/** The reason why an Aeron publication did not accept a message. */
public enum SendFailure {
  /** The publication has no connected receiver. */
  NOT_CONNECTED,
  /** The receiver has not consumed enough of the stream. */
  BACK_PRESSURED,
  /** A term buffer was being rotated. A retry will succeed. */
  ADMIN_ACTION,
  /** The publication is closed, and will be reopened. */
  CLOSED,
  /** The stream has reached its maximum position, and a new one will be opened. */
  MAX_POSITION_EXCEEDED,
  /** The publication is not open yet, or could not be opened. */
  NOT_OPEN;

  static final int COUNT = values().length;

  static SendFailure of(final long result) {
    if (result == Publication.NOT_CONNECTED) {
      return NOT_CONNECTED;
    } else if (result == Publication.BACK_PRESSURED) {
      return BACK_PRESSURED;
    } else if (result == Publication.ADMIN_ACTION) {
      return ADMIN_ACTION;
    } else if (result == Publication.CLOSED) {
      return CLOSED;
    } else if (result == Publication.MAX_POSITION_EXCEEDED) {
      return MAX_POSITION_EXCEEDED;
    }
    throw new IllegalStateException("unknown publication result: result=" + result);
  }
}
