package io.synod.server.internal.storage.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Reports the free space of a disk. Tests and the simulator replace it to model a full disk. */
@FunctionalInterface
public interface FreeSpaceProbe {
  /** Asks the host's file system. */
  FreeSpaceProbe SYSTEM = FreeSpaceProbe::usableBytes;

  /** Returns the number of usable bytes on the file system that holds the directory. */
  long freeBytes(Path directory) throws IOException;

  /**
   * {@link Files#getFileStore} needs a file descriptor, and reports the lack of one as a missing
   * mount point. This method needs none.
   */
  private static long usableBytes(final Path directory) throws IOException {
    final long bytes = directory.toFile().getUsableSpace();
    if (bytes == 0) {
      // The result is also 0 after an error, which this call throws.
      Files.readAttributes(directory, BasicFileAttributes.class);
    }
    return bytes;
  }
}
