package io.synod.server.internal.storage.journal;

import io.synod.api.Durability;
import org.agrona.BitUtil;

/**
 * The lengths, in bytes, that follow from the journal's settings.
 *
 * @param segmentLength the length at which a segment rolls. Only a segment's first value may exceed
 *     it.
 * @param maxRecord the length of the longest record.
 * @param allocated the disk space that is allocated for each segment when it is created.
 * @param redo the length of the redo log. A segment sync has time until half of it is written.
 * @param piece the number of bytes that are pretouched, written back or evicted at once.
 */
record SegmentLengths(int segmentLength, int maxRecord, int allocated, int redo, int piece) {
  /** The space after a record for the next frame header. */
  static final int FRAME_SLACK = 64;

  private static final int MAX_PROMISE_RESERVE = 8 * 1024;
  private static final int NEXT_WANTED_DIVISOR = 8;
  private static final int QUEUE_HEADER = 64 * 1024;
  private static final int PAGE_LENGTH = 4096;
  private static final int REDO_DIVISOR = 2;
  private static final int MIN_REDO = 16 * 1024;
  private static final int MAX_REDO = 64 * 1024 * 1024;

  /**
   * The longest piece, and that of REPLICATED. If the file system supports large folios (XFS, and
   * ext4 since Linux 6.16), the kernel caches one write in a single page of that size and maps 2
   * MiB with one fault. The first touch then costs a thirtieth of what small pages would. In
   * return, the kernel writes the whole page if one byte of it has changed.
   */
  static final int MAX_PIECE = 2 * 1024 * 1024;

  /**
   * The piece of DURABLE, where a vote waits for the disk to finish every earlier write. A quorum
   * does not hide that wait, because all nodes complete a piece at the same instance.
   */
  private static final int DURABLE_PIECE = 256 * 1024;

  /**
   * Returns the offset after which the next segment is requested. It is early, because the disk may
   * be slow, but not 0, because an idle node needs no second segment. It is always before the point
   * at which the longest record may no longer fit.
   */
  int nextWantedAfter() {
    return Math.max(
        0,
        Math.min(
            segmentLength / NEXT_WANTED_DIVISOR,
            segmentLength - 2 * (maxRecord + promiseReserve())));
  }

  /**
   * Returns the space that is reserved at the end of a segment, so that a node without space for
   * votes can still promise and shut down cleanly.
   */
  int promiseReserve() {
    return Math.min(MAX_PROMISE_RESERVE, segmentLength / NEXT_WANTED_DIVISOR);
  }

  /** Returns the lengths of a segment that holds little more than one value and some promises. */
  SegmentLengths shortest() {
    final int length = Math.min(segmentLength, minAllocated(maxRecord));
    return new SegmentLengths(length, maxRecord, allocated(length, maxRecord), redo, piece);
  }

  private static int minAllocated(final int maxRecord) {
    return QUEUE_HEADER + maxRecord + MAX_PROMISE_RESERVE + RecordView.HEADER_LENGTH;
  }

  private static int allocated(final int segmentLength, final int maxRecord) {
    final int needed = Math.max(segmentLength, minAllocated(maxRecord));
    return BitUtil.align(needed + FRAME_SLACK, PAGE_LENGTH);
  }

  static SegmentLengths of(final JournalSettings settings) {
    final int maxRecord = RecordView.HEADER_LENGTH + settings.maxValueLength();
    return new SegmentLengths(
        settings.segmentLengthBytes(),
        maxRecord,
        allocated(settings.segmentLengthBytes(), maxRecord),
        BitUtil.align(
            Math.max(MIN_REDO, Math.min(MAX_REDO, settings.segmentLengthBytes() / REDO_DIVISOR)),
            PAGE_LENGTH),
        settings.durability() == Durability.DURABLE ? DURABLE_PIECE : MAX_PIECE);
  }
}
