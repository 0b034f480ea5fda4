package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.learned;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.value;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.TruncationMark;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TruncationTest {
  private static final int VALUE_LENGTH = 3_000;

  @TempDir private Path temp;

  @Test
  void shouldKeepPromiseAndChosenMarkWhenTheSegmentsThatHeldThemAreGone() throws IOException {
    final Path directory = temp.resolve("d");
    final long promised = Ballot.of(9, Held.NODE);
    try (Journal journal = bootstrap(directory)) {
      journal.promise(promised);
      votes(journal, 1, 400, promised);
      journal.chosenThrough(300);
      votes(journal, 401, 500, promised);
      final int before = segments(directory).size();

      journal.truncate(250).run();

      assertTrue(segments(directory).size() < before / 2 + 2, () -> before + " segments before");
      assertEquals(
          Ballot.format(promised) + ":" + value(251, promised, VALUE_LENGTH), read(journal, 251));
    }

    final Recovered recovered = new Recovered();
    try (Journal journal = Held.opened(Held.settings(directory), recovered.held)) {
      assertEquals(promised, journal.promised());
      assertFalse(journal.mayHaveLostVotes());
      assertEquals(300, recovered.held.chosenThrough);
      for (long instance = 251; instance <= 500; instance++) {
        assertEquals(promised, recovered.held.votes.get(instance), "instance " + instance);
      }
      assertEquals(
          List.of(), recovered.held.faulty.keySet().stream().filter(each -> each > 250).toList());
      // A deleted record may have been a vote, so its instance must never read as absent.
      assertEquals("faulty", read(journal, 1));
    }
  }

  @Test
  void shouldReportTheTruncationAfterARestart() {
    final Path directory = temp.resolve("d");
    final long[] through = new long[1];
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      votes(journal, 1, 200, BALLOT);
      journal.chosenThrough(200);
      journal.truncate(100).run();
    }
    try (Journal journal = new Journal(Held.settings(directory).build())) {
      journal.recover(
          new Recovered() {
            @Override
            public void onTruncated(final long instance, final long ballot) {
              through[0] = instance;
              assertEquals(BALLOT, ballot);
            }
          });
    }

    assertTrue(through[0] > 50 && through[0] <= 100, () -> "through=" + through[0]);
  }

  @Test
  void shouldReadTruncatedInstancesThatWereLearnedAgain() {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      votes(journal, 1, 200, BALLOT);
      journal.chosenThrough(200);
      journal.truncate(100).run();
      assertEquals("faulty", read(journal, 1));
      assertEquals("faulty", read(journal, 2));
    }
    try (Journal journal = reopen(directory, new Held())) {
      assertEquals("faulty", read(journal, 1));
      learned(journal, 1, BALLOT, "again");
      assertEquals(Ballot.format(BALLOT) + ":again", read(journal, 1));
      assertEquals("faulty", read(journal, 2));
    }
    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertEquals(BALLOT, held.votes.get(1L));
      assertEquals(Ballot.format(BALLOT) + ":again", read(journal, 1));
      assertEquals("faulty", read(journal, 2));
    }
  }

  @Test
  void shouldRetainAnOldSegmentThatHoldsALaterInstance() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      vote(journal, 1_000, BALLOT, "far ahead");
      votes(journal, 1, 200, BALLOT);
      journal.chosenThrough(200);

      assertTrue(journal.truncate(200).isEmpty());
      assertEquals(Ballot.format(BALLOT) + ":far ahead", read(journal, 1_000));
    }
  }

  @Test
  void shouldTreatAMissingSegmentAboveTheMarkAsCorruption() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      votes(journal, 1, 300, BALLOT);
      journal.chosenThrough(100);
      votes(journal, 301, 302, BALLOT);
      journal.truncate(100).run();
    }
    Files.delete(segments(directory).get(0));

    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertTrue(held.faulty.containsKey(101L), "an instance of the missing segment");
      assertEquals("faulty", read(journal, 101));
    }
  }

  @Test
  void shouldFinishAnInterruptedDeletion() throws IOException {
    final Path directory = temp.resolve("d");
    interruptDeletion(directory);
    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertFalse(held.votes.containsKey(1L));
      assertEquals(300, held.chosenThrough);
      assertEquals(BALLOT, journal.promised());
    }
    assertTrue(segments(directory).size() < 10);
  }

  @Test
  void shouldSyncTheMarkBeforeFinishingAnInterruptedDeletion() throws IOException {
    final Path directory = temp.resolve("d");
    final Path oldest = interruptDeletion(directory);
    final List<Path> syncedBeforeDeletion = new ArrayList<>();
    final Disk disk =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) {}

          @Override
          public void sync(final Path path) {
            if (Files.exists(oldest)) {
              syncedBeforeDeletion.add(path);
            }
          }
        };

    new Journal(Held.settings(directory).build(), RecoveryProgress.NONE, disk).close();

    assertFalse(Files.exists(oldest));
    assertEquals(List.of(directory), syncedBeforeDeletion);
  }

  @Test
  void shouldSyncTheDirectoryThatAnInterruptedCompactionHasEmptied() throws IOException {
    final Path directory = temp.resolve("d");
    bootstrap(directory).close();
    final Path emptied = segments(directory).get(0).getParent();
    try (Journal journal = reopen(directory, new Held())) {
      journal.promise(BALLOT);
      votes(journal, 1, 300, BALLOT);
      journal.chosenThrough(300);
      journal.truncate(200).run();
    }
    Files.createDirectory(emptied);
    final List<Path> synced = new ArrayList<>();
    final Disk disk =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) {}

          @Override
          public void sync(final Path path) {
            synced.add(path);
          }
        };

    new Journal(Held.settings(directory).build(), RecoveryProgress.NONE, disk).close();

    assertTrue(synced.contains(emptied), synced::toString);
  }

  @Test
  void shouldRetainTheOnlyEvidenceOfUnrepairedCorruption() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      votes(journal, 1, 60, BALLOT);
      journal.chosenThrough(10);
    }
    final Path first = segments(directory).get(1);
    try (var channel = Files.newByteChannel(first, StandardOpenOption.WRITE)) {
      // The hole spans several records, so recovery knows only bounds for their instances.
      channel.position(4_096);
      channel.write(java.nio.ByteBuffer.allocate(20_000));
    }
    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertTrue(held.faulty.keySet().stream().anyMatch(each -> each > 40), held.faulty::toString);
      journal.installed(40);
      assertTrue(journal.truncate(40).isEmpty());
    }
  }

  @Test
  void shouldKeepTheMarkInAHostCrash() throws IOException {
    final Path directory = temp.resolve("d");
    final Path left = temp.resolve("left");
    final WorstDisk disk = new WorstDisk();
    try (Journal journal =
        Held.opened(Held.settings(directory).withBootstrap(true), new Held(), disk)) {
      journal.promise(BALLOT);
      votes(journal, 1, 200, BALLOT);
      journal.chosenThrough(200);
      journal.truncate(100).run();
      disk.crash(directory, left);
    }

    assertEquals(
        Files.readString(directory.resolve(TruncationMark.FILE_NAME)),
        Files.readString(left.resolve(TruncationMark.FILE_NAME)));
  }

  @Test
  void shouldRefuseToStartIfTheMarkIsCorrupt() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      votes(journal, 1, 200, BALLOT);
      journal.chosenThrough(200);
      journal.truncate(100).run();
    }
    final Path mark = directory.resolve(TruncationMark.FILE_NAME);
    Files.writeString(mark, Files.readString(mark).replace("through=", "through=9"));

    final JournalException thrown =
        assertThrows(JournalException.class, () -> reopen(directory, new Held()));
    assertTrue(thrown.getMessage().contains(mark.toString()), thrown::getMessage);
  }

  /** Leaves a mark and a segment that it has released, as a crash would. Returns that segment. */
  private Path interruptDeletion(final Path directory) throws IOException {
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      votes(journal, 1, 300, BALLOT);
      journal.chosenThrough(300);
      final Path oldest = segments(directory).get(0);
      final Path copy = Files.copy(oldest, temp.resolve("copy"));
      journal.truncate(200).run();
      return Files.move(copy, oldest);
    }
  }

  private static void votes(
      final Journal journal, final long first, final long last, final long ballot) {
    for (long instance = first; instance <= last; instance++) {
      vote(journal, instance, ballot, value(instance, ballot, VALUE_LENGTH));
    }
  }

  private static List<Path> segments(final Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("segments"))) {
      return files.filter(file -> file.toString().endsWith(".cq4")).sorted().toList();
    }
  }

  /** Records the truncation callback and forwards the others to a {@link Held}. */
  private static class Recovered implements io.synod.paxos.VoteStore.Recovery {
    final Held held = new Held();

    @Override
    public void onRecord(final long instance, final long ballot, final byte state) {
      held.onRecord(instance, ballot, state);
    }

    @Override
    public void onChosenThrough(final long instance) {
      held.onChosenThrough(instance);
    }
  }
}
