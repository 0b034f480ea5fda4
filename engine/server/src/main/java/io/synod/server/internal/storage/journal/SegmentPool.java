package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Fallocate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Recycles the files of compacted segments, so that a node under steady load neither allocates nor
 * frees disk blocks. On a file system that discards freed blocks, deleting a segment can stall all
 * writers for seconds.
 *
 * <p>The pool hands a file out only after it has been zeroed and synced. No crash can therefore
 * expose an old record in a new segment. Files that a crash leaves in the pool are deleted at
 * start-up. This class is thread-safe.
 */
final class SegmentPool {
  private static final String DIRECTORY = "spare";
  private static final String SUFFIX = ".spare";
  private static final int METADATA_LENGTH = 128 * 1024;

  /** Chronicle's smallest block can make the file of a short segment this much longer. */
  private static final int MAX_PADDING = 8 * 1024 * 1024;

  private final Disk disk;
  private final Path directory;
  private final int allocated;
  private final int capacity;
  private final Deque<Path> files = new ArrayDeque<>();
  private int expected;

  /**
   * Creates an empty pool, and deletes any files that an earlier process left in it.
   *
   * @param data the node's data directory.
   * @param allocated the allocated length of a segment in bytes.
   * @param capacity the maximum number of files in the pool.
   */
  SegmentPool(final Disk disk, final Path data, final int allocated, final int capacity)
      throws IOException {
    this.disk = disk;
    this.allocated = allocated;
    this.capacity = capacity;
    directory = data.resolve(DIRECTORY);
    Directories.delete(directory);
    Directories.createForOwner(directory);
  }

  /** Returns the number of files that are ready for reuse or are being zeroed. */
  synchronized int size() {
    return expected;
  }

  /**
   * Offers the file of a compacted segment for reuse.
   *
   * @param segment a file that the durable truncation mark already excludes from the journal.
   * @return false if the pool is full or cannot use the file. The file is then either untouched or
   *     deleted.
   */
  boolean offer(final Path segment) throws IOException {
    final Path spare = directory.resolve(segment.getFileName() + SUFFIX);
    synchronized (this) {
      if (expected == capacity) {
        return false;
      }
      expected++;
    }
    boolean isKept = false;
    try {
      final long size = Files.size(segment);
      // After segment.length was lowered, a much longer file would waste its space for ever.
      if (size >= allocated && size <= 2L * allocated + MAX_PADDING) {
        Files.move(segment, spare, StandardCopyOption.ATOMIC_MOVE);
        // A power loss must not bring the old name back once the records are gone.
        disk.sync(segment.getParent());
        // Zero the entire file. It is longer than a new segment if segment.length has been lowered.
        if (disk.zero(spare, Files.size(spare))) {
          disk.sync(spare);
          isKept = true;
        } else {
          Files.delete(spare);
        }
      }
    } finally {
      synchronized (this) {
        if (isKept) {
          files.add(spare);
        } else {
          expected--;
        }
      }
    }
    return isKept;
  }

  /**
   * Returns a zeroed, fully allocated file for a segment. The file has the name that the queue
   * expects and a directory of its own, which also holds a file for the queue's metadata.
   *
   * @param length the number of bytes to allocate.
   * @throws IOException if the disk is full. Nothing is left behind in that case.
   */
  Path take(final long segment, final int length) throws IOException {
    final String name = SegmentCycle.fileName(segment);
    final Path place = place(segment);
    Directories.delete(place);
    Directories.createForOwner(place);
    final Path file = place.resolve(name);
    try {
      Files.write(place.resolve(DataDirectory.QUEUE_METADATA), new byte[METADATA_LENGTH]);
      final Path spare;
      synchronized (this) {
        spare = files.poll();
        if (spare != null) {
          expected--;
        }
      }
      if (spare == null) {
        Files.createFile(file);
      } else {
        Files.move(spare, file, StandardCopyOption.ATOMIC_MOVE);
      }
      Fallocate.allocate(file, length);
      return file;
    } catch (final IOException ex) {
      Directories.delete(place);
      throw ex;
    }
  }

  /** Deletes the directory that {@link #take} created, if the segment could not be opened. */
  void abandon(final long segment) throws IOException {
    Directories.delete(place(segment));
  }

  private Path place(final long segment) {
    return directory.resolve(Long.toString(segment));
  }
}
