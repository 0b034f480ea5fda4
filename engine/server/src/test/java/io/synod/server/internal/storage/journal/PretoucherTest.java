package io.synod.server.internal.storage.journal;

import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class PretoucherTest {
  private static final int LENGTH = 64 * 1024 * 1024;
  private static final SegmentLengths LENGTHS =
      new SegmentLengths(LENGTH, 1024, LENGTH, 0, SegmentLengths.MAX_PIECE);
  private static final int ROUND_LENGTH = 2 * 1024 * 1024;

  @TempDir Path temp;
  private Path file;
  private FileChannel channel;
  private UnsafeBuffer mapped;

  @BeforeEach
  void setUp() throws IOException {
    file = temp.resolve("mapped");
    channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    final MappedByteBuffer bytes = channel.map(FileChannel.MapMode.READ_WRITE, 0, LENGTH);
    mapped = new UnsafeBuffer(bytes);
  }

  @AfterEach
  void tearDown() {
    CloseHelper.close(channel);
  }

  @Test
  void shouldNeverTouchWhatWasWrittenWhenTheCallerAndTheThreadBothPrepare() throws IOException {
    final int step = 5003 * Long.BYTES;
    mapped.setMemory(0, 1000, (byte) 1);
    try (Pretoucher space = new Pretoucher(file, mapped, 1000, LENGTHS, true, ThreadWorker::new)) {
      for (int at = 1000; at + step <= LENGTH; at += step) {
        space.ensure(at + step, LENGTH);
        mapped.setMemory(at, step, (byte) 1);
      }
      space.ensure(LENGTH, LENGTH);
    }
    final int end = 1000 + (LENGTH - 1000) / step * step;
    for (int at = 0; at < LENGTH; at++) {
      assertEquals(at < end ? 1 : 0, mapped.getByte(at));
    }
  }

  /** Every fsync of the segment writes the pretouched zeros, and delays the votes behind them. */
  @Test
  @Timeout(60)
  void shouldWorkNoFurtherAheadThanAsked() throws IOException {
    mapped.setMemory(0, LENGTH, (byte) 1);
    try (Pretoucher space = new Pretoucher(file, mapped, 0, LENGTHS, true, ThreadWorker::new)) {
      space.ensure(10 * ROUND_LENGTH, ROUND_LENGTH);
      await(() -> mapped.getByteVolatile(11 * ROUND_LENGTH - 1) == 0);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }

    assertEquals(1, mapped.getByte(11 * ROUND_LENGTH));
  }

  @Test
  void shouldAllocateNothingWhenTheCallerOvertakesTheThread() throws IOException {
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    final long thread = Thread.currentThread().getId();
    long minAllocated = Long.MAX_VALUE;
    try (Pretoucher space = new Pretoucher(file, mapped, 0, LENGTHS, true, ThreadWorker::new)) {
      for (int through = ROUND_LENGTH; through <= LENGTH; through += ROUND_LENGTH) {
        final long before = threads.getThreadAllocatedBytes(thread);
        space.ensure(through, LENGTH);
        minAllocated = Math.min(minAllocated, threads.getThreadAllocatedBytes(thread) - before);
      }
    }
    assertEquals(0, minAllocated, "bytes allocated");
  }

  @Test
  void shouldLeaveOtherFilesOpenWhenClosedTwice() throws IOException {
    final Pretoucher space = new Pretoucher(file, mapped, 0, LENGTHS, true, ThreadWorker::new);
    space.close();
    final List<FileChannel> others = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        others.add(
            FileChannel.open(
                temp.resolve("other" + i), StandardOpenOption.CREATE, StandardOpenOption.WRITE));
      }
      space.close();
      for (final FileChannel other : others) {
        other.force(true);
      }
    } finally {
      CloseHelper.closeAll(others);
    }
  }
}
