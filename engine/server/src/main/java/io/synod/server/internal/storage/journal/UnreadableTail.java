package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import java.io.IOException;
import java.util.List;

/**
 * Refuses a start if the disk cannot read a page that may hold the end of the journal. Elsewhere,
 * recovery treats such a page as corrupt, which changes no file. At the end it would discard the
 * records and reuse their numbers, although the error may pass and they may have been acknowledged.
 */
final class UnreadableTail {
  private static final int NONE = -1;

  private UnreadableTail() {}

  /**
   * Checks the segments, given oldest first, back to a record that is known to be synced.
   *
   * @throws JournalException if a page after that record is unreadable.
   */
  static void check(final List<Segment> segments, final JournalDirectory directory)
      throws IOException {
    final NodeManifest previous = directory.previous();
    final SegmentScanner scanner = new SegmentScanner();
    try (SegmentMaps maps = new SegmentMaps()) {
      for (int i = segments.size() - 1; i >= 0; i--) {
        final Segment segment = segments.get(i);
        if (previous.isCleanShutdown() && segment.number() <= previous.segment()) {
          return;
        }
        final SegmentMemory memory = maps.map(segment);
        final int end = (int) Math.min(memory.capacity(), Fallocate.endOfData(segment.file()));
        final int unreadable = lastUnreadable(memory, end);
        scanner.wrap(memory, Math.max(0, unreadable), end);
        if ((scanner.next() == SegmentScanner.Found.RECORD || scanner.resync())
            && scanner.record().record().recordNumber() <= directory.synced().position() + 1) {
          return;
        }
        if (unreadable != NONE) {
          throw new JournalException(
              "the disk cannot read the end of the journal; start the node again, and if the error"
                  + " stays, copy the data directory to a good disk with ddrescue: file="
                  + segment.file()
                  + " offset="
                  + unreadable);
        }
      }
    }
  }

  private static int lastUnreadable(final SegmentMemory memory, final int end) {
    int last = NONE;
    for (int at = 0; at < end; at += Sectors.LENGTH) {
      if (!memory.isReadable(at, 1)) {
        last = at;
      }
    }
    return last;
  }
}
