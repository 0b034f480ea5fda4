package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start that ends before it can vote must preserve the record of an earlier clean shutdown. */
class AbortedStartTest {
  private static final String LAST = "the last value";

  @TempDir Path temp;
  private Path directory;

  @BeforeEach
  void write() {
    directory = temp.resolve("data");
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
      for (int instance = 1; instance < 50; instance++) {
        vote(journal, instance, BALLOT, "value " + instance);
      }
      vote(journal, 50, BALLOT, LAST);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldHaveLostNothingWhenTheHostCrashesInTheNextStart(final boolean hasSegment)
      throws IOException {
    abort(hasSegment);
    abort(hasSegment);
    JournalFiles.setBootId(directory, "another boot");

    for (int start = 0; start < 2; start++) {
      final Held held = new Held();
      try (Journal journal = reopen(directory, held)) {
        assertFalse(journal.mayHaveLostVotes());
        assertEquals(Set.of(), held.faulty.keySet());
        assertEquals("1.3:" + LAST, read(journal, 50));
        vote(journal, 51 + start, BALLOT, "more");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldStillReportALostVoteAfterAnAbortedStart(final boolean hasSegment) throws IOException {
    final Path file = JournalFiles.segments(directory).get(0);
    final int lost = JournalFiles.offsetOf(file, LAST) - RecordView.HEADER_LENGTH;
    JournalFiles.write(file, lost, new byte[64 * 1024]);
    abort(hasSegment);

    for (int start = 0; start < 3; start++) {
      final Held held = new Held();
      try (Journal journal = reopen(directory, held)) {
        assertFalse(held.faulty.isEmpty() || !held.faulty.containsKey(50L), "start " + start);
        assertEquals("faulty", read(journal, 50));
      }
    }
  }

  @Test
  void shouldFindNoCorruptionIfAnAbortedStartCreatedASegment() throws IOException {
    abort(true);
    final CorruptionCount corruption = new CorruptionCount();
    try (JournalReader reader = new JournalReader(directory)) {
      reader.read(corruption);
    }
    assertEquals(0, corruption.count);
  }

  /** A host crash must not bring back a torn segment that the aborted start has deleted. */
  @Test
  void shouldSyncTheEmptyDirectoryOfAnAbortedStart() throws IOException {
    abort(false);
    final String incarnation =
        String.format(Locale.ROOT, "%019d", NodeManifest.read(directory).incarnation());
    Files.createDirectories(directory.resolve(DataDirectory.SEGMENTS).resolve(incarnation));
    final WorstDisk disk = new WorstDisk();

    Held.opened(settings(directory), new Held(), disk).close();

    assertTrue(disk.events().contains("synced " + incarnation), () -> disk.events().toString());
  }

  private static final class CorruptionCount implements JournalVisitor {
    private int count;

    @Override
    public boolean onRecord(final JournalRecord record) {
      return true;
    }

    @Override
    public void onCorruption(final JournalCorruption corruption) {
      count++;
    }
  }

  /** Simulates a start that is killed during recovery, or just before it updates the manifest. */
  private void abort(final boolean hasSegment) throws IOException {
    if (!hasSegment) {
      new Journal(settings(directory).build()).close();
      return;
    }
    final NodeManifest closed = NodeManifest.read(directory);
    final Path killed = temp.resolve("start-" + closed.incarnation());
    final long step;
    try (Journal journal = reopen(directory, new Held())) {
      step = journal.incarnation() - closed.incarnation();
      JournalFiles.copy(directory, killed);
    }
    closed.started(step - 1, false, "").write(Disk.SYSTEM, killed);
    directory = killed;
  }
}
