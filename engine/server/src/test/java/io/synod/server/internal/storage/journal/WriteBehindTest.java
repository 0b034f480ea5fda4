package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class WriteBehindTest {
  private static final int STEP = 256 * 1024;
  private static final long KEPT = WriteBehind.KEPT_LENGTH;

  @TempDir Path temp;
  private final Recording pageCache = new Recording();
  private final WriteBehind writeBehind = new WriteBehind(pageCache, STEP, ThreadWorker::new);

  @AfterEach
  void tearDown() {
    writeBehind.close();
  }

  @Test
  void shouldWriteOutWhatWasAppendedWhenItIsAStepLong() throws Exception {
    writeBehind.begin(file("first"), 0);
    writeBehind.through(STEP - 1);
    writeBehind.through(STEP + 5);
    pageCache.expect("first write", 0, STEP);
    writeBehind.through(2 * STEP - 1);
    writeBehind.through(2 * STEP);
    pageCache.expect("first write", STEP, 2 * STEP);
  }

  @Test
  void shouldEvictPagesBeyondTheCachedWindow() throws Exception {
    writeBehind.begin(file("first"), 0);
    writeBehind.through(KEPT);
    pageCache.expect("first write", 0, KEPT);
    writeBehind.through(KEPT + STEP);
    pageCache.expect("first write", KEPT, KEPT + STEP);
    pageCache.expect("first drop", 0, STEP);
    writeBehind.begin(file("second"), 0);
    writeBehind.through(2 * STEP);
    pageCache.expect("second write", 0, 2 * STEP);
    pageCache.expect("first drop", STEP, 3 * STEP);
    writeBehind.through(KEPT + 3 * STEP);
    pageCache.expect("second write", 2 * STEP, KEPT + 3 * STEP);
    pageCache.expect("second drop", 0, 3 * STEP);
    pageCache.expect("first drop", 3 * STEP, KEPT + STEP);
  }

  @Test
  void shouldEvictASegmentEntirelyAfterTwoRolls() throws Exception {
    writeBehind.begin(file("first"), 0);
    writeBehind.through(2 * STEP);
    writeBehind.begin(file("second"), 0);
    writeBehind.begin(file("third"), 0);
    pageCache.expect("first write", 0, 2 * STEP);
    pageCache.expect("first drop", 0, 2 * STEP);
  }

  @Test
  void shouldSkipADeletedFile() throws Exception {
    writeBehind.begin(temp.resolve("never"), 0);
    writeBehind.through(STEP);
    writeBehind.begin(file("second"), 0);
    writeBehind.through(STEP);
    pageCache.expect("second write", 0, STEP);
  }

  @Test
  void shouldLoseNoDataWithTheRealPageCache() throws Exception {
    final byte[] bytes = new byte[(int) KEPT + STEP];
    Arrays.fill(bytes, (byte) 7);
    final Path first = Files.write(temp.resolve("first"), bytes);
    final Path second = Files.write(temp.resolve("second"), bytes);
    final PageCache system = PageCache.ofSystem();
    final List<String> done = new ArrayList<>();
    try (WriteBehind real =
        new WriteBehind(
            new PageCache() {
              @Override
              public void writeOut(final int descriptor, final long offset, final long length) {
                system.writeOut(descriptor, offset, length);
              }

              @Override
              public void drop(
                  final int descriptor, final long address, final long offset, final long length) {
                system.drop(descriptor, address, offset, length);
                synchronized (done) {
                  done.add("drop");
                  done.notifyAll();
                }
              }
            },
            STEP,
            ThreadWorker::new)) {
      real.begin(first, 0);
      real.through(KEPT + STEP);
      real.begin(second, 0);
      real.through(KEPT + STEP);
      synchronized (done) {
        while (done.isEmpty()) {
          done.wait();
        }
      }
    }
    assertArrayEquals(bytes, Files.readAllBytes(first));
    assertArrayEquals(bytes, Files.readAllBytes(second));
  }

  private Path file(final String name) throws IOException {
    return Files.createFile(temp.resolve(name));
  }

  /** Records each call with the name of the descriptor's file. */
  private static final class Recording implements PageCache {
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final Map<Integer, String> names = new HashMap<>();

    @Override
    public void writeOut(final int descriptor, final long offset, final long length) {
      note(descriptor, "write", offset, length);
    }

    @Override
    public void drop(
        final int descriptor, final long address, final long offset, final long length) {
      note(descriptor, "drop", offset, length);
    }

    /** Expects consecutive calls that cover a range piece by piece. */
    void expect(final String what, final long from, final long to) throws InterruptedException {
      for (long at = from; at < to; at += STEP) {
        final long end = Math.min(at + STEP, to);
        assertEquals(what + " " + at + ".." + end, calls.poll(30, TimeUnit.SECONDS));
      }
    }

    private void note(
        final int descriptor, final String what, final long offset, final long length) {
      final String name = names.computeIfAbsent(descriptor, Recording::name);
      calls.add(name + " " + what + " " + offset + ".." + (offset + length));
    }

    private static String name(final int descriptor) {
      try {
        return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
            .getFileName()
            .toString();
      } catch (final IOException ex) {
        return "unknown: " + ex;
      }
    }
  }
}
