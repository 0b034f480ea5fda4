package io.synod.aeron.internal;

import io.aeron.DirectBufferVector;
import org.agrona.MutableDirectBuffer;

/** Joins the vectors of a message. */
public final class Vectors {
  private Vectors() {}

  /**
   * Copies all vectors but the first, which Aeron reserves for its header, and returns the length.
   */
  public static int gather(final DirectBufferVector[] vectors, final MutableDirectBuffer target) {
    int length = 0;
    for (int i = 1; i < vectors.length; i++) {
      final DirectBufferVector vector = vectors[i].validate();
      target.putBytes(length, vector.buffer(), vector.offset(), vector.length());
      length += vector.length();
    }
    return length;
  }
}
