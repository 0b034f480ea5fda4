package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.RecordDecoder;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Fallocate;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Truncates the torn tail of a journal after a host crash at DURABLE. Any subset of the unsynced
 * pages may have reached the disk. None of their records was acknowledged, because a position is
 * durable only if all earlier ones are. The journal is therefore truncated at the first record that
 * is not intact, provided that no fsync is known to have covered it. Intact records after it are
 * discarded too.
 *
 * <p>The synced position is known from the sync watermark and from the {@code syncedThrough} field
 * of later records. A record that either of them covers is never truncated.
 */
final class TornTail {
  private static final long UNKNOWN = -1;

  private final Disk disk;
  private final List<Segment> segments;
  private final JournalDirectory directory;

  /** This segment was synced with its first record, and exists unless compaction has deleted it. */
  private final long certainSegment;

  /**
   * The number of the journal's first record if that may not have reached the disk, else unknown.
   */
  private final long firstRecord;

  private final SegmentScanner scanner = new SegmentScanner();
  private long synced;
  private int intactSegment;
  private int intactEnd;

  /**
   * Creates the truncation.
   *
   * @param segments the segments, oldest first. Those that are deleted are removed from this list.
   */
  TornTail(final Disk disk, final List<Segment> segments, final JournalDirectory directory) {
    this.disk = disk;
    this.segments = segments;
    this.directory = directory;
    certainSegment = directory.previous().segment();
    firstRecord =
        directory.isTruncatedAfterManifest() ? directory.truncated().firstRecord() : UNKNOWN;
    synced = directory.synced().position();
  }

  /** Truncates the tail durably if it is torn. This is idempotent. */
  void cut() throws IOException {
    try (SegmentMaps maps = new SegmentMaps()) {
      final int first = findFirst(maps);
      // Torn records may be the only evidence of the last fsync. Without it, the next start would
      // mistake a corrupt, acknowledged vote for a torn tail.
      directory.raiseSynced(synced);
      if (isIntact(maps, first) || segments.get(intactSegment).number() < certainSegment) {
        return;
      }
    }
    while (segments.size() - 1 > intactSegment) {
      final Path file = segments.remove(segments.size() - 1).file();
      Files.delete(file);
      disk.sync(file.getParent());
    }
    final Path file = segments.get(intactSegment).file();
    try (FileChannel channel = UninterruptibleFiles.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(intactEnd);
      disk.sync(file, channel);
    }
  }

  /**
   * Searches backwards for the last segment whose first record is known to be synced. On the way,
   * it raises the synced position to the highest that any record reports.
   */
  private int findFirst(final SegmentMaps maps) throws IOException {
    for (int i = segments.size() - 1; i >= 0; i--) {
      begin(maps, i);
      long firstNumber = UNKNOWN;
      while (scanner.next() == SegmentScanner.Found.RECORD || scanner.resync()) {
        final RecordDecoder record = scanner.record().record();
        if (isOwn(i, record)) {
          synced = Math.max(synced, record.syncedThrough());
          if (firstNumber == UNKNOWN) {
            firstNumber = record.recordNumber();
          }
        }
      }
      if (firstNumber != UNKNOWN && firstNumber <= synced) {
        return i;
      }
    }
    return 0;
  }

  /** Scans forwards, and returns false at the first unsynced record that is missing or corrupt. */
  private boolean isIntact(final SegmentMaps maps, final int first) throws IOException {
    long expected = first == 0 ? firstRecord : UNKNOWN;
    boolean isIntact = true;
    for (int i = first; i < segments.size(); i++) {
      begin(maps, i);
      SegmentScanner.Found found = scanner.next();
      while (found == SegmentScanner.Found.RECORD || scanner.resync()) {
        final RecordDecoder record = scanner.record().record();
        final boolean isNext =
            found == SegmentScanner.Found.RECORD
                && (expected == UNKNOWN || record.recordNumber() == expected)
                && scanner.record().isBodyIntact();
        if (!isNext && expected > synced) {
          return false;
        }
        if (isOwn(i, record) && record.recordNumber() >= expected) {
          expected = record.recordNumber() + 1;
          intactSegment = i;
          intactEnd = scanner.position();
          // Corruption before this record is not a torn tail. Any loss shows as a gap in the
          // numbers.
          isIntact = true;
        }
        found = scanner.next();
      }
      // The next segment does not reset this, because it may be preallocated and still empty.
      if (found == SegmentScanner.Found.CORRUPTION) {
        isIntact = false;
      }
    }
    return isIntact || expected <= synced;
  }

  private void begin(final SegmentMaps maps, final int index) throws IOException {
    final Segment segment = segments.get(index);
    final SegmentMemory memory = maps.map(segment);
    scanner.wrap(memory, 0, (int) Math.min(memory.capacity(), Fallocate.endOfData(segment.file())));
  }

  /** Whether the record was written by the incarnation that owns the segment. */
  private boolean isOwn(final int index, final RecordDecoder record) {
    return record.incarnation() == segments.get(index).incarnation()
        && record.syncedThrough() < record.recordNumber();
  }
}
