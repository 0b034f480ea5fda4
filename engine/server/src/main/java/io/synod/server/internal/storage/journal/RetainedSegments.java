package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.TruncationMark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tracks which segments the journal retains, and releases those that a snapshot covers. */
final class RetainedSegments {
  private final List<Segment> segments;
  private int oldest;
  private long truncatedThrough;

  /**
   * Retains all segments of a list, to which the journal keeps adding.
   *
   * @param segments the segments, oldest first.
   * @param truncatedThrough the highest instance in any segment that was released earlier.
   */
  RetainedSegments(final List<Segment> segments, final long truncatedThrough) {
    this.segments = segments;
    this.truncatedThrough = truncatedThrough;
  }

  /** Whether the segment at an index of the list is retained. */
  boolean isHeld(final int index) {
    return index >= oldest;
  }

  int count() {
    return segments.size() - oldest;
  }

  /** Returns the highest instance in any released segment. */
  long truncatedThrough() {
    return truncatedThrough;
  }

  /**
   * Releases the oldest segments that hold no instance above {@code through}, and returns their
   * files. The active segment is never released.
   */
  List<Path> truncate(final long through) {
    final List<Path> files = new ArrayList<>();
    for (; oldest < segments.size() - 1; oldest++) {
      final Segment segment = segments.get(oldest);
      final long highest = segment.index().highest();
      if (highest > through) {
        break;
      }
      truncatedThrough = Math.max(truncatedThrough, highest);
      files.add(segment.file());
      segments.set(oldest, segment.emptied());
    }
    return files;
  }

  /** Returns the mark that describes the released segments to a later incarnation. */
  TruncationMark mark(final long promised, final long gapThrough) {
    final Segment first = segments.get(oldest);
    return new TruncationMark(
        first.number(), first.index().firstRecord(), truncatedThrough, promised, gapThrough);
  }
}
