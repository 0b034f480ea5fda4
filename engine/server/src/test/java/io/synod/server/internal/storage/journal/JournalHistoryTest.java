package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.TruncationMark;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotDisk;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalHistoryTest {
  private static final long UNLIMITED = Long.MAX_VALUE;
  private static final String VALUE = "v".repeat(3_000);

  @TempDir private Path temp;
  @TempDir private Path probes;

  /** The space that is left for the history and for new files. */
  private volatile long diskBytes = 1L << 40;

  private volatile boolean reportsFreedSpace = true;

  /** The thread that makes the last of these syncs is interrupted after it. */
  @SuppressWarnings("ThreadLocalUsage")
  private final ThreadLocal<Integer> syncsUntilInterrupt = ThreadLocal.withInitial(() -> 0);

  @Test
  void shouldKeepTheWholeLogAcrossRestarts() {
    for (int run = 0; run < 3; run++) {
      try (Journal journal = open(UNLIMITED)) {
        compact(journal, run * 100 + 1, run * 100 + 100);
      }
    }

    assertEquals(0, unbrokenAfter());
    assertEquals(range(1, 300), read(0, instance -> {}));
    assertTrue(read(200, instance -> {}).get(0) > 170, "older segments are skipped");
    assertTrue(read(200, instance -> {}).containsAll(range(201, 300)));
  }

  @Test
  @Tag("thorough")
  void shouldRecycleTheOldestFilesAndLeaveNoSnapshotWithoutItsLog() throws IOException {
    final long budget = 4 << 20;
    try (Journal journal = open(budget)) {
      final HistoryDirectory history = journal.history().orElseThrow();
      for (long last = 100; last <= 1_500; last += 100) {
        compact(journal, last - 99, last);
        assertTrue(usedBytes() <= budget);
        history.addSnapshot(Files.writeString(SnapshotDirectory.file(temp, last), "state"));
        assertTrue(
            HistoryFiles.list(temp).snapshots().get(0).instance() >= history.unbrokenAfter());
      }
      assertTrue(history.unbrokenAfter() > 0 && usedBytes() > budget / 2);
      assertTrue(
          journal.recycledSegments() > 0
              || !Disk.SYSTEM.zero(Files.writeString(temp.resolve("probe"), "x"), 1));
    }
    assertEquals(range(unbrokenAfter() + 1, 1_500), read(0, instance -> {}));
  }

  @Test
  void shouldCountOnlyTheBlocksOfNearlyEmptySegments() {
    final int length = 64 << 20;
    for (int run = 1; run <= 4; run++) {
      try (Journal journal =
          Held.opened(settings(length).withSegmentLengthBytes(length), new Held())) {
        compact(journal, run, run);
      }
    }
    assertEquals(3, HistoryFiles.list(temp).segments().size());
  }

  @Test
  void shouldYieldToVotes() {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 300);
      diskBytes = usedBytes();
      append(journal, 301, 400);

      assertEquals("", journal.outOfSpaceReason());
      assertTrue(unbrokenAfter() > 0 && unbrokenAfter() < 200);
      assertEquals(diskBytes, journal.spareBytes(), "unarchived log may displace all history");
    }
  }

  @Test
  void shouldYieldToAStartBeforeItWritesAnything() {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 300);
    }
    diskBytes = usedBytes();
    new Journal(settings(UNLIMITED).build(), RecoveryProgress.NONE, host()).close();

    assertTrue(usedBytes() < diskBytes);
  }

  @Test
  void shouldYieldToASnapshot() {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 300);
      final SnapshotDisk disk =
          SnapshotDisk.withHistory(SnapshotDisk.SYSTEM, journal.history().orElseThrow());
      new SnapshotDirectory(temp.resolve("snapshots"), Held.CLUSTER, 2, disk)
          .write(
              new SnapshotMetadata(Held.CLUSTER, null, 300, 0, 0, 0, 1, "", 1, 1),
              output -> {
                diskBytes = usedBytes();
                output.write(new UnsafeBuffer(new byte[100]), 0, 100);
              },
              output -> {});

      assertTrue(unbrokenAfter() > 0 && unbrokenAfter() < 200);
    }
  }

  @Test
  void shouldNotDropMoreIfTheFreedSpaceIsReportedLate() {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 600);
      reportsFreedSpace = false;

      for (int write = 0; write < 100; write++) {
        journal.history().orElseThrow().makeRoom(diskBytes);
      }

      assertTrue(unbrokenAfter() > 0 && unbrokenAfter() < 200);
    }
  }

  @Test
  void shouldRecycleReleasedSegmentsIfTheDiskStaysFull() throws IOException {
    assumeTrue(Disk.SYSTEM.zero(Files.writeString(probes.resolve("probe"), "x"), 1));
    try (Journal journal = open(UNLIMITED)) {
      append(journal, 1, 300);
      reportsFreedSpace = false;
      diskBytes = 0;

      journal.truncate(300).run();

      assertTrue(journal.recycledSegments() > 0);
    }
  }

  @Test
  void shouldThinOutLargeSnapshotsBeforeItDropsAnyLog() throws IOException {
    try (Journal journal = open(24 << 20)) {
      final HistoryDirectory history = journal.history().orElseThrow();
      for (long last = 10; last <= 100; last += 10) {
        compact(journal, last - 9, last);
        history.addSnapshot(Files.write(SnapshotDirectory.file(temp, last), new byte[4 << 20]));
        history.trim(0);
      }

      assertTrue(history.bytes() <= 24 << 20);
      assertEquals(0, history.unbrokenAfter());
      assertTrue(HistoryFiles.list(temp).snapshots().get(0).instance() < 50);
    }
  }

  @Test
  void shouldKeepTheWholeLogInsteadOfASnapshotThatExceedsTheBudget() throws IOException {
    try (Journal journal = open(8 << 20)) {
      final HistoryDirectory history = journal.history().orElseThrow();
      compact(journal, 1, 100);
      history.addSnapshot(Files.write(SnapshotDirectory.file(temp, 90), new byte[9 << 20]));
      history.trim(0);

      assertEquals(0, history.unbrokenAfter());
      assertEquals(List.of(), HistoryFiles.list(temp).snapshots());
    }
  }

  @Test
  void shouldRememberTheGapOfAnInstalledSnapshot() {
    try (Journal journal = open(UNLIMITED)) {
      append(journal, 1, 50);
      journal.installed(500);
      assertEquals(500, journal.gapThrough());
    }
    assertEquals(500, unbrokenAfter());
    try (Journal journal = open(UNLIMITED)) {
      assertEquals(500, journal.gapThrough());
      compact(journal, 501, 600);
    }
    try (Journal journal = open(UNLIMITED)) {
      assertEquals(500, journal.gapThrough());
    }
    assertEquals(500, unbrokenAfter());
  }

  @Test
  void shouldKeepTheSegmentsOfAnInterruptedCompaction() throws IOException {
    final Path incarnation;
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 100);
      incarnation = DataDirectory.incarnations(temp).get(0);
    }
    final HistoryFiles before = HistoryFiles.list(temp);
    for (final HistoryFiles.OldSegment old : before.segments()) {
      Files.move(old.file(), incarnation.resolve(SegmentCycle.fileName(old.number())));
    }
    assertEquals(0, unbrokenAfter());

    open(UNLIMITED).close();
    assertEquals(before, HistoryFiles.list(temp));
  }

  /** A node that stops interrupts the thread that compacts, at any step of its work. */
  @Test
  void shouldKeepTheWholeLogIfACompactionIsInterruptedAtAnySync() {
    long last = 0;
    boolean isInterrupted = true;
    for (int syncs = 1; isInterrupted; syncs++) {
      try (Journal journal = open(UNLIMITED)) {
        append(journal, last + 1, last + 50);
        last += 50;
        isInterrupted = runInterrupted(journal.truncate(last), syncs);
      }
      open(UNLIMITED).close();
      assertEquals(0, unbrokenAfter(), "after sync " + syncs);
    }
    assertEquals(range(1, last), read(0, instance -> {}));
  }

  /** Returns false if the compaction has needed fewer syncs. */
  private boolean runInterrupted(final LogSpace.Deletion truncation, final int syncs) {
    syncsUntilInterrupt.set(syncs);
    try {
      truncation.run();
    } catch (final JournalException ex) {
      assertTrue(Thread.currentThread().isInterrupted(), ex::toString);
    }
    syncsUntilInterrupt.remove();
    return Thread.interrupted();
  }

  /** The lengths stand for the whole segment, and for its first records. */
  @ParameterizedTest
  @ValueSource(ints = {Held.SMALL_SEGMENT, 8192})
  void shouldReportThatTheOldestSegmentIsBlank(final int length) throws IOException {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 200);
    }
    final Path oldest = HistoryFiles.list(temp).segments().get(0).file();
    JournalFiles.write(oldest, 0, new byte[length]);

    final AssertionError report = assertThrows(AssertionError.class, () -> read(0, each -> {}));
    assertTrue(report.getMessage().contains("LOST, file=" + oldest), report::getMessage);
  }

  @Test
  void shouldNotReportAnOldestSegmentThatWasOnlyPreallocated() throws IOException {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 200);
    }
    final List<HistoryFiles.OldSegment> old = HistoryFiles.list(temp).segments();
    final Path blank = old.get(0).file();
    JournalFiles.write(blank, 0, new byte[Held.SMALL_SEGMENT]);
    Files.move(blank, blank.resolveSibling(HistoryFiles.segmentName(1, 1, old.get(1).after())));

    assertEquals(range(old.get(1).after() + 1, 200), read(0, each -> {}));
  }

  @Test
  void shouldStartAndCompactWhateverHappenedToTheHistory() throws IOException {
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 1, 200);
    }
    final List<HistoryFiles.OldSegment> old = HistoryFiles.list(temp).segments();
    Files.writeString(old.get(0).file(), "garbage");
    Files.delete(old.get(2).file());
    try (Journal journal = open(UNLIMITED)) {
      assertFalse(journal.mayHaveLostVotes());
    }
    assertEquals(old.get(3).after(), unbrokenAfter());

    Directories.delete(temp.resolve(HistoryFiles.DIRECTORY));
    Files.createFile(temp.resolve(HistoryFiles.DIRECTORY));
    try (Journal journal = open(UNLIMITED)) {
      compact(journal, 201, 300);
    }
    assertEquals(1, DataDirectory.segmentFiles(temp).size());
    assertEquals(TruncationMark.read(temp).through(), unbrokenAfter());
  }

  @Test
  void shouldReadSegmentsThatBecomeHistoryMeanwhile() {
    try (Journal journal = open(UNLIMITED)) {
      append(journal, 1, 300);
      assertEquals(range(1, 300), read(0, instance -> journal.truncate(300).run()));
    }
  }

  private TestSettings settings(final long budget) {
    return Held.settings(temp)
        .withBootstrap(Files.notExists(temp.resolve(Journal.MANIFEST_FILE_NAME)))
        .withQuota(new DiskQuota(0, 0, 2, budget));
  }

  private Host host() {
    return new Host(
        new InterruptingDisk(),
        ThreadWorker::new,
        directory -> reportsFreedSpace ? diskBytes - usedBytes() : diskBytes,
        Host.systemBootId());
  }

  private Journal open(final long budget) {
    final Journal journal = new Journal(settings(budget).build(), RecoveryProgress.NONE, host());
    journal.recover(new Held());
    return journal;
  }

  private long usedBytes() {
    return HistoryFiles.list(temp).segments().stream()
        .mapToLong(old -> Disk.SYSTEM.usedBytes(old.file()))
        .sum();
  }

  private long unbrokenAfter() {
    try (JournalReader reader = JournalReader.withHistory(temp)) {
      return reader.unbrokenAfter();
    }
  }

  private List<Long> read(final long after, final LongConsumer onValue) {
    final List<Long> instances = new ArrayList<>();
    try (JournalReader reader = JournalReader.withHistory(temp)) {
      reader.readAfter(
          after,
          new JournalVisitor() {
            @Override
            public boolean onRecord(final JournalRecord record) {
              if (record.kind().hasValue()) {
                instances.add(record.instance());
                onValue.accept(record.instance());
              }
              return true;
            }

            @Override
            public void onCorruption(final JournalCorruption corruption) {
              throw new AssertionError(corruption);
            }
          });
    }
    return instances;
  }

  private static void compact(final Journal journal, final long first, final long last) {
    append(journal, first, last);
    journal.truncate(last).run();
  }

  private static void append(final Journal journal, final long first, final long last) {
    for (long instance = first; instance <= last; instance++) {
      Held.vote(journal, instance, Held.BALLOT, VALUE);
      journal.chosenThrough(instance);
    }
  }

  private static List<Long> range(final long first, final long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  private final class InterruptingDisk implements Disk {
    @Override
    public void sync(final Path file, final FileChannel channel) throws IOException {
      SYSTEM.sync(file, channel);
    }

    @Override
    public void sync(final Path path) throws IOException {
      SYSTEM.sync(path);
      syncsUntilInterrupt.set(syncsUntilInterrupt.get() - 1);
      if (syncsUntilInterrupt.get() == 0) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
