package io.synod.codec.frame;

import org.agrona.DirectBuffer;

/** Copies bytes that must outlive the call that has lent their buffer. */
public final class Bytes {
  private Bytes() {}

  public static byte[] copy(final DirectBuffer buffer, final int offset, final int length) {
    final byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    return bytes;
  }
}
