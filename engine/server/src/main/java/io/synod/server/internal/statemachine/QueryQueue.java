package io.synod.server.internal.statemachine;

import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.ByteQueue;
import org.agrona.DirectBuffer;

/** The waiting queries of one client, in the order of their arrival. */
final class QueryQueue {
  private static final int NUMBER_OFFSET = 0;
  private static final int ROUND_OFFSET = 8;
  private static final int MIN_INSTANCE_OFFSET = 16;
  private static final int LENGTH_OFFSET = 24;
  private static final int HEADER_LENGTH = 28;

  /** Further queries wait in the client's socket. */
  private static final int MAX_BYTES = 64 << 10;

  final QueryApplier.Client client;

  /** Whether the queue is in the rotation of its {@link QueryApplier}. */
  boolean isListed;

  private final ByteQueue bytes;
  private boolean isFirstChecked;

  // The header of the first query, which is consulted several times before the query runs.
  private long round;
  private long minInstance;
  private int firstLength;

  QueryQueue(final QueryApplier.Client client, final BufferBudget budget) {
    this.client = client;
    bytes = new ByteQueue(budget);
  }

  boolean isEmpty() {
    return bytes.isEmpty();
  }

  /** One query may overdraw the budget, which its own frame could otherwise hold for ever. */
  boolean hasRoomFor(final int length) {
    final int growth = bytes.growthFor(HEADER_LENGTH + length);
    return growth == 0
        || (isEmpty() && bytes.budget().allows(0))
        || (bytes.size() + HEADER_LENGTH + length <= MAX_BYTES
            && bytes.budget().isAmpleFor(growth));
  }

  void add(
      final long number,
      final long round,
      final long minInstance,
      final DirectBuffer query,
      final int offset,
      final int length) {
    final int index = bytes.claim(HEADER_LENGTH + length);
    bytes.buffer().putLong(index + NUMBER_OFFSET, number);
    bytes.buffer().putLong(index + ROUND_OFFSET, round);
    bytes.buffer().putLong(index + MIN_INSTANCE_OFFSET, minInstance);
    bytes.buffer().putInt(index + LENGTH_OFFSET, length);
    bytes.buffer().putBytes(index + HEADER_LENGTH, query, offset, length);
    if (index == bytes.head()) {
      readHeader();
    }
  }

  /** Returns the read round for which the first query waits. */
  long round() {
    return round;
  }

  /** Returns the lowest instance that the first query accepts, or 0 if it names none. */
  long minInstance() {
    return minInstance;
  }

  /** Checks the first query unless it has passed already, and returns its rejection or null. */
  String checkFirst() {
    if (client.check == null || isFirstChecked) {
      return null;
    }
    isFirstChecked = true;
    final int offset = bytes.head() + HEADER_LENGTH;
    return client.check.rejectionOf(bytes.buffer(), offset, firstLength);
  }

  void runFirst(final QueryInvoker invoker, final long appliedThrough) {
    final int offset = bytes.head() + HEADER_LENGTH;
    invoker.invoke(client.principal, appliedThrough, bytes.buffer(), offset, firstLength);
  }

  /** Removes the first query, and returns its number. */
  long removeFirst() {
    final long number = bytes.buffer().getLong(bytes.head() + NUMBER_OFFSET);
    bytes.remove(HEADER_LENGTH + firstLength);
    isFirstChecked = false;
    if (!isEmpty()) {
      readHeader();
    }
    return number;
  }

  void trim() {
    bytes.trim();
  }

  void clear() {
    bytes.remove(bytes.size());
    isFirstChecked = false;
    trim();
  }

  private void readHeader() {
    round = bytes.buffer().getLong(bytes.head() + ROUND_OFFSET);
    minInstance = bytes.buffer().getLong(bytes.head() + MIN_INSTANCE_OFFSET);
    firstLength = bytes.buffer().getInt(bytes.head() + LENGTH_OFFSET);
  }
}
