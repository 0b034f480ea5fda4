package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.RecordDecoder;

/**
 * Iterates over the records of a segment in Chronicle Queue's framing: a 4-byte frame header with a
 * length and flags, then the record, padded to 4 bytes. Frame headers have no checksum, so they are
 * only hints, and the record's own header decides. A search after corruption runs through the bytes
 * of values, which cannot pass for a header because they lack its secret tag.
 */
public final class SegmentScanner {
  /** The result of {@link #next()}. */
  public enum Found {
    /** A record with an intact header, which {@link #record()} returns. */
    RECORD,
    /** Unwritten space, or an append that did not complete. */
    END,
    /** Bytes that are neither a record nor the end, or that the disk cannot read. */
    CORRUPTION
  }

  private static final int WORD_LENGTH = Integer.BYTES;
  private static final int WORD_MASK = WORD_LENGTH - 1;
  private static final int SCHEMA_ID_OFFSET = 4;

  private final RecordView record = new RecordView();
  private SegmentMemory memory;
  private int position;
  private int limit;
  private int trusted;
  private boolean isCommitted;

  /**
   * Starts a scan.
   *
   * @param from the offset of a frame header.
   * @param to no record that starts at or after this offset is returned.
   */
  public void wrap(final SegmentMemory segment, final int from, final int to) {
    memory = segment;
    position = from;
    limit = Math.min(to, segment.capacity());
    trusted = 0;
  }

  /** Wraps a whole segment and returns the number of its first record, or -1 if it has none. */
  public long firstRecordNumber(final SegmentMemory segment) {
    wrap(segment, 0, segment.capacity());
    return next() == Found.RECORD ? record.record().recordNumber() : -1;
  }

  /** Skips the checksums of records before an offset, which {@link ReadAhead} has verified. */
  void trust(final int offset) {
    trusted = offset;
  }

  /** Starts a scan at the offset of a record, rather than that of its frame header. */
  void wrapAtRecord(final SegmentMemory segment, final int offset, final int to) {
    wrap(segment, offset - WORD_LENGTH, to);
  }

  public RecordView record() {
    return record;
  }

  /**
   * Whether the record is only partly written. Its frame is incomplete, so it was never
   * acknowledged, and every reader of the journal must ignore it.
   */
  public boolean isTorn() {
    return !isCommitted && !record.isBodyIntact();
  }

  public int position() {
    return position;
  }

  public Found next() {
    while (limit - position > WORD_LENGTH) {
      if (!memory.isReadable(position, WORD_LENGTH)) {
        return Found.CORRUPTION;
      }
      final int word = memory.buffer().getInt(position);
      if (!FrameHeader.isComplete(word)) {
        return Found.END;
      }
      if (FrameHeader.isCompleteData(word)) {
        return tryRecordAt(position + WORD_LENGTH) ? Found.RECORD : Found.CORRUPTION;
      }
      if (FrameHeader.length(word) > limit - position - WORD_LENGTH
          || holdsRecord(
              position + WORD_LENGTH, position + WORD_LENGTH + FrameHeader.length(word))) {
        return Found.CORRUPTION;
      }
      position = align(position + WORD_LENGTH + FrameHeader.length(word));
    }
    return Found.END;
  }

  /**
   * Finds the next record after corruption or an apparent end. It first tries the offset that the
   * frame header indicates, and then searches every aligned offset.
   *
   * @return false if there is no further record.
   */
  public boolean resync() {
    if (limit - position > WORD_LENGTH && memory.isReadable(position, WORD_LENGTH)) {
      final int word = memory.buffer().getInt(position);
      final long frameEnd = position + WORD_LENGTH + (long) FrameHeader.length(word);
      if (FrameHeader.isCompleteData(word)
          && frameEnd < limit - 2 * WORD_LENGTH
          && tryRecordAt(align((int) frameEnd) + WORD_LENGTH)) {
        return true;
      }
    }
    if (findRecord(position + WORD_LENGTH, limit)) {
      return true;
    }
    position = limit;
    return false;
  }

  /**
   * Chronicle's metadata frames contain no records. If one appears to, its frame header is corrupt.
   */
  private boolean holdsRecord(final int from, final int to) {
    final int before = position;
    final boolean isFound = findRecord(from, to);
    position = before;
    return isFound;
  }

  private boolean findRecord(final int from, final int to) {
    for (int at = from; at < to - Long.BYTES; at += WORD_LENGTH) {
      if (memory.isReadable(at + SCHEMA_ID_OFFSET, Short.BYTES)
          && memory.buffer().getShort(at + SCHEMA_ID_OFFSET) == RecordDecoder.SCHEMA_ID
          && tryRecordAt(at)) {
        return true;
      }
    }
    return false;
  }

  private boolean tryRecordAt(final int offset) {
    if (offset >= limit || !record.tryWrap(memory, offset, memory.capacity(), offset < trusted)) {
      return false;
    }
    final int frame = offset - WORD_LENGTH;
    isCommitted =
        memory.isReadable(frame, WORD_LENGTH)
            && FrameHeader.isCompleteData(memory.buffer().getInt(frame));
    position = align(record.limit());
    return true;
  }

  /** Rounds an offset up to the alignment of a frame. */
  static int align(final int offset) {
    return (offset + WORD_MASK) & ~WORD_MASK;
  }
}
