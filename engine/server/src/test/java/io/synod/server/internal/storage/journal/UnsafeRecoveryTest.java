package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.server.internal.storage.journal.JournalFiles.offsetOf;
import static io.synod.server.internal.storage.journal.JournalFiles.segments;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An unsafe recovery gives up only the votes that are unreadable, and keeps all others. */
class UnsafeRecoveryTest {
  private static final int MARKED_THROUGH = 10;
  private static final int FIRST_GONE = 25;
  private static final int LAST_GONE = 30;
  private static final int LAST = 40;

  @TempDir private Path directory;

  /** A gap of several records may have held votes for any instance that was not yet chosen. */
  @Test
  void shouldKeepTheVotesAroundAGapAndFillTheGapWithNoOps() throws IOException {
    write(MARKED_THROUGH);
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      assertEquals(MARKED_THROUGH + 1, lost.firstLost());
      assertEquals(MARKED_THROUGH, lost.heldThrough());
      lost.accept();
    }
    assertIsShown(MARKED_THROUGH);
  }

  /** No leader could be elected while the node reports a chosen prefix that it cannot supply. */
  @Test
  void shouldLowerTheChosenPrefixToTheFirstLostInstance() throws IOException {
    write(LAST_GONE + 5);
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      assertEquals(MARKED_THROUGH, lost.heldThrough());
      lost.accept();
    }
    assertIsShown(MARKED_THROUGH);
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      assertEquals(Long.MAX_VALUE, lost.firstLost());
    }
  }

  @Test
  void shouldIgnoreCorruptionThatASnapshotCovers() throws IOException {
    write(LAST);
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, LAST, RecoveryProgress.NONE)) {
      assertEquals(Long.MAX_VALUE, lost.firstLost());
      assertEquals(LAST, lost.heldThrough());
    }
  }

  @Test
  void shouldRefuseWhenTheStateItselfIsLost() {
    try (Journal journal = bootstrap(directory)) {
      journal.chosenThrough(MARKED_THROUGH);
      vote(journal, MARKED_THROUGH + 1, BALLOT, "first after a snapshot");
    }
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      final JournalException refused = assertThrows(JournalException.class, lost::accept);
      assertTrue(
          refused.getMessage().contains("no record of the chosen instance 1,"),
          refused.getMessage());
    }
    try (UnsafeRecovery lost =
        UnsafeRecovery.open(directory, MARKED_THROUGH, RecoveryProgress.NONE)) {
      lost.checkHasState();
    }
  }

  private void write(final long lastMark) throws IOException {
    try (Journal journal = bootstrap(directory)) {
      for (long i = 1; i <= LAST; i++) {
        if (i == MARKED_THROUGH + 1) {
          journal.chosenThrough(MARKED_THROUGH);
        } else if (i == LAST) {
          journal.chosenThrough(lastMark);
        }
        vote(journal, i, BALLOT, "value " + i + ";");
      }
    }
    final Path file = segments(directory).get(0);
    final int from = offsetOf(file, "value " + FIRST_GONE) - RecordView.HEADER_LENGTH;
    final int to = offsetOf(file, "value " + (LAST_GONE + 1)) - RecordView.HEADER_LENGTH;
    JournalFiles.write(file, from, new byte[to - from - Integer.BYTES]);
  }

  private void assertIsShown(final long chosenThrough) {
    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertEquals(Map.of(), held.faulty);
      assertEquals(chosenThrough, held.chosenThrough);
      for (long i = 1; i <= LAST; i++) {
        assertEquals(
            i < FIRST_GONE || i > LAST_GONE ? "1.3:value " + i + ";" : "1.0:", read(journal, i));
      }
    }
  }
}
