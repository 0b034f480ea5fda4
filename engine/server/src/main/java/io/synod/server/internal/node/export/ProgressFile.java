package io.synod.server.internal.node.export;

import io.synod.server.internal.replica.group.ArchiveProgress;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the {@link ArchiveProgress} in the data directory, so that a restart does not hide a dead
 * archiver. The file is overwritten in place without an fsync, which could delay the journal's.
 */
public final class ProgressFile implements AutoCloseable {
  static final String NAME = "archive-progress";

  private static final int LENGTH = 3 * Long.BYTES;

  private final Path file;
  private final ArchiveProgress progress;
  private final long maxLagMs;
  private final ErrorLogger logger;

  private byte[] saved = {};
  private volatile boolean hasArchiver;
  private boolean isClosed;

  /**
   * Restores the progress, on the node's thread and before its first duty cycle.
   *
   * @param maxLagMs the lag above which the node warns, or 0 to forget the stored progress.
   */
  public ProgressFile(
      final Path dataDirectory,
      final ArchiveProgress progress,
      final long maxLagMs,
      final ErrorLogger logger) {
    this.progress = progress;
    this.maxLagMs = maxLagMs;
    this.logger = logger;
    file = dataDirectory.resolve(NAME);
    try {
      if (maxLagMs == 0) {
        Files.deleteIfExists(file);
      } else if (Directories.exists(file)) {
        // A crash may have left the file empty. Zeros then show a lag until the next report.
        final ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(Files.readAllBytes(file), LENGTH));
        final long archivedThrough = Math.max(0, bytes.getLong());
        final long gaps = bytes.getLong();
        final long oldestNs = bytes.getLong();
        progress.restore(archivedThrough, gaps, oldestNs > 0 ? oldestNs : ArchiveProgress.NONE);
        hasArchiver = true;
      }
    } catch (final IOException e) {
      warn(e);
    }
  }

  /** Describes what is wrong with the archive. Any thread may call this. */
  public List<String> warnings() {
    final List<String> warnings = new ArrayList<>();
    final long lagMs = TimeUnit.NANOSECONDS.toMillis(progress.lagNs());
    if (maxLagMs > 0 && lagMs > maxLagMs) {
      warnings.add(
          "the archive lags by more than archive.max.lag.ms="
              + maxLagMs
              + ": check that synod archive run is running and can write to its store");
    }
    if (progress.gaps() > 0) {
      warnings.add(
          "the archive lacks a part of the log: see synod archive verify, and accept the loss"
              + " with synod archive acknowledge");
    }
    return warnings;
  }

  void report(final long archivedThrough, final long gaps) {
    progress.report(archivedThrough, gaps);
    hasArchiver = maxLagMs > 0;
  }

  @Override
  public synchronized void close() {
    save();
    isClosed = true;
  }

  /** Stores the progress if it has changed. This may block, and any thread may call it. */
  public synchronized void save() {
    if (!hasArchiver || isClosed) {
      return;
    }
    final byte[] bytes =
        ByteBuffer.allocate(LENGTH)
            .putLong(progress.archivedThrough())
            .putLong(progress.gaps())
            .putLong(progress.oldestNs())
            .array();
    try {
      if (!Arrays.equals(bytes, saved)) {
        Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        saved = bytes;
      }
    } catch (final IOException e) {
      warn(e);
    }
  }

  private void warn(final IOException cause) {
    logger.onWarning(
        "cannot use " + file + " (" + cause + "), so a restart may hide the archive's lag");
  }
}
