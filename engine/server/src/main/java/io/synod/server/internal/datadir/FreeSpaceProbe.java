package io.synod.server.internal.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reports the free space of a disk. Tests and the simulator replace it to model a full disk. */
@FunctionalInterface
public interface FreeSpaceProbe {
  /** Asks the host's file system. */
  FreeSpaceProbe SYSTEM = directory -> Files.getFileStore(directory).getUsableSpace();

  /** Returns the number of usable bytes on the file system that holds the directory. */
  long freeBytes(Path directory) throws IOException;
}
