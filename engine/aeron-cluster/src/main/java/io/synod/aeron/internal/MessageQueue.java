package io.synod.aeron.internal;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An unbounded queue of messages, which allocates only to grow. A message is addressed by its
 * position, which is the number of bytes that were ever added before it. Its offset in the buffer
 * changes only in {@link #removeFirst}, so a reader may add messages while it reads one.
 */
public final class MessageQueue {
  private static final int HEADER_LENGTH = Long.BYTES;

  private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

  /** The position of index 0 of the buffer. */
  private long base;

  private long head;
  private long tail;

  /** Adds a message of uninitialised bytes, and returns its offset in the {@link #buffer}. */
  public int add(final int length) {
    final int index = Math.toIntExact(tail - base);
    buffer.checkLimit(Math.addExact(index, sizeOf(length)));
    buffer.putInt(index, length);
    tail += sizeOf(length);
    return index + HEADER_LENGTH;
  }

  /** Removes the message at the head. */
  public void removeFirst() {
    head = next(head);
    if (head - base >= tail - head) {
      final byte[] bytes = buffer.byteArray();
      System.arraycopy(bytes, (int) (head - base), bytes, 0, (int) (tail - head));
      base = head;
    }
  }

  public MutableDirectBuffer buffer() {
    return buffer;
  }

  /** Returns the position of the first message, which equals {@link #tail} if there is none. */
  public long head() {
    return head;
  }

  /** Returns the position that the next message will get. */
  public long tail() {
    return tail;
  }

  /** Returns the offset in the buffer of the message at a position. */
  public int offset(final long position) {
    return (int) (position - base) + HEADER_LENGTH;
  }

  /** Returns the length in bytes of the message at a position. */
  public int length(final long position) {
    return buffer.getInt((int) (position - base));
  }

  long next(final long position) {
    return position + sizeOf(length(position));
  }

  void save(final SnapshotOutput output) {
    output.writeLong(head);
    output.writeLong(tail);
    for (long position = head; position < tail; position = next(position)) {
      output.writeInt(length(position));
      output.write(buffer, offset(position), length(position));
    }
  }

  /** Replaces the messages with those that were saved, at their former positions. */
  void load(final SnapshotInput input) {
    head = input.readLong();
    base = head;
    tail = head;
    for (final long end = input.readLong(); tail < end; ) {
      final int length = input.readInt();
      input.read(buffer, add(length), length);
    }
  }

  private static int sizeOf(final int length) {
    return BitUtil.align(HEADER_LENGTH + length, Long.BYTES);
  }
}
