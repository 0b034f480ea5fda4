package io.synod.bench.process;

import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks ports and free space before a cluster starts, so that a problem gives one clear error. */
public final class Preflight {
  private static final long MIB = 1 << 20;
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private Preflight() {}

  /**
   * Checks the free space in an existing directory, and in shared memory for Aeron's buffers.
   *
   * @param bytes the space needed in the directory.
   * @param sharedBytes the space needed in {@code /dev/shm}.
   * @throws UserException if either has too little.
   */
  static void checkSpace(final Path directory, final long bytes, final long sharedBytes) {
    checkStore(directory, bytes, "choose another directory with --data");
    if (Files.isDirectory(SHARED_MEMORY)) {
      checkStore(SHARED_MEMORY, sharedBytes, "enlarge it or free some space");
    }
  }

  private static void checkStore(final Path directory, final long bytes, final String remedy) {
    try {
      final FileStore store = Files.getFileStore(directory);
      if (store.getUsableSpace() < bytes) {
        throw new UserException(
            String.format(
                "%s has %,d MiB free and %,d MiB are needed: %s",
                directory, store.getUsableSpace() / MIB, bytes / MIB, remedy));
      }
    } catch (final IOException e) {
      throw new UserException(directory + " cannot be used: " + e.getMessage(), e);
    }
  }
}
