package io.synod.cli.doctor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Measures the host's pauses and the disk's fsync latency. */
final class HostProbes {
  static final String DISK = "disk";

  private static final long MAX_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);
  private static final long MAX_FSYNC_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int FSYNCS = 200;
  private static final int FILE_LENGTH = 1 << 20;
  private static final int FILL_LENGTH = 16 * 1024;
  private static final int BLOCK_LENGTH = 4096;

  private HostProbes() {}

  /** Spins, and measures the longest time for which the thread did not run. */
  static Finding pauses(final long durationNs) {
    final long endNs = System.nanoTime() + durationNs;
    long longestNs = 0;
    for (long lastNs = System.nanoTime(); lastNs < endNs; ) {
      final long nowNs = System.nanoTime();
      longestNs = Math.max(longestNs, nowNs - lastNs);
      lastNs = nowNs;
    }
    return Finding.of(
        "pauses",
        longestNs <= MAX_PAUSE_NS,
        "a thread that spun for %d ms was paused for up to %s"
            .formatted(TimeUnit.NANOSECONDS.toMillis(durationNs), micros(longestNs)),
        "check what else runs on this host or its hypervisor: a pause delays every commit in flight");
  }

  /** Measures synchronous writes of one block at a time, like those of the redo log. */
  static Finding fsyncs(final Path directory) {
    final Histogram times;
    try {
      times = timeSyncedWrites(Files.createTempFile(directory, "synod-doctor", ".tmp"));
    } catch (final IOException ex) {
      return Finding.unknown(DISK, "cannot be measured in " + directory + ": " + ex);
    }
    return Finding.of(
        DISK,
        times.getValueAtPercentile(50) <= MAX_FSYNC_NS,
        "fsync p50 %s, p99 %s"
            .formatted(
                micros(times.getValueAtPercentile(50)), micros(times.getValueAtPercentile(99))),
        "put data.dir on a disk with power-loss protection, or use durability=replicated:"
            + " at durability=durable each commit waits for an fsync");
  }

  /** Returns the nanoseconds of each write to a preallocated block, and deletes the file. */
  private static Histogram timeSyncedWrites(final Path file) throws IOException {
    final ByteBuffer zeros = ByteBuffer.allocateDirect(FILL_LENGTH);
    final Histogram durationsNs = new Histogram(3);
    try (FileChannel buffered = FileChannel.open(file, StandardOpenOption.WRITE);
        FileChannel synced =
            FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC)) {
      for (int position = 0; position < FILE_LENGTH; position += FILL_LENGTH) {
        buffered.write(zeros.clear(), position);
      }
      buffered.force(true);
      for (long i = 0; i < FSYNCS; i++) {
        final long startNs = System.nanoTime();
        synced.write(zeros.clear().limit(BLOCK_LENGTH), i * BLOCK_LENGTH % FILE_LENGTH);
        durationsNs.recordValue(System.nanoTime() - startNs);
      }
    } finally {
      Files.deleteIfExists(file);
    }
    return durationsNs;
  }

  private static String micros(final long ns) {
    return "%,d µs".formatted(TimeUnit.NANOSECONDS.toMicros(ns));
  }
}
