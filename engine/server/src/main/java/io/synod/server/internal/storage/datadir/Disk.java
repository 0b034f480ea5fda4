package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The port through which this package makes writes durable. Every fsync goes through it, so tests
 * and the simulator can model power loss. Chronicle's own {@code sync} is not used, because it is
 * not a durability barrier.
 *
 * <p>A failed fsync must never be retried. Linux reports a lost page only once, and the next fsync
 * of the same file succeeds although the page is still lost. See "Can Applications Recover from
 * fsync Failures?" (Rebello et al., 2020).
 */
public interface Disk {
  /** The length in bytes, and the alignment, of the blocks of {@link #openForBlocks}. */
  int BLOCK_LENGTH = 4096;

  /** The host's file system. */
  Disk SYSTEM =
      new Disk() {
        /**
         * The error may stand for an IOException that found no room, and a restart must not hide
         * that.
         */
        private final IOException unknownOutcome =
            new IOException("a sync may have failed while the heap was full");

        private void force(final FileChannel channel, final boolean withMetadata)
            throws IOException {
          // A channel allocates in its first operation. A full heap then is not a failed sync.
          channel.size();
          try {
            channel.force(withMetadata);
          } catch (final OutOfMemoryError e) {
            throw unknownOutcome;
          }
        }

        @Override
        public void sync(final Path file, final FileChannel channel) throws IOException {
          force(channel, false);
        }

        @Override
        public void sync(final Path path) throws IOException {
          try (FileChannel channel = UninterruptibleFiles.open(path, StandardOpenOption.READ)) {
            force(channel, true);
          }
        }

        /** Bypassing the page cache saves a copy, and the write-back of the page that holds it. */
        @Override
        public FileChannel openForBlocks(final Path file) throws IOException {
          try {
            final long alignment = Files.getFileStore(file).getBlockSize();
            if (alignment > 0 && BLOCK_LENGTH % alignment == 0) {
              return UninterruptibleFiles.open(
                  file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, direct());
            }
          } catch (final IOException
              | UnsupportedOperationException
              | ReflectiveOperationException notOffered) {
            // Some file systems refuse direct writes, as tmpfs does before Linux 6.6.
          }
          return Disk.super.openForBlocks(file);
        }

        /** Newer compilers warn about this class, and that warning cannot be suppressed. */
        private static OpenOption direct() throws ReflectiveOperationException {
          return (OpenOption)
              Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
        }

        @Override
        public void writeThrough(
            final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
            throws IOException {
          // The channel was opened with O_DSYNC, so one call both writes and syncs. None of the
          // file's pages is mapped.
          try {
            write(file, channel, bytes, offset);
          } catch (final OutOfMemoryError e) {
            throw unknownOutcome;
          }
        }

        @Override
        public String origin(final Path file) throws IOException {
          return FileFingerprint.of(file);
        }
      };

  /**
   * Syncs a file's data and the metadata that is needed to read it back (fdatasync).
   *
   * @param channel a channel that was opened before the data was written. A descriptor that is
   *     opened later may not be told about earlier write-back errors.
   * @throws IOException if the sync fails. It is then unknown which data survives.
   */
  void sync(Path file, FileChannel channel) throws IOException;

  /**
   * Syncs the entries of a directory, or an entire file that an earlier process wrote (fsync).
   *
   * @throws IOException if the sync fails. It is then unknown which data survives.
   */
  void sync(Path path) throws IOException;

  /**
   * Writes the remaining bytes of a buffer at a file offset, without allocating. This dirties the
   * pages, so the next sync writes them even if their content is unchanged.
   *
   * @throws IOException if the write fails. It is then unknown which data survives.
   */
  default void write(
      final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
      throws IOException {
    final long first = offset - bytes.position();
    while (bytes.hasRemaining()) {
      channel.write(bytes, first + bytes.position());
    }
  }

  /**
   * Opens an existing file for {@link #writeThrough}. Each write must consist of whole blocks,
   * which are aligned both in the file and in memory.
   */
  default FileChannel openForBlocks(final Path file) throws IOException {
    return UninterruptibleFiles.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
  }

  /**
   * Writes the remaining bytes of a buffer at a file offset and syncs them, without allocating.
   *
   * @param channel a channel that was opened with {@link java.nio.file.StandardOpenOption#DSYNC}.
   * @throws IOException if the write fails. It is then unknown which data survives.
   */
  default void writeThrough(
      final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
      throws IOException {
    write(file, channel, bytes, offset);
    sync(file, channel);
  }

  /**
   * Zeroes the first {@code length} bytes of an unused file without freeing its blocks. The zeros
   * are durable only after a sync.
   *
   * @return false if the file system cannot zero a range without writing it.
   * @throws IOException if the file cannot be opened.
   */
  default boolean zero(final Path file, final long length) throws IOException {
    return Fallocate.zero(file, length);
  }

  /**
   * Returns a fingerprint that distinguishes an existing file from its copies, or an empty string
   * if this disk has no fingerprints.
   */
  default String origin(final Path file) throws IOException {
    return "";
  }

  /** Returns the disk space that a file occupies, or 0 if it is missing. */
  default long usedBytes(final Path file) {
    return Fallocate.allocatedBytes(file);
  }
}
