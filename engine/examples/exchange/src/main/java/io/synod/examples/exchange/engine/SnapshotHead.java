package io.synod.examples.exchange.engine;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;

/**
 * The numbers at the start of a snapshot, which also reveal its layout.
 *
 * @param isEarlierLayout whether a build before release 0.1.0 has written the snapshot. Those
 *     builds also declared application version 1, but had only one number for the heap.
 */
record SnapshotHead(
    boolean isEarlierLayout,
    long initialHeapBytes,
    long heapBytes,
    long lastOrderId,
    long lastReference,
    long lastTradeId,
    long lastEvent,
    long lastMarketDataSequence) {
  /** The first eight bytes of a snapshot, which are "EXCHANGE" in ASCII. */
  private static final long MAGIC = 0x4547_4E41_4843_5845L;

  /** The earlier builds allowed as many open orders in a third of the heap. */
  private static final int EARLIER_HEAP_DIVISOR = 3;

  static void write(final SnapshotOutput output, final Exchange exchange) {
    output.writeLong(MAGIC);
    output.writeLong(exchange.initialHeapBytes);
    output.writeLong(exchange.heapBytes);
    output.writeLong(exchange.lastOrderId);
    output.writeLong(exchange.lastReference);
    output.writeLong(exchange.lastTradeId);
    output.writeLong(exchange.lastEvent);
    output.writeLong(exchange.lastMarketDataSequence);
  }

  /**
   * Reads the head of either layout. They can be told apart for certain. In the current one, the
   * heap is at least the initial heap, and there are no more trades than events. The earlier one
   * has the orders, the events and the market data in these places. If it has any order, it has
   * more events than market data, because every order has a report.
   */
  static SnapshotHead read(final SnapshotInput input) {
    if (input.readLong() != MAGIC) {
      throw new IllegalArgumentException("this is not a snapshot of the exchange");
    }
    final long[] n = new long[6];
    for (int i = 0; i < n.length; i++) {
      n[i] = input.readLong();
    }
    if (n[1] >= n[0] && n[4] <= n[5]) {
      return new SnapshotHead(false, n[0], n[1], n[2], n[3], n[4], n[5], input.readLong());
    }
    final long heapBytes = n[0] * EARLIER_HEAP_DIVISOR;
    return new SnapshotHead(true, heapBytes, heapBytes, n[1], n[2], n[3], n[4], n[5]);
  }

  void copyTo(final Exchange exchange) {
    exchange.heapBytes = heapBytes;
    exchange.lastOrderId = lastOrderId;
    exchange.lastReference = lastReference;
    exchange.lastTradeId = lastTradeId;
    exchange.lastEvent = lastEvent;
    exchange.lastMarketDataSequence = lastMarketDataSequence;
  }
}
