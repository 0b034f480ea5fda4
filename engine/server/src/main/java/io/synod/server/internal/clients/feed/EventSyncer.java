package io.synod.server.internal.clients.feed;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.PacedWriter;
import io.synod.server.internal.storage.journal.SegmentRewriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.CloseHelper;

/**
 * Syncs the files of an {@link EventQueue}. A {@linkplain Disk failed fsync is final}: every later
 * sync fails too, so no snapshot replaces the commands of the events that the disk may have lost.
 * The next start puts the queue in doubt, and stores those events again as it replays the log.
 */
final class EventSyncer implements AutoCloseable {
  /** Exists from the start of a sync until it has succeeded, because the process may die. */
  private static final String MARK = "syncing";

  private final Path directory;
  private final Collection<Integer> cycles;

  /** Linux reports a lost page reliably only to a descriptor that was open at that time. */
  private final Map<Integer, FileChannel> channels = new ConcurrentHashMap<>();

  private volatile int newest;
  private volatile IOException failure;
  private volatile boolean isClosed;

  /**
   * Creates the syncer.
   *
   * @param cycles a view of the queue's files, which the appending thread changes.
   */
  EventSyncer(final Path directory, final Collection<Integer> cycles) {
    this.directory = directory;
    this.cycles = cycles;
  }

  /**
   * Rewrites the files if an earlier process died during a sync. That sync may have failed, and the
   * next one would then skip the lost pages.
   */
  void recover() throws IOException {
    if (Directories.exists(directory.resolve(MARK))) {
      for (final int cycle : cycles) {
        SegmentRewriter.run(Disk.SYSTEM, EventFile.path(directory, cycle));
      }
      Files.delete(directory.resolve(MARK));
    }
  }

  /** Announces a file that has just been created. The queue no longer changes the older ones. */
  void onCreated(final int cycle) throws IOException {
    newest = cycle;
    channels.put(cycle, UninterruptibleFiles.open(EventFile.path(directory, cycle)));
  }

  void onDeleted(final int cycle) {
    CloseHelper.quietClose(channels.remove(cycle));
  }

  /** Returns the error of the fsync that has failed, or null. Any thread may call this. */
  IOException failure() {
    return failure;
  }

  /**
   * Syncs every file, including those of an earlier process. Any thread may call this, even after
   * {@link #close}.
   */
  synchronized void sync(final Disk disk) throws IOException {
    if (failure != null) {
      throw failure;
    }
    final Path mark = Files.write(directory.resolve(MARK), new byte[0]);
    try {
      for (final int cycle : cycles) {
        sync(disk, cycle);
      }
      disk.sync(directory);
      disk.sync(directory.toAbsolutePath().getParent());
    } catch (final FileSystemException e) {
      // A failure to open a file loses no data.
      Files.deleteIfExists(mark);
      throw e;
    } catch (final IOException e) {
      failure = e;
      CloseHelper.quietClose(() -> EventQueue.doubt(directory));
      throw e;
    }
    Files.deleteIfExists(mark);
  }

  @Override
  public void close() {
    isClosed = true;
    channels.keySet().forEach(this::onDeleted);
  }

  /**
   * All events since the last snapshot may be unwritten, and one fsync of them would stall votes.
   */
  private static void writeBack(final Path file) throws IOException {
    try {
      PacedWriter.writeBack(file);
    } catch (final IOException e) {
      if (!Files.notExists(file)) {
        throw e;
      }
    }
  }

  private void sync(final Disk disk, final int cycle) throws IOException {
    final Path file = EventFile.path(directory, cycle);
    final boolean mayGrow = cycle >= newest;
    writeBack(file);
    // The channel is taken out, because closing it would make the appending thread wait.
    final FileChannel channel = channels.remove(cycle);
    if (channel == null) {
      try {
        disk.sync(file);
      } catch (final NoSuchFileException ignored) {
        // The file was the oldest, and has been deleted meanwhile.
      }
      return;
    }
    try {
      disk.sync(file, channel);
    } finally {
      channels.put(cycle, channel);
      if (!mayGrow || isClosed || !cycles.contains(cycle)) {
        onDeleted(cycle);
      }
    }
  }
}
