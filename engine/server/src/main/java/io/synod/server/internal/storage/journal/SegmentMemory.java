package io.synod.server.internal.storage.journal;

import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The mapped bytes of one segment, as an Agrona buffer to decode and a ByteBuffer to checksum. */
public final class SegmentMemory {
  private static final int POPULATED_AT_ONCE = 1024 * 1024;

  private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
  private ByteBuffer bytes;
  private int populated;
  private long salt;

  /** Wraps the full capacity of a mapped buffer. */
  void wrap(final ByteBuffer mapped) {
    bytes = mapped;
    mapped.clear();
    buffer.wrap(mapped);
    populated = 0;
  }

  /**
   * Prefaults the next megabyte. Call it often during a sequential scan to avoid most page faults.
   */
  void readOn(final int position) {
    if (position >= populated) {
      final int length = Math.min(POPULATED_AT_ONCE, capacity() - position);
      PageCache.ofSystem().populate(buffer.addressOffset() + position, length);
      populated = position + length;
    }
  }

  /** Sets the salt of the data directory that the segment belongs to. */
  void salt(final long value) {
    salt = value;
  }

  /**
   * The tag that a record at an offset must carry. Clients do not know the salt, so they cannot
   * forge a record inside a value. The offset makes a copy of a real record invalid too.
   */
  long tag(final int offset) {
    return salt + offset;
  }

  public UnsafeBuffer buffer() {
    return buffer;
  }

  ByteBuffer bytes() {
    return bytes;
  }

  public int capacity() {
    return buffer.capacity();
  }
}
