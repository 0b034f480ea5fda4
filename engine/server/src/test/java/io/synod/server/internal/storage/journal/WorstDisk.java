package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A disk on which a crash keeps only synced data: each file's bytes and each directory's entries as
 * of the start of their last fsync. Optionally, random unsynced sectors survive too. It records
 * every fsync, and can block or fail them.
 */
final class WorstDisk implements Disk, AutoCloseable {
  /** With this segment length, the redo log holds all that a test writes without a segment sync. */
  static final int SEGMENT_LENGTH_WITH_LONG_LOG = 1 << 20;

  private static final long DEADLINE_S = 10;
  private static final int SECTOR = 512;

  private final Map<Object, byte[]> bytes = new HashMap<>();
  private final Map<Path, Map<String, Object>> names = new HashMap<>();
  private final List<String> events = new ArrayList<>();
  private final Semaphore mayEnd = new Semaphore(0);
  private final Semaphore begun = new Semaphore(0);
  private volatile boolean holds;
  private volatile Predicate<Path> fails = path -> false;
  private volatile boolean failsOnce;

  /** Makes every later fsync wait for {@link #release()}. */
  void hold() {
    begun.drainPermits();
    holds = true;
  }

  /** Waits until a blocked fsync has begun. */
  void awaitSync() throws InterruptedException {
    if (!begun.tryAcquire(DEADLINE_S, TimeUnit.SECONDS)) {
      throw new AssertionError("no fsync has begun: " + events());
    }
  }

  /** Lets one blocked fsync complete. */
  void release() {
    mayEnd.release();
  }

  /** Unblocks all current and future fsyncs. */
  void releaseAll() {
    holds = false;
    mayEnd.release();
  }

  /**
   * Votes until the redo log has been created and alone makes a vote durable.
   *
   * @param journal an empty journal at DURABLE with a {@linkplain #SEGMENT_LENGTH_WITH_LONG_LOG
   *     long log}.
   * @return the last instance.
   */
  long awaitRedoLog(final Journal journal) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_S);
    long instance = 0;
    do {
      clearEvents();
      final long position = Held.vote(journal, ++instance, Held.BALLOT, "");
      journal.doWork();
      while (journal.durablePosition() < position) {
        if (System.nanoTime() - deadlineNs > 0) {
          throw new AssertionError("no redo log: " + events());
        }
        Thread.onSpinWait();
      }
    } while (!events().equals(List.of("sync redo", "synced redo")));
    return instance;
  }

  /** Fails the next fsync of a matching path. Later ones succeed, as on Linux. */
  void failOnce(final Predicate<Path> path) {
    fails = path;
    failsOnce = true;
  }

  /** Fails every later fsync of a matching path. */
  void fail(final Predicate<Path> path) {
    fails = path;
    failsOnce = false;
  }

  static boolean isSegment(final Path path) {
    return path.toString().endsWith(".cq4");
  }

  synchronized List<String> events() {
    return List.copyOf(events);
  }

  synchronized void clearEvents() {
    events.clear();
  }

  @Override
  public void sync(final Path file, final FileChannel channel) throws IOException {
    final Object key;
    final byte[] content;
    try {
      key = key(file);
      content = Files.readAllBytes(file);
    } catch (final NoSuchFileException ex) {
      // Compaction has deleted the segment. Its fsync succeeds, and it is never read again.
      record("synced " + file.getFileName());
      return;
    }
    begin(file);
    end(file);
    synchronized (this) {
      bytes.put(key, content);
    }
  }

  @Override
  public void sync(final Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      sync(path, null);
      return;
    }
    final Map<String, Object> entries = new HashMap<>();
    try (Stream<Path> files = Files.list(path)) {
      for (final Path file : files.toList()) {
        try {
          entries.put(file.getFileName().toString(), Files.isDirectory(file) ? path : key(file));
        } catch (final NoSuchFileException ex) {
          // Compaction has deleted the file since the directory was listed.
        }
      }
    }
    begin(path);
    end(path);
    synchronized (this) {
      names.put(path.toAbsolutePath(), entries);
    }
  }

  @Override
  public void write(
      final Path file, final FileChannel channel, final ByteBuffer content, final long offset)
      throws IOException {
    Disk.super.write(file, channel, content, offset);
    if (isSegment(file)) {
      record("written " + file.getFileName());
    }
  }

  /** Unblocks all fsyncs, so that the threads that wait for them can end. */
  @Override
  public void close() {
    releaseAll();
  }

  /** Writes to {@code left} the files that would survive if the host crashed now. */
  void crash(final Path directory, final Path left) throws IOException {
    crash(directory, left, null);
  }

  /**
   * Writes to {@code left} the files that would survive if the host crashed now.
   *
   * @param random selects the unsynced sectors and directory entries that survive anyway, or null
   *     for none.
   */
  synchronized void crash(final Path directory, final Path left, final Random random)
      throws IOException {
    Files.createDirectories(left);
    final Map<String, Object> entries = names.getOrDefault(directory.toAbsolutePath(), Map.of());
    for (final Map.Entry<String, Object> entry : entries.entrySet()) {
      final Path target = left.resolve(entry.getKey());
      final Path now = directory.resolve(entry.getKey());
      if (entry.getValue() instanceof Path) {
        crash(now, target, random);
      } else {
        final byte[] synced = bytes.getOrDefault(entry.getValue(), new byte[0]);
        Files.write(target, random == null ? synced : torn(synced, now, random));
      }
    }
    if (random != null && Files.isDirectory(directory)) {
      leaveUnsyncedNames(directory, left, random);
    }
  }

  private static void leaveUnsyncedNames(final Path directory, final Path left, final Random random)
      throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (final Path file : files.filter(WorstDisk::isSegment).sorted().toList()) {
        final Path target = left.resolve(file.getFileName());
        if (!Files.exists(target) && random.nextBoolean()) {
          Files.write(target, torn(new byte[0], file, random));
        }
      }
    }
  }

  private static byte[] torn(final byte[] synced, final Path now, final Random random)
      throws IOException {
    if (!isSegment(now) && !now.endsWith(RedoFile.FILE_NAME)) {
      return synced;
    }
    final byte[] torn = Files.readAllBytes(now);
    for (int at = 0; at < torn.length; at += SECTOR) {
      if (random.nextBoolean()) {
        for (int i = at; i < Math.min(at + SECTOR, torn.length); i++) {
          torn[i] = i < synced.length ? synced[i] : 0;
        }
      }
    }
    return torn;
  }

  private void begin(final Path path) throws IOException {
    record("sync " + path.getFileName());
    if (holds && !path.endsWith(SyncWatermark.FILE_NAME)) {
      begun.release();
      awaitRelease(path);
    }
    if (fails.test(path)) {
      if (failsOnce) {
        fails = none -> false;
      }
      throw new IOException("Input/output error");
    }
  }

  private void awaitRelease(final Path path) throws IOException {
    try {
      if (!mayEnd.tryAcquire(DEADLINE_S, TimeUnit.SECONDS)) {
        throw new IOException("blocked for too long: " + path);
      }
    } catch (final InterruptedException ex) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted: " + path, ex);
    }
  }

  private void end(final Path path) {
    record("synced " + path.getFileName());
  }

  private synchronized void record(final String event) {
    events.add(event);
  }

  private static Object key(final Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }
}
