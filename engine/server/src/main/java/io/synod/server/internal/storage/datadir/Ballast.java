package io.synod.server.internal.storage.datadir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that holds disk space for later starts, as CockroachDB's ballast does. Every start writes
 * a manifest and a new segment, and another process may have taken the last free block. Each start
 * on such a disk frees one part of the file.
 */
public final class Ballast {
  public static final String FILE_NAME = "ballast";

  private static final int PARTS = 8;

  /** Covers the small files of a start, and the headers of its segment. */
  private static final long OVERHEAD_BYTES = 1 << 20;

  private final Path directory;
  private final Path file;
  private final long partBytes;

  /** Creates no file. The length is that of the longest value in the log, in bytes. */
  public Ballast(final Path dataDirectory, final int maxValueLength) {
    directory = dataDirectory;
    file = dataDirectory.resolve(FILE_NAME);
    partBytes = OVERHEAD_BYTES + maxValueLength;
  }

  /** Frees the space for one start if the disk lacks it. */
  public void release() {
    try {
      if (Files.exists(file) && FreeSpaceProbe.SYSTEM.freeBytes(directory) < partBytes) {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
          open.setLength(Math.max(0, open.length() - partBytes));
        }
      }
    } catch (final IOException ignored) {
      // The start reports the lack of space itself.
    }
  }

  /** Gives the file its full length, unless that would use a reserve of so many bytes. */
  public void restore(final long reserveBytes) {
    try {
      if (FreeSpaceProbe.SYSTEM.freeBytes(directory) - PARTS * partBytes >= reserveBytes) {
        if (Files.notExists(file)) {
          Files.createFile(file);
        }
        Fallocate.allocate(file, PARTS * partBytes);
      }
    } catch (final IOException ignored) {
      // The node runs without it, and the next start tries again.
    }
  }
}
