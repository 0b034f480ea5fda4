package io.synod.test;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A copy of a stopped node's data directory, which stands for its disk after a power loss. */
public record DiskImage(Path directory, Path copy) {
  public static DiskImage take(final Path directory) throws IOException, InterruptedException {
    final Path copy = directory.resolveSibling(directory.getFileName() + ".image");
    // Java would fill the holes of the sparse files.
    final ProcessBuilder cp = new ProcessBuilder("cp", "-a", directory.toString(), copy.toString());
    assertEquals(0, cp.start().waitFor());
    return new DiskImage(directory, copy);
  }

  /** Puts the copy in the place of the directory. The node must be stopped. */
  public void rollBack() throws IOException {
    Files.move(directory, directory.resolveSibling(directory.getFileName() + ".lost"));
    Files.move(copy, directory);
    Files.deleteIfExists(directory.resolve("lock"));
  }
}
