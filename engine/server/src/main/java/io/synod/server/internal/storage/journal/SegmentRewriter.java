package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Rewrites segments with their own bytes at start-up. After a failed fsync, Linux marks pages as
 * clean although they are not on disk. Readers still see them, and the next fsync skips them.
 * Rewriting makes them dirty again, so that the kernel keeps them until it has synced them.
 */
public final class SegmentRewriter {
  private static final int STEP_LENGTH = 1 << 20;
  private static final int PAGE_LENGTH = 4096;

  private SegmentRewriter() {}

  /**
   * Rewrites the segments that a failed fsync may have affected. A failing disk may also have lost
   * the manifest's note of the failure. After every unclean shutdown without a reboot, all segments
   * that are not known to be synced are therefore rewritten.
   */
  static void run(final Disk disk, final List<Segment> segments, final JournalDirectory directory)
      throws IOException {
    for (final Segment segment : segments.subList(first(segments, directory), segments.size())) {
      run(disk, segment.file());
    }
  }

  private static int first(final List<Segment> segments, final JournalDirectory directory) {
    if (directory.previous().mayHaveLostVotes()) {
      return 0;
    }
    int first = segments.size();
    if (directory.mayHoldUnsyncedMemory()) {
      try (SegmentMaps maps = new SegmentMaps()) {
        boolean isSynced = false;
        while (first > 0 && !isSynced) {
          first--;
          isSynced = isSyncedBefore(maps.map(segments.get(first)), directory.synced());
        }
      }
    }
    return first;
  }

  /** Whether all records before a segment are known to be synced. */
  private static boolean isSyncedBefore(final SegmentMemory segment, final SyncWatermark synced) {
    final SegmentScanner scanner = new SegmentScanner();
    scanner.wrap(segment, 0, segment.capacity());
    return scanner.next() == SegmentScanner.Found.RECORD
        && scanner.record().record().recordNumber() <= synced.position() + 1;
  }

  /** Rewrites one file, which no process may be writing. */
  public static void run(final Disk disk, final Path file) throws IOException {
    final ByteBuffer bytes = ByteBuffer.allocateDirect(STEP_LENGTH);
    try (FileChannel channel =
        UninterruptibleFiles.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      // Skip the unwritten end. It has no page to lose, and writing it would allocate disk blocks.
      final long end = Math.min(channel.size(), Fallocate.endOfData(file));
      long at = 0;
      while (at < end) {
        bytes.clear().limit((int) Math.min(STEP_LENGTH, end - at));
        if (!Sectors.tryRead(channel, bytes, at)) {
          // This page is not in the page cache, so the cache hides nothing about it.
          at += PAGE_LENGTH;
          continue;
        }
        if (bytes.position() == 0) {
          throw new IOException("a segment file shrank while it was being rewritten: file=" + file);
        }
        final int length = bytes.flip().remaining();
        disk.write(file, channel, bytes, at);
        at += length;
      }
    }
  }
}
