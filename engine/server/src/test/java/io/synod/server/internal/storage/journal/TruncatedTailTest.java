package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.server.internal.storage.journal.JournalFiles.offsetOf;
import static io.synod.server.internal.storage.journal.JournalFiles.segments;
import static io.synod.server.internal.storage.journal.JournalFiles.truncate;
import static io.synod.server.internal.storage.journal.JournalFiles.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Covers a journal whose compaction has deleted every synced segment. A host crash may lose the
 * rest, but the node must still restart with all its promises.
 */
@Tag("slow")
class TruncatedTailTest {
  private static final int SEGMENTS = 3;
  private static final long HIGHER = Ballot.of(7, 2);
  private static final String OTHER_BOOT = "another boot";
  private static final String FILLER = "x".repeat(2_000);

  @TempDir private Path temp;

  private long last;

  /** The states in which a crash can leave the unsynced segment. */
  private enum Loss {
    NAMELESS {
      @Override
      void of(final Path file) throws IOException {
        Files.delete(file);
      }
    },
    EMPTY {
      @Override
      void of(final Path file) throws IOException {
        truncate(file, 0);
      }
    },
    ZEROED {
      @Override
      void of(final Path file) throws IOException {
        write(file, 0, new byte[2 * Held.SMALL_SEGMENT]);
      }
    },
    GARBAGE {
      @Override
      void of(final Path file) throws IOException {
        write(file, 0, "garbage ".repeat(Held.SMALL_SEGMENT / 4).getBytes(UTF_8));
      }
    };

    abstract void of(Path file) throws IOException;
  }

  @Test
  void shouldReportLostVotesAndKeepThePromiseIfAHostCrashLosesTheRest() throws IOException {
    for (final Loss loss : Loss.values()) {
      final Path left = truncated(Durability.REPLICATED, OTHER_BOOT, BALLOT);
      loss.of(newest(left));

      assertComesBack(left, Durability.REPLICATED, BALLOT, true);
    }
  }

  @Test
  void shouldVoteImmediatelyIfNothingAfterTheTruncationWasSynced() throws IOException {
    for (final Loss loss : Loss.values()) {
      final Path left = truncated(Durability.DURABLE, OTHER_BOOT, BALLOT);
      loss.of(newest(left));

      assertComesBack(left, Durability.DURABLE, BALLOT, false);
    }
  }

  @Test
  void shouldDiscardEverythingIfTheFirstRetainedRecordIsTorn() throws IOException {
    final Path left = truncated(Durability.DURABLE, OTHER_BOOT, BALLOT);
    final Path newest = newest(left);
    write(newest, 0, new byte[offsetOf(newest, text(last - 1))]);

    assertComesBack(left, Durability.DURABLE, BALLOT, false);
  }

  /** Without a reboot the file should still exist, so acknowledged votes were lost with it. */
  @Test
  void shouldReportLostVotesIfTheRestIsMissingWithoutAHostCrash() throws IOException {
    for (final Durability level : new Durability[] {Durability.REPLICATED, Durability.DURABLE}) {
      for (final Loss loss : Loss.values()) {
        final Path left = truncated(level, Host.system(Disk.SYSTEM).bootId(), BALLOT);
        loss.of(newest(left));

        assertComesBack(left, level, BALLOT, true);
      }
    }
  }

  @Test
  void shouldKeepALaterPromiseWhoseRecordIsLost() throws IOException {
    for (final Durability level : new Durability[] {Durability.REPLICATED, Durability.DURABLE}) {
      for (final Loss loss : Loss.values()) {
        final Path left = truncated(level, OTHER_BOOT, HIGHER);
        loss.of(newest(left));

        assertComesBack(left, level, HIGHER, true);
      }
    }
  }

  @Test
  void shouldRefuseIfThePromiseAfterTheTruncationIsUnknown() throws IOException {
    for (final Durability level : new Durability[] {Durability.REPLICATED, Durability.DURABLE}) {
      for (final Loss loss : Loss.values()) {
        final Path left = truncated(level, OTHER_BOOT, HIGHER);
        loss.of(newest(left));
        Files.delete(left.resolve(SyncWatermark.FILE_NAME));

        final String message =
            assertThrows(JournalException.class, () -> reopen(left, level, new Held()))
                .getMessage();
        assertTrue(message.contains("last promise is unknown"), message);
      }
    }
  }

  @Test
  void shouldRefuseIfTheSegmentInTheManifestIsLost() throws IOException {
    for (final Loss loss : Loss.values()) {
      final Path left = truncated(Durability.REPLICATED, OTHER_BOOT, BALLOT);
      reopen(left, Durability.REPLICATED, new Held()).close();
      final Path copy = temp.resolve("copy" + System.nanoTime());
      try (Journal journal = reopen(left, Durability.REPLICATED, new Held())) {
        assertEquals(BALLOT, journal.promised());
        JournalFiles.copy(left, copy);
      }
      for (final Path file : segments(copy)) {
        loss.of(file);
      }

      final String message =
          assertThrows(
                  JournalException.class, () -> reopen(copy, Durability.REPLICATED, new Held()))
              .getMessage();
      assertTrue(message.contains("last promise is unknown"), message);
    }
  }

  /**
   * Returns the files of an incarnation that rolled, compacted its first segment away and voted. If
   * {@code promise} is a higher ballot, it is promised afterwards.
   */
  private Path truncated(final Durability level, final String bootId, final long promise)
      throws IOException {
    final Path directory = temp.resolve("d" + System.nanoTime());
    final Path left = temp.resolve("left" + System.nanoTime());
    try (Journal journal =
        Held.opened(settings(directory).withDurability(level).withBootstrap(true), new Held())) {
      journal.promise(BALLOT);
      last = 0;
      while (segments(directory).size() < SEGMENTS) {
        last++;
        vote(journal, last, BALLOT, text(last));
        journal.chosenThrough(last);
      }
      journal.truncate(last - 1).run();
      assertEquals(1, segments(directory).size());
      if (promise > BALLOT) {
        journal.promise(promise);
      }
      last += 2;
      vote(journal, last - 1, promise, text(last - 1));
      vote(journal, last, promise, text(last));
      JournalFiles.copy(directory, left);
    }
    JournalFiles.setBootId(left, bootId);
    return left;
  }

  private void assertComesBack(
      final Path left, final Durability level, final long promise, final boolean isRecoveringVotes)
      throws IOException {
    final Held held = new Held();
    try (Journal journal = reopen(left, level, held)) {
      assertEquals(isRecoveringVotes, journal.mayHaveLostVotes());
      assertEquals(promise, journal.promised());
      assertEquals(Map.of(), held.votes);
      assertEquals(Map.of(), held.faulty);
      assertEquals("not held", read(journal, last));
      // The instance is chosen, and a snapshot covers it.
      assertEquals("faulty", read(journal, 1));
      vote(journal, last, Ballot.of(9, 1), "again");
    }
    try (Journal journal = reopen(left, level, new Held())) {
      assertEquals(isRecoveringVotes, journal.mayHaveLostVotes());
      assertEquals(Ballot.of(9, 1), journal.promised());
      assertEquals("9.1:again", read(journal, last));
    }
  }

  private static Path newest(final Path directory) throws IOException {
    final var files = segments(directory);
    return files.get(files.size() - 1);
  }

  private static String text(final long instance) {
    return "value of " + instance + "." + FILLER;
  }

  private static Journal reopen(final Path left, final Durability level, final Held held) {
    return Held.opened(settings(left).withDurability(level), held);
  }
}
