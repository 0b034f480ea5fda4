package io.synod.server.internal.clients.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.journal.BadSector;
import io.synod.server.internal.storage.journal.UnusualProperties;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.table.SingleTableStore;
import net.openhft.chronicle.wire.Wires;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventQueueTest {
  private static final long CLUSTER_ID = 12;
  private static final long MAX_BYTES = 16 << 20;

  @TempDir private Path directory;

  private final EventMessage message = new EventMessage();
  private final UnsafeBuffer encoded = new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 14));
  private final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();

  @Test
  void shouldReadEventsFromAnyNumber() {
    try (EventQueue queue = open()) {
      append(queue, 1, 300, 10);

      assertEquals(numbers(1, 300), read(queue, 1));
      assertEquals(numbers(177, 300), read(queue, 177));
      assertEquals(List.of(), read(queue, 301));
    }
  }

  @Test
  void shouldNotLeaveALargeWriteBackToTheKernel() throws IOException {
    assumeFalse(Directories.isInMemory(directory));
    try (EventQueue queue =
        new EventQueue(settings(directory, 256 << 20), FreeSpaceProbe.SYSTEM, warning -> {})) {
      append(queue, 1, 3_000, 8_000);

      long dirtyKib = 0;
      boolean isOfQueue = false;
      for (final String line : Files.readAllLines(Path.of("/proc/self/smaps"))) {
        if (line.matches("[0-9a-f]+-[0-9a-f]+ .*")) {
          isOfQueue = line.contains(directory.toRealPath().toString());
        } else if (isOfQueue && line.contains("_Dirty:")) {
          dirtyKib += Long.parseLong(line.replaceAll("\\D", ""));
        }
      }
      assertTrue(dirtyKib < 8 << 10, "dirtyKib=" + dirtyKib);
    }
  }

  @Test
  void shouldAppendAfterTheStoredEventsWhenReopened() {
    for (int i = 0; i < 4; i++) {
      try (EventQueue queue = open()) {
        assertEquals(1 + i * 100L, queue.next());
        append(queue, queue.next(), 100, 10);
        assertEquals(numbers(1, (i + 1) * 100L), read(queue, 1));
      }
    }
    assertEquals(numbers(1, 400), tail());
  }

  /** The file is longer than FileChannel.map allows. */
  @Test
  void shouldRecoverAFileLongerThanTwoGibibytes() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    try (FileChannel file = FileChannel.open(files().get(0), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(1), 3L << 30);
    }
    try (EventQueue queue = open()) {
      append(queue, queue.next(), 10, 10);
      assertEquals(numbers(1, 20), read(queue, 1));
    }
  }

  /** This process has already loaded all of Chronicle's classes, which could hide a failure. */
  @Test
  void shouldRecoverInAnotherProcess() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    final List<String> command = ChildJvm.command(List.of(), FeedChild.class, directory.toString());
    final Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
    final String printed =
        new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(printed.contains("next=11"), printed);
  }

  @Test
  @Tag("thorough")
  void shouldIgnoreTheDefaultsOfTheProcess(@TempDir final Path temp) throws Exception {
    final List<String> command =
        ChildJvm.command(UnusualProperties.OPTIONS, FeedChild.class, directory.toString());
    for (int run = 1; run <= 2; run++) {
      final String printed = ChildJvm.run(command, temp);
      assertTrue(printed.contains("read=" + 5 * run), printed);
    }
    assertEquals(numbers(1, 10), tail());
  }

  @Test
  @SuppressWarnings("try")
  void shouldSkipOnlyTheEventsNearABadSectorAndKeepThemInTheFile() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 100, 1000);
    }
    final int inEvent20 = firstEventFrame(head(directory)) + 21_000;
    EventQueue.doubt(directory);
    final List<String> warnings = new ArrayList<>();

    try (BadSector bad = new BadSector(files().get(0), inEvent20);
        EventQueue queue =
            new EventQueue(settings(directory), FreeSpaceProbe.SYSTEM, warnings::add)) {
      assertEquals(101, queue.next());
      queue.open(101);
      final int before = read(queue, 1).size();
      assertTrue(before >= 16 && before < 20, "before=" + before);
      assertEquals(numbers(33, 100), read(queue, before + 1));
      assertTrue(warnings.toString().contains("unreadable in"), warnings::toString);
    }

    try (EventQueue queue = open()) {
      assertEquals(numbers(1, 100), read(queue, 1));
    }
  }

  @Test
  @SuppressWarnings("try")
  void shouldNotDiscardEventsIfTheEndOfTheirFileIsUnreadable() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 100, 1000);
    }
    try (BadSector bad = new BadSector(files().get(0), endOfEvents())) {
      final Exception refusal = assertThrows(IllegalStateException.class, this::open);
      assertTrue(refusal.getMessage().contains("the disk cannot read"), refusal::toString);
    }

    try (EventQueue queue = open()) {
      assertEquals(numbers(1, 100), read(queue, 1));
    }
  }

  @Test
  void shouldLetAReadOnlyTailerFollowRollsAndARestart() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 1, 8000);
    }
    final List<Long> read = new ArrayList<>();
    try (ChronicleQueue stock = ChronicleQueue.singleBuilder(directory).readOnly(true).build();
        ExcerptTailer tailer = stock.createTailer();
        EventQueue queue = open()) {
      for (int number = 2; number <= 600; number++) {
        append(queue, number, 1, 8000);
        while (tailer.readDocument(event -> read.add(event.read("number").int64()))) {
          // Read until no event is left.
        }
      }
    }
    assertTrue(files().size() > 3);
    assertEquals(numbers(1, 600), read);
  }

  /** The reader stops before the queue is recovered, or between that and its opening. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void shouldKeepItsEventsIfAStoppedReaderLocksTheMetadata(final boolean isEarly)
      throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    final Path metadata = directory.resolve("metadata.cq4t");
    if (!isEarly) {
      EventQueue.doubt(directory);
    }
    try (EventQueue queue = isEarly ? whileLocked(metadata, this::open) : open()) {
      if (!isEarly) {
        whileLocked(
            Files.createFile(metadata),
            () -> {
              queue.open(11);
              return queue;
            });
      }
      append(queue, 11, 5, 10);
      assertEquals(numbers(1, 15), read(queue, 1));
    }
    assertEquals(numbers(1, 15), tail());
  }

  private static EventQueue whileLocked(final Path metadata, final Supplier<EventQueue> step) {
    return SingleTableStore.doWithSharedLock(metadata.toFile(), Supplier::get, () -> step);
  }

  @Test
  void shouldNotDiscardAFileThatItCannotOpen() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    EventQueue.doubt(directory);
    final Path file = files().get(0);
    try (EventQueue queue = open()) {
      Files.delete(file);
      Files.createDirectory(file);

      assertThrows(IllegalStateException.class, () -> queue.open(queue.next()));
      assertTrue(Files.exists(file));
    }
  }

  @Test
  void shouldShowGapsByTheirNumbers() {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
      append(queue, 21, 10, 10);

      assertEquals(numbers(21, 30), read(queue, 15));
    }
    assertEquals(Stream.concat(numbers(1, 10).stream(), numbers(21, 30).stream()).toList(), tail());
  }

  @Test
  void shouldStayWithinItsDiskLimitAndRetainTheNewestEvents() throws IOException {
    final int count = 40_000;
    try (EventQueue queue = open()) {
      append(queue, 1, count, 1000);

      final long first = read(queue, 1).get(0);
      assertTrue(first > count / 2 && first < count * 2 / 3, "first=" + first);
      assertEquals(List.of((long) count), read(queue, count));
    }
    assertEquals(count, tail().get(tail().size() - 1));
    assertNearlyFull();
  }

  @Test
  void shouldKeepItsEventsAcrossRestartsAndGapsWhileTheyFit() {
    for (int i = 0; i < 12; i++) {
      try (EventQueue queue = open()) {
        append(queue, queue.next(), 5, 10);
        append(queue, queue.next() + 1, 5, 10);
      }
    }
    assertEquals(120, tail().size());
  }

  @Test
  void shouldUseItsWholeLimitIfRestartsLeaveShortFiles() throws IOException {
    for (int i = 0; i < 24; i++) {
      try (EventQueue queue = open()) {
        append(queue, queue.next(), 100, 10_000);
      }
    }
    assertNearlyFull();
  }

  /** The files are sparse, and Java cannot tell how many blocks they have. */
  private void assertNearlyFull() throws IOException {
    final Process du = new ProcessBuilder("du", "-sk", directory.toString()).start();
    final String printed = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    final long bytes = Long.parseLong(printed.substring(0, printed.indexOf('\t'))) << 10;
    assertTrue(bytes > MAX_BYTES * 3 / 4 && bytes <= MAX_BYTES, "bytes=" + bytes);
  }

  @Test
  void shouldTruncateAtALostPageAndStayReadable() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 1000, 100);
    }
    final Path file = files().get(0);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      // A page in the middle of the file never reached the disk.
      channel.write(ByteBuffer.allocate(4096), 96 << 10);
    }
    Files.writeString(directory.resolve("boot"), "another");

    try (EventQueue queue = open()) {
      final long next = queue.next();
      assertTrue(queue.isInDoubt());
      queue.open(next);
      assertTrue(next > 1 && next < 1000, "next=" + next);
      append(queue, next, 10, 100);
      assertEquals(numbers(1, next + 9), read(queue, 1));
      assertEquals(numbers(1, next + 9), tail());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 200, 201, 250, 301})
  void shouldTruncateRepublishedEventsWhenTheHostCrashed(final long end) throws IOException {
    for (int i = 0; i < 3; i++) {
      try (EventQueue queue = open()) {
        append(queue, queue.next(), 100, 10);
      }
    }
    Files.writeString(directory.resolve("boot"), "another");

    try (EventQueue queue = open()) {
      queue.open(end);
      assertEquals(end, queue.next());
      append(queue, end, 10, 10);
      assertEquals(numbers(1, end + 9), read(queue, 1));
    }
    assertEquals(numbers(1, end + 9), tail());
  }

  @Test
  void shouldNotTakeAPayloadForAnEventIfALengthWordPointsIntoIt(@TempDir final Path other)
      throws IOException {
    try (EventQueue queue = open(other)) {
      append(queue, 1, 2, 10);
    }
    final ByteBuffer foreign = head(other);
    final int second = frameAfter(foreign, firstEventFrame(foreign));
    final byte[] forged = new byte[frameAfter(foreign, second) - second];
    foreign.get(second, forged);
    // One of four copies is aligned.
    final ByteBuffer payload = ByteBuffer.allocateDirect(4 * (forged.length + 1));
    while (payload.hasRemaining()) {
      payload.put(forged).put((byte) 0);
    }
    try (EventQueue queue = open()) {
      append(queue, 1, 1, 10);
      append(queue, 2, payload);
    }
    final ByteBuffer own = head(directory);
    final int first = firstEventFrame(own);
    int target = first;
    while (!own.slice(target, forged.length).equals(ByteBuffer.wrap(forged))) {
      target += Integer.BYTES;
    }
    overwrite(first, own.putInt(first, target - first - Integer.BYTES).slice(first, Integer.BYTES));

    try (EventQueue queue = open()) {
      assertEquals(2, queue.next());
    }
  }

  @Test
  void shouldDetectALostPageThatLeavesTheChecksumUnchanged() throws IOException {
    final ByteBuffer payload = ByteBuffer.allocateDirect(3 * 4096);
    try (EventQueue queue = open()) {
      append(queue, 1, 1, 10);
      // The CRC32C polynomial itself, which has the same checksum as five zeros.
      append(queue, 2, payload.put(6000, new byte[] {(byte) 0xF1, 0x76, (byte) 0xEC, 0x05, 0x01}));
    }
    overwrite(firstEventFrame(head(directory)) + 4096, ByteBuffer.allocate(4096));

    try (EventQueue queue = open()) {
      assertEquals(2, queue.next());
    }
  }

  @Test
  void shouldStartWithoutItsEventsIfChroniclesHeaderIsCorrupt() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    overwrite(Integer.BYTES, ByteBuffer.allocate(2));

    try (EventQueue queue = open()) {
      append(queue, queue.next(), 5, 10);
      assertEquals(numbers(11, 15), read(queue, 1));
    }
  }

  @Test
  void shouldDropAFileWhoseIndexPointsFarBeyondItsEnd() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    overwrite(
        firstEventFrame(head(directory)) - 64,
        ByteBuffer.allocate(8).putLong(0, 0x7F00_0000_0000_007FL));

    try (EventQueue queue = open()) {
      assertEquals(List.of(), read(queue, 1));
    }
  }

  @Test
  void shouldKeepAFileWithSeveralIndexes() {
    final int count =
        2 * EventFile.CYCLE.defaultIndexCount() * EventFile.CYCLE.defaultIndexSpacing() + 1;
    final FeedSettings large = settings(directory, 8 * MAX_BYTES);
    try (EventQueue queue = new EventQueue(large, FreeSpaceProbe.SYSTEM, warning -> {})) {
      append(queue, 1, count, 3);
    }
    try (EventQueue queue = new EventQueue(large, FreeSpaceProbe.SYSTEM, warning -> {})) {
      assertEquals(count + 1L, queue.next());
    }
  }

  @Test
  void shouldRollBeforeTheIndexOfAFileIsFull() throws IOException {
    try (EventQueue queue =
        new EventQueue(settings(directory), FreeSpaceProbe.SYSTEM, warning -> {}, 100)) {
      append(queue, 1, 200, 3);
      assertEquals(2, files().size());
      append(queue, 201, 1, 3);
      assertEquals(3, files().size());
      assertEquals(numbers(1, 201), read(queue, 1));
    }
  }

  @Test
  @Tag("thorough")
  void shouldFindEventsThroughEveryIndexWithoutReadingEarlierOnes() throws IOException {
    final int count = 70_000;
    final FeedSettings large = settings(directory, 8 * MAX_BYTES);
    try (EventQueue queue = new EventQueue(large, FreeSpaceProbe.SYSTEM, warning -> {})) {
      append(queue, 1, count, 3);
      overwrite(firstEventFrame(head(directory)), ByteBuffer.allocate(Integer.BYTES));

      assertEquals(17, read(queue, 1).get(0));
      for (long from = 17; from <= count; from += from < 100 ? 1 : 997) {
        assertEquals(from, read(queue, from).get(0));
      }
    }
  }

  @Test
  void shouldNotFindTruncatedEventsThroughTheIndex() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 100, 10);
    }
    EventQueue.doubt(directory);

    try (EventQueue queue = open()) {
      queue.open(17);
      append(queue, 201, 10, 10);
      for (int from = 17; from <= 100; from++) {
        assertEquals(numbers(201, 210), read(queue, from));
      }
    }
  }

  @Test
  void shouldRewriteItsFilesIfTheProcessDiedDuringASync() throws IOException {
    final Disk dying =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) {
            sync(file);
          }

          @Override
          public void sync(final Path path) {
            throw new IllegalStateException("killed");
          }
        };
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
      assertThrows(IllegalStateException.class, () -> queue.syncer().sync(dying));
    }
    final FileTime old = FileTime.fromMillis(0);
    final Path file = files().get(0);
    overwrite(endOfEvents(), ByteBuffer.wrap(new byte[] {0, 0, 0, (byte) 0xC0}));
    Files.setLastModifiedTime(file, old);

    try (EventQueue queue = open()) {
      assertFalse(queue.isInDoubt());
      assertEquals(numbers(1, 10), read(queue, 1));
      assertNotEquals(old, Files.getLastModifiedTime(file));
    }
  }

  private int endOfEvents() throws IOException {
    final ByteBuffer file = head(directory);
    int frame = 0;
    while (file.getInt(frame) != 0) {
      frame = frameAfter(file, frame);
    }
    return frame;
  }

  @Test
  void shouldReplaceMetadataWithAnotherEpoch() {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    assertTrue(directory.resolve("metadata.cq4t").toFile().delete());
    SingleChronicleQueueBuilder.binary(directory)
        .rollCycle(EventFile.CYCLE)
        .epoch(3_600_000)
        .build()
        .close();

    try (EventQueue queue = open()) {
      append(queue, 11, 10, 10);
      assertEquals(numbers(1, 20), read(queue, 1));
    }
  }

  private void overwrite(final int offset, final ByteBuffer bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(files().get(0), StandardOpenOption.WRITE)) {
      channel.write(bytes, offset);
    }
  }

  private static ByteBuffer head(final Path queue) throws IOException {
    final ByteBuffer bytes = ByteBuffer.allocate(1 << 18).order(ByteOrder.LITTLE_ENDIAN);
    try (FileChannel channel = FileChannel.open(files(queue).get(0))) {
      channel.read(bytes, 0);
    }
    return bytes;
  }

  private static int firstEventFrame(final ByteBuffer file) {
    int frame = 0;
    while (!Wires.isReadyData(file.getInt(frame))) {
      frame = frameAfter(file, frame);
    }
    return frame;
  }

  private static int frameAfter(final ByteBuffer file, final int frame) {
    return BitUtil.align(frame + Integer.BYTES + Wires.lengthOf(file.getInt(frame)), Integer.BYTES);
  }

  @Test
  void shouldReportTheSpaceNeededWhenTheDiskIsFull() {
    try (EventQueue queue =
        new EventQueue(settings(directory), ignored -> MAX_BYTES / 16, warning -> {})) {
      final IllegalStateException thrown =
          assertThrows(IllegalStateException.class, () -> append(queue, 1, 1, 1));
      assertTrue(thrown.getMessage().contains("not enough free disk space"), thrown::getMessage);
    }
  }

  @Test
  void shouldBeInDoubtAfterARemountWithoutAReboot() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    final Path boot = directory.resolve("boot");
    Files.writeString(boot, Files.readString(boot).replaceFirst(" .*", " another-mount"));

    try (EventQueue queue = open()) {
      assertTrue(queue.isInDoubt());
    }
  }

  @Test
  void shouldNotDependOnTheMountAfterASyncedClose() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
      queue.closeSynced(Disk.SYSTEM);
    }
    final Path boot = directory.resolve("boot");
    Files.writeString(boot, Files.readString(boot).replaceFirst(" .*", " another-mount"));

    try (EventQueue queue = open()) {
      assertFalse(queue.isInDoubt());
    }
  }

  @Test
  void shouldNotTakeAFileThatItCannotExamineForMissing() throws IOException {
    try (EventQueue queue = open()) {
      append(queue, 1, 10, 10);
    }
    final Path boot = directory.resolve("boot");
    Files.delete(boot);
    Files.createSymbolicLink(boot, boot);

    assertThrows(IllegalStateException.class, this::open);
  }

  private EventQueue open() {
    return open(directory);
  }

  static EventQueue open(final Path directory) {
    return new EventQueue(settings(directory), FreeSpaceProbe.SYSTEM, warning -> {});
  }

  private static FeedSettings settings(final Path directory) {
    return settings(directory, MAX_BYTES);
  }

  private static FeedSettings settings(final Path directory, final long maxBytes) {
    return new FeedSettings(
        CLUSTER_ID, directory, maxBytes, 0, 8, new FeedMembers(1, Map.of(), Map.of()));
  }

  void append(final EventQueue queue, final long from, final int count, final int length) {
    final byte[] payload = new byte[length];
    for (long number = from; number < from + count; number++) {
      Arrays.fill(payload, (byte) (1 + number % 100));
      append(queue, number, ByteBuffer.wrap(payload));
    }
  }

  private void append(final EventQueue queue, final long number, final ByteBuffer payload) {
    final int messageLength = EventMessage.lengthOf(payload.capacity());
    message.encode(
        encoded, 0, number, number * 1000, new UnsafeBuffer(payload), 0, payload.capacity());
    assertEquals(messageLength, message.wrap(encoded, 0, messageLength));
    queue.freeSpaceFor(message);
    queue.append(message);
  }

  List<Long> read(final EventQueue queue, final long from) {
    final List<Long> numbers = new ArrayList<>();
    try (EventCursor cursor = queue.newCursor()) {
      final int length = cursor.read(from, queue.next(), answer, FeedFrame.PAGE_LENGTH);
      for (int at = 0; at < length; at += message.length()) {
        assertTrue(message.wrap(answer, at, length - at) > 0);
        numbers.add(message.number());
        assertEquals(message.number() * 1000, message.clusterTimeNs());
        assertEquals(1 + message.number() % 100, answer.getByte(message.payloadOffset()));
      }
    }
    return numbers;
  }

  /** Reads the queue with Chronicle's API alone, as any other process could. */
  private List<Long> tail() {
    final List<Long> numbers = new ArrayList<>();
    try (ChronicleQueue queue = ChronicleQueue.singleBuilder(directory).readOnly(true).build();
        ExcerptTailer tailer = queue.createTailer()) {
      while (tailer.readDocument(
          event -> {
            numbers.add(event.read("number").int64());
            assertEquals(numbers.get(numbers.size() - 1) * 1000, event.read("time").int64());
            assertTrue(event.read("payload").bytes().length > 0);
          })) {
        // Read until no event is left.
      }
    }
    return numbers;
  }

  private List<Path> files() throws IOException {
    return files(directory);
  }

  private static List<Path> files(final Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().endsWith(".cq4")).sorted().toList();
    }
  }

  private static List<Long> numbers(final long from, final long through) {
    return LongStream.rangeClosed(from, through).boxed().toList();
  }
}
