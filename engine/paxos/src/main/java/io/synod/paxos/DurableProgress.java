package io.synod.paxos;

import org.agrona.BitUtil;

/**
 * Tracks the instance through which a node's votes in one ballot are durable. At most once per duty
 * cycle, a checkpoint pairs the last voted instance with the store's append position. The votes
 * count once the store's durable position reaches the checkpoint.
 */
final class DurableProgress {
  private static final int MAX_CHECKPOINTS = 1 << 8;

  private final int capacity;
  private final long[] positions;
  private final long[] throughs;
  private int head;
  private int count;
  private long written;
  private long durable;

  /**
   * Allocates the checkpoints. More than one per in-flight instance ({@code window}) would rarely
   * be used.
   */
  DurableProgress(final int window) {
    capacity = Math.min(MAX_CHECKPOINTS, BitUtil.findNextPositivePowerOfTwo(window));
    positions = new long[capacity];
    throughs = new long[capacity];
  }

  /** Starts a new ballot that has no votes above {@code through}. */
  void reset(final long through) {
    head = 0;
    count = 0;
    written = through;
    durable = through;
  }

  /**
   * Records that the votes up to instance {@code through} are stored at or before {@code position}.
   */
  void written(final long position, final long through) {
    if (through <= written) {
      return;
    }
    written = through;
    // If the ring is full, replace the newest checkpoint. Its votes are then reported later, but
    // never too early.
    if (count == capacity) {
      count--;
    }
    final int slot = head + count & capacity - 1;
    positions[slot] = position;
    throughs[slot] = through;
    count++;
  }

  /** Returns the last instance whose vote is durable, given the store's durable position. */
  long durableThrough(final long durablePosition) {
    while (count > 0 && positions[head] <= durablePosition) {
      durable = throughs[head];
      head = head + 1 & capacity - 1;
      count--;
    }
    return durable;
  }
}
