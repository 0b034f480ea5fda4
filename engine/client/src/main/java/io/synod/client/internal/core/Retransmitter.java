package io.synod.client.internal.core;

import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.loss.ProbeTimer;

/**
 * Sends in-flight commands or queries in order, as many in each message as fit. After every new
 * connection it starts again with the oldest one.
 */
abstract class Retransmitter {
  private static final int MAX_MESSAGES_PER_CYCLE = 64;

  final LeaderConnection connection;
  final IngressPublisher publisher;
  private final int overhead;
  private final ProbeTimer probeTimer = new ProbeTimer();
  private long probes;
  private InFlightBuffer entries;
  private long nextToSend;
  private boolean isBackPressured;
  private boolean hasUnsent;

  /** The overhead is the number of bytes that precede the entries in a message. */
  Retransmitter(
      final LeaderConnection connection, final IngressPublisher publisher, final int overhead) {
    this.connection = connection;
    this.publisher = publisher;
    this.overhead = overhead;
  }

  /** Starts again with the oldest entry of the buffer. */
  final void restart(final InFlightBuffer inFlight) {
    entries = inFlight;
    nextToSend = inFlight.first();
    probeTimer.restart(nextToSend - 1);
    hasUnsent = inFlight.first() < inFlight.next();
  }

  /** Returns the oldest entry that has not been sent on the current connection. */
  final long nextToSend() {
    return nextToSend;
  }

  /** Returns true if the channel refused a message in the last call of {@link #send}. */
  final boolean isBackPressured() {
    return isBackPressured;
  }

  /** Returns true if the last call of {@link #send} left entries unsent. */
  final boolean hasUnsent() {
    return hasUnsent;
  }

  /** Returns true if no entry awaits a response. */
  final boolean isIdle() {
    return entries == null || entries.first() == entries.next();
  }

  /** Sends entries that the current connection has not carried, and returns the message count. */
  final int send() {
    int work = 0;
    isBackPressured = false;
    while (entries != null
        && nextToSend < entries.next()
        && work < MAX_MESSAGES_PER_CYCLE
        && !isBackPressured) {
      if (!entries.contains(nextToSend)) {
        nextToSend++;
      } else if (sendBatch()) {
        work++;
      } else {
        isBackPressured = true;
      }
    }
    hasUnsent = entries != null && nextToSend < entries.next();
    return work;
  }

  /**
   * Sends a keep-alive as a tail-loss probe if a response is overdue, and returns the message
   * count. The client must be connected.
   */
  final int probe(final long nowNs) {
    if (entries == null
        || !probeTimer.isDue(nextToSend - 1, entries.first() - 1, nowNs)
        || publisher.keepAlive(connection.channel()) <= 0) {
      return 0;
    }
    probeTimer.onProbe(nowNs);
    probes++;
    return 1;
  }

  final long probes() {
    return probes;
  }

  private boolean sendBatch() {
    final MessageChannel channel = connection.channel();
    final int maxLength = channel.maxPayloadLength() - overhead;
    final long end = limitBatch(nextToSend, entries.batchEnd(nextToSend, maxLength));
    final int offset = entries.offset(nextToSend);
    final int length = entries.offset(end - 1) + entries.length(end - 1) - offset;
    final long result = publish(channel, nextToSend, offset, length);
    if (result > 0) {
      onSent(nextToSend, end);
      nextToSend = end;
      return true;
    }
    if (result != MessageChannel.BACK_PRESSURED && result != MessageChannel.ADMIN_ACTION) {
      connection.onChannelLost();
    }
    return false;
  }

  /** Returns the exclusive end of the batch that starts at {@code first}, at most {@code end}. */
  long limitBatch(final long first, final long end) {
    return end;
  }

  /** Sends one message and returns the channel's result. */
  abstract long publish(MessageChannel channel, long first, int offset, int length);

  /** Called after the entries from {@code first} to just before {@code end} have been sent. */
  void onSent(final long first, final long end) {}
}
