package io.synod.server.internal.frontend;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * The bytes of one direction of a {@link Tunnel}, in contiguous memory. A queue grows on demand,
 * within a budget that all tunnels of a node share.
 */
final class ByteQueue {
  /** Bounds the total capacity of the queues that share it. */
  static final class Budget {
    private final long limit;
    private long used;

    Budget(final long limit) {
      this.limit = limit;
    }

    long used() {
      return used;
    }
  }

  private static final byte[] EMPTY = {};

  /** A queue doubles until it would grow by more than this. */
  private static final int MAX_SPARE_BYTES = 32 << 10;

  /** A queue of at most this capacity is never trimmed. */
  private static final int SMALL_CAPACITY = 512;

  private final UnsafeBuffer buffer = new UnsafeBuffer(EMPTY);
  private final Budget budget;
  private int head;
  private int tail;

  ByteQueue(final Budget budget) {
    this.budget = budget;
  }

  /** Returns the memory that holds the bytes. {@link #reserve} may move them. */
  UnsafeBuffer buffer() {
    return buffer;
  }

  /** Returns the index of the oldest byte. */
  int head() {
    return head;
  }

  /** Returns the index at which the next byte is appended. */
  int tail() {
    return tail;
  }

  int size() {
    return tail - head;
  }

  /** Makes space for bytes at the tail. Returns false if the budget does not allow it. */
  boolean reserve(final int length) {
    if (tail + length <= buffer.capacity()) {
      return true;
    }
    final int size = size();
    final int needed = size + length;
    final byte[] old = buffer.byteArray();
    if (needed > old.length) {
      final int capacity = needed + Math.min(needed, MAX_SPARE_BYTES);
      if (budget.used + capacity - old.length > budget.limit) {
        return false;
      }
      budget.used += capacity - old.length;
      buffer.wrap(new byte[capacity]);
    }
    System.arraycopy(old, head, buffer.byteArray(), 0, size);
    head = 0;
    tail = size;
    return true;
  }

  /** Appends the bytes that the caller has written into the reserved space. */
  void commit(final int length) {
    tail += length;
  }

  void remove(final int length) {
    head += length;
  }

  /** Frees an empty queue if memory is scarce. Otherwise it is kept, to avoid allocation. */
  void trim() {
    if (size() == 0 && buffer.capacity() > SMALL_CAPACITY && budget.used > budget.limit / 2) {
      free();
    }
  }

  /** Discards the bytes and returns the memory to the budget. */
  void free() {
    budget.used -= buffer.capacity();
    buffer.wrap(EMPTY);
    head = 0;
    tail = 0;
  }
}
