package io.synod.paxos;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable flyweight over a value: a buffer, an offset and a length. A view passed to a callback
 * is valid only during that call. A view filled by the store is valid until the next call to the
 * store. Never retain one.
 */
public final class ValueView {
  private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

  private DirectBuffer buffer = EMPTY;
  private int offset;
  private int length;

  /** Points this view at a value and returns the view. */
  public ValueView wrap(final DirectBuffer buffer, final int offset, final int length) {
    this.buffer = buffer;
    this.offset = offset;
    this.length = length;
    return this;
  }

  ValueView wrapEmpty() {
    return wrap(EMPTY, 0, 0);
  }

  /** Returns the buffer that holds the value. */
  public DirectBuffer buffer() {
    return buffer;
  }

  /** Returns the value's offset in the buffer, in bytes. */
  public int offset() {
    return offset;
  }

  /** Returns the value's length in bytes, which is 0 for a no-op. */
  public int length() {
    return length;
  }

  boolean hasBytes(final DirectBuffer other, final int otherOffset, final int otherLength) {
    if (length != otherLength) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (buffer.getByte(offset + i) != other.getByte(otherOffset + i)) {
        return false;
      }
    }
    return true;
  }
}
