package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.journal.MessageHeaderDecoder;
import io.synod.codec.journal.VoteDecoder;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.TruncationMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.reader.ChronicleReader;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.chronicle.wire.Wires;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ChronicleCompatibilityTest {
  @TempDir private Path directory;

  private final List<String> unread = new ArrayList<>();
  private long lastInstance;

  @Test
  void shouldLetAStockTailerFollowRollsAndRestarts() throws IOException {
    Held.bootstrap(data()).close();
    try (ChronicleQueue queue = readOnly(data());
        ExcerptTailer tailer = queue.createTailer()) {
      for (int start = 0; start < 2; start++) {
        try (Journal journal = Held.reopen(data(), new Held())) {
          // The journal appends short and long records by different calls of Chronicle.
          for (final int length : new int[] {5, 30_001, 0, 30_002, 64 * 1024, 7}) {
            vote(journal, length);
            assertReadsAll(tailer);
          }
        }
      }
    }
    assertTrue(JournalFiles.segments(data()).size() > 6);
  }

  @Test
  void shouldLetAStockTailerReadASegmentThatIsLongerThanItsMapping() {
    final TestSettings defaults = new TestSettings(data(), Held.CLUSTER, Held.NODE);
    try (Journal journal = Held.opened(defaults.withBootstrap(true), new Held());
        ChronicleQueue queue = readOnly(data());
        ExcerptTailer tailer = queue.createTailer()) {
      final String value = "x".repeat(JournalSettings.STANDALONE_MAX_VALUE_LENGTH);
      for (int instance = 1; instance <= 21; instance++) {
        Held.vote(journal, instance, Held.BALLOT, value);
        assertEquals(List.of(value), readVotes(tailer));
      }
    }
  }

  @Test
  void shouldHideThePreallocatedSegmentFromATailerThatSeeksTheEnd() {
    try (Journal journal = Held.bootstrap(data())) {
      vote(journal, 1);
      Held.awaitSpace(journal);
      try (ChronicleQueue queue = readOnly(data());
          ExcerptTailer tailer = queue.createTailer().toEnd()) {
        unread.clear();
        vote(journal, 2);
        assertEquals(unread, readVotes(tailer));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Wires.NOT_COMPLETE})
  void shouldKeepAVoteWhoseFrameHeaderTheEndMarkReplaces(final int header) throws IOException {
    final Path killed = killedWithLastFrameHeader(header);
    for (int start = 0; start < 2; start++) {
      try (Journal journal = Held.reopen(killed, new Held())) {
        assertTrue(Held.read(journal, 2).endsWith(":last"));
        vote(journal, 1);
      }
    }
    assertReadsAll(killed);
  }

  @Test
  void shouldNeitherMarkNorShowASegmentWithACorruptFrame() throws IOException {
    // This header sends a scan into the middle of an intact record.
    final Path killed = killedWithLastFrameHeader(Wires.META_DATA | 8);
    final Path segment = JournalFiles.segments(killed).get(0);
    final byte[] before = Files.readAllBytes(segment);
    unread.clear();
    try (Journal journal = Held.reopen(killed, new Held())) {
      vote(journal, 3);
    }
    assertArrayEquals(before, Files.readAllBytes(segment));
    assertReadsAll(killed);
  }

  @Test
  void shouldWriteEveryKindOfRecordSoThatChroniclesReaderPrintsIt() {
    try (Journal journal = Held.bootstrap(data())) {
      journal.promise(Held.BALLOT);
      vote(journal, 1);
      Held.learned(journal, 2, Held.BALLOT, "learned");
      journal.installed(3);
    }
    final List<String> printed = new ArrayList<>();
    new ChronicleReader()
        .withBasePath(view(data()))
        .suppressDisplayIndex()
        .withMessageSink(printed::add)
        .execute();
    assertEquals(NodeManifest.read(data()).nextRecord() - 1, printed.size());
  }

  @Test
  void shouldForceAQueueToBeReadOnly() throws IOException {
    try (Journal journal = Held.bootstrap(data())) {
      vote(journal, 1);
      final Path segment = JournalFiles.segments(data()).get(0);
      final byte[] before = Files.readAllBytes(segment);
      try (ChronicleQueue queue = ChronicleQueue.singleBuilder(view(data())).build();
          ExcerptTailer tailer = queue.createTailer()) {
        assertReadsAll(tailer);
        assertThrows(IllegalStateException.class, queue::createAppender);
        assertThrows(UnsupportedOperationException.class, () -> queue.createTailer("named"));
      }
      assertThrows(
          RuntimeException.class, ChronicleQueue.singleBuilder(segment.getParent())::build);
      assertArrayEquals(before, Files.readAllBytes(segment));
    }
  }

  @Test
  void shouldBootstrapAfterAReaderCameTooEarly() {
    ChronicleQueue.singleBuilder(view(data())).build().close();
    try (Journal journal = Held.bootstrap(data())) {
      vote(journal, 1);
      assertReadsAll(data());
    }
  }

  @Test
  void shouldVoteWithoutTheViewAndRestoreItLater() throws IOException {
    Held.bootstrap(data()).close();
    final Path segment = JournalFiles.segments(data()).get(0);
    Directories.delete(view(data()));
    Files.createSymbolicLink(view(data()), segment.getParent());
    try (Journal journal = Held.reopen(data(), new Held())) {
      vote(journal, 40_000);
      assertTrue(journal.queueViewWarning().contains("symbolic link"));
      Files.delete(view(data()));
      vote(journal, 40_001);
    }
    assertTrue(Files.exists(segment));
    assertReadsAll(data());
  }

  @Test
  void shouldStartATailerAtTheOldestSegmentThatACompactionLeft() {
    try (Journal journal = Held.bootstrap(data())) {
      vote(journal, 40_000);
      vote(journal, 40_001);
      unread.clear();
      vote(journal, 40_002);
      journal.chosenThrough(2);
      journal.truncate(2).run();
    }
    assertReadsAll(data());
  }

  @Test
  void shouldShowTheHighestSegmentNumberAndRefuseAHigherOne() throws IOException {
    Held.bootstrap(data()).close();
    final long nextRecord = NodeManifest.read(data()).nextRecord();
    new TruncationMark(SegmentCycle.MAX_SEGMENT - 1, nextRecord, 0, 0, 0)
        .write(Disk.SYSTEM, data());
    try (Journal journal = Held.reopen(data(), new Held())) {
      vote(journal, 40_000);
      vote(journal, 40_001);
    }
    assertReadsAll(data());
    final String message =
        assertThrows(JournalException.class, () -> Held.reopen(data(), new Held())).getMessage();
    assertTrue(message.contains("all its segment numbers"), message);
  }

  @Test
  void shouldDecodeFrameHeadersAsChronicleDoes() {
    for (int flags = 0; flags < 4; flags++) {
      for (final int length : new int[] {0, 1, 4096, Wires.LENGTH_MASK}) {
        final int header = flags << 30 | length;
        assertEquals(Wires.isReady(header), FrameHeader.isComplete(header));
        assertEquals(Wires.isReadyData(header), FrameHeader.isCompleteData(header));
        assertEquals(Wires.isReadyMetaData(header), FrameHeader.isCompleteMetadata(header));
        assertEquals(Wires.lengthOf(header), FrameHeader.length(header));
      }
    }
  }

  private Path killedWithLastFrameHeader(final int header) throws IOException {
    final Path killed = directory.resolve("killed");
    try (Journal journal = Held.bootstrap(data())) {
      vote(journal, 2);
      Held.vote(journal, ++lastInstance, Held.BALLOT, "last");
      JournalFiles.copy(data(), killed);
    }
    final Path segment = JournalFiles.segments(killed).get(0);
    JournalFiles.write(
        segment,
        JournalFiles.offsetOf(segment, "last\0") - RecordView.HEADER_LENGTH - Integer.BYTES,
        ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder()).putInt(header).array());
    return killed;
  }

  private void vote(final Journal journal, final int length) {
    final String value = "x".repeat(length);
    Held.vote(journal, ++lastInstance, Held.BALLOT, value);
    unread.add(value);
  }

  private void assertReadsAll(final Path data) {
    try (ChronicleQueue queue = readOnly(data);
        ExcerptTailer tailer = queue.createTailer()) {
      assertEquals(unread, readVotes(tailer));
    }
  }

  /** Waits, because a background thread links each new segment. */
  private void assertReadsAll(final ExcerptTailer tailer) {
    final List<String> read = new ArrayList<>();
    while (read.size() < unread.size() && !Thread.currentThread().isInterrupted()) {
      readVote(tailer, read);
    }
    assertEquals(unread, read);
    unread.clear();
  }

  private Path data() {
    return directory.resolve("data");
  }

  private static Path view(final Path data) {
    return data.resolve("journal");
  }

  private static ChronicleQueue readOnly(final Path data) {
    return SingleChronicleQueueBuilder.binary(view(data)).readOnly(true).build();
  }

  private static List<String> readVotes(final ExcerptTailer tailer) {
    final List<String> values = new ArrayList<>();
    while (readVote(tailer, values)) {
      // Reads to the end of the journal.
    }
    return values;
  }

  private static boolean readVote(final ExcerptTailer tailer, final List<String> values) {
    try (DocumentContext document = tailer.readingDocument()) {
      if (!document.isPresent()) {
        return false;
      }
      final UnsafeBuffer bytes = new UnsafeBuffer(document.wire().bytes().toByteArray());
      final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(bytes, 0);
      if (header.templateId() == VoteDecoder.TEMPLATE_ID) {
        final VoteDecoder vote = new VoteDecoder().wrapAndApplyHeader(bytes, 0, header);
        values.add(bytes.getStringWithoutLengthUtf8(vote.limit(), vote.record().bodyLength()));
      }
      return true;
    }
  }
}
