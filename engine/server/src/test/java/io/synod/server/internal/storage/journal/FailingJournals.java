package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** Opens journals on a disk whose fsyncs a test can fail or block. */
public final class FailingJournals {
  private final Disk disk =
      new Disk() {
        @Override
        public void sync(final Path file, final FileChannel channel) throws IOException {
          while (isHeld) {
            LockSupport.parkNanos(this, HELD_NS);
          }
          if (hasFailed && WorstDisk.isSegment(file)) {
            throw new IOException("Input/output error");
          }
          SYSTEM.sync(file, channel);
        }

        @Override
        public void sync(final Path path) throws IOException {
          SYSTEM.sync(path);
        }
      };

  private static final long HELD_NS = 1_000_000;

  private volatile boolean hasFailed;
  private volatile boolean isHeld;

  /** Opens a journal on this disk. */
  public Journal open(final JournalSettings settings, final RecoveryProgress progress) {
    return new Journal(settings, progress, disk);
  }

  /** Blocks all fsyncs of files until this is called with false. */
  public void hold(final boolean isToBeHeld) {
    isHeld = isToBeHeld;
  }

  /** Makes every later fsync of a segment fail. */
  public void fail() {
    hasFailed = true;
  }
}
