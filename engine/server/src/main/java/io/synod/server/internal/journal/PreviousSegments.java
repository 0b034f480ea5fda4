package io.synod.server.internal.journal;

import io.synod.server.internal.datadir.DataDirectory;
import io.synod.server.internal.datadir.Disk;
import java.io.IOException;
import java.nio.file.Path;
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
    if (directory.mayEndInPieces()) {
      new TornTail(disk, segments, directory).cut();
    }
  }

  /**
   * Syncs all segments and then deletes the redo log. Recovery reads a killed process's unsynced
   * votes from the page cache. At DURABLE they count from now on, so they must survive a host
   * crash. At REPLICATED, a later clean shutdown will claim that everything is on disk.
   */
  void sync() throws IOException {
    for (final Segment segment : segments) {
      disk.sync(segment.file());
      disk.sync(segment.file().getParent());
    }
    syncEmptyIncarnations();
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
