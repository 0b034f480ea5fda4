package io.synod.client.internal.core;

import io.synod.codec.frame.CommandEntry;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A preallocated ring of the commands or queries that await an answer, bounded in count and in
 * bytes. Entries have their wire format, so adjacent ones are sent as one block. They may complete
 * in any order, but space is freed from the oldest on.
 */
final class InFlightBuffer {
  private static final int ALIGNMENT = 8;

  private final UnsafeBuffer bytes;
  private final int capacity;
  private final int mask;
  private final long[] starts;
  private final int[] offsets;
  private final int[] lengths;
  private final boolean[] done;
  private long first = 1;
  private long next = 1;
  private long tail;
  private int tailOffset;
  private int window;

  /**
   * Allocates the ring.
   *
   * @param maxCommands a power of two.
   * @param maxBytes a multiple of 8. Each entry has 8 bytes of overhead.
   */
  InFlightBuffer(final int maxCommands, final int maxBytes) {
    bytes = new UnsafeBuffer(BufferUtil.allocateDirectAligned(maxBytes, ALIGNMENT));
    capacity = maxBytes;
    mask = maxCommands - 1;
    window = maxCommands;
    starts = new long[maxCommands];
    offsets = new int[maxCommands];
    lengths = new int[maxCommands];
    done = new boolean[maxCommands];
  }

  /** Sets the first sequence, before anything has been added. */
  void start(final long sequence) {
    first = sequence;
    next = sequence;
  }

  /** Lowers the maximum number of entries. */
  void window(final int commands) {
    window = Math.min(commands, mask + 1);
  }

  boolean hasCapacity(final int length) {
    if (next - first >= window) {
      return false;
    }
    final long head = next == first ? tail : starts[(int) first & mask];
    final int entryLength = CommandEntry.lengthOf(length);
    return start(entryLength) + entryLength - head <= capacity;
  }

  /** Copies an entry and returns its sequence. */
  long add(final DirectBuffer buffer, final int offset, final int length) {
    final long sequence = add(length);
    bytes.putBytes(CommandEntry.commandOffset(offset(sequence)), buffer, offset, length);
    return sequence;
  }

  /** Reserves an entry and returns its sequence. The caller fills it through {@link #wrap}. */
  long add(final int length) {
    final int entryLength = CommandEntry.lengthOf(length);
    final long start = start(entryLength);
    final int slot = (int) next & mask;
    final int offset = wraps(entryLength) ? 0 : tailOffset;
    CommandEntry.begin(bytes, offset, length);
    starts[slot] = start;
    offsets[slot] = offset;
    lengths[slot] = entryLength;
    done[slot] = false;
    tail = start + entryLength;
    tailOffset = offset + entryLength;
    return next++;
  }

  /** Points a view at the payload of an entry. */
  void wrap(final long sequence, final UnsafeBuffer view) {
    final int entry = offset(sequence);
    view.wrap(bytes, CommandEntry.commandOffset(entry), CommandEntry.commandLength(bytes, entry));
  }

  /** Removes the newest entry. The next one reuses its sequence. */
  void removeLast() {
    next--;
    tail = starts[(int) next & mask];
    tailOffset = offset(next);
  }

  /** Returns true if half of the window and half of the bytes are free. */
  boolean isHalfFree() {
    return next - first <= window / 2
        && (next == first || tail - starts[(int) first & mask] <= capacity / 2);
  }

  /** Completes an entry, and returns false if it was not in flight. */
  boolean complete(final long sequence) {
    if (!contains(sequence)) {
      return false;
    }
    done[(int) sequence & mask] = true;
    while (first < next && done[(int) first & mask]) {
      first++;
    }
    return true;
  }

  boolean contains(final long sequence) {
    return sequence >= first && sequence < next && !done[(int) sequence & mask];
  }

  /** Returns the oldest sequence in flight, or {@link #next} if there is none. */
  long first() {
    return first;
  }

  /** Returns the sequence of the next entry. */
  long next() {
    return next;
  }

  DirectBuffer buffer() {
    return bytes;
  }

  /** Returns the offset of an entry in {@link #buffer()}. */
  int offset(final long sequence) {
    return offsets[(int) sequence & mask];
  }

  /** Returns the length of an entry in bytes. */
  int length(final long sequence) {
    return lengths[(int) sequence & mask];
  }

  /**
   * Returns the exclusive end of the adjacent in-flight entries from the given one that fit into
   * {@code maxLength} bytes. The first entry is always included.
   */
  long batchEnd(final long sequence, final int maxLength) {
    long end = sequence + 1;
    int length = length(sequence);
    while (end < next
        && !done[(int) end & mask]
        // An entry that wrapped around is not adjacent.
        && offset(end) == offset(sequence) + length
        && length + length(end) <= maxLength) {
      length += length(end);
      end++;
    }
    return end;
  }

  /** Returns the position of the next entry. An entry is never split at the end of the ring. */
  private long start(final int length) {
    return wraps(length) ? tail - tailOffset + capacity : tail;
  }

  private boolean wraps(final int length) {
    return length > capacity - tailOffset;
  }
}
