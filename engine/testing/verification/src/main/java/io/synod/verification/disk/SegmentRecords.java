package io.synod.verification.disk;

import io.synod.codec.journal.LearnedDecoder;
import io.synod.codec.journal.MessageHeaderDecoder;
import io.synod.codec.journal.PromiseDecoder;
import io.synod.codec.journal.RecordDecoder;
import io.synod.codec.journal.VoteDecoder;
import io.synod.simulator.internal.cluster.SimulatedStore.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The intact records in a file, found by their checksums at any offset. This does not use the
 * journal's scanner, because that is the code under test.
 */
final class SegmentRecords {
  /** The location and identity of a vote, promise or learned record. */
  record Found(
      long incarnation,
      long number,
      Kind kind,
      long instance,
      long ballot,
      int offset,
      int length) {
    boolean is(final Kind otherKind, final long otherInstance, final long otherBallot) {
      return kind == otherKind && instance == otherInstance && ballot == otherBallot;
    }
  }

  private static final int ALIGNMENT = 4;
  static final int HEAD_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + RecordDecoder.ENCODED_LENGTH;
  private static final int CHECKED_LENGTH =
      MessageHeaderDecoder.ENCODED_LENGTH + RecordDecoder.headerChecksumEncodingOffset();

  private final List<Found> all = new ArrayList<>();
  private final Set<Long> numbers = new HashSet<>();
  private long promised;
  private long syncedThrough;
  private long last;
  private long lastHead;
  private int end;

  private SegmentRecords() {}

  static SegmentRecords of(final byte[] bytes) {
    final SegmentRecords records = new SegmentRecords();
    final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    final MessageHeaderDecoder header = new MessageHeaderDecoder();
    final RecordDecoder record = new RecordDecoder();
    int at = 0;
    while (at <= bytes.length - HEAD_LENGTH) {
      // Most of a segment is blank, and no record starts with a zero word.
      final int blank = FileImage.zeros(bytes, at) & -ALIGNMENT;
      if (blank > 0) {
        at += blank;
        continue;
      }
      header.wrap(buffer, at);
      record.wrap(buffer, at + MessageHeaderDecoder.ENCODED_LENGTH);
      final boolean isHead =
          header.schemaId() == RecordDecoder.SCHEMA_ID
              && record.tag() != ForgedRecords.TAG
              && checksum(bytes, at, CHECKED_LENGTH) == record.headerChecksum();
      if (isHead) {
        records.lastHead = Math.max(records.lastHead, record.recordNumber());
      }
      if (isHead && isBodyIntact(bytes, at, record)) {
        records.last = Math.max(records.last, record.recordNumber());
        records.promised = Math.max(records.promised, record.promised());
        records.syncedThrough = Math.max(records.syncedThrough, record.syncedThrough());
        records.end = at + HEAD_LENGTH + record.bodyLength();
        records.add(header.templateId(), record, at);
        at += HEAD_LENGTH + record.bodyLength() & -ALIGNMENT;
      } else {
        at += ALIGNMENT;
      }
    }
    return records;
  }

  /** Whether a record of any kind is missing between two intact records of the segments. */
  static boolean haveGap(final List<SegmentRecords> segments) {
    final LongSummaryStatistics intact =
        segments.stream()
            .flatMap(each -> each.numbers.stream())
            .mapToLong(Long::longValue)
            .distinct()
            .summaryStatistics();
    return intact.getCount() > 0 && intact.getMax() - intact.getMin() >= intact.getCount();
  }

  /** Returns the highest promise in any record's header. */
  long promised() {
    return promised;
  }

  /** Returns the highest synced position in any record's header. */
  long syncedThrough() {
    return syncedThrough;
  }

  /** Returns the highest number of an intact record of any kind. */
  long last() {
    return last;
  }

  /** Returns the highest number of a record whose header is intact. */
  long lastHead() {
    return lastHead;
  }

  /** Returns the offset after the last intact record. */
  int end() {
    return end;
  }

  /** Returns the vote, promise and learned records. */
  List<Found> all() {
    return all;
  }

  /** Whether the file has an intact record of any kind with this number. */
  boolean hasNumber(final long number) {
    return numbers.contains(number);
  }

  boolean has(final long incarnation, final long number) {
    return numbers.contains(number)
        && all.stream().anyMatch(each -> each.number == number && each.incarnation == incarnation);
  }

  private void add(final int templateId, final RecordDecoder record, final int at) {
    final Kind kind =
        switch (templateId) {
          case PromiseDecoder.TEMPLATE_ID -> Kind.PROMISE;
          case VoteDecoder.TEMPLATE_ID -> Kind.VOTE;
          case LearnedDecoder.TEMPLATE_ID -> Kind.LEARNED;
          default -> null;
        };
    numbers.add(record.recordNumber());
    if (kind != null) {
      all.add(
          new Found(
              record.incarnation(),
              record.recordNumber(),
              kind,
              record.instance(),
              record.ballot(),
              at,
              HEAD_LENGTH + record.bodyLength()));
    }
  }

  private static boolean isBodyIntact(
      final byte[] bytes, final int at, final RecordDecoder record) {
    final int length = record.bodyLength();
    return length >= 0
        && length <= bytes.length - at - HEAD_LENGTH
        && checksum(bytes, at + HEAD_LENGTH, length) == record.bodyChecksum();
  }

  static int checksum(final byte[] bytes, final int offset, final int length) {
    final CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }
}
