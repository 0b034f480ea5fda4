package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.storage.datadir.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentPoolTest {
  private static final int ALLOCATED = 64 * 1024;

  @TempDir private Path data;

  /** Recovery would find old records beyond the new length, and refuse them as out of sequence. */
  @Test
  void shouldRefuseAFileOfAMuchLongerSegment() throws IOException {
    final SegmentPool pool = new SegmentPool(Disk.SYSTEM, data, ALLOCATED, 1);

    assertFalse(pool.offer(Files.write(data.resolve("old.cq4"), new byte[16 << 20])));
  }

  @Test
  void shouldLeaveNothingOfALongerSegment() throws IOException {
    final SegmentPool pool = new SegmentPool(Disk.SYSTEM, data, ALLOCATED, 1);
    final byte[] old = new byte[3 * ALLOCATED];
    Arrays.fill(old, (byte) 1);

    assertTrue(pool.offer(Files.write(data.resolve("old.cq4"), old)));

    assertArrayEquals(new byte[old.length], Files.readAllBytes(pool.take(7, old.length)));
  }

  /** After a power loss, the history would otherwise list a segment that has only zeros. */
  @Test
  void shouldKeepTheRecordsUntilTheOldNameIsDurablyGone() throws IOException {
    final byte[] old = new byte[ALLOCATED];
    Arrays.fill(old, (byte) 1);
    final Path segment = Files.write(data.resolve("old.cq4"), old);
    final Path sameFile = Files.createLink(data.resolve("link"), segment);
    final Disk failingDisk =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) {}

          @Override
          public void sync(final Path path) throws IOException {
            if (path.equals(data)) {
              throw new IOException("the directory was not written");
            }
          }
        };
    final SegmentPool pool = new SegmentPool(failingDisk, data, ALLOCATED, 1);

    assertThrows(IOException.class, () -> pool.offer(segment));

    assertArrayEquals(old, Files.readAllBytes(sameFile));
  }
}
