package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * At REPLICATED a promise does not wait for its record to be synced. It must still survive a host
 * crash that loses all unsynced data.
 */
class KeptPromiseTest {
  private static final long HIGHER = Ballot.of(7, 2);

  @TempDir private Path temp;

  private final WorstDisk disk = new WorstDisk();

  @Test
  void shouldHoldThePromiseWhenItsRecordIsLostWithTheHost() throws IOException {
    final Path left = crashBehindAPromise();
    try (Journal journal = reopen(left)) {
      assertEquals(HIGHER, journal.promised());
      assertTrue(journal.mayHaveLostVotes());
    }
  }

  @Test
  void shouldHoldThePromiseOfAVoteWhenTheVoteIsLostWithTheHost() throws IOException {
    final Path left;
    try (Journal journal = bootstrap();
        disk) {
      vote(journal, 1, HIGHER, "raises the promise");
      left = crash();
    }
    try (Journal journal = reopen(left)) {
      assertEquals(HIGHER, journal.promised());
      assertTrue(journal.mayHaveLostVotes());
    }
  }

  @Test
  void shouldKeepThePromiseIfAWatermarkSlotIsAlsoCorrupt() throws IOException {
    final Path left = crashBehindAPromise();
    final Path mark = left.resolve(SyncWatermark.FILE_NAME);
    final byte[] whole = Files.readAllBytes(mark);
    for (int at = 0; at < whole.length; at += SyncWatermark.SLOT_LENGTH) {
      final byte[] corrupt = whole.clone();
      corrupt[at + Long.BYTES]++;
      Files.write(mark, corrupt);
      assertEquals(HIGHER, SyncWatermark.read(left).promised());
    }
  }

  @Test
  void shouldRefuseToStartIfTheWatermarkIsAlsoLost() throws IOException {
    final Path left = crashBehindAPromise();
    Files.delete(left.resolve(SyncWatermark.FILE_NAME));

    final String message = assertThrows(JournalException.class, () -> reopen(left)).getMessage();
    assertTrue(message.contains("last promise is unknown"), message);
    assertTrue(
        JournalFiles.corruptions(left).toString().contains("last promise is unknown"),
        "journal verify must report it too");
  }

  /** Under load, the fsync of a segment can take as long as an entire election. */
  @Test
  void shouldKeepAPromiseWhileASegmentIsStillBeingSynced() throws Exception {
    final Path left;
    try (Journal journal = bootstrap();
        disk) {
      journal.promise(BALLOT);
      disk.hold();
      for (int instance = 1; journal.begunSegments() == 1; instance++) {
        vote(journal, instance, BALLOT, "v".repeat(1024));
      }
      disk.awaitSync();
      journal.promise(HIGHER);
      left = crash();
    }
    assertEquals(HIGHER, SyncWatermark.read(left).promised());
  }

  @Test
  void shouldKeepAPromiseWhenItsThreadWasInterrupted() throws IOException {
    try (Journal journal = bootstrap();
        disk) {
      Thread.currentThread().interrupt();
      journal.promise(HIGHER);
      assertTrue(Thread.interrupted());
      assertEquals(HIGHER, SyncWatermark.read(crash()).promised());
    }
  }

  @Test
  void shouldReplaceAnUnreadableWatermarkAfterACleanShutdown() throws IOException {
    try (Journal journal = Held.bootstrap(temp)) {
      journal.promise(HIGHER);
    }
    Files.delete(temp.resolve(SyncWatermark.FILE_NAME));
    Files.createDirectory(temp.resolve(SyncWatermark.FILE_NAME));

    assertEquals(List.of(), JournalFiles.corruptions(temp));
    try (Journal journal = reopen(temp)) {
      assertEquals(HIGHER, journal.promised());
      assertFalse(journal.mayHaveLostVotes());
    }
    assertEquals(HIGHER, SyncWatermark.read(temp).promised());
  }

  @Test
  void shouldWaitForAnUnreadableWatermarkAfterACrash() throws IOException {
    final Path left = crashBehindAPromise();
    final Path mark = left.resolve(SyncWatermark.FILE_NAME);
    final Path intact = Files.move(mark, temp.resolve("intact"));
    Files.createDirectory(mark);

    assertInstanceOf(
        IOException.class, assertThrows(JournalException.class, () -> reopen(left)).getCause());
    final String found = JournalFiles.corruptions(left).toString();
    assertTrue(found.contains("UNREADABLE") && !found.contains("replace"), found);

    Files.move(intact, mark, StandardCopyOption.REPLACE_EXISTING);
    try (Journal journal = reopen(left)) {
      assertEquals(HIGHER, journal.promised());
    }
  }

  private Path crashBehindAPromise() throws IOException {
    try (Journal journal = bootstrap();
        disk) {
      journal.promise(BALLOT);
      vote(journal, 1, BALLOT, "a vote");
      journal.promise(HIGHER);
      return crash();
    }
  }

  private Path crash() throws IOException {
    final Path left = temp.resolve("left");
    disk.crash(temp.resolve("d"), left, null);
    JournalFiles.setBootId(left, "another boot");
    return left;
  }

  private Journal bootstrap() {
    return Held.opened(settings(temp.resolve("d")).withBootstrap(true), new Held(), disk);
  }

  private static Journal reopen(final Path left) {
    return Held.opened(settings(left), new Held());
  }
}
