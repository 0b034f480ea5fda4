package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.paxos.Ballot;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed fsync must never be retried, because a later success would prove nothing. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FsyncFailureTest {
  private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(10);

  @TempDir Path temp;

  private final WorstDisk disk = new WorstDisk();

  @Test
  void shouldNeverCountAVoteNorSyncAgainWhenASyncHasFailed() {
    final Journal journal = open(Durability.DURABLE);
    journal.promise(BALLOT);
    final long durable = journal.durablePosition();
    disk.failOnce(WorstDisk::isSegment);
    assertTrue(vote(journal, 1, BALLOT, "lost") > durable);
    disk.clearEvents();

    final JournalException failure = assertFails(journal);

    assertTrue(failure.getMessage().contains("cannot be synced to disk"), failure::getMessage);
    assertTrue(failure.getMessage().contains("Input/output error"), failure::getMessage);
    assertFailedPermanently(journal, failure);
    journal.close();
    assertEquals(
        1,
        disk.events().stream().filter(event -> event.endsWith(".cq4")).count(),
        "the fsync was retried");
  }

  @Test
  void shouldNeverCountAVoteAgainWhenTheRedoLogCannotBeWritten() {
    final Journal journal =
        Held.opened(
            settings(temp.resolve("d"))
                .withDurability(Durability.DURABLE)
                .withBootstrap(true)
                .withSegmentLengthBytes(WorstDisk.SEGMENT_LENGTH_WITH_LONG_LOG),
            new Held(),
            disk);
    journal.promise(BALLOT);
    final long last = disk.awaitRedoLog(journal);
    final long durable = journal.durablePosition();
    disk.failOnce(path -> path.endsWith(RedoFile.FILE_NAME));
    assertTrue(vote(journal, last + 1, BALLOT, "lost") > durable);

    assertFailedPermanently(journal, assertFails(journal));
    journal.close();
  }

  @ParameterizedTest
  @EnumSource(
      value = Durability.class,
      names = {"REPLICATED", "DURABLE"})
  void shouldNotPromiseWhenTheSyncHasFailed(final Durability durability) {
    final Journal journal = open(durability);
    disk.failOnce(path -> true);

    final JournalException failure =
        assertThrows(JournalException.class, () -> journal.promise(BALLOT));

    assertFailedPermanently(journal, failure);
    journal.close();
  }

  @Test
  void shouldFailWhenAnEndedSegmentCannotBeSyncedAtLevelReplicated() {
    final Journal journal = open(Durability.REPLICATED);
    journal.promise(BALLOT);
    disk.failOnce(WorstDisk::isSegment);
    roll(journal);

    assertFailedPermanently(journal, assertFails(journal));
    journal.close();
  }

  @Test
  void shouldReportLostVotesAtTheStartAfterAFailedSync() {
    final Journal journal = open(Durability.DURABLE);
    journal.promise(BALLOT);
    disk.failOnce(WorstDisk::isSegment);
    vote(journal, 1, BALLOT, "only in the page cache");
    assertFails(journal);
    journal.close();

    final TestSettings again = settings(temp.resolve("d")).withDurability(Durability.DURABLE);
    try (Journal reopened = Held.opened(again, new Held())) {
      assertTrue(reopened.mayHaveLostVotes());
    }
  }

  @Test
  void shouldReportLostVotesIfRecoveredSegmentsCouldNotBeSynced() {
    final Journal journal = open(Durability.DURABLE);
    journal.promise(BALLOT);
    vote(journal, 1, BALLOT, "only in the page cache");
    journal.close();
    final TestSettings again = settings(temp.resolve("d")).withDurability(Durability.DURABLE);
    disk.failOnce(WorstDisk::isSegment);

    final JournalException failure =
        assertThrows(JournalException.class, () -> Held.opened(again, new Held(), disk));

    assertTrue(failure.getMessage().contains("cannot be synced to disk"), failure::getMessage);
    try (Journal reopened = Held.opened(again, new Held(), disk)) {
      assertTrue(reopened.mayHaveLostVotes());
    }
  }

  /**
   * Otherwise the kernel could evict a page that it wrongly considers clean after recovery read it.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldRewriteSegmentsBeforeReadingThemAfterAFailedSync(final boolean isNoted) {
    final Journal journal = open(Durability.REPLICATED);
    journal.promise(BALLOT);
    vote(journal, 1, BALLOT, "before the failure");
    disk.fail(
        path ->
            WorstDisk.isSegment(path) || (!isNoted && path.endsWith(NodeManifest.NEW_FILE_NAME)));
    roll(journal);
    assertFails(journal);
    journal.close();
    disk.fail(none -> false);
    disk.clearEvents();
    final List<String> beforeTheFirstRecord = new ArrayList<>();

    try (Journal reopened =
        new Journal(settings(temp.resolve("d")).build(), RecoveryProgress.NONE, disk)) {
      reopened.recover(
          new VoteStore.Recovery() {
            @Override
            public void onRecord(final long instance, final long ballot, final byte state) {
              beforeTheFirstRecord.addAll(disk.events());
            }

            @Override
            public void onChosenThrough(final long instance) {
              // Nothing was chosen.
            }
          });
      assertEquals(isNoted, reopened.mayHaveLostVotes());
    }

    assertTrue(
        beforeTheFirstRecord.stream().anyMatch(event -> event.startsWith("written ")),
        beforeTheFirstRecord::toString);
  }

  @Test
  void shouldKeepTheOldManifestIfTheNewOneCannotBeSynced() {
    final Path directory = temp.resolve("d");
    final TestSettings settings = settings(directory);
    open(Durability.REPLICATED).close();
    final NodeManifest old = NodeManifest.read(directory);
    disk.fail(path -> path.getFileName().toString().startsWith(NodeManifest.FILE_NAME));

    assertThrows(JournalException.class, () -> Held.opened(settings, new Held(), disk));

    assertEquals(old, NodeManifest.read(directory));
  }

  @Test
  void shouldNotStartIfTheManifestCannotBeSynced() {
    disk.failOnce(path -> path.endsWith(NodeManifest.NEW_FILE_NAME));
    final JournalException failure =
        assertThrows(JournalException.class, () -> open(Durability.REPLICATED));
    assertTrue(failure.getMessage().contains("manifest cannot be written"), failure::getMessage);
  }

  /** Ends the segment, whose sync may fail before the vote has returned. */
  private void roll(final Journal journal) {
    try {
      vote(journal, 2, BALLOT, "x".repeat(settings(temp).build().maxValueLength()));
    } catch (final JournalException e) {
      assertSame(e, assertFails(journal));
    }
  }

  private Journal open(final Durability durability) {
    return Held.opened(
        settings(temp.resolve("d")).withDurability(durability).withBootstrap(true),
        new Held(),
        disk);
  }

  private static JournalException assertFails(final Journal journal) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (System.nanoTime() - deadlineNs < 0) {
      try {
        journal.doWork();
      } catch (final JournalException ex) {
        return ex;
      }
    }
    throw new AssertionError("the journal kept working after a failed fsync");
  }

  private static void assertFailedPermanently(
      final Journal journal, final JournalException failure) {
    assertSame(failure, assertThrows(JournalException.class, () -> journal.durablePosition()));
    assertSame(failure, assertThrows(JournalException.class, () -> vote(journal, 2, BALLOT, "")));
    assertSame(
        failure, assertThrows(JournalException.class, () -> journal.promise(Ballot.of(9, 1))));
    assertSame(failure, assertThrows(JournalException.class, () -> journal.chosenThrough(1)));
    assertSame(failure, assertThrows(JournalException.class, () -> journal.doWork()));
    assertSame(failure, assertThrows(JournalException.class, () -> read(journal, 1)));
  }
}
