package io.synod.client.internal.core;

import io.synod.codec.frame.ClientFrame;
import io.synod.codec.loss.ProbeTimer;
import io.synod.net.protocol.FrameChannel;

/**
 * Sends in-flight commands or queries in order, as many in each message as fit. After every new
 * connection it starts again with the oldest one.
 */
abstract class Retransmitter {
  /** No further frame is queued if this many bytes have not been written. */
  private static final int MAX_QUEUED_BYTES = 48 << 10;

  final LeaderConnection connection;
  final IngressPublisher publisher;

  private final ProbeTimer probeTimer = new ProbeTimer();
  private long probes;
  private InFlightBuffer entries;
  private long nextToSend;
  private boolean isBackPressured;

  Retransmitter(final LeaderConnection connection, final IngressPublisher publisher) {
    this.connection = connection;
    this.publisher = publisher;
  }

  /** Starts again with the oldest entry of the buffer. */
  final void restart(final InFlightBuffer inFlight) {
    entries = inFlight;
    nextToSend = inFlight.first();
    probeTimer.restart(nextToSend - 1);
  }

  /** Returns the oldest entry that has not been sent on the current connection. */
  final long nextToSend() {
    return nextToSend;
  }

  /** Returns true if the connection was full in the last call of {@link #send}. */
  final boolean isBackPressured() {
    return isBackPressured;
  }

  /** Returns true if the current connection has not carried all entries. */
  final boolean hasUnsent() {
    return entries != null && nextToSend < entries.next();
  }

  /** Returns true if no entry awaits a response. */
  final boolean isIdle() {
    return entries == null || entries.first() == entries.next();
  }

  /**
   * Queues entries that the current connection has not carried, and returns the frame count. The
   * client must be connected.
   */
  final int send() {
    int work = 0;
    isBackPressured = false;
    while (hasUnsent() && !isBackPressured) {
      if (!entries.contains(nextToSend)) {
        nextToSend++;
      } else if (connection.channel().output().size() < MAX_QUEUED_BYTES) {
        sendBatch();
        work++;
      } else {
        connection.flush();
        isBackPressured = !connection.channel().isFlushed();
      }
    }
    return work;
  }

  /**
   * Sends a keep-alive as a tail-loss probe if a response is overdue, and returns the message
   * count. The client must be connected.
   */
  final int probe(final long nowNs) {
    if (entries == null || !probeTimer.isDue(nextToSend - 1, entries.first() - 1, nowNs)) {
      return 0;
    }
    publisher.keepAlive(connection.channel());
    connection.flush();
    probeTimer.onProbe(nowNs);
    probes++;
    return 1;
  }

  final long probes() {
    return probes;
  }

  private void sendBatch() {
    final long end = limitBatch(nextToSend, entries.batchEnd(nextToSend, ClientFrame.BATCH_LENGTH));
    final int offset = entries.offset(nextToSend);
    final int length = entries.offset(end - 1) + entries.length(end - 1) - offset;
    publish(connection.channel(), nextToSend, end, offset, length);
    nextToSend = end;
  }

  /** Returns the exclusive end of the batch that starts at {@code first}, at most {@code end}. */
  long limitBatch(final long first, final long end) {
    return end;
  }

  /** Queues one frame with the entries from {@code first} to just before {@code end}. */
  abstract void publish(FrameChannel channel, long first, long end, int offset, int length);
}
