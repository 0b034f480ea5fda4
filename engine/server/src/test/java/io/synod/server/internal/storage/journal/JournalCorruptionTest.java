package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.learned;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.value;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.server.internal.storage.journal.JournalFiles.flip;
import static io.synod.server.internal.storage.journal.JournalFiles.offsetOf;
import static io.synod.server.internal.storage.journal.JournalFiles.segments;
import static io.synod.server.internal.storage.journal.JournalFiles.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.journal.RecordEncoder;
import io.synod.paxos.Ballot;
import io.synod.paxos.ValueView;
import io.synod.server.internal.storage.datadir.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Corrupts real files. A corrupt vote must be FAULTY, never absent and never a wrong value. */
@Tag("slow")
class JournalCorruptionTest {
  private static final int MANY = 1_000;
  private static final int MAX_LENGTH = 400;
  private static final int PAGE = 4096;
  private static final int LONG_SEGMENT = 8 * 1024 * 1024;

  @TempDir Path temp;
  private Path original;
  private Path copy;

  @BeforeEach
  void setUp() {
    original = temp.resolve("original");
    copy = temp.resolve("copy");
  }

  @Test
  void shouldNameTheVoteWhenABitIsFlippedAnywhereInItsRecord() throws IOException {
    final String marked = "the value in the middle";
    final long ballot = Ballot.of(2, 2);
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "before");
      vote(journal, 2, ballot, marked);
      vote(journal, 3, Ballot.of(3, 3), "behind");
    }
    final int body = offsetOf(segments(original).get(0), marked);
    final int word = body - RecordView.HEADER_LENGTH - Integer.BYTES;
    for (int at = word; at < body + marked.length(); at++) {
      copyOriginal();
      flip(segments(copy).get(0), at, at % Byte.SIZE);
      final Held held = new Held();
      try (Journal journal = reopen(copy, held)) {
        if (at < word + Integer.BYTES && held.faulty.isEmpty()) {
          assertEquals("2.2:" + marked, read(journal, 2));
        } else {
          assertEquals(Map.of(2L, ballot), held.faulty, "at " + (at - word));
          assertEquals("faulty", read(journal, 2));
        }
        assertEquals("1.3:before", read(journal, 1));
        assertEquals("3.3:behind", read(journal, 3));
        assertEquals(Ballot.of(3, 3), journal.promised());
      }
    }
  }

  /** This is repeated because the outcome depends on a race between two threads. */
  @RepeatedTest(5)
  void shouldNameTheVotesWhenSegmentsAreReadAhead() throws IOException {
    final TestSettings settings =
        Held.settings(original).withBootstrap(true).withSegmentLengthBytes(LONG_SEGMENT);
    final String filling = "x".repeat(60_000);
    final int count = 4 * LONG_SEGMENT / filling.length();
    try (Journal journal = Held.opened(settings, new Held())) {
      for (int i = 1; i <= count; i++) {
        vote(journal, i, BALLOT, "value " + i + "; " + filling);
      }
    }
    final List<Path> files = segments(original);
    final Map<Long, Long> corrupt = new TreeMap<>();
    for (int i = count / 8; i < count; i += count / 4) {
      final String text = "value " + i + ";";
      for (final Path file : files) {
        final int at = offsetOf(file, text);
        if (at >= 0) {
          flip(file, at, 0);
          corrupt.put((long) i, BALLOT);
        }
      }
    }
    assertEquals(4, corrupt.size());

    final Held held = new Held();
    Held.opened(settings.withBootstrap(false), held).close();

    assertEquals(corrupt, held.faulty);
    assertEquals(count - corrupt.size(), held.votes.size());
  }

  @Test
  void shouldReportARecentRecordAsFaultyIfItIsCorruptedWhileOpen() throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "a marked value");
      assertEquals("1.3:a marked value", read(journal, 1));
      final Path file = segments(original).get(0);
      flip(file, offsetOf(file, "a marked value"), 0);
      assertEquals("faulty", read(journal, 1));
    }
  }

  @Test
  void shouldHideNothingWhenAPageIsZeroed() throws IOException {
    writeMany();
    for (final Path file : segments(original).subList(0, 2)) {
      for (int page = 0; page < 3; page++) {
        copyOriginal();
        write(copyOf(file), page * 5 * PAGE, new byte[PAGE]);
        assertNothingHidden();
      }
    }
  }

  @Test
  void shouldHideNothingWhenASegmentIsMissingEmptyOrGarbage() throws IOException {
    writeMany();
    final List<Path> files = segments(original);
    assertTrue(files.size() > 3);
    for (final Path file : files.subList(0, files.size() - 1)) {
      copyOriginal();
      Files.delete(copyOf(file));
      assertNothingHidden();

      copyOriginal();
      Files.write(copyOf(file), new byte[0]);
      assertNothingHidden();

      copyOriginal();
      final byte[] garbage = new byte[3 * PAGE];
      java.util.Arrays.fill(garbage, (byte) 0xA5);
      Files.write(copyOf(file), garbage);
      assertNothingHidden();
    }
  }

  @Test
  void shouldIdentifyALostTailAfterACleanShutdown() throws IOException {
    writeMany();
    copyOriginal();
    final List<Path> files = segments(copy);
    write(files.get(files.size() - 1), 0, new byte[(int) Files.size(files.get(files.size() - 1))]);
    assertNothingHidden();
  }

  @Test
  void shouldNameABallotWhenTheNodeHadOnlyLearned() throws IOException {
    final Path learner = temp.resolve("learner");
    try (Journal journal = bootstrap(learner)) {
      for (int instance = 1; instance <= 10; instance++) {
        learned(journal, instance, BALLOT, "value " + instance);
      }
    }
    final Path file = segments(learner).get(0);
    final int first = offsetOf(file, "value 4") - RecordView.HEADER_LENGTH;
    write(file, first, new byte[offsetOf(file, "value 5") - first]);
    final Held held = new Held();
    reopen(learner, held).close();
    assertTrue(held.faulty.keySet().containsAll(Set.of(4L, 5L)), held.faulty::toString);
    held.faulty.values().forEach(ballot -> assertTrue(Ballot.isValid(ballot), "ballot=" + ballot));
  }

  @Test
  void shouldDiscardATornTailAndReportLostVotes() throws IOException {
    final Held held = new Held();
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "one");
      vote(journal, 2, BALLOT, "torn");
      copyOriginal();
    }
    final Path file = segments(copy).get(0);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(offsetOf(file, "torn"));
    }
    try (Journal journal = reopen(copy, held)) {
      assertEquals(Map.of(1L, BALLOT), held.votes);
      assertEquals(Map.of(), held.faulty);
      assertTrue(journal.mayHaveLostVotes());
      assertEquals("not held", read(journal, 2));
      vote(journal, 2, BALLOT, "again");
    }
    try (Journal journal = reopen(copy, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
      assertEquals("1.3:one", read(journal, 1));
      assertEquals("1.3:again", read(journal, 2));
    }
  }

  @Test
  void shouldLoseNothingWhenTheProcessDiedBetweenRecords() throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "one");
      copyOriginal();
    }
    try (Journal journal = reopen(copy, new Held())) {
      assertFalse(journal.mayHaveLostVotes());
      assertEquals("1.3:one", read(journal, 1));
    }
  }

  @Test
  void shouldStayRepairedAfterAFaultyInstanceWasLearnedAgain() throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "corrupt");
      vote(journal, 2, BALLOT, "intact");
    }
    copyOriginal();
    final Path file = segments(copy).get(0);
    flip(file, offsetOf(file, "corrupt"), 0);
    try (Journal journal = reopen(copy, new Held())) {
      assertEquals("faulty", read(journal, 1));
      learned(journal, 1, BALLOT, "corrupt");
      assertEquals("1.3:corrupt", read(journal, 1));
    }
    final Held held = new Held();
    try (Journal journal = reopen(copy, held)) {
      assertEquals(Map.of(), held.faulty);
      assertEquals("1.3:corrupt", read(journal, 1));
    }
  }

  @Test
  void shouldDetectCorruptionThatOccursWhileOpen() throws IOException {
    try (Journal journal = bootstrap(original)) {
      for (long instance = 1; instance <= MANY; instance++) {
        vote(journal, instance, BALLOT, "value of " + instance + ".");
      }
      final Path file = segments(original).get(0);
      flip(file, offsetOf(file, "value of 5."), 0);
      flip(file, offsetOf(file, "value of 7.") - RecordView.HEADER_LENGTH + 10, 0);
      assertEquals("faulty", read(journal, 5));
      assertEquals("faulty", read(journal, 7));
      assertEquals("1.3:value of 6.", read(journal, 6));
      assertEquals("1.3:value of 8.", read(journal, 8));
    }
  }

  /** The lost records are a single one, several, or the last ones of their block. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, MANY})
  void shouldNotReturnASupersededVoteIfTheNewerRecordIsLostWhileOpen(final int lost)
      throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "superseded");
      for (long instance = 1; instance <= MANY; instance++) {
        vote(journal, instance, Ballot.of(2, 3), "value of " + instance + ".");
      }
      final Path file = segments(original).get(0);
      final int from = offsetOf(file, "value of 1.") - RecordView.HEADER_LENGTH;
      final int length =
          lost == MANY ? BlockIndex.BLOCK_LENGTH : offsetOf(file, "value of " + lost + ".") - from;
      write(file, from, new byte[length]);

      assertEquals("faulty", read(journal, 1));
    }
  }

  /** A search finds the skipped record, so it counts as many records as recovery did. */
  @Test
  void shouldNotLetARecordThatRecoverySkippedHideALostOne() throws IOException {
    writeSecondBlock();
    final Path file = segments(original).get(0);
    final int skipped = offsetOf(file, "value of 2.");
    flip(file, skipped, 0);
    write(file, skipped - RecordView.HEADER_LENGTH - Integer.BYTES, new byte[Integer.BYTES]);
    try (Journal journal =
        Held.opened(Held.settings(original).withRecentInstances(2), new Held())) {
      flip(file, offsetOf(file, "value of 1.") - RecordView.HEADER_LENGTH, 0);

      assertEquals("faulty", read(journal, 1));
    }
  }

  /** Regression test for seed 20270104904411. */
  @Test
  void shouldReadAnIntactRecordBeforeAGapThatHoldsATornRecord() throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "chosen");
      journal.chosenThrough(1);
      for (long instance = 2; instance <= 9; instance++) {
        vote(journal, instance, BALLOT, "value of " + instance + ".");
      }
    }
    final Path file = segments(original).get(0);
    for (final String lost : List.of("value of 3.", "value of 4.")) {
      flip(file, offsetOf(file, lost) - RecordView.HEADER_LENGTH, 0);
    }
    final int torn = offsetOf(file, "value of 5.");
    flip(file, torn, 0);
    write(file, torn - RecordView.HEADER_LENGTH - Integer.BYTES, new byte[Integer.BYTES]);
    try (Journal journal =
        Held.opened(Held.settings(original).withRecentInstances(2), new Held())) {
      assertEquals("1.3:chosen", read(journal, 1));
      assertEquals("faulty", read(journal, 5));
    }
  }

  @Test
  void shouldReadAnOlderBlockIfALostRecordIsKnownToBeOfAnotherInstance() throws IOException {
    writeSecondBlock();
    final Path file = segments(original).get(0);
    try (Journal journal =
        Held.opened(Held.settings(original).withRecentInstances(2), new Held())) {
      flip(file, offsetOf(file, "value of 2.") - RecordView.HEADER_LENGTH, 0);

      assertEquals("faulty", read(journal, 2));
      assertEquals("1.3:only vote", read(journal, 3));
    }
  }

  @Test
  void shouldNotForgetALostRecordWhenItsSegmentIsTruncated() throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 2, BALLOT, "highest");
      vote(journal, 1, BALLOT, "lowest");
    }
    final Path file = segments(original).get(0);
    flip(file, offsetOf(file, "highest") - RecordView.HEADER_LENGTH, 0);
    try (Journal journal = reopen(original, new Held())) {
      journal.chosenThrough(2);
      journal.truncate(2).run();
    }
    assertFalse(Files.exists(file));
    try (Journal journal = reopen(original, new Held())) {
      assertEquals("faulty", read(journal, 2));
    }
  }

  /**
   * The journal continues after a SIGBUS, so it searches the same block again. A missing file
   * interrupts the search in the same way, and at a predictable point.
   */
  @Test
  void shouldSearchABlockAgainAfterAReadError() throws IOException {
    try (Journal journal = bootstrap(original)) {
      for (long instance = 1; instance <= MANY; instance++) {
        vote(journal, instance, BALLOT, "value of " + instance + ".");
      }
    }
    final Segment segment = JournalFiles.segment(segments(original).get(0));
    final Segment active = segment.emptied();
    final ValueView view = new ValueView();
    try (SegmentMaps maps = new SegmentMaps()) {
      final SegmentScanner scanner = new SegmentScanner();
      scanner.wrap(maps.map(segment), 0, Integer.MAX_VALUE);
      while (scanner.next() == SegmentScanner.Found.RECORD) {
        segment.index().add(scanner.record().offset(), scanner.record().record().instance());
      }
      final SegmentReader reader = new SegmentReader(List.of(segment, active), maps);
      assertEquals(BALLOT, reader.read(segment.index().highest(), view));

      for (int other = 2; other <= 5; other++) {
        maps.keep(other, null, () -> {}); // Evicts the segment's mapping.
      }
      Files.move(segment.file(), copy);
      assertThrows(JournalException.class, () -> reader.read(1, view));
      Files.move(copy, segment.file());

      assertEquals(BALLOT, reader.read(1, view));
    }
  }

  @Test
  void shouldRefuseHostileLengths() throws IOException {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "before");
      vote(journal, 2, BALLOT, "hostile");
      vote(journal, 3, BALLOT, "behind");
    }
    for (final int length : new int[] {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 28}) {
      copyOriginal();
      final Path file = segments(copy).get(0);
      final int record = offsetOf(file, "hostile") - RecordView.HEADER_LENGTH;
      final byte[] header = new byte[RecordView.HEADER_LENGTH];
      System.arraycopy(Files.readAllBytes(file), record, header, 0, header.length);
      final UnsafeBuffer buffer = new UnsafeBuffer(header);
      final CRC32C crc = new CRC32C();
      final RecordEncoder encoder =
          new RecordEncoder().wrap(buffer, RecordView.MESSAGE_HEADER_LENGTH).bodyLength(length);
      crc.update(header, 0, RecordView.CHECKED_LENGTH);
      encoder.headerChecksum((int) crc.getValue());
      write(file, record, header);

      final Held held = new Held();
      try (Journal journal = reopen(copy, held)) {
        assertEquals(Map.of(2L, BALLOT), held.faulty);
        assertEquals("1.3:before", read(journal, 1));
        assertEquals("1.3:behind", read(journal, 3));
      }
    }
  }

  @Test
  void shouldRefuseASegmentOfAnotherNode() throws IOException {
    final Path other = temp.resolve("other");
    final TestSettings foreign =
        new TestSettings(other, Held.CLUSTER, 9)
            .withSegmentLengthBytes(Held.SMALL_SEGMENT)
            .withBootstrap(true);
    Held.opened(foreign, new Held()).close();
    bootstrap(original).close();
    Files.copy(
        segments(other).get(0), segments(original).get(0), StandardCopyOption.REPLACE_EXISTING);
    final String message =
        assertThrows(JournalException.class, () -> reopen(original, new Held())).getMessage();
    assertTrue(
        message.contains("belongs to another data directory") && message.contains("nodeId=9"),
        message);
  }

  @Test
  void shouldThrowAgainWhenItHasFailed() {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 1, BALLOT, "one");
      final UnsafeBuffer broken = new UnsafeBuffer(new byte[8]);
      final JournalException failure =
          assertThrows(JournalException.class, () -> journal.vote(2, BALLOT, broken, 0, 9));
      assertEquals(
          failure, assertThrows(JournalException.class, () -> vote(journal, 2, BALLOT, "two")));
      assertEquals(failure, assertThrows(JournalException.class, () -> read(journal, 1)));
    }
    try (Journal journal = reopen(original, new Held())) {
      assertEquals("1.3:one", read(journal, 1));
      assertEquals("not held", read(journal, 2));
    }
  }

  /** Writes instances 1 and 3 to the first block, and 1, 2, 4, 5 and 6 to the second. */
  private void writeSecondBlock() {
    try (Journal journal = bootstrap(original)) {
      vote(journal, 3, BALLOT, "only vote");
      vote(journal, 1, BALLOT, "x".repeat(BlockIndex.BLOCK_LENGTH));
      for (final long instance : new long[] {1, 2, 4, 5, 6}) {
        vote(journal, instance, Ballot.of(2, 3), "value of " + instance + ".");
      }
    }
  }

  private void writeMany() {
    try (Journal journal = bootstrap(original)) {
      for (long instance = 1; instance <= MANY; instance++) {
        final long ballot = Ballot.of(1 + instance / 100, Held.NODE);
        vote(journal, instance, ballot, value(instance, ballot, MAX_LENGTH));
      }
    }
  }

  private void assertNothingHidden() {
    final Held held = new Held();
    try (Journal journal = reopen(copy, held)) {
      assertFalse(held.faulty.isEmpty());
      for (long instance = 1; instance <= MANY; instance++) {
        final long ballot = Ballot.of(1 + instance / 100, Held.NODE);
        final String found = read(journal, instance);
        if (held.faulty.containsKey(instance)) {
          assertTrue(held.faulty.get(instance) >= ballot);
          assertEquals("faulty", found);
        } else {
          assertEquals(ballot, held.votes.get(instance), "instance " + instance);
          assertEquals(Ballot.format(ballot) + ":" + value(instance, ballot, MAX_LENGTH), found);
        }
      }
      assertEquals(Ballot.of(1 + MANY / 100, Held.NODE), journal.promised());
      assertEquals(0, journal.read(MANY + 1, new ValueView()));
    }
    final Held again = new Held();
    reopen(copy, again).close();
    assertEquals(held.faulty.keySet(), again.faulty.keySet());
    assertEquals(LongStream.rangeClosed(1, MANY).count(), held.votes.size() + held.faulty.size());
  }

  private Path copyOf(final Path file) {
    return copy.resolve(original.relativize(file));
  }

  /** Copies the files. For an open journal, the copy is what a killed process would leave. */
  private void copyOriginal() throws IOException {
    copy = temp.resolve("copy" + System.nanoTime());
    JournalFiles.copy(original, copy);
  }
}
