package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.JournalException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.rollcycles.RollCycleArithmetic;

/**
 * A Chronicle roll cycle that names a segment's file and keeps the queue from rolling on its own.
 * The queue's clock is frozen at the segment number, in seconds since the epoch, because file names
 * have no finer resolution. Segment 1 is therefore {@code 19700101-000001.cq4}. No stock roll cycle
 * has such names, so other processes can open the segments only through the {@link QueueView}.
 */
public final class SegmentCycle implements RollCycle, TimeProvider {
  /** A cycle is an int, whose highest value Chronicle uses for "none". */
  static final long MAX_SEGMENT = Integer.MAX_VALUE - 1;

  private static final String FORMAT = "yyyyMMdd-HHmmss";
  private static final DateTimeFormatter NAMES = DateTimeFormatter.ofPattern(FORMAT, Locale.ROOT);
  private static final int MILLIS_PER_SEGMENT = 1000;

  // The queue's own index is never used, so it is as small and sparse as the queue allows.
  private static final int INDEX_COUNT = 8;
  private static final int INDEX_SPACING = 1 << 24;

  private final RollCycleArithmetic arithmetic = RollCycleArithmetic.of(INDEX_COUNT, INDEX_SPACING);
  private final long segment;

  SegmentCycle(final long segment) {
    this.segment = segment;
  }

  /**
   * Returns the segment number that a file name encodes.
   *
   * @throws JournalException if the name is not a valid segment name.
   */
  public static long segmentOf(final Path file) {
    final String name = file.getFileName().toString();
    try {
      final String time = name.substring(0, name.lastIndexOf('.'));
      return LocalDateTime.parse(time, NAMES).toEpochSecond(ZoneOffset.UTC);
    } catch (final DateTimeParseException ex) {
      throw new JournalException(
          "a .cq4 file does not have a valid segment name; move it out of the data directory:"
              + " file="
              + file,
          ex);
    }
  }

  /** Returns the name that the queue gives to a segment's file. */
  static String fileName(final long segment) {
    return LocalDateTime.ofEpochSecond(segment, 0, ZoneOffset.UTC).format(NAMES)
        + DataDirectory.SEGMENT_SUFFIX;
  }

  @Override
  public long currentTimeMillis() {
    return segment * MILLIS_PER_SEGMENT;
  }

  @Override
  public String format() {
    return FORMAT;
  }

  @Override
  public int lengthInMillis() {
    return MILLIS_PER_SEGMENT;
  }

  @Override
  public int defaultIndexCount() {
    return arithmetic.indexCount();
  }

  @Override
  public int defaultIndexSpacing() {
    return arithmetic.indexSpacing();
  }

  @Override
  public long toIndex(final int cycle, final long sequenceNumber) {
    return arithmetic.toIndex(cycle, sequenceNumber);
  }

  @Override
  public long toSequenceNumber(final long index) {
    return arithmetic.toSequenceNumber(index);
  }

  @Override
  public int toCycle(final long index) {
    return arithmetic.toCycle(index);
  }

  @Override
  public long maxMessagesPerCycle() {
    return arithmetic.maxMessagesPerCycle();
  }
}
