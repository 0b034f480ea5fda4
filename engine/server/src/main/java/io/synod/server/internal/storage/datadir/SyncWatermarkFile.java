package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;

/** The open file of the {@link SyncWatermark}. Only one thread may write it at a time. */
public final class SyncWatermarkFile implements AutoCloseable {
  private final Disk disk;
  private final SlottedFile file;
  private final FileChannel channel;
  private volatile SyncWatermark mark;

  /**
   * Opens or creates the file, and makes the watermark that was found durable.
   *
   * @param found the watermark that was read at start-up. Only its sequence is carried over. The
   *     first write records the position that this incarnation has synced.
   */
  public SyncWatermarkFile(final Disk disk, final Path directory, final SyncWatermark found)
      throws IOException {
    this.disk = disk;
    file = SyncWatermark.file(directory);
    channel =
        UninterruptibleFiles.open(file.path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      disk.sync(directory);
      if (found.sequence() > 0) {
        // A killed process may have left this revision only in the page cache.
        file.write(disk, channel, found.sequence(), found.encode());
      }
    } catch (final IOException ex) {
      CloseHelper.quietClose(channel);
      throw ex;
    }
    mark = new SyncWatermark(Math.max(0, found.sequence()), 0, -1);
  }

  /** Returns the last position written, or 0 before the first write. */
  public long position() {
    return mark.position();
  }

  /** Returns the last promise written, or -1 before the first write. */
  public long promised() {
    return mark.promised();
  }

  /** Replaces the watermark, and syncs it before returning. */
  public void write(final long position, final long promised) throws IOException {
    final SyncWatermark next = mark.next(position, promised);
    file.write(disk, channel, next.sequence(), next.encode());
    mark = next;
  }

  @Override
  public void close() {
    CloseHelper.close(channel);
  }
}
