package io.synod.server.internal.storage.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that an unsafe recovery leaves in a data directory. While it exists, the node's promises
 * may omit votes, and say so.
 */
public final class UnsafeMark {
  private static final String FILE_NAME = "unsafe-recovery";

  private UnsafeMark() {}

  public static boolean exists(final Path directory) {
    return DataDirectory.has(directory, FILE_NAME);
  }

  /**
   * Creates the file durably.
   *
   * @throws JournalException if that fails.
   */
  public static void write(final Path directory) {
    final Path file = directory.resolve(FILE_NAME);
    try {
      Directories.replace(Disk.SYSTEM, file, "");
    } catch (final IOException e) {
      throw new JournalException(file + " cannot be written: " + Directories.reason(e), e);
    }
  }

  /** Deletes the file if it can. One that remains or returns only starts a needless history. */
  public static void delete(final Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(FILE_NAME));
    } catch (final IOException ignored) {
      // The next start tries again.
    }
  }
}
