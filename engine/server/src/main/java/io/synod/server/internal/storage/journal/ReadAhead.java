package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.journal.SegmentScanner.Found;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Reads and verifies segments ahead of recovery on a background thread, so that recovery finds them
 * in the page cache and can skip their checksums. Recovery never waits for this thread, and
 * verifies whatever it has not covered. The thread moves to the next segment at the first invalid
 * record, or if recovery overtakes it.
 */
final class ReadAhead implements AutoCloseable {
  /** A smaller journal is read in less time than it takes to start a thread. */
  private static final long MIN_JOURNAL_LENGTH = 16 * 1024 * 1024;

  private static final int STEP_LENGTH = 64 * 1024;

  private final List<Segment> segments;
  private final Worker worker;

  /** For each segment, the offset before which all records are verified. */
  private final AtomicIntegerArray intact;

  /** The segment and offset that recovery has reached, updated once per step. */
  private volatile long reached;

  private volatile boolean isClosed;

  /** Starts the thread if the segments, given oldest first, are long enough to justify it. */
  ReadAhead(
      final List<Segment> segments, final int segmentLengthBytes, final Worker.Factory workers) {
    this.segments = segments;
    intact = new AtomicIntegerArray(segments.size());
    if (segments.size() * (long) segmentLengthBytes < MIN_JOURNAL_LENGTH) {
      worker = null;
    } else {
      worker = workers.create("synod-read-ahead");
      worker.start(this::run);
    }
  }

  /**
   * Returns the offset before which all records of a segment are verified, or 0 if none is.
   *
   * @param segment the index of the segment in the list.
   * @param offset the offset that recovery has reached.
   */
  int intactThrough(final int segment, final int offset) {
    final long now = position(segment, offset);
    if (now - reached >= STEP_LENGTH) {
      reached = now;
    }
    return intact.get(segment);
  }

  @Override
  public void close() {
    isClosed = true;
    if (worker != null) {
      worker.join();
    }
  }

  private void run() {
    try (SegmentMaps maps = new SegmentMaps()) {
      for (int i = 1; i < segments.size() && !isClosed; i++) {
        if (position(i, 0) > reached) {
          read(i, maps.map(segments.get(i)));
        }
      }
    } catch (final JournalException | InternalError ex) {
      // If the problem lasts, recovery will hit it too and report it.
    }
  }

  private void read(final int segment, final SegmentMemory memory) {
    final SegmentScanner scanner = new SegmentScanner();
    scanner.wrap(memory, 0, memory.capacity());
    int next = STEP_LENGTH;
    while (!isClosed
        && position(segment, scanner.position()) >= reached
        && scanner.next() == Found.RECORD
        && scanner.record().isBodyIntact()) {
      memory.readOn(scanner.position());
      if (scanner.position() >= next) {
        intact.setRelease(segment, scanner.position());
        next = scanner.position() + STEP_LENGTH;
      }
    }
  }

  private static long position(final int segment, final int offset) {
    return (long) segment << Integer.SIZE | offset;
  }
}
