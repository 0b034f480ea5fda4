package io.synod.server.internal.replica.rsm;

import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.ByteQueue;
import org.agrona.DirectBuffer;

/** The waiting queries of one client, in the order of their arrival. */
final class QueryQueue {
  private static final int NUMBER_OFFSET = 0;
  private static final int ROUND_OFFSET = 8;
  private static final int LENGTH_OFFSET = 16;
  private static final int HEADER_LENGTH = 20;

  /** Further queries wait in the client's socket. */
  private static final int MAX_BYTES = 64 << 10;

  final long clientId;
  final String principal;
  final TimeShare.Party party;

  /** Whether the queue is in the rotation of its {@link QueryApplier}. */
  boolean isListed;

  private final ByteQueue bytes;

  QueryQueue(
      final long clientId,
      final String principal,
      final TimeShare.Party party,
      final BufferBudget budget) {
    this.clientId = clientId;
    this.principal = principal;
    this.party = party;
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
      final DirectBuffer query,
      final int offset,
      final int length) {
    final int index = bytes.claim(HEADER_LENGTH + length);
    bytes.buffer().putLong(index + NUMBER_OFFSET, number);
    bytes.buffer().putLong(index + ROUND_OFFSET, round);
    bytes.buffer().putInt(index + LENGTH_OFFSET, length);
    bytes.buffer().putBytes(index + HEADER_LENGTH, query, offset, length);
  }

  /** Returns the read round for which the first query waits. */
  long round() {
    return bytes.buffer().getLong(bytes.head() + ROUND_OFFSET);
  }

  /** Runs and removes the first query, and returns its number. */
  long runFirst(final QueryInvoker invoker, final long appliedThrough) {
    final int index = bytes.head();
    final int length = bytes.buffer().getInt(index + LENGTH_OFFSET);
    invoker.invoke(party, principal, appliedThrough, bytes.buffer(), index + HEADER_LENGTH, length);
    bytes.remove(HEADER_LENGTH + length);
    return bytes.buffer().getLong(index + NUMBER_OFFSET);
  }

  void trim() {
    bytes.trim();
  }

  void clear() {
    bytes.remove(bytes.size());
    trim();
  }
}
