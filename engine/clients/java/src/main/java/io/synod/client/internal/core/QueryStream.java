package io.synod.client.internal.core;

import io.synod.api.ReadConsistency;
import io.synod.client.QueryListener;
import io.synod.net.protocol.FrameChannel;
import org.agrona.DirectBuffer;

/**
 * Numbers and buffers queries, and sends them on every new connection until they have a result. A
 * query changes nothing, so it is harmless if two nodes execute it.
 */
final class QueryStream extends Retransmitter {

  private final QueryListener listener;
  private final int maxInFlight;
  private final int maxBytes;

  /** Allocated by the first query, because many clients never send one. */
  private InFlightBuffer inFlight;

  private ReadConsistency[] consistencies;

  QueryStream(
      final ClientConfig config,
      final LeaderConnection connection,
      final IngressPublisher publisher,
      final QueryListener listener) {
    super(connection, publisher);

    this.listener = listener;
    maxInFlight = config.maxInFlightCommands();
    maxBytes = config.maxInFlightBytes();
  }

  /** Buffers a query, and returns its number or an {@link OfferResult}. */
  long offer(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency) {
    if (!connection.isConnected()) {
      return OfferResult.NOT_CONNECTED;
    }
    if (inFlight == null) {
      inFlight = new InFlightBuffer(maxInFlight, maxBytes);
      consistencies = new ReadConsistency[maxInFlight];
      restart(inFlight);
    }
    if (!inFlight.hasCapacity(length)) {
      return OfferResult.WINDOW_FULL;
    }
    if (isBackPressured()) {
      return OfferResult.BACK_PRESSURED;
    }
    consistencies[slot(inFlight.next())] = consistency;
    return inFlight.add(buffer, offset, length);
  }

  void cancel(final long number) {
    inFlight.complete(number);
  }

  void onConnected() {
    if (inFlight != null) {
      restart(inFlight);
    }
  }

  void onResult(
      final long number,
      final boolean isAnswered,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (inFlight == null || !inFlight.complete(number)) {
      return;
    }
    if (isAnswered) {
      listener.onResult(number, instance, buffer, offset, length);
    } else {
      listener.onRejected(number, buffer.getStringWithoutLengthAscii(offset, length));
    }
  }

  /** All queries in a message have the same consistency. */
  @Override
  long limitBatch(final long first, final long end) {
    long limit = first + 1;
    while (limit < end && consistencies[slot(limit)] == consistencies[slot(first)]) {
      limit++;
    }
    return limit;
  }

  @Override
  void publish(
      final FrameChannel channel,
      final long first,
      final long end,
      final int offset,
      final int length) {
    publisher.queries(
        channel, first, consistencies[slot(first)], inFlight.buffer(), offset, length);
  }

  private int slot(final long number) {
    return (int) number & (maxInFlight - 1);
  }
}
