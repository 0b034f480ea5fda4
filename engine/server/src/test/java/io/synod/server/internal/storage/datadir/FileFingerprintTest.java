package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileFingerprintTest {
  private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(2);

  @Test
  void shouldDistinguishFilesThatReuseAnInodeNumber(@TempDir final Path temp) throws IOException {
    final Path file = Files.createFile(temp.resolve("file"));
    final Object number = Files.getAttribute(file, "unix:ino");
    final String origin = FileFingerprint.of(file);
    boolean isReused = false;
    final long endNs = System.nanoTime() + DEADLINE_NS;
    while (System.nanoTime() - endNs < 0) {
      Files.delete(file);
      Files.createFile(file);
      if (number.equals(Files.getAttribute(file, "unix:ino"))) {
        isReused = true;
        if (!origin.equals(FileFingerprint.of(file))) {
          return;
        }
      }
    }
    assumeTrue(isReused, "this file system does not reuse inode numbers");
    fail("mistaken for the deleted file: " + origin);
  }
}
