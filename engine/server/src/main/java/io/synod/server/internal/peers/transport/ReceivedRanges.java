package io.synod.server.internal.peers.transport;

import java.util.Arrays;

/**
 * Tracks the positions of a stream that hold frames: all positions below the frontier, and disjoint
 * ranges above it that arrived out of order.
 *
 * <p>If data is written only to positions that are still free, every frame ends at the header of
 * another frame or at zeros. A reader can then never land inside a payload.
 */
final class ReceivedRanges {
  /** Data that would open more gaps than this is dropped, and retransmitted later. */
  static final int MAX_RANGES = 1024;

  /** The start and the exclusive end of each range, in ascending order. */
  private long[] bounds = new long[16];

  private int size;
  private long frontier;

  ReceivedRanges(final long joinPosition) {
    frontier = joinPosition;
  }

  /** Returns the lowest position that has not been received. */
  long frontier() {
    return frontier;
  }

  /** Returns the end of the highest range, which is the frontier if there is no gap. */
  long end() {
    return size == 0 ? frontier : bounds[size - 1];
  }

  boolean hasGap() {
    return size > 0;
  }

  boolean contains(final long position) {
    return position < frontier || (boundsUpTo(position) & 1) == 1;
  }

  /** Returns the end of the received range, or of the gap, that contains a position. */
  long nextBoundary(final long position) {
    if (position < frontier) {
      return frontier;
    }
    final int index = boundsUpTo(position);
    return index < size ? bounds[index] : Long.MAX_VALUE;
  }

  boolean hasCapacityAt(final long start) {
    return start == frontier || size < 2 * MAX_RANGES;
  }

  /** Adds a range that lies inside one gap. */
  void add(final long start, final long end) {
    if (start == frontier) {
      frontier = end;
      if (size > 0 && bounds[0] == end) {
        frontier = bounds[1];
        removePair(0);
      }
      return;
    }
    final int index = boundsUpTo(start);
    final boolean joinsPrevious = index > 0 && bounds[index - 1] == start;
    final boolean joinsNext = index < size && bounds[index] == end;
    if (joinsPrevious && joinsNext) {
      removePair(index - 1);
    } else if (joinsPrevious) {
      bounds[index - 1] = end;
    } else if (joinsNext) {
      bounds[index] = start;
    } else {
      insertPair(index, start, end);
    }
  }

  private int boundsUpTo(final long position) {
    final int found = Arrays.binarySearch(bounds, 0, size, position);
    return found < 0 ? -found - 1 : found + 1;
  }

  private void insertPair(final int index, final long start, final long end) {
    if (size == bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * size);
    }
    System.arraycopy(bounds, index, bounds, index + 2, size - index);
    bounds[index] = start;
    bounds[index + 1] = end;
    size += 2;
  }

  private void removePair(final int index) {
    size -= 2;
    System.arraycopy(bounds, index + 2, bounds, index, size - index);
  }
}
