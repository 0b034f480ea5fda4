package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Introduction;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.SealFile;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The seal survives every crash and one bad sector, and its loss stops the node. */
class SealFileTest {
  private static final Configuration ORIGIN = Configuration.servers(Held.NODE);
  private static final Configuration SECOND = next(ORIGIN, 2);
  private static final Configuration THIRD = next(SECOND, 4);

  @TempDir private Path temp;

  @Test
  void shouldSyncTheChosenPrefixAndThenTheSealWithTwoFsyncs() throws IOException {
    final WorstDisk disk = new WorstDisk();
    final Path left = temp.resolve("left");
    final long diskId;
    try (Journal journal = Held.opened(settings(data()).withBootstrap(true), new Held(), disk);
        disk) {
      journal.prepareSeal();
      assertNull(journal.sealed());
      diskId = journal.diskId();
      choose(journal, 1, 2);
      disk.clearEvents();
      journal.seal(SECOND);
      final List<String> events = disk.events();
      assertEquals(List.of("sync seal", "synced seal"), events.subList(2, events.size()));
      disk.crash(data(), left, null);
    }
    JournalFiles.setBootId(left, "another boot");
    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertEquals(SECOND, journal.sealed());
      assertEquals(2, held.chosenThrough);
      assertEquals(Set.of(1L, 2L), held.votes.keySet());
      assertEquals(diskId, journal.diskId());
      assertNotEquals(NodeManifest.read(left).salt(), diskId);
    }
  }

  @Test
  void shouldSyncTheNameOfTheSealBeforeTheManifestRefersToIt() throws IOException {
    final WorstDisk disk = new WorstDisk();
    try (Journal journal = Held.opened(settings(data()).withBootstrap(true), new Held(), disk);
        disk) {
      disk.clearEvents();
      journal.prepareSeal();
      assertEquals(
          List.of("synced data", "synced seal", "synced manifest.new", "synced data"),
          disk.events().stream().filter(event -> event.startsWith("synced")).toList());
    }
  }

  @Test
  void shouldNotVouchForASealThatCouldNotBeSynced() throws IOException {
    final Path killed = temp.resolve("killed");
    try (Journal journal = bootstrap(data())) {
      choose(journal, 1, 2);
      journal.seal(SECOND);
      JournalFiles.copy(data(), killed);
    }
    try (WorstDisk disk = new WorstDisk()) {
      disk.fail(path -> path.endsWith(SealFile.FILE_NAME));
      assertThrows(JournalException.class, () -> Held.opened(settings(killed), new Held(), disk));
    }
    assertEquals(1, NodeManifest.read(killed).membership().sealed());
  }

  @Test
  void shouldWriteTheNewestSealAgainAtEveryStart() throws IOException {
    writeTwoSeals();
    JournalFiles.flip(data().resolve(SealFile.FILE_NAME), SealFile.SLOT_LENGTH, 1);
    reopen(data(), new Held()).close();
    JournalFiles.flip(data().resolve(SealFile.FILE_NAME), 3 * SealFile.SLOT_LENGTH, 1);
    assertEquals(THIRD, StoredMembership.read(data()).sealed());
  }

  @Test
  void shouldHoldTheLongestConfiguration() {
    final List<Member> members =
        IntStream.range(0, Configuration.MAX_MEMBERS)
            .mapToObj(
                slot ->
                    Member.server(slot + 1)
                        .withSlot(slot)
                        .withAddress("a".repeat(Member.MAX_ADDRESS_LENGTH)))
            .toList();
    final Configuration largest =
        new Configuration(
            2,
            2,
            members,
            List.of(),
            List.of(),
            Quorums.majority(members.size()),
            AgreedSettings.DEFAULT.withRevoked(
                LongStream.range(0, AgreedSettings.MAX_REVOKED).boxed().toList()),
            members.size(),
            0);
    final Introduction empty = new Introduction(2, "", "");
    final int room =
        Configuration.MAX_LENGTH
            - ConfigurationCodec.encode(largest.withIntroductions(List.of(empty))).length;
    final Configuration longest =
        largest.withIntroductions(List.of(new Introduction(2, "", "s".repeat(room))));
    try (Journal journal = bootstrap(data())) {
      choose(journal, 1, 2);
      journal.seal(longest);
    }
    assertEquals(longest, StoredMembership.read(data()).sealed());
  }

  @Test
  void shouldSurviveOneCorruptSlotButNeverFallBackToAnOlderSeal() throws IOException {
    writeTwoSeals();
    final Path file = data().resolve(SealFile.FILE_NAME);
    final byte[] intact = Files.readAllBytes(file);
    for (int at = 0; at < intact.length; at += SealFile.SLOT_LENGTH) {
      JournalFiles.flip(file, at + 20, 1);
      assertEquals(THIRD, StoredMembership.read(data()).sealed());
      Files.write(file, intact);
    }
    corruptNewest(data());
    assertRefused(data());
    Files.delete(file);
    assertRefused(data());
    assertTrue(JournalFiles.corruptions(data()).toString().contains("the seal is missing"));
  }

  @Test
  void shouldUseThePreviousSealOnlyIfTheNewOneWasNeverActedOn() throws IOException {
    final Path torn = temp.resolve("torn");
    final Path promised = temp.resolve("promised");
    try (Journal journal = bootstrap(data())) {
      choose(journal, 1, 4);
      journal.seal(SECOND);
      journal.seal(THIRD);
      JournalFiles.copy(data(), torn);
      journal.promise(Ballot.floor(3) + Held.NODE);
      JournalFiles.copy(data(), promised);
    }
    corruptNewest(torn);
    try (Journal journal = reopen(torn, new Held())) {
      assertEquals(SECOND, journal.sealed());
    }
    corruptNewest(promised);
    assertRefused(promised);
  }

  @Test
  void shouldRefuseAnUnsafeRecoveryOfAnEarlierConfiguration() throws IOException {
    writeTwoSeals();
    final Path segment = JournalFiles.segments(data()).get(0);
    JournalFiles.flip(segment, JournalFiles.offsetOf(segment, "value 3"), 1);
    try (UnsafeRecovery lost = UnsafeRecovery.open(data(), 0, RecoveryProgress.NONE)) {
      final String message = assertThrows(JournalException.class, lost::accept).getMessage();
      assertTrue(
          message.contains("instance 3 is lost, and it was chosen before configuration 3"),
          message);
    }
    // The corrupt vote above the change is void, and the snapshot covers the other.
    JournalFiles.flip(segment, JournalFiles.offsetOf(segment, "void"), 1);
    try (UnsafeRecovery lost = UnsafeRecovery.open(data(), 3, RecoveryProgress.NONE)) {
      lost.checkHasState();
      assertEquals(Long.MAX_VALUE, lost.firstLost());
    }
  }

  private void writeTwoSeals() {
    try (Journal journal = bootstrap(data())) {
      vote(journal, 5, Held.BALLOT, "void");
      choose(journal, 1, 2);
      journal.seal(SECOND);
      choose(journal, 3, 4);
      journal.seal(THIRD);
    }
  }

  /** The first and the third configuration are in the odd slots. */
  private static void corruptNewest(final Path directory) throws IOException {
    JournalFiles.flip(directory.resolve(SealFile.FILE_NAME), SealFile.SLOT_LENGTH, 1);
    JournalFiles.flip(directory.resolve(SealFile.FILE_NAME), 3 * SealFile.SLOT_LENGTH, 1);
  }

  private static void assertRefused(final Path directory) {
    final String message =
        assertThrows(JournalException.class, () -> reopen(directory, new Held())).getMessage();
    assertTrue(message.contains("the seal is missing, corrupt or outdated"), message);
    assertTrue(message.contains("synod members replace 3"), message);
  }

  private static void choose(final Journal journal, final long first, final long last) {
    for (long instance = first; instance <= last; instance++) {
      vote(journal, instance, Held.BALLOT, "value " + instance);
    }
    journal.chosenThrough(last);
  }

  private static Configuration next(final Configuration previous, final long instance) {
    return previous.next(
        instance, previous.members(), previous.quorums(), previous.agreed(), instance);
  }

  private Path data() {
    return temp.resolve("data");
  }
}
