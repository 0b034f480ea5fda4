package io.synod.aeron.internal;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An unbounded queue of messages, which allocates only to grow. A message is addressed by its
 * position, which is the number of bytes that were ever added before it. Its offset in the buffer
 * changes only in {@link #removeFirst}, so a reader may add messages while it reads one.
 */
public class MessageQueue {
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
    buffer.putLong(index, length, ByteOrder.LITTLE_ENDIAN);
    tail += sizeOf(length);
    return index + HEADER_LENGTH;
  }

  /** Adds bytes of another queue, which may end in the middle of a message. */
  void addBytes(final DirectBuffer source, final int offset, final int length) {
    buffer.putBytes(Math.toIntExact(tail - base), source, offset, length);
    tail += length;
  }

  void clear() {
    head = tail;
    base = tail;
  }

  public boolean isEmpty() {
    return head == tail;
  }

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
    return index(position) + HEADER_LENGTH;
  }

  /** Returns the length in bytes of the message at a position. */
  public int length(final long position) {
    return buffer.getInt(index(position), ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the index in the buffer of the byte at a position. */
  int index(final long position) {
    return (int) (position - base);
  }

  /** Returns the position of the message after the one at a position. */
  public long next(final long position) {
    return position + sizeOf(length(position));
  }

  void save(final SnapshotOutput output) {
    output.writeLong(head);
    output.writeInt((int) (tail - head));
    output.write(buffer, index(head), (int) (tail - head));
  }

  /** Replaces the messages with those that were saved, at their former positions. */
  void load(final SnapshotInput input) {
    head = input.readLong();
    base = head;
    final int length = input.readInt();
    tail = head + length;
    buffer.checkLimit(length);
    input.read(buffer, 0, length);
  }

  private static int sizeOf(final int length) {
    return BitUtil.align(HEADER_LENGTH + length, Long.BYTES);
  }
}
