package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** The start-up steps that write to the segments of earlier incarnations: repair and sync. */
final class PreviousSegments {
  /** Either {@link #restore} or {@link #sync}. */
  interface Step {
    void run() throws IOException;
  }

  private final Disk disk;
  private final Path home;
  private final JournalDirectory directory;
  private final List<Segment> segments;

  /**
   * Creates the steps for the data directory at {@code home}.
   *
   * @param segments the segments, oldest first. Those that are discarded with a torn tail are
   *     removed from this list.
   */
  PreviousSegments(
      final Disk disk,
      final Path home,
      final JournalDirectory directory,
      final List<Segment> segments) {
    this.disk = disk;
    this.home = home;
    this.directory = directory;
    this.segments = segments;
  }

  /**
   * Repairs the effects of a crash or a failed fsync. It must run before the segments are scanned.
   */
  void restore() throws IOException {
    SegmentRewriter.run(disk, segments, directory);
    RedoRecovery.run(disk, home, directory.previous(), segments);
    UnreadableTail.check(segments, directory);
    // Without a watermark, the tail is the only evidence of what was synced, so it stays.
    if (directory.mayEndInPieces() && directory.synced().isKnown()) {
      new TornTail(disk, segments, directory).cut();
    }
  }

  /**
   * Marks the end of each segment that no roll has ended, so that tailers go on to the next one.
   *
   * @param ends see {@link JournalRecovery#unbrokenEnds()}.
   * @return the segments that have the mark. A tailer would never get past one of the others.
   */
  List<Segment> end(final int[] ends) throws IOException {
    final List<Segment> ended = new ArrayList<>();
    for (int i = 0; i < ends.length; i++) {
      if (ends[i] > 0 && end(segments.get(i).file(), ends[i])) {
        ended.add(segments.get(i));
      }
    }
    return ended;
  }

  /**
   * The offset follows from a checksummed length, so it is that of a frame header and never inside
   * a record. The mark replaces only a header that is not complete either, so a later recovery
   * finds the same with and without it.
   */
  private boolean end(final Path file, final int offset) throws IOException {
    final ByteBuffer header = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
    try (FileChannel channel =
        UninterruptibleFiles.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (!Sectors.tryRead(channel, header, offset)
          || offset > channel.size()
          || FrameHeader.isComplete(header.getInt(0))) {
        return false;
      }
      if (header.getInt(0) != FrameHeader.END_OF_FILE) {
        disk.write(file, channel, header.clear().putInt(0, FrameHeader.END_OF_FILE), offset);
      }
      return true;
    }
  }

  /**
   * Syncs all segments and then deletes the redo log. Recovery reads a killed process's unsynced
   * votes from the page cache. At DURABLE they count from now on, so they must survive a host
   * crash. At REPLICATED, a later clean shutdown will claim that everything is on disk.
   */
  void sync(final long lastRecord) throws IOException {
    for (final Segment segment : segments) {
      disk.sync(segment.file());
      disk.sync(segment.file().getParent());
    }
    syncEmptyIncarnations();
    directory.raiseSynced(lastRecord);
    RedoRecovery.end(disk, home);
  }

  /**
   * An aborted start may have deleted a torn segment without syncing its directory. The next
   * segment reuses that number, so a host crash must not bring the file back.
   */
  private void syncEmptyIncarnations() throws IOException {
    final long newest = segments.isEmpty() ? 0 : segments.get(segments.size() - 1).incarnation();
    for (final Path incarnation : DataDirectory.incarnations(home)) {
      if (DataDirectory.incarnationOf(incarnation) > newest) {
        disk.sync(incarnation);
      }
    }
  }
}
