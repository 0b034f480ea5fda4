package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.BufferUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCacheTest {
  private static final int LENGTH = 4 << 20;

  @TempDir Path temp;

  /** A segment stays mapped long after it was written, so its pages would add up to gigabytes. */
  @Test
  void shouldEvictMappedPagesWithoutLosingData() throws IOException {
    final Path path = temp.resolve("segment");
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(LENGTH);
      final MappedByteBuffer mapped = file.getChannel().map(MapMode.READ_WRITE, 0, LENGTH);
      try {
        for (int i = 0; i < LENGTH; i++) {
          mapped.put(i, (byte) i);
        }
        // Dirty pages are not evicted, so write them back first.
        mapped.force();
        assertEquals(LENGTH / 1024, residentKib(path));

        final int descriptor = NativeLibraries.load().open(path.toString(), Libc.O_RDWR);
        PageCache.ofSystem().drop(descriptor, BufferUtil.address(mapped), 0, LENGTH);
        NativeLibraries.load().close(descriptor);

        assertTrue(residentKib(path) < LENGTH / 1024 / 4, () -> residentKib(path) + " KiB");
        PageCache.ofSystem().populate(BufferUtil.address(mapped), LENGTH);
        assertEquals(LENGTH / 1024, residentKib(path));
        for (int i = 0; i < LENGTH; i++) {
          assertEquals((byte) i, mapped.get(i));
        }
      } finally {
        BufferUtil.free(mapped);
      }
    }
  }

  /** On tmpfs without swap, the kernel would unmap each page only to map it again. */
  @Test
  void shouldNotEvictPagesOnTmpfs() throws IOException {
    final Path shared = Path.of("/dev/shm");
    assumeTrue(Files.isDirectory(shared) && Files.getFileStore(shared).type().equals("tmpfs"));
    final Path path = Files.createTempFile(shared, "synod-page-cache-", "");
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(LENGTH);
      final MappedByteBuffer mapped = file.getChannel().map(MapMode.READ_WRITE, 0, LENGTH);
      try {
        for (int i = 0; i < LENGTH; i++) {
          mapped.put(i, (byte) i);
        }
        final int descriptor = NativeLibraries.load().open(path.toString(), Libc.O_RDWR);
        PageCache.of(shared).drop(descriptor, BufferUtil.address(mapped), 0, LENGTH);
        NativeLibraries.load().close(descriptor);

        assertEquals(LENGTH / 1024, residentKib(path));
      } finally {
        BufferUtil.free(mapped);
      }
    } finally {
      Files.delete(path);
    }
  }

  private static long residentKib(final Path path) {
    try {
      final List<String> lines = Files.readAllLines(Path.of("/proc/self/smaps"));
      int at = 0;
      while (!lines.get(at).endsWith(path.toString())) {
        at++;
      }
      while (!lines.get(at).startsWith("Rss:")) {
        at++;
      }
      return Long.parseLong(lines.get(at).replaceAll("\\D", ""));
    } catch (final IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
