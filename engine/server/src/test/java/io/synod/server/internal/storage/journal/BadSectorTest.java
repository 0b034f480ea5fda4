package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The faults are real, so a read of an unchecked page can crash this JVM. */
@SuppressWarnings("try")
class BadSectorTest {
  private static final int COUNT = 30;
  private static final int LENGTH = 20_000;

  @TempDir private Path directory;
  @TempDir private Path crashed;

  /** A mapped page beyond the end of its file raises SIGBUS too, and that needs no root. */
  @Test
  void shouldCheckTheActiveSegmentOnceItsRecordsAreOld() throws IOException {
    try (Journal journal = Held.bootstrap(directory)) {
      append(journal, 2);
      final Path file = JournalFiles.segments(directory).get(0);
      final int inSecond = offsetOf(file, 2) + LENGTH / 2;
      for (int i = 1; i <= 2; i++) {
        journal.doSlowWork(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100) * i);
      }
      JournalFiles.truncate(file, inSecond);
      try {
        assertEquals(List.of(2L), faulty(journal, 2));
      } finally {
        JournalFiles.write(file, Held.SMALL_SEGMENT, new byte[Held.SMALL_SEGMENT]);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldLoseOnlyTheValuesOfThePageWhileItRuns(final boolean isInHeader) throws IOException {
    try (Journal journal = Held.bootstrap(directory)) {
      append(journal, COUNT);
      final Path file = JournalFiles.segments(directory).get(0);
      try (BadSector bad = new BadSector(file, offsetOf(file, 2) + (isInHeader ? -1 : 9_000))) {
        assertEquals(isInHeader ? List.of(1L, 2L) : List.of(2L), faulty(journal, COUNT));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20_000, 30_000})
  @Tag("thorough")
  void shouldStartAndKeepTheValuesForWhenTheErrorPasses(final int offset) throws IOException {
    crashAfterSync();
    final Path file = JournalFiles.segments(crashed).get(0);
    final Held held = new Held();
    try (BadSector bad = new BadSector(file, offset);
        Journal journal = Held.reopen(crashed, held)) {
      assertFalse(held.faulty.isEmpty());
      assertTrue(held.faulty.size() <= 2, held.faulty::toString);
      assertEquals(List.copyOf(held.faulty.keySet()), faulty(journal, COUNT));
      assertFalse(journal.mayHaveLostVotes());
    }

    try (Journal journal = Held.reopen(crashed, new Held())) {
      assertEquals(List.of(), faulty(journal, COUNT));
    }
  }

  @Test
  void shouldNotDiscardAnUnreadableTail() throws IOException {
    crashAfterSync();
    final List<Path> files = JournalFiles.segments(crashed);
    final Path file = files.get(files.size() - 1);
    try (BadSector bad = new BadSector(file, offsetOf(file, COUNT) - 1)) {
      final Exception refusal =
          assertThrows(JournalException.class, () -> Held.reopen(crashed, new Held()));
      assertTrue(refusal.getMessage().contains("cannot read the end"), refusal::toString);
    }

    try (Journal journal = Held.reopen(crashed, new Held())) {
      assertEquals(List.of(), faulty(journal, COUNT));
      assertFalse(journal.mayHaveLostVotes());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("thorough")
  void shouldTellTheToolsThatTheDiskIsAtFault(final boolean isInHeader) throws IOException {
    try (Journal journal = Held.bootstrap(directory)) {
      append(journal, COUNT);
    }
    final Path file = JournalFiles.segments(directory).get(0);
    try (BadSector bad = new BadSector(file, offsetOf(file, 2) + (isInHeader ? -1 : 9_000))) {
      final String found =
          JournalFiles.corruptions(directory).stream()
              .map(JournalCorruption::description)
              .toList()
              .toString();
      assertEquals(
          isInHeader
              ? "[the body of record 2 cannot be read from the disk, instance=1, the disk cannot"
                  + " read these bytes, record 3 is missing]"
              : "[the body of record 3 cannot be read from the disk, instance=2]",
          found);
    }
  }

  private void crashAfterSync() throws IOException {
    try (Journal journal = Held.bootstrap(directory)) {
      append(journal, COUNT - 1);
      journal.sync();
      // A promise writes the watermark.
      journal.promise(Ballot.of(2, Held.NODE));
      Held.learned(journal, COUNT, Held.BALLOT, value(COUNT));
      JournalFiles.copy(directory, crashed.resolve("data"));
    }
    crashed = crashed.resolve("data");
  }

  private static void append(final Journal journal, final int count) {
    for (long instance = 1; instance <= count; instance++) {
      Held.vote(journal, instance, Held.BALLOT, value(instance));
    }
  }

  private static List<Long> faulty(final Journal journal, final int count) {
    final List<Long> found = new ArrayList<>();
    for (long instance = 1; instance <= count; instance++) {
      final String read = Held.read(journal, instance);
      if (read.equals("faulty")) {
        found.add(instance);
      } else {
        assertEquals(Ballot.format(Held.BALLOT) + ":" + value(instance), read);
      }
    }
    return found;
  }

  private static int offsetOf(final Path file, final long instance) throws IOException {
    return JournalFiles.offsetOf(file, value(instance));
  }

  private static String value(final long instance) {
    return "value " + instance + "v".repeat(LENGTH);
  }
}
