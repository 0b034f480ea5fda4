package io.synod.server.internal.clients.frontend;

/**
 * The period in which the frames of a connection's latest read have arrived. A socket does not tell
 * how long its bytes have waited, but they came after the node last found it empty.
 */
final class ArrivalWindow {
  /** A read that leaves bytes in the socket returns at least this many, also with TLS. */
  private static final int FULL_READ_LENGTH = 16 << 10;

  /** The bytes that have yet to be read have arrived after this time. */
  private long emptyNs;

  private long receivedBytes;
  private long fromNs;
  private long toNs;
  private long markedSequence;
  private long markedNs;

  ArrivalWindow(final long nowNs) {
    restart(nowNs);
  }

  long fromNs() {
    return fromNs;
  }

  long toNs() {
    return toNs;
  }

  /** Forgets the waiting so far, because the client has caused it. */
  void restart(final long nowNs) {
    emptyNs = nowNs;
    fromNs = nowNs;
    toNs = nowNs;
    markedNs = nowNs;
  }

  /** Notes a time at which the transport found no input. The latest read may be later. */
  void onEmpty(final long timeNs) {
    if (timeNs - toNs > 0 && timeNs - emptyNs > 0) {
      emptyNs = timeNs;
    }
  }

  /** Starts a new period if the channel has received bytes since the last call. */
  void onReceived(final long totalBytes, final long nowNs) {
    if (totalBytes != receivedBytes) {
      receivedBytes = totalBytes;
      fromNs = emptyNs;
      toNs = nowNs;
    }
  }

  /** Notes a read of the socket that has left nothing in the buffers of TLS. */
  void onRead(final long length, final long nowNs) {
    if (length < FULL_READ_LENGTH) {
      emptyNs = nowNs;
    }
  }

  /**
   * Bounds the period for a client whose socket is never empty. A frame that confirms a reply was
   * sent after the node had read that reply's command.
   */
  void onCommands(final long sequence, final long confirmedThrough, final long nowNs) {
    if (confirmedThrough >= markedSequence) {
      if (markedNs - fromNs > 0) {
        fromNs = markedNs - toNs < 0 ? markedNs : toNs;
      }
      if (markedNs - emptyNs > 0) {
        emptyNs = markedNs;
      }
      markedSequence = sequence;
      markedNs = nowNs;
    }
  }
}
