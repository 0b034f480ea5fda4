package io.synod.server.internal.storage.journal;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The mapped bytes of one segment, as an Agrona buffer to decode and a ByteBuffer to checksum. Call
 * {@link #isReadable} before reading any of them.
 */
public final class SegmentMemory {
  private static final int POPULATED_AT_ONCE = 1024 * 1024;

  private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
  private ByteBuffer bytes;
  private int populated;
  private long salt;

  /** Null if the bytes are a copy. */
  private MappedPages pages;

  /** The offset at which the data ended at the last call of {@link #age}. */
  private long agedTail = MappedPages.NONE_FRESH;

  /** Wraps the full capacity of a buffer that holds a copy of a segment's first bytes. */
  void wrap(final ByteBuffer copy) {
    bytes = copy;
    copy.clear();
    buffer.wrap(copy);
    populated = 0;
  }

  /** Wraps the full capacity of a file's mapping. The channel must stay open as long as it does. */
  void wrap(final ByteBuffer mapped, final Path file, final FileChannel channel) {
    wrap(mapped);
    pages = new MappedPages(file, channel, buffer.addressOffset(), capacity());
  }

  /** Returns false if the disk cannot read a range, which must be within the capacity. */
  public boolean isReadable(final int offset, final int length) {
    return pages == null || pages.isReadable(offset, length);
  }

  /** Notes that this process appends to the segment from an offset on. */
  void appendFrom(final int tail) {
    agedTail = tail;
    age(tail);
  }

  /**
   * Has {@link #isReadable} check all bytes again, except those appended since the previous call.
   *
   * @param tail the end of the data, or {@link MappedPages#NONE_FRESH} if no more will be appended.
   */
  void age(final long tail) {
    pages.forget(agedTail);
    agedTail = tail;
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
