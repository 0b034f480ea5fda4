package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.Durability;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.Checksum;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Covers votes whose only durable copy is in the redo log when the host crashes. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RedoLogTest {
  private static final int VOTES = 5;
  private static final int LONG_VOTE = 40_000;
  private static final int WARM_UP = 500;
  private static final int WINDOW = 50;
  private static final int WINDOWS = 20;

  @TempDir private Path temp;

  private final WorstDisk disk = new WorstDisk();
  private long last;

  @ParameterizedTest
  @EnumSource(
      value = Durability.class,
      names = {"REPLICATED", "DURABLE"})
  void shouldReplayTheLogAtAnyDurabilityLevel(final Durability next) throws IOException {
    final Path left = crashed();
    for (final Path segment : JournalFiles.segments(left)) {
      assertEquals(
          -1, JournalFiles.offsetOf(segment, text(last)), "only the redo log may have the vote");
    }

    assertIntact(left, next);
    assertIntact(left, next);
  }

  /** A failed fsync would keep the node from starting again. */
  @Test
  void shouldNotTakeTheDeathOfTheSyncThreadForAFailedFsync() throws IOException {
    try (disk) {
      final Journal journal = open();
      votes(journal);
      disk.fail(
          path -> {
            if (Thread.currentThread().getName().equals("synod-sync")) {
              throw new OutOfMemoryError("expected");
            }
            return false;
          });

      assertThrows(IllegalStateException.class, journal::close);

      assertFalse(journal.hasFsyncFailed());
      disk.fail(path -> false);
      assertIntact(directory(), Durability.DURABLE);
    }
  }

  @Test
  void shouldReplayAgainIfAStartDiedBeforeSyncing() throws IOException {
    final Path left = crashed();
    new Journal(settings(left).withDurability(Durability.DURABLE).build()).close();
    try (JournalDirectory directory =
        JournalDirectory.open(
            settings(left).withDurability(Durability.DURABLE).build(),
            new Host(Disk.SYSTEM, ThreadWorker::new, FreeSpaceProbe.SYSTEM, "a third boot"))) {
      RedoRecovery.run(Disk.SYSTEM, left, directory.previous(), directory.segments());
    }
    assertIntact(left, Durability.DURABLE);
  }

  @Test
  void shouldDeleteTheLogOnlyAfterTheSegmentsAreSynced() throws IOException {
    final Path left = crashed();
    final List<Path> segments = JournalFiles.segments(left);
    final Set<Boolean> hadLog = ConcurrentHashMap.newKeySet();
    final Disk watching =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) {
            sync(file);
          }

          @Override
          public void sync(final Path path) {
            if (segments.contains(path)) {
              hadLog.add(Files.exists(left.resolve(RedoFile.FILE_NAME)));
            }
          }
        };

    Held.opened(settings(left).withDurability(Durability.DURABLE), new Held(), watching).close();

    assertEquals(Set.of(true), hadLog);
  }

  /** Together, the two groups of votes are longer than the log. */
  @Test
  void shouldNotOverwriteAVoteThatIsNotSyncedInItsSegment() throws IOException {
    try (Journal journal = open();
        disk) {
      votes(journal);
      final long first = last + 1;
      countLongVotes(journal, 4);
      assertTrue(isLogged(first));

      countLongVotes(journal, 11);

      assertTrue(isLogged(first));
    }
  }

  /** The long vote of some pair starts a new segment before the short one has been logged. */
  @Test
  void shouldLogTheEndOfASegmentBeforeTheNextSegment() throws IOException {
    try (Journal journal = open();
        disk) {
      votes(journal);
      for (int i = 0; i <= WorstDisk.SEGMENT_LENGTH_WITH_LONG_LOG / LONG_VOTE; i++) {
        // This keeps the log from filling up.
        journal.sync();
        final long shortVote = ++last;
        vote(journal, shortVote, BALLOT, text(shortVote).repeat(3));
        countLongVotes(journal, 1);
        await(() -> isLogged(last));
        assertTrue(isLogged(shortVote), () -> "instance " + shortVote);
      }
    }
  }

  /** After a failed write, the kernel may also drop other unsynced bytes of the file. */
  @Test
  void shouldReportLostVotesAfterAFailedReplay() throws IOException {
    final TestSettings left = settings(crashed()).withDurability(Durability.DURABLE);
    disk.failOnce(WorstDisk::isSegment);

    final JournalException failure =
        assertThrows(JournalException.class, () -> Held.opened(left, new Held(), disk));

    assertTrue(failure.getMessage().contains("cannot be synced to disk"), failure::getMessage);
    try (Journal reopened = Held.opened(left, new Held())) {
      assertTrue(reopened.mayHaveLostVotes());
    }
  }

  /** The header of the next vote shows that this one was synced. */
  @Test
  void shouldReportAVoteAsFaultyIfItsBlockIsCorrupt() throws IOException {
    final Path left = crashed();
    corrupt(left, last - 2);

    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertEquals(Map.of(last - 2, BALLOT), held.faulty);
      assertEquals("1.3:" + text(last), read(journal, last));
    }
  }

  @Test
  void shouldReportLostVotesIfACorruptLastBlockIsBelowTheWatermark() throws IOException {
    Path left;
    try (Journal journal = open();
        disk) {
      votes(journal);
      journal.doSlowWork(Long.MAX_VALUE / 2);
      do {
        left = crash();
      } while (SyncWatermark.read(left).position() < journal.durablePosition());
    }
    corrupt(left, last);

    try (Journal journal = reopen(left, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
    }
  }

  @Test
  void shouldRefuseALogOfANewerVersion() throws IOException {
    final Path left = crashed();
    final ByteBuffer block = ByteBuffer.allocateDirect(RedoBlock.LENGTH);
    new RedoBlock(block).wrap(0).complete(1, 1, 0, 1, 1);
    block.clear().putInt(28, 2).putInt(0, new Checksum().compute(block, 4, 61));
    final byte[] bytes = new byte[RedoBlock.LENGTH];
    block.clear().get(bytes);
    JournalFiles.write(left.resolve(RedoFile.FILE_NAME), 0, bytes);

    final String message =
        assertThrows(JournalException.class, () -> reopen(left, new Held())).getMessage();
    assertTrue(message.contains("newer version"), message);
  }

  @Test
  void shouldAllocateNothingPerSync() {
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    final Journal opened =
        Held.opened(
            settings(directory()).withDurability(Durability.DURABLE).withBootstrap(true),
            new Held());
    try (Journal journal = opened) {
      journal.promise(BALLOT);
      sync(journal, WARM_UP);
      final long thread =
          Thread.getAllStackTraces().keySet().stream()
              .filter(each -> each.getName().equals("synod-redo"))
              .findFirst()
              .orElseThrow()
              .getId();
      long minAllocated = Long.MAX_VALUE;
      for (int i = 0; i < WINDOWS && minAllocated > 0; i++) {
        final long before = threads.getThreadAllocatedBytes(thread);
        sync(journal, WINDOW);
        minAllocated = Math.min(minAllocated, threads.getThreadAllocatedBytes(thread) - before);
      }
      assertEquals(0, minAllocated, "bytes allocated in the best of windows of " + WINDOW);
    }
  }

  private void sync(final Journal journal, final int count) {
    for (int i = 0; i < count; i++) {
      count(journal, ++last);
    }
  }

  /** Appends long votes as one group, and waits until they are durable. */
  private void countLongVotes(final Journal journal, final int count) {
    long position = 0;
    for (int i = 0; i < count; i++) {
      last++;
      position = vote(journal, last, BALLOT, text(last).repeat(3) + "x".repeat(LONG_VOTE));
    }
    journal.doWork();
    while (journal.durablePosition() < position) {
      Thread.onSpinWait();
    }
  }

  /** The value must repeat its text, because the stamp of a sector may split one copy. */
  private boolean isLogged(final long instance) throws IOException {
    return JournalFiles.offsetOf(directory().resolve(RedoFile.FILE_NAME), text(instance)) >= 0;
  }

  private static void count(final Journal journal, final long instance) {
    final long position = vote(journal, instance, BALLOT, text(instance));
    journal.doWork();
    while (journal.durablePosition() < position) {
      Thread.onSpinWait();
    }
  }

  /**
   * Returns the files after a host crash, with one redo block per vote and no later segment sync.
   */
  private Path crashed() throws IOException {
    try (Journal journal = open();
        disk) {
      votes(journal);
      return crash();
    }
  }

  private Path crash() throws IOException {
    final Path left = temp.resolve("left");
    disk.crash(directory(), left);
    JournalFiles.setBootId(left, "another boot");
    return left;
  }

  private void votes(final Journal journal) {
    journal.promise(BALLOT);
    last = disk.awaitRedoLog(journal);
    sync(journal, VOTES);
  }

  private static void assertIntact(final Path left, final Durability level) throws IOException {
    final Held held = new Held();
    try (Journal journal = Held.opened(settings(left).withDurability(level), held)) {
      assertFalse(journal.mayHaveLostVotes());
      assertEquals(Map.of(), held.faulty);
      final long newest = held.votes.size();
      assertEquals("1.3:" + text(newest), read(journal, newest));
      assertFalse(
          Files.exists(left.resolve(RedoFile.FILE_NAME)),
          "the log is deleted after its replay is synced");
    }
  }

  /** Corrupts the redo block of a vote. */
  private static void corrupt(final Path left, final long instance) throws IOException {
    final Path log = left.resolve(RedoFile.FILE_NAME);
    JournalFiles.flip(log, JournalFiles.offsetOf(log, text(instance)), 1);
  }

  private static String text(final long instance) {
    return "vote " + instance + ".";
  }

  private Path directory() {
    return temp.resolve("d");
  }

  private Journal open() {
    return Held.opened(
        settings(directory())
            .withDurability(Durability.DURABLE)
            .withBootstrap(true)
            .withSegmentLengthBytes(WorstDisk.SEGMENT_LENGTH_WITH_LONG_LOG),
        new Held(),
        disk);
  }

  private static Journal reopen(final Path left, final Held held) {
    return Held.opened(settings(left).withDurability(Durability.DURABLE), held);
  }
}
