package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.value;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.paxos.Ballot;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Persist before send: no record is durable until the fsync that covers it has returned. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@Tag("essential")
class JournalBarrierTest {
  private static final int RECORDS = 1_500;
  private static final int MAX_VALUE = 400;
  private static final int KILLS = 30;

  @TempDir Path temp;

  private final WorstDisk disk = new WorstDisk();

  private record Appended(long position, long instance, long ballot) {}

  @Test
  void shouldCountAVoteOnlyWhenASyncThatBeganAfterItHasReturned() throws Exception {
    final TestSettings settings =
        bootstrap(Durability.DURABLE)
            .withSegmentLengthBytes(WorstDisk.SEGMENT_LENGTH_WITH_LONG_LOG);
    try (Journal journal = Held.opened(settings, new Held(), disk);
        disk) {
      journal.promise(BALLOT);
      final long last = disk.awaitRedoLog(journal);
      disk.hold();
      final long first = vote(journal, last + 1, BALLOT, "first");
      journal.doWork();
      disk.awaitSync();
      final long second = vote(journal, last + 2, BALLOT, "second");
      final long third = vote(journal, last + 3, BALLOT, "third");
      journal.doWork();
      assertEquals(first - 1, journal.durablePosition());

      disk.release();
      await(() -> journal.durablePosition() >= first);
      disk.awaitSync();
      assertEquals(first, journal.durablePosition(), "the fsync began before the second vote");

      disk.release();
      await(() -> journal.durablePosition() >= second);
      assertEquals(third, journal.durablePosition(), "one fsync covers both votes");
    }
  }

  @Test
  void shouldSyncALoneVoteAfterASecondAtReplicated() {
    try (Journal journal = open(Durability.REPLICATED);
        disk) {
      journal.promise(BALLOT);
      disk.clearEvents();
      // By then the promise's own record has been synced. The times follow the real clock, which
      // vote() passes to the journal if it must wait for the next segment.
      for (int tick = 1; tick <= 10; tick++) {
        journal.doSlowWork(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100L * tick));
      }
      await(() -> disk.events().contains("synced 19700101-000001.cq4"));
      disk.clearEvents();
      vote(journal, 1, BALLOT, "alone");

      journal.doSlowWork(System.nanoTime() + TimeUnit.SECONDS.toNanos(2));

      await(() -> disk.events().contains("synced 19700101-000001.cq4"));
    }
  }

  /** This is the order without a redo log, for which this disk has no space. */
  @Test
  void shouldSyncTheOldSegmentThenTheDirectoryThenTheNewOneWhenRolling() throws Exception {
    final Host host =
        new Host(
            disk,
            ThreadWorker::new,
            asking -> asking.equals(directory()) ? 0 : Long.MAX_VALUE,
            "boot");
    try (Journal journal =
            new Journal(bootstrap(Durability.DURABLE).build(), RecoveryProgress.NONE, host);
        disk) {
      journal.recover(new Held());
      journal.promise(BALLOT);
      final long durable = journal.durablePosition();
      disk.hold();
      disk.clearEvents();
      final String longest = "x".repeat(settings(temp).build().maxValueLength());
      final long old = vote(journal, 1, BALLOT, "in the old segment");
      final long rolled = vote(journal, 2, BALLOT, longest);
      journal.doWork();

      disk.awaitSync();
      assertEquals(durable, journal.durablePosition());
      disk.release();
      disk.awaitSync();
      assertEquals(old, journal.durablePosition(), "the old segment is synced");
      disk.release();
      disk.awaitSync();
      assertEquals(
          old, journal.durablePosition(), "only the new segment's directory entry is synced");
      disk.release();
      await(() -> journal.durablePosition() >= rolled);
      assertEquals(
          List.of(
              "sync 19700101-000001.cq4",
              "synced 19700101-000001.cq4",
              "sync 0000000000000000001",
              "synced 0000000000000000001",
              "sync 19700101-000002.cq4",
              "synced 19700101-000002.cq4"),
          disk.events());
    }
  }

  @Test
  void shouldSyncAnEndedSegmentWhenReplicated() throws Exception {
    try (Journal journal = open(Durability.REPLICATED);
        disk) {
      disk.clearEvents();
      final String longest = "x".repeat(settings(temp).build().maxValueLength());
      final long first = vote(journal, 1, BALLOT, longest);
      final long second = vote(journal, 2, BALLOT, longest);
      assertTrue(first < second && second == journal.durablePosition());
      await(() -> disk.events().contains("synced 19700101-000001.cq4"));
    }
  }

  /** Messages carry the incarnation, so a start after a crash must not reuse it. */
  @Test
  void shouldNotReuseAnIncarnationAfterAHostCrash() throws IOException {
    open(Durability.REPLICATED).close();
    final Path left = temp.resolve("left");
    final TestSettings settings = settings(directory());
    final long crashed;
    try (Journal journal = Held.opened(settings, new Held(), disk)) {
      disk.crash(directory(), left);
      crashed = journal.incarnation();
    }
    try (Journal journal = Held.opened(settings(left), new Held())) {
      assertTrue(journal.incarnation() > crashed);
      assertFalse(journal.hasForgotten(crashed));
    }
  }

  /** This also applies at REPLICATED, because a later clean shutdown claims that all is on disk. */
  @ParameterizedTest
  @EnumSource(
      value = Durability.class,
      names = {"REPLICATED", "DURABLE"})
  void shouldSyncWhatAKilledProcessLeftBeforeItCounts(final Durability durability)
      throws IOException {
    final Path killed = temp.resolve("killed");
    final TestSettings settings = settings(killed).withDurability(durability);
    try (Journal journal = open(durability)) {
      vote(journal, 1, BALLOT, "raises the promise");
      vote(journal, 2, BALLOT, "not synced");
      JournalFiles.copy(directory(), killed);
    }
    final WorstDisk other = new WorstDisk();
    final Path left = temp.resolve("left");
    try (Journal journal = Held.opened(settings, new Held(), other)) {
      assertEquals("1.3:not synced", read(journal, 2));
      other.sync(killed.resolve(DataDirectory.SEGMENTS));
      other.sync(killed);
      other.crash(killed, left);
    }
    try (Journal journal = Held.opened(settings(left).withDurability(durability), new Held())) {
      assertEquals("1.3:not synced", read(journal, 2));
    }
  }

  /** Crashes the host at random points of a random run. Every acknowledged record must survive. */
  @ParameterizedTest
  @EnumSource(
      value = Durability.class,
      names = {"REPLICATED", "DURABLE"})
  void shouldKeepAcknowledgedRecordsInAnyHostCrash(final Durability durability) throws IOException {
    final Random random = new Random(durability.ordinal() + 3);
    final Deque<Appended> appended = new ArrayDeque<>();
    final Map<Long, Long> counted = new TreeMap<>();
    long ballot = BALLOT;
    int kills = 0;
    try (Journal journal = open(durability)) {
      for (long instance = 1; instance <= RECORDS; instance++) {
        if (random.nextInt(100) == 0) {
          ballot = Ballot.of(Ballot.round(ballot) + 1, Held.NODE);
          journal.promise(ballot);
        }
        final long position = vote(journal, instance, ballot, value(instance, ballot, MAX_VALUE));
        appended.add(new Appended(position, instance, ballot));
        if (random.nextInt(4) == 0) {
          journal.doWork();
        }
        while (durability == Durability.DURABLE
            && !appended.isEmpty()
            && appended.peek().position() <= journal.durablePosition()) {
          counted.put(appended.peek().instance(), appended.remove().ballot());
        }
        if (random.nextInt(RECORDS / KILLS) == 0) {
          assertLeft(counted, journal.promised(), durability, kills++);
        }
      }
    }
    assertTrue(kills > KILLS / 3, () -> "too few crashes");
    assertTrue(durability == Durability.REPLICATED || counted.size() > RECORDS / 2);
  }

  private void assertLeft(
      final Map<Long, Long> counted, final long promised, final Durability level, final int kill)
      throws IOException {
    final Path left = temp.resolve("left-" + kill);
    disk.crash(directory(), left);
    JournalFiles.setBootId(left, "another boot");
    final Held held = new Held();
    try (Journal journal = Held.opened(settings(left).withDurability(level), held)) {
      assertEquals(promised, journal.promised());
      counted.forEach(
          (instance, ballot) -> {
            assertEquals(ballot, held.votes.get(instance), "instance " + instance);
            assertEquals(
                Ballot.format(ballot) + ":" + value(instance, ballot, MAX_VALUE),
                read(journal, instance));
          });
    }
  }

  private Path directory() {
    return temp.resolve("d");
  }

  private Journal open(final Durability durability) {
    return Held.opened(bootstrap(durability), new Held(), disk);
  }

  private TestSettings bootstrap(final Durability durability) {
    return settings(directory()).withDurability(durability).withBootstrap(true);
  }
}
