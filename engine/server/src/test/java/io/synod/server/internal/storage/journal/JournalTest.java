package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.learned;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.value;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.Durability;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.SafetyViolationException;
import io.synod.paxos.ValueView;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
  private static final long HIGHER = Ballot.of(2, 1);

  @TempDir Path temp;

  @Test
  void shouldReadBackWhatWasAppended() {
    try (Journal journal = bootstrap(temp.resolve("d"))) {
      vote(journal, 1, BALLOT, "one");
      vote(journal, 2, BALLOT, "");
      learned(journal, 3, BALLOT, "three");

      assertEquals("1.3:one", read(journal, 1));
      assertEquals("1.3:", read(journal, 2));
      assertEquals("1.3:three", read(journal, 3));
      assertEquals("not held", read(journal, 4));
    }
  }

  @Test
  void shouldReadTheNewestRecordWhenAnInstanceWasVotedAgain() {
    try (Journal journal = bootstrap(temp.resolve("d"))) {
      vote(journal, 7, BALLOT, "old");
      vote(journal, 5, BALLOT, "out of order");
      vote(journal, 7, HIGHER, "new");

      assertEquals("2.1:new", read(journal, 7));
      assertEquals("1.3:out of order", read(journal, 5));
      assertEquals(HIGHER, journal.promised());
    }
  }

  /** Otherwise the node would stop later, when it has to send the value to a peer. */
  @Test
  void shouldRefuseToStartIfAValueExceedsTheNewMaximumLength() {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      vote(journal, 1, BALLOT, "x".repeat(2000));
    }

    final JournalException refusal =
        assertThrows(
            JournalException.class,
            () -> Held.opened(settings(directory).withMaxValueLength(1999), new Held()));

    assertTrue(refusal.getMessage().contains("set max.command.length"), refusal::getMessage);
    try (Journal journal = reopen(directory, new Held())) {
      assertEquals("1.3:" + "x".repeat(2000), read(journal, 1));
    }
  }

  /** A partitioned leader proposed the value, and later installed the majority's snapshot. */
  @Test
  void shouldNotTreatAVoteAsChosenIfAnInstalledSnapshotCoversIt() {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      vote(journal, 1, BALLOT, "chosen");
      vote(journal, 2, BALLOT, "proposed, and never chosen");
      vote(journal, 9, BALLOT, "after the snapshot");
      journal.chosenThrough(1);
      journal.installed(7);
      learned(journal, 8, HIGHER, "chosen");
    }

    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertEquals("1.3:chosen", read(journal, 1));
      assertEquals("faulty", read(journal, 2));
      assertEquals("2.1:chosen", read(journal, 8));
      assertEquals("1.3:after the snapshot", read(journal, 9));
      assertTrue(held.faulty.containsKey(2L), held.faulty::toString);
    }
  }

  /** This tries a roll at every point between the records. */
  @Test
  @Tag("slow")
  void shouldNotTakeAnOldVoteForChosenWhenASegmentEndedMeanwhile() {
    for (int promises = 0; promises < 80; promises++) {
      final TestSettings small =
          settings(temp.resolve("d" + promises))
              .withSegmentLengthBytes(JournalSettings.TINY_SEGMENT_LENGTH_BYTES)
              .withMaxValueLength(64);
      try (Journal journal = Held.opened(small.withBootstrap(true), new Held())) {
        vote(journal, 2, BALLOT, "never chosen");
        for (int i = 0; i < promises; i++) {
          journal.promise(Ballot.of(2 + i, 1));
        }
        journal.installed(7);
      }
      try (Journal journal = Held.opened(small, new Held())) {
        assertEquals("faulty", read(journal, 2), "promises=" + promises);
      }
    }
  }

  @Test
  void shouldNotTakeAnOldVoteForChosenWhenItsPartOfTheLogWasTruncated() {
    final TestSettings small =
        settings(temp.resolve("d"))
            .withSegmentLengthBytes(JournalSettings.TINY_SEGMENT_LENGTH_BYTES)
            .withMaxValueLength(4096);
    final String longest = "x".repeat(4096);
    try (Journal journal = Held.opened(small.withBootstrap(true), new Held())) {
      for (int instance = 10; journal.begunSegments() < 3; instance++) {
        while (vote(journal, instance, BALLOT, longest) < 0) {
          Thread.onSpinWait();
        }
      }
      vote(journal, 5, BALLOT, "never chosen");
      journal.installed(100);
      final Truncation truncation = journal.truncate(100);
      assertFalse(truncation.isEmpty());
      truncation.run();
    }
    final Held held = new Held();
    try (Journal journal = Held.opened(small, held)) {
      assertEquals("faulty", read(journal, 5));
    }
  }

  /** An application may run a node until its thread is interrupted, and then close it. */
  @Test
  void shouldCloseCleanlyIfTheThreadIsInterrupted() {
    final Path directory = temp.resolve("d");
    final Journal journal = bootstrap(directory);
    vote(journal, 1, BALLOT, "one");

    Thread.currentThread().interrupt();
    journal.close();

    assertTrue(Thread.interrupted(), "the interrupt status must be preserved");
    assertTrue(NodeManifest.read(directory).isCleanShutdown());
  }

  @Test
  void shouldHoldEverythingWhenReopened() {
    final Path directory = temp.resolve("d");
    final Held held = new Held();
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      vote(journal, 2, BALLOT, "two");
      vote(journal, 1, BALLOT, "one");
      vote(journal, 2, HIGHER, "two again");
      journal.chosenThrough(1);
    }
    try (Journal journal = reopen(directory, held)) {
      assertEquals(Map.of(1L, BALLOT, 2L, HIGHER), held.votes);
      assertEquals(Map.of(), held.faulty);
      assertEquals(1, held.chosenThrough);
      assertEquals(HIGHER, journal.promised());
      assertEquals("1.3:one", read(journal, 1));
      assertEquals("2.1:two again", read(journal, 2));
      assertTrue(journal.incarnation() > 1);
      assertFalse(journal.mayHaveLostVotes());
    }
  }

  @Test
  void shouldRecoverThePromiseFromItsRecordIfTheWatermarkIsLost() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = Held.bootstrap(directory)) {
      journal.promise(BALLOT);
    }
    Files.delete(directory.resolve(SyncWatermark.FILE_NAME));

    try (Journal journal = Held.reopen(directory, new Held())) {
      assertEquals(BALLOT, journal.promised());
    }
  }

  @Test
  void shouldKeepThePromiseWhenNothingElseWasWritten() {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      assertTrue(journal.promise(HIGHER) <= journal.durablePosition());
    }
    try (Journal journal = reopen(directory, new Held())) {
      assertEquals(HIGHER, journal.promised());
    }
  }

  @Test
  @Tag("thorough")
  void shouldFindEveryInstanceWhenSegmentsAreManyAndOrderIsRandom() throws IOException {
    final Path directory = temp.resolve("d");
    final Random random = new Random(5);
    final Map<Long, String> expected = new TreeMap<>();
    try (Journal journal = bootstrap(directory)) {
      for (int round = 1; round <= 4; round++) {
        final long ballot = Ballot.of(round, Held.NODE);
        for (int i = 0; i < 2_000; i++) {
          final long instance = i + 1L + random.nextInt(200);
          final String value = value(instance, ballot, 300);
          vote(journal, instance, ballot, value);
          expected.put(instance, Ballot.format(ballot) + ":" + value);
        }
      }
      assertHolds(expected, journal);
    }
    assertTrue(segmentFiles(directory) > 10);
    for (int i = 0; i < 2; i++) {
      try (Journal journal = reopen(directory, new Held())) {
        assertHolds(expected, journal);
        vote(journal, 9_000 + i, Ballot.of(5, Held.NODE), "start " + i);
        expected.put(9_000L + i, "5.3:start " + i);
      }
    }
  }

  @Test
  void shouldKeepValuesOfAMebibyteAndMore() {
    final Path directory = temp.resolve("d");
    final int length = (1 << 20) + 17;
    final TestSettings settings =
        settings(directory).withMaxValueLength(length).withSegmentLengthBytes(4 << 20);
    final byte[] bytes = new byte[length];
    final UnsafeBuffer value = new UnsafeBuffer(bytes);
    try (Journal journal = Held.opened(settings.withBootstrap(true), new Held())) {
      for (int i = 1; i <= 12; i++) {
        new Random(i).nextBytes(bytes);
        Held.awaitSpace(journal);
        journal.vote(i, BALLOT, value, 0, length);
      }
    }
    try (Journal journal = Held.opened(settings, new Held())) {
      final ValueView view = new ValueView();
      for (int i = 12; i >= 1; i--) {
        new Random(i).nextBytes(bytes);
        assertEquals(BALLOT, journal.read(i, view));
        assertEquals(value, new UnsafeBuffer(view.buffer(), view.offset(), view.length()));
      }
    }
  }

  @Test
  void shouldRefuseAValueThatIsTooLongAndStayUsable() {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      final int length = settings(directory).build().maxValueLength() + 1;
      final UnsafeBuffer value = new UnsafeBuffer(new byte[length]);
      final String message =
          assertThrows(
                  IllegalArgumentException.class, () -> journal.vote(1, BALLOT, value, 0, length))
              .getMessage();
      assertTrue(message.contains("length=65537 maxValueLength=65536"), message);
      assertThrows(IllegalArgumentException.class, () -> journal.vote(1, BALLOT, value, 0, -1));

      Held.awaitSpace(journal);

      journal.vote(1, BALLOT, value, 0, length - 1);
      assertEquals("not held", read(journal, 2));
    }
  }

  @Test
  void shouldVoteAgainForAValueInPlaceWhenTheSegmentEnds() {
    try (Journal journal = bootstrap(temp.resolve("d"))) {
      final String value = "in place ".repeat(100);
      vote(journal, 1, BALLOT, value);
      final ValueView view = new ValueView();
      for (int instance = 2; instance < 200; instance++) {
        journal.read(instance - 1, view);
        Held.awaitSpace(journal);
        journal.vote(instance, BALLOT, view.buffer(), view.offset(), view.length());
        assertEquals("1.3:" + value, read(journal, instance));
      }
    }
  }

  @Test
  void shouldRefuseToGoBack() {
    try (Journal journal = bootstrap(temp.resolve("d"))) {
      journal.promise(HIGHER);
      journal.chosenThrough(9);
      assertThrows(SafetyViolationException.class, () -> journal.promise(HIGHER));
      assertThrows(SafetyViolationException.class, () -> vote(journal, 1, BALLOT, "late"));
      assertThrows(IllegalArgumentException.class, () -> vote(journal, 0, HIGHER, "none"));
      assertThrows(SafetyViolationException.class, () -> journal.chosenThrough(8));
      assertThrows(SafetyViolationException.class, () -> journal.truncate(1_000));
      assertThrows(
          SafetyViolationException.class, () -> journal.seal(Configuration.servers(Held.NODE)));
    }
  }

  @Test
  void shouldRefuseARecordNumberThatWouldOverflow() throws IOException {
    final Path directory = temp.resolve("d");
    Held.bootstrap(directory).close();
    NodeManifest.read(directory).closed(1, Long.MAX_VALUE, 0, 0).write(Disk.SYSTEM, directory);
    final String message =
        assertThrows(JournalException.class, () -> Held.reopen(directory, new Held())).getMessage();
    assertTrue(message.contains("impossible record number"), message);
  }

  @Test
  void shouldSyncWhatRaisesThePromiseBeforeItReturnsWhenDurable() {
    final TestSettings settings =
        settings(temp.resolve("d")).withDurability(Durability.DURABLE).withBootstrap(true);
    try (Journal journal = Held.opened(settings, new Held())) {
      final long promise = journal.promise(BALLOT);
      assertEquals(promise, journal.durablePosition());
      vote(journal, 1, BALLOT, "one");
      vote(journal, 2, BALLOT, "two");
      assertEquals(2, journal.doWork());
      assertEquals(0, journal.doWork());

      final long raising = vote(journal, 3, HIGHER, "raises the promise");
      assertEquals(raising, journal.durablePosition());
    }
  }

  @Test
  void shouldNotCountWhatEarlierStartsAppendedWhenItCannotBeSyncedAtLevelDurable() {
    final TestSettings settings = settings(temp.resolve("d")).withDurability(Durability.DURABLE);
    Held.opened(settings.withBootstrap(true), new Held()).close();
    try (Journal journal =
        new Journal(
            settings.build(),
            (readBytes, totalBytes) -> deleteSegments(settings.build().directory()))) {
      assertThrows(JournalException.class, () -> journal.recover(new Held()));
    }
  }

  @Test
  void shouldRejectCallsAfterClose() {
    final Journal journal = bootstrap(temp.resolve("d"));
    journal.close();
    assertThrows(IllegalStateException.class, () -> vote(journal, 1, BALLOT, "late"));
    assertThrows(IllegalStateException.class, () -> read(journal, 1));
    journal.close();
  }

  @Test
  void shouldAllocateNothingWhenAppendingAndReading() {
    final TestSettings settings = new TestSettings(temp.resolve("d"), 1, 1).withBootstrap(true);
    final UnsafeBuffer value = new UnsafeBuffer(ByteBuffer.allocateDirect(64));
    final ValueView view = new ValueView();
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    final long thread = Thread.currentThread().getId();
    final int count = 100_000;
    try (Journal journal = Held.opened(settings, new Held())) {
      appendAndRead(journal, value, view, 1, count);
      // The JVM occasionally allocates on its own, for example when it recompiles. One clean round
      // proves that the journal does not.
      long minAllocated = Long.MAX_VALUE;
      for (int round = 1; round <= 5 && minAllocated > 0; round++) {
        final long before = threads.getThreadAllocatedBytes(thread);
        appendAndRead(journal, value, view, round * (long) count + 1, count);
        minAllocated = Math.min(minAllocated, threads.getThreadAllocatedBytes(thread) - before);
      }
      assertEquals(0, minAllocated, "bytes allocated");
    }
  }

  private static void appendAndRead(
      final Journal journal,
      final UnsafeBuffer value,
      final ValueView view,
      final long first,
      final int count) {
    for (long i = first; i < first + count; i++) {
      Held.awaitSpace(journal);
      journal.vote(i, BALLOT, value, 0, 64);
      journal.chosenThrough(i - 1);
      journal.doWork();
      if (journal.read(i, view) != BALLOT || journal.read(i / 8 + 1, view) != BALLOT) {
        throw new AssertionError("instance " + i);
      }
    }
  }

  private static void assertHolds(final Map<Long, String> expected, final Journal journal) {
    expected.forEach((instance, value) -> assertEquals(value, read(journal, instance)));
    final Random random = new Random(1);
    final Long[] instances = expected.keySet().toArray(new Long[0]);
    for (int i = 0; i < 2_000; i++) {
      final long instance = instances[random.nextInt(instances.length)];
      assertEquals(expected.get(instance), read(journal, instance));
    }
  }

  private static void deleteSegments(final Path directory) {
    try (Stream<Path> files = Files.walk(directory.resolve("segments"))) {
      for (final Path file : files.filter(each -> each.toString().endsWith(".cq4")).toList()) {
        Files.delete(file);
      }
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  private static long segmentFiles(final Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("segments"))) {
      return files.filter(file -> file.toString().endsWith(".cq4")).count();
    }
  }
}
