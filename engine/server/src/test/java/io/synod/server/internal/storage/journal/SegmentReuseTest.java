package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.value;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.api.Durability;
import io.synod.paxos.Ballot;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Covers the preallocation and recycling of segments, also on a full disk. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class SegmentReuseTest {
  private static final int VALUE_LENGTH = 3_000;
  private static final int KEPT = 60;
  private static final int ROLLS = 200;

  /** How far the preallocation of the next segment has progressed. */
  private enum Stage {
    PLACE,
    FILE,
    ASIDE,
    QUEUE,
    NAME;

    void leave(final Path spare, final Path file) throws IOException {
      if (this == NAME) {
        Files.createDirectories(spare);
        return;
      }
      final Path place = Files.createDirectories(spare.resolve("7"));
      Files.write(place.resolve("metadata.cq4t"), new byte[100]);
      switch (this) {
        case FILE -> Files.write(place.resolve(file.getFileName()), new byte[100_000]);
        case ASIDE -> Files.write(place.resolve("aside"), new byte[100_000]);
        case QUEUE -> Files.copy(file, place.resolve(file.getFileName()));
        default -> {
          // This stage needs no further set-up.
        }
      }
      Files.delete(file);
    }
  }

  @TempDir private Path temp;

  private final WorstDisk disk = new WorstDisk();
  private volatile long freeBytes = Long.MAX_VALUE;
  private volatile FreeSpaceProbe probe = ignored -> freeBytes;

  @Test
  void shouldRecycleFilesAfterCompaction() throws IOException {
    final Path directory = temp.resolve("d");
    final Set<Object> files = new HashSet<>();
    try (Journal journal = opened(directory, Durability.REPLICATED)) {
      for (long instance = 1; instance <= 900; instance++) {
        append(journal, instance);
        files.add(Files.getAttribute(newest(directory), "unix:ino"));
      }
      assertTrue(
          journal.recycledSegments() <= settings(directory).build().quota().recycledSegments());
    }
    assertTrue(files.size() <= 8, () -> files.size() + " files");
  }

  /**
   * If recycling could expose old records, each of these crashes would leave some after the tail.
   */
  @Test
  void shouldNeverReadAnOldRecordWhenTheHostCrashesInASegmentThatIsUsedAgain() throws IOException {
    final Path directory = temp.resolve("d");
    long durable = 0;
    try (Journal journal = opened(directory, Durability.DURABLE)) {
      final long[] positions = new long[1_000];
      for (long instance = 1; instance <= 700; instance++) {
        positions[(int) instance] = append(journal, instance);
        journal.doWork();
        while (positions[(int) durable + 1] > 0
            && positions[(int) durable + 1] <= journal.durablePosition()) {
          durable++;
        }
        if (instance % 50 == 0) {
          final Path left = temp.resolve("left-" + instance);
          disk.crash(directory, left);
          JournalFiles.setBootId(left, "another boot");
          assertExact(left, Math.max(1, instance - KEPT / 2), durable);
        }
      }
    }
  }

  @Test
  void shouldNeverReadAnOldRecordWhenTheProcessIsKilledInASegmentThatIsUsedAgain()
      throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = opened(directory, Durability.REPLICATED)) {
      for (long instance = 1; instance <= 700; instance++) {
        append(journal, instance);
        if (instance % 50 == 0) {
          final Path left = temp.resolve("left-" + instance);
          JournalFiles.copy(directory, left);
          assertExact(left, Math.max(1, instance - KEPT / 2), instance);
        }
      }
    }
  }

  @Test
  void shouldKeepOnlyZerosOfARecycledSegment() throws IOException {
    final byte[] old = new byte[8192];
    Arrays.fill(old, (byte) 1);
    final SegmentPool pool = new SegmentPool(disk, temp, old.length, 1);
    assertTrue(pool.offer(Files.write(temp.resolve("old"), old)));
    assertArrayEquals(new byte[old.length], Files.readAllBytes(temp.resolve("spare/old.spare")));
  }

  @Test
  void shouldSyncThatAFileReadsAsZerosBeforeItIsASegmentAgain() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = opened(directory, Durability.DURABLE)) {
      for (long instance = 1; instance <= 200; instance++) {
        append(journal, instance);
      }
      assertTrue(
          disk.events().stream()
              .anyMatch(each -> each.startsWith("synced ") && each.endsWith(".cq4.spare")),
          () -> disk.events().toString());
    }
  }

  @Test
  void shouldNotBlameDiskSpaceForOtherErrors() {
    final Map<String, FreeSpaceProbe> causes =
        Map.of(
            "a file or directory is missing",
            path -> FreeSpaceProbe.SYSTEM.freeBytes(path.resolve("gone")),
            "Too many open files",
            path -> {
              throw new FileSystemException(path.toString(), null, "Too many open files");
            });
    causes.forEach(
        (cause, failing) -> {
          probe = ignored -> Long.MAX_VALUE;
          try (Journal journal =
              opened(temp.resolve("d" + cause.length()), Durability.REPLICATED)) {
            Held.awaitSpace(journal);
            probe = failing;
            long instance = 1;
            while (journal.outOfSpaceReason().isEmpty()) {
              if (tryVote(journal, instance) != VoteStore.REFUSED) {
                instance++;
              }
            }
            assertTrue(journal.outOfSpaceReason().contains(cause), journal::outOfSpaceReason);
          }
        });
  }

  @Test
  void shouldAllocateALongFileInMemoryToItsLastByte() throws IOException {
    final Path memory = Path.of("/dev/shm");
    assumeTrue(Files.isWritable(memory) && Directories.isInMemory(memory));
    final Path file = Files.createTempFile(memory, "synod-", ".segment");
    try {
      Fallocate.allocate(file, 5_000_001);
      assertEquals(5_000_001, Files.size(file));
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void shouldNotBlameDiskSpaceForAnInvalidAllocation() throws IOException {
    final Path file = Files.createFile(temp.resolve("file"));
    final IOException thrown = assertThrows(IOException.class, () -> Fallocate.allocate(file, -1));
    assertTrue(thrown.getMessage().contains("the disk has space"), thrown::getMessage);
  }

  @Test
  void shouldRefuseVotesOnAFullDiskAndResumeWhenSpaceIsFreed() throws IOException {
    final Path directory = temp.resolve("d");
    long instance = 1;
    try (Journal journal = opened(directory, Durability.REPLICATED)) {
      Held.awaitSpace(journal);
      freeBytes = 0;
      while (tryVote(journal, instance) != VoteStore.REFUSED) {
        instance++;
      }
      assertFalse(journal.hasCapacity());
      awaitShortage(journal);
      assertTrue(
          journal.outOfSpaceReason().contains("the disk is full"), journal::outOfSpaceReason);
      assertTrue(journal.promise(Ballot.of(7, Held.NODE)) > 0, "space is reserved for a promise");

      freeBytes = Long.MAX_VALUE;
      vote(journal, instance, Ballot.of(7, Held.NODE), "space again");
      assertEquals("", journal.outOfSpaceReason());
    }
    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertEquals(Map.of(), held.faulty);
      assertEquals(instance, held.votes.size());
      assertEquals("7.3:space again", read(journal, instance));
    }
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldStartOnAFullDiskAndPromiseUntilSpaceIsFreed(final Durability durability)
      throws IOException {
    final Path directory = temp.resolve("d");
    final TestSettings roomy =
        settings(directory).withDurability(durability).withSegmentLengthBytes(4 << 20);
    Held.opened(roomy.withBootstrap(true), new Held()).close();
    freeBytes = 0;
    final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
    long instance = 1;
    for (int round = 1; round <= 3; round++) {
      try (Journal journal = recovered(roomy.withBootstrap(false))) {
        assertTrue(journal.outOfSpaceReason().contains("the disk is full"));
        final long ballot = Ballot.of(2L * round, Held.NODE);
        while (journal.vote(instance, ballot, value, 0, VALUE_LENGTH) != VoteStore.REFUSED) {
          instance++;
        }
        assertTrue(journal.appendedBytes() < 1 << 20, "only a short segment may use the reserve");
        journal.promise(Ballot.of(2 * round + 1, Held.NODE));
        if (round == 3) {
          freeBytes = Long.MAX_VALUE;
          vote(journal, instance, journal.promised(), "space again");
        }
      }
    }
    final Held held = new Held();
    reopen(directory, held).close();
    assertEquals(Map.of(), held.faulty);
    assertEquals(instance, held.votes.size());
  }

  /** The segment may be published at the very moment at which the appender polls for it. */
  @Test
  void shouldLoseNoSegmentWhenItIsAskedForAllTheTime() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = Held.opened(settings(directory).withBootstrap(true), new Held())) {
      journal.promise(BALLOT);
      final UnsafeBuffer value = new UnsafeBuffer(new byte[Held.SMALL_SEGMENT / 2]);
      for (long instance = 1; instance <= ROLLS; instance++) {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (journal.vote(instance, BALLOT, value, 0, value.capacity()) == VoteStore.REFUSED) {
          assertTrue(System.nanoTime() - deadlineNs < 0, "the next segment is lost");
        }
        journal.chosenThrough(instance);
        journal.truncate(instance - 1).run();
      }
    }
  }

  @Test
  void shouldStopAtTheSizeLimitAndResumeAfterCompaction() throws IOException {
    final Path directory = temp.resolve("d");
    final TestSettings bounded =
        settings(directory)
            .withBootstrap(true)
            .withQuota(new DiskQuota(0, 3L * Held.SMALL_SEGMENT, 0, 0));
    try (Journal journal = Held.opened(bounded, new Held())) {
      journal.promise(BALLOT);
      long instance = 1;
      boolean isFull = false;
      while (!isFull) {
        isFull =
            tryVote(journal, instance) == VoteStore.REFUSED
                && !journal.outOfSpaceReason().isEmpty();
        if (!isFull) {
          instance++;
        }
      }
      assertTrue(
          journal.outOfSpaceReason().contains("reached its size limit"), journal::outOfSpaceReason);
      assertEquals(3, journal.segments());

      journal.chosenThrough(instance - 1);
      journal.truncate(instance - 1).run();
      vote(journal, instance, BALLOT, "space again");
      assertTrue(journal.segments() <= 2, () -> journal.segments() + " segments");
    }
  }

  @Test
  void shouldDeleteAnUnusedSegmentOnClose() throws IOException {
    final Path directory = temp.resolve("d");
    try (Journal journal = opened(directory, Durability.REPLICATED)) {
      for (long instance = 1; instance <= 20; instance++) {
        append(journal, instance);
      }
      Held.awaitSpace(journal);
    }
    try (JournalReader reader = new JournalReader(directory)) {
      assertEquals(JournalFiles.segments(directory), reader.files());
    }
    try (var left = Files.list(directory.resolve("spare"))) {
      assertEquals(List.of(), left.filter(Files::isDirectory).toList());
    }
  }

  /** Covers each location and content that a segment's file has during preallocation. */
  @ParameterizedTest
  @EnumSource(Stage.class)
  void shouldLoseNothingInACrashDuringPreallocation(final Stage stage) throws IOException {
    final Path directory = temp.resolve("d");
    final Path left = temp.resolve("left");
    try (Journal journal = opened(directory, Durability.DURABLE)) {
      for (long instance = 1; instance <= 20; instance++) {
        append(journal, instance);
      }
      Held.awaitSpace(journal);
      JournalFiles.copy(directory, left);
    }
    stage.leave(left.resolve("spare"), JournalFiles.blank(left));

    assertExact(left, 1, 20);
    assertExact(left, 1, 20);
    try (var spare = Files.list(left.resolve("spare"))) {
      assertEquals(List.of(), spare.toList());
    }
  }

  private Journal opened(final Path directory, final Durability durability) {
    final Journal journal =
        recovered(settings(directory).withDurability(durability).withBootstrap(true));
    journal.promise(BALLOT);
    return journal;
  }

  private Journal recovered(final TestSettings settings) {
    final Journal journal =
        new Journal(
            settings.build(),
            RecoveryProgress.NONE,
            new Host(
                disk,
                ThreadWorker::new,
                path -> probe.freeBytes(path),
                Host.system(disk).bootId()));
    journal.recover(new Held());
    return journal;
  }

  private static long append(final Journal journal, final long instance) {
    final long position = vote(journal, instance, BALLOT, value(instance, BALLOT, VALUE_LENGTH));
    journal.chosenThrough(instance);
    if (instance % 20 == 0 && instance > KEPT) {
      journal.truncate(instance - KEPT).run();
    }
    return position;
  }

  private static long tryVote(final Journal journal, final long instance) {
    final byte[] bytes =
        value(instance, BALLOT, VALUE_LENGTH).getBytes(StandardCharsets.ISO_8859_1);
    return journal.vote(instance, BALLOT, new UnsafeBuffer(bytes), 0, bytes.length);
  }

  private static void assertExact(final Path left, final long first, final long last)
      throws IOException {
    final Held held = new Held();
    try (Journal journal = reopen(left, held)) {
      assertFalse(journal.mayHaveLostVotes());
      for (long instance = first; instance <= last; instance++) {
        assertEquals(
            Ballot.format(BALLOT) + ":" + value(instance, BALLOT, VALUE_LENGTH),
            read(journal, instance));
      }
    }
  }

  private static void awaitShortage(final Journal journal) {
    await("a shortage of space", () -> !journal.outOfSpaceReason().isEmpty());
  }

  private static Path newest(final Path directory) throws IOException {
    final var files = JournalFiles.segments(directory);
    return files.get(files.size() - 1);
  }
}
