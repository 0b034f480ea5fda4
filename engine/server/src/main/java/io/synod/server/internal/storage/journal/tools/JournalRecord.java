package io.synod.server.internal.storage.journal.tools;

import io.synod.codec.journal.RecordDecoder;
import io.synod.server.internal.storage.journal.RecordKind;
import io.synod.server.internal.storage.journal.RecordView;
import io.synod.server.internal.storage.journal.Segment;
import io.synod.server.internal.storage.journal.SegmentMemory;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/** A flyweight over a record in a segment file. It is valid only during the call that passes it. */
public final class JournalRecord {
  private static final int SEGMENT_SHIFT = 32;

  private Segment segment;
  private int segmentIndex;
  private SegmentMemory memory;
  private RecordView view;
  private RecordDecoder record;
  private RecordKind kind = RecordKind.UNKNOWN;
  private boolean isIntact;

  JournalRecord() {}

  void wrap(
      final Segment newSegment,
      final int newSegmentIndex,
      final SegmentMemory newMemory,
      final RecordView newView) {
    segment = newSegment;
    segmentIndex = newSegmentIndex;
    memory = newMemory;
    view = newView;
    record = newView.record();
    kind = RecordKind.of(newView.templateId());
    isIntact = newView.isBodyIntact();
  }

  public RecordKind kind() {
    return kind;
  }

  /** Returns the record number, which is consecutive across segments. */
  public long number() {
    return record.recordNumber();
  }

  /** Returns the incarnation of the node that wrote the record. */
  public long incarnation() {
    return record.incarnation();
  }

  /** Returns the instance of the value, or 0 if the record has none. */
  public long instance() {
    return record.instance();
  }

  /** Returns the ballot of the vote, learned value or promise, or 0 for other records. */
  public long ballot() {
    return record.ballot();
  }

  /** Whether {@link UnsafeRecovery} wrote this record as a placeholder for a lost value. */
  public boolean isTakenAsLost() {
    return kind == RecordKind.LEARNED && ballot() == UnsafeRecovery.LOWEST_BALLOT;
  }

  /** Returns the highest ballot promised up to and including this record. */
  public long promised() {
    return record.promised();
  }

  /** Returns the end of the log prefix that was known to be chosen when the record was written. */
  public long chosenThrough() {
    return record.chosenThrough();
  }

  /** Whether the body matches the checks in the header. */
  public boolean isIntact() {
    return isIntact;
  }

  /** Returns the buffer that holds the value. */
  public DirectBuffer buffer() {
    return memory.buffer();
  }

  /** Returns the offset of the value in {@link #buffer()}. */
  public int offset() {
    return view.valueOffset();
  }

  /** Returns the length of the value in bytes. A value of length 0 is a no-op. */
  public int length() {
    return view.valueLength();
  }

  /** Returns the segment file that holds the record. */
  public Path file() {
    return segment.file();
  }

  public long fileOffset() {
    return view.offset();
  }

  /** Returns a handle with which {@link JournalReader#value} finds the record again. */
  public long place() {
    return (long) segmentIndex << SEGMENT_SHIFT | view.offset();
  }

  static int segmentIndex(final long place) {
    return (int) (place >> SEGMENT_SHIFT);
  }

  static int offset(final long place) {
    return (int) place;
  }
}
