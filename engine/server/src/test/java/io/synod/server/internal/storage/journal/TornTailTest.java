package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.value;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.server.internal.storage.journal.JournalFiles.flip;
import static io.synod.server.internal.storage.journal.JournalFiles.offsetOf;
import static io.synod.server.internal.storage.journal.JournalFiles.segments;
import static io.synod.server.internal.storage.journal.JournalFiles.write;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import io.synod.server.internal.storage.datadir.SyncWatermarkFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * At DURABLE a host crash tears only unsynced data. A node that lost no acknowledged vote must vote
 * immediately, and an acknowledged vote must never be truncated as part of a torn tail.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@Tag("essential")
class TornTailTest {
  private static final int RECORDS = 1_000;
  private static final int CRASHES = 25;
  private static final int MAX_VALUE = 1_500;
  private static final int MARKED = 50;
  private static final int LAST = 60;
  private static final String FILLER = "x".repeat(200);

  @TempDir Path temp;

  private final WorstDisk disk = new WorstDisk();

  private record Appended(long position, long instance, long ballot) {}

  /** The states in which a crash can leave a preallocated segment. */
  private enum Blank {
    WHOLE,
    WITHOUT_HEADER,
    EMPTY,
    GONE;

    void leave(final Path file) throws IOException {
      switch (this) {
        case WITHOUT_HEADER -> write(file, 0, new byte[4096]);
        case EMPTY -> JournalFiles.truncate(file, 0);
        case GONE -> Files.delete(file);
        default -> {
          // Leave the file unchanged.
        }
      }
    }
  }

  @Test
  void shouldVoteImmediatelyWithAllAcknowledgedVotesAfterAnyTear() throws IOException {
    final Random random = new Random(17);
    final Deque<Appended> appended = new ArrayDeque<>();
    final Map<Long, Long> counted = new TreeMap<>();
    long ballot = BALLOT;
    int crashes = 0;
    int cuts = 0;
    try (Journal journal = bootstrap(Durability.DURABLE);
        disk) {
      for (long instance = 1; instance <= RECORDS; instance++) {
        if (random.nextInt(50) == 0) {
          ballot = Ballot.of(Ballot.round(ballot) + 1, Held.NODE);
          journal.promise(ballot);
        }
        final long position = vote(journal, instance, ballot, value(instance, ballot, MAX_VALUE));
        appended.add(new Appended(position, instance, ballot));
        if (random.nextInt(8) == 0) {
          journal.doWork();
          journal.doSlowWork(random.nextLong());
        }
        while (!appended.isEmpty() && appended.peek().position() <= journal.durablePosition()) {
          counted.put(appended.peek().instance(), appended.remove().ballot());
        }
        if (random.nextInt(RECORDS / CRASHES) == 0) {
          final Path left = crash("left-" + crashes++, random);
          if (assertVotesAtOnce(left, counted, journal.promised(), instance)) {
            cuts++;
          }
        }
      }
    }
    assertTrue(crashes > CRASHES / 3 && cuts > crashes / 3, "crashes=" + crashes + " cuts=" + cuts);
  }

  @Test
  void shouldTruncateOnlyRecordsThatAreNotKnownToBeSynced() throws IOException {
    final Path left = written();
    corrupt(left, 55);

    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertFalse(journal.mayHaveLostVotes());
      assertEquals(Map.of(), held.faulty);
      assertEquals("1.3:" + text(54), read(journal, 54));
      assertEquals("not held", read(journal, 55));
      assertEquals("not held", read(journal, LAST));
      vote(journal, 55, BALLOT, "again");
    }
    final Held again = new Held();
    try (Journal journal = reopen(left, again)) {
      assertEquals(Map.of(), again.faulty);
      assertEquals("1.3:again", read(journal, 55));
    }
  }

  /**
   * A preallocated segment must not hide a torn tail before it, whatever state the crash left it
   * in.
   */
  @Test
  void shouldTruncateATornTailBeforeAPreallocatedSegment() throws IOException {
    for (final Blank blank : Blank.values()) {
      final Path left = written();
      corrupt(left, LAST);
      blank.leave(JournalFiles.blank(left));

      final Held held = new Held();
      try (Journal journal = reopen(left, held)) {
        assertFalse(journal.mayHaveLostVotes(), () -> "reports lost votes: " + blank);
        assertEquals(Map.of(), held.faulty);
        assertEquals(LAST - 1, held.votes.size());
        vote(journal, LAST, BALLOT, "again");
      }
      final Held again = new Held();
      try (Journal journal = reopen(left, again)) {
        assertEquals(Map.of(), again.faulty);
        assertEquals("1.3:again", read(journal, LAST));
      }
    }
  }

  @Test
  void shouldReportASyncedRecordAsFaultyRatherThanTorn() throws IOException {
    final Path left = written();
    corrupt(left, MARKED);
    Files.delete(left.resolve(SyncWatermark.FILE_NAME));

    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertEquals(Map.of((long) MARKED, BALLOT), held.faulty);
      assertEquals("1.3:" + text(LAST), read(journal, LAST));
    }
  }

  @Test
  void shouldReportLostVotesAndKeepThePromiseIfASyncedTailIsMissing() throws IOException {
    final Path left = written();
    final Path file = segments(left).get(0);
    write(file, offsetOf(file, text(MARKED - 5)), new byte[400 * LAST]);

    assertTrue(
        JournalFiles.corruptions(left).toString().contains("are missing"),
        () -> "" + JournalFiles.corruptions(left));
    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertTrue(journal.mayHaveLostVotes());
      assertEquals(BALLOT, journal.promised());
    }
  }

  @Test
  void shouldKeepThePromiseIfItsRecordIsLastAndCorrupt() throws IOException {
    final Path left;
    final long promise = Ballot.of(7, 2);
    try (Journal journal = bootstrap(Durability.DURABLE);
        disk) {
      vote(journal, 1, BALLOT, text(1));
      journal.promise(promise);
      left = crash("left", null);
    }
    final Path file = segments(left).get(0);
    final int behind = offsetOf(file, text(1)) + text(1).length();
    flip(file, behind + RecordView.HEADER_LENGTH / 2, 3);

    try (Journal journal = reopen(left, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
      assertEquals(promise, journal.promised());
    }
  }

  @Test
  void shouldReportLostVotesOnlyIfAllWatermarkSlotsAreCorrupt() throws IOException {
    for (final int slot : new int[] {0, 1, 2, 3}) {
      final Path left = written();
      flip(left.resolve(SyncWatermark.FILE_NAME), slot * SyncWatermark.SLOT_LENGTH + 20, 1);
      final Held held = new Held();
      try (Journal journal = reopen(left, held)) {
        assertFalse(journal.mayHaveLostVotes());
        assertEquals(LAST, held.votes.size());
      }
    }
    final Path left = written();
    write(left.resolve(SyncWatermark.FILE_NAME), 0, new byte[4 * SyncWatermark.SLOT_LENGTH]);
    try (Journal journal = reopen(left, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
    }
    try (Journal journal = reopen(left, new Held())) {
      assertTrue(journal.mayHaveLostVotes(), "the flag stays until the votes are recovered");
    }
  }

  @Test
  void shouldRefuseAMarkOfANewerVersion() throws IOException {
    final Path left = written();
    final ByteBuffer mark = ByteBuffer.allocate(5 * Long.BYTES);
    // The checksum, the length, the sequence number and the format.
    mark.putInt(0).putInt(3 * Long.BYTES).putLong(1_000_000).putLong(2);
    final CRC32C crc = new CRC32C();
    crc.update(mark.slice(Integer.BYTES, mark.capacity() - Integer.BYTES));
    write(left.resolve(SyncWatermark.FILE_NAME), 0, mark.putInt(0, (int) crc.getValue()).array());
    final String message =
        assertThrows(JournalException.class, () -> reopen(left, new Held())).getMessage();
    assertTrue(message.contains("newer version"), message);
  }

  @Test
  void shouldReportLostVotesIfTheNewestSegmentShrankWithoutAHostCrash() throws IOException {
    final Path left = written();
    JournalFiles.setBootId(left, Host.system(Disk.SYSTEM).bootId());
    final Path file = segments(left).get(0);
    JournalFiles.truncate(file, offsetOf(file, text(MARKED)));

    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertTrue(journal.mayHaveLostVotes());
      assertEquals(MARKED - 1, held.votes.size());
    }
  }

  @Test
  void shouldStillKnowOfTheCrashWhenTheStartAfterItWasKilled() throws IOException {
    final Path left = written();
    corrupt(left, 55);
    new Journal(settings(left).withDurability(Durability.DURABLE).build()).close();

    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertFalse(journal.mayHaveLostVotes());
      assertEquals(Map.of(), held.faulty);
      assertEquals(54, held.votes.size());
    }
  }

  @Test
  void shouldRememberAnFsyncThatOnlyTheTornTailReported() throws IOException {
    final Path left = writtenWithAnOldWatermark();
    corrupt(left, MARKED - 5);
    corrupt(left, MARKED + 1);
    abortStart(left, 0);

    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertEquals(Map.of(MARKED - 5L, BALLOT), held.faulty);
      assertEquals("1.3:" + text(MARKED), read(journal, MARKED));
    }
  }

  @Test
  void shouldRememberAnFsyncAlthoughNothingIsCut() throws IOException {
    final Path left = writtenWithAnOldWatermark();

    abortStart(left, 0);

    assertTrue(markIn(left) >= MARKED);
  }

  @Test
  void shouldRememberWhatAnAbortedStartHasSynced() throws IOException {
    final Path left = written();
    abortStart(left, LAST);
    corrupt(left, 55);

    try (Journal journal = reopen(left, new Held())) {
      assertEquals("faulty", read(journal, 55));
      assertEquals("1.3:" + text(LAST), read(journal, LAST));
    }
  }

  @Test
  void shouldKeepTheTailIfTheWatermarkIsLost() throws IOException {
    final Path left = written();
    Files.delete(left.resolve(SyncWatermark.FILE_NAME));
    corrupt(left, MARKED - 5);
    corrupt(left, MARKED + 1);
    abortStart(left, 0);

    try (Journal journal = reopen(left, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
      assertEquals("1.3:" + text(MARKED), read(journal, MARKED));
    }
  }

  @Test
  void shouldSyncTheWatermarkThatItFinds() throws IOException {
    final Path left = written();

    new SyncWatermarkFile(disk, left, SyncWatermark.read(left)).close();

    disk.crash(left, temp.resolve("crashed"));
    assertEquals(markIn(left), markIn(temp.resolve("crashed")));
  }

  @Test
  void shouldNotBelieveVotesOfLevelReplicatedWhenAStartAtDurableSyncedNoneOfThem()
      throws IOException {
    final Path left;
    try (Journal journal = bootstrap(Durability.REPLICATED);
        disk) {
      vote(journal, 1, BALLOT, text(1));
      left = temp.resolve("left");
      JournalFiles.copy(temp.resolve("d"), left);
    }
    new Journal(settings(left).withDurability(Durability.DURABLE).build()).close();
    JournalFiles.setBootId(left, "another boot");

    try (Journal journal = reopen(left, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
    }
  }

  /**
   * Returns the files after a host crash. The first {@link #MARKED} votes are synced, and both the
   * watermark and later records say so.
   */
  private Path written() throws IOException {
    final Path directory = temp.resolve("d" + System.nanoTime());
    final TestSettings settings =
        settings(directory).withDurability(Durability.DURABLE).withBootstrap(true);
    final Path left = temp.resolve("left" + System.nanoTime());
    try (Journal journal = Held.opened(settings, new Held())) {
      append(journal, 1, MARKED - 1);
      final long marked = vote(journal, MARKED, BALLOT, text(MARKED));
      journal.doWork();
      await(() -> journal.durablePosition() >= marked);
      journal.doSlowWork(Long.MAX_VALUE / 2);
      await(() -> markIn(directory) >= marked);
      append(journal, MARKED + 1, LAST);
      JournalFiles.copy(directory, left);
    }
    // The redo log would repair the corruption that the tests inject.
    Files.deleteIfExists(left.resolve(RedoFile.FILE_NAME));
    JournalFiles.setBootId(left, "another boot");
    return left;
  }

  private Path writtenWithAnOldWatermark() throws IOException {
    final Path left = written();
    try (SyncWatermarkFile mark =
        new SyncWatermarkFile(Disk.SYSTEM, left, SyncWatermark.read(left))) {
      mark.write(1, BALLOT);
    }
    return left;
  }

  /** Runs a start through its repairs and, if {@code lastRecord} is positive, through its sync. */
  private static void abortStart(final Path left, final long lastRecord) throws IOException {
    final JournalSettings settings = settings(left).withDurability(Durability.DURABLE).build();
    try (JournalDirectory directory = JournalDirectory.open(settings, Host.system(Disk.SYSTEM))) {
      final PreviousSegments earlier =
          new PreviousSegments(Disk.SYSTEM, left, directory, new ArrayList<>(directory.segments()));
      earlier.restore();
      if (lastRecord > 0) {
        earlier.sync(lastRecord);
      }
    }
  }

  private static void append(final Journal journal, final long first, final long last) {
    for (long instance = first; instance <= last; instance++) {
      vote(journal, instance, BALLOT, text(instance));
    }
  }

  private static String text(final long instance) {
    return "value of " + instance + "." + FILLER;
  }

  private static long markIn(final Path directory) {
    try {
      return SyncWatermark.read(directory).position();
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  /** Corrupts the header of a vote's record. */
  private static void corrupt(final Path directory, final long instance) throws IOException {
    final Path file = segments(directory).get(0);
    flip(file, offsetOf(file, text(instance)) - RecordView.HEADER_LENGTH + 10, 2);
  }

  private Path crash(final String name, final Random random) throws IOException {
    final Path left = temp.resolve(name);
    disk.crash(temp.resolve("d"), left, random);
    JournalFiles.setBootId(left, "another boot");
    return left;
  }

  /** Recovers, votes and recovers again. Returns whether a tail was truncated. */
  private static boolean assertVotesAtOnce(
      final Path left, final Map<Long, Long> counted, final long promised, final long last)
      throws IOException {
    final List<Long> sizes = sizes(left);
    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertFalse(journal.mayHaveLostVotes());
      assertTrue(sizes.size() > 0 && journal.promised() >= promised);
      assertHeld(journal, held, counted);
      vote(journal, last + 1, Ballot.of(1_000, 1), "one more");
    }
    final boolean isTruncated =
        !sizes.equals(sizes(left).subList(0, Math.min(sizes.size(), sizes(left).size())));
    final Held again = new Held();
    try (Journal journal = reopen(left, again)) {
      assertHeld(journal, again, counted);
      assertEquals("1000.1:one more", read(journal, last + 1));
    }
    return isTruncated;
  }

  private static List<Long> sizes(final Path left) throws IOException {
    final List<Long> sizes = new ArrayList<>();
    for (final Path file : segments(left)) {
      sizes.add(Files.size(file));
    }
    return sizes;
  }

  private static void assertHeld(
      final Journal journal, final Held held, final Map<Long, Long> counted) {
    assertEquals(Map.of(), held.faulty);
    counted.forEach(
        (instance, ballot) -> {
          assertEquals(ballot, held.votes.get(instance), "instance " + instance);
          assertEquals(
              Ballot.format(ballot) + ":" + value(instance, ballot, MAX_VALUE),
              read(journal, instance));
        });
  }

  private Journal bootstrap(final Durability durability) {
    final TestSettings settings =
        settings(temp.resolve("d")).withDurability(durability).withBootstrap(true);
    return Held.opened(settings, new Held(), disk);
  }

  private static Journal reopen(final Path left, final Held held) {
    return Held.opened(settings(left).withDurability(Durability.DURABLE), held);
  }
}
