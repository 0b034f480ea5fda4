package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FallocateTest {
  private static final int MIB = 1 << 20;

  /** Chronicle makes the file of a segment a quarter longer than its allocated part. */
  @Test
  void shouldZeroAFileWithoutAllocatingTheHoleAtItsEnd(@TempDir final Path temp)
      throws IOException {
    final Path file = temp.resolve("file");
    final byte[] ones = new byte[MIB];
    Arrays.fill(ones, (byte) 1);
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.write(ones);
      open.seek(3 * MIB);
      open.write(ones);
      open.setLength(16 * MIB);
    }

    assumeTrue(Fallocate.zero(file, 16 * MIB), "this file system cannot zero a range");

    assertTrue(Fallocate.allocatedBytes(file) < 8 * MIB);
    assertArrayEquals(new byte[16 * MIB], Files.readAllBytes(file));
  }
}
