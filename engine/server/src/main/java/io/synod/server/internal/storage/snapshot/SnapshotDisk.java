package io.synod.server.internal.storage.snapshot;

import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.datadir.PacedWriter;
import io.synod.server.internal.storage.journal.HistoryDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file operations of snapshots. The defaults use the file system. The simulator replaces {@link
 * #sync} to model power loss, or every method to keep the files in memory.
 */
@FunctionalInterface
public interface SnapshotDisk {
  /** The host's file system. */
  SnapshotDisk SYSTEM =
      new SnapshotDisk() {
        @Override
        public void sync(final Path path) throws IOException {
          Disk.SYSTEM.sync(path);
        }

        @Override
        public void sync(final Path file, final SeekableByteChannel channel) throws IOException {
          Disk.SYSTEM.sync(file, (FileChannel) channel);
        }
      };

  /** Makes the content of a file, or the names in a directory, durable. */
  void sync(Path path) throws IOException;

  /** Makes the bytes durable that were written to a channel from {@link #open}. */
  default void sync(final Path file, final SeekableByteChannel channel) throws IOException {
    sync(file);
  }

  /** Starts to make a file durable without stalling other writes. A sync must follow. */
  default void writeBack(final Path file) throws IOException {}

  /** Makes later reads of a file show what the disk has, if a sync has lost some of its pages. */
  default void evict(final Path file) throws IOException {}

  default SeekableByteChannel open(final Path file, final OpenOption... options)
      throws IOException {
    // A node and a tool interrupt their own threads in order to abandon a long read or write.
    return ThreadSupervisor.isOnCallerThread()
        ? UninterruptibleFiles.open(file, options)
        : FileChannel.open(file, options);
  }

  /** Returns false only if the path is certainly missing. Using it reveals any other fault. */
  default boolean exists(final Path path) {
    return !Files.notExists(path);
  }

  /** Creates a directory that only its owner can access. */
  default void createDirectory(final Path directory) throws IOException {
    Directories.createForOwner(directory);
  }

  /** Lists a directory in any order. A missing directory is empty. */
  default List<Path> list(final Path directory) throws IOException {
    if (!Directories.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  /** Renames a file atomically, replacing the target. */
  default void move(final Path source, final Path target) throws IOException {
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Returns the number of usable bytes on the file system that holds a directory. */
  default long freeBytes(final Path directory) throws IOException {
    return FreeSpaceProbe.SYSTEM.freeBytes(directory);
  }

  /** Deletes a file if it exists. */
  default void delete(final Path file) throws IOException {
    Files.deleteIfExists(file);
  }

  /** Removes a snapshot that newer ones have replaced. */
  default void retire(final Path file) throws IOException {
    delete(file);
  }

  /** Frees space for so many bytes, if the disk lacks it and holds something less important. */
  default void makeRoom(final long bytes) {}

  /**
   * Returns a disk of real files whose old snapshots become history, and whose new ones displace
   * it.
   */
  static SnapshotDisk withHistory(final SnapshotDisk syncs, final HistoryDirectory history) {
    return new SnapshotDisk() {
      @Override
      public void sync(final Path path) throws IOException {
        syncs.sync(path);
      }

      @Override
      public void sync(final Path file, final SeekableByteChannel channel) throws IOException {
        syncs.sync(file, channel);
      }

      @Override
      public void writeBack(final Path file) throws IOException {
        PacedWriter.writeBack(file);
      }

      @Override
      public void evict(final Path file) throws IOException {
        Fallocate.evict(file);
      }

      @Override
      public void retire(final Path file) throws IOException {
        history.addSnapshot(file);
        delete(file);
      }

      @Override
      public void makeRoom(final long bytes) {
        history.makeRoom(bytes);
      }

      /** The history counts as free, because each write makes room for itself. */
      @Override
      public long freeBytes(final Path directory) throws IOException {
        return SnapshotDisk.super.freeBytes(directory) + history.bytes();
      }
    };
  }
}
