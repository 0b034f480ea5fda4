package io.synod.server.internal.storage.snapshot;

import static io.synod.server.internal.storage.datadir.PacedWriter.PIECE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.SnapshotOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDirectoryTest {
  private static final long CLUSTER = 7;

  @TempDir private Path temp;

  private final List<String> warnings = new ArrayList<>();

  @Test
  void shouldGiveBackTheBytesWhenTheyFillManyChunks() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    final byte[] state = bytes(3 * SnapshotWriter.CHUNK_LENGTH + 17);

    snapshots.save(head(42), state(state), state(new byte[0]));

    final SnapshotDirectory again = open(1);
    assertTrue(again.findNewest(warnings::add));
    assertEquals(head(42), again.newest());
    assertArrayEquals(state, read(again.file(42), state.length));
    assertEquals(List.of(), warnings);
  }

  @Test
  void shouldReadNumbersAcrossChunksButNotBeyondTheirSection() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    final int count = SnapshotWriter.CHUNK_LENGTH / 2;
    snapshots.save(
        head(5),
        output -> {
          for (int i = 0; i < count; i++) {
            output.writeByte((byte) i);
            output.writeInt(i);
            output.writeLong(-i);
          }
        },
        state(bytes(100)));

    try (SnapshotReader reader = SnapshotReader.open(snapshots.file(5), CLUSTER)) {
      for (int i = 0; i < count; i++) {
        assertEquals((byte) i, reader.readByte());
        assertEquals(i, reader.readInt());
        assertEquals(-i, reader.readLong());
      }
      assertThrows(IllegalArgumentException.class, reader::readByte);
      assertThrows(IllegalArgumentException.class, reader::readLong);
    }
  }

  @Test
  void shouldWriteTheSameFileWhenTheStateIsTheSame() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    final SnapshotDirectory others = new SnapshotDirectory(temp.resolve("others"), CLUSTER, 1);
    final byte[] state = bytes(SnapshotWriter.CHUNK_LENGTH * 2 + 1000);
    snapshots.save(head(5), state(state), state(new byte[0]));
    others.save(
        head(5),
        output -> output.write(new UnsafeBuffer(state), 0, state.length),
        state(new byte[0]));

    assertEquals(-1, Files.mismatch(snapshots.file(5), others.file(5)));
  }

  @Test
  void shouldKeepStateAndSessionsApartWhenASnapshotIsCopied() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    final SnapshotDirectory copies = new SnapshotDirectory(temp.resolve("copies"), CLUSTER, 1);
    final byte[] sessions = bytes(SnapshotWriter.CHUNK_LENGTH + 5);
    for (final int length : new int[] {0, 10, SnapshotWriter.CHUNK_LENGTH}) {
      snapshots.save(head(5), state(bytes(length)), state(sessions));
      try (SnapshotReader reader = SnapshotReader.open(snapshots.file(5), CLUSTER)) {
        copies.save(
            head(5),
            reader::copyTo,
            output -> {
              reader.beginSessions();
              reader.copyTo(output);
            });
      }

      assertEquals(-1, Files.mismatch(snapshots.file(5), copies.file(5)));
      try (SnapshotReader reader = SnapshotReader.open(copies.file(5), CLUSTER)) {
        final UnsafeBuffer target = new UnsafeBuffer(new byte[sessions.length]);
        reader.read(target, 0, length);
        assertThrows(IllegalArgumentException.class, () -> reader.read(target, 0, 1));
        reader.beginSessions();
        reader.read(target, 0, sessions.length);
        reader.finish();
        assertArrayEquals(sessions, target.byteArray());
      }
    }
  }

  @Test
  void shouldRefuseEveryFileInWhichOneBitIsWrong() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    snapshots.save(head(42), state(bytes(300)), state(new byte[0]));
    final byte[] good = Files.readAllBytes(snapshots.file(42));
    for (int i = 0; i < good.length; i++) {
      final byte[] bad = good.clone();
      bad[i] ^= (byte) (1 << i % 8);
      Files.write(snapshots.file(42), bad);
      assertRefused(snapshots.file(42));
    }
  }

  @Test
  void shouldRefuseEveryFileThatIsTooShortOrTooLong() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    snapshots.save(head(42), state(bytes(300)), state(new byte[0]));
    final byte[] good = Files.readAllBytes(snapshots.file(42));
    for (int length = 0; length < good.length; length++) {
      Files.write(snapshots.file(42), Arrays.copyOf(good, length));
      assertRefused(snapshots.file(42));
    }
    Files.write(snapshots.file(42), Arrays.copyOf(good, good.length + 1));
    assertRefused(snapshots.file(42));
  }

  @Test
  void shouldFallBackIfTheNewestIsCorruptForeignOrMisnamed() throws IOException {
    final SnapshotDirectory snapshots = open(5);
    snapshots.save(head(10), state(bytes(100)), state(new byte[0]));
    snapshots.save(head(20), state(bytes(200)), state(new byte[0]));
    final byte[] corrupt = Files.readAllBytes(snapshots.file(20));
    corrupt[corrupt.length / 2]++;
    Files.write(snapshots.file(20), corrupt);
    Files.copy(snapshots.file(10), snapshots.file(30));
    final SnapshotDirectory foreign = new SnapshotDirectory(temp.resolve("f"), CLUSTER + 1, 1);
    foreign.save(
        new SnapshotMetadata(CLUSTER + 1, null, 40, 2, 3, 4, 1, "", 1, 1),
        state(bytes(10)),
        state(new byte[0]));
    Files.copy(foreign.file(40), snapshots.file(40));

    final SnapshotDirectory again = open(5);

    assertTrue(again.findNewest(warnings::add));
    assertEquals(10, again.newestInstance());
    assertEquals(3, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("another cluster"), warnings.get(0));
    assertTrue(warnings.get(1).contains("does not match its instance"), warnings.get(1));
    assertTrue(warnings.get(2).contains("checksum of a chunk"), warnings.get(2));
    assertTrue(Files.exists(snapshots.file(20)), "the corrupt file is kept as evidence");
  }

  @Test
  void shouldCoverTheLogOnlyWithTheFullRetainedCount() throws IOException {
    final SnapshotDirectory snapshots = open(2);
    assertFalse(snapshots.findNewest(warnings::add));
    snapshots.save(head(10), state(bytes(1)), state(new byte[0]));
    assertEquals(0, snapshots.coveredThrough());
    snapshots.save(head(20), state(bytes(2)), state(new byte[0]));
    assertEquals(10, snapshots.coveredThrough());
    snapshots.save(head(30), state(bytes(3)), state(new byte[0]));

    assertEquals(20, snapshots.coveredThrough());
    assertEquals(2, snapshots.count());
    assertEquals(2, SnapshotDirectory.list(temp.resolve("snapshots")).size());
  }

  @Test
  void shouldDeleteAPartialSnapshotWhenOpened() throws IOException {
    final SnapshotDirectory snapshots = open(2);
    snapshots.save(head(10), state(bytes(100)), state(new byte[0]));
    Files.write(snapshots.outgoing(), new byte[10]);

    final SnapshotDirectory again = open(2);

    assertFalse(Files.exists(snapshots.outgoing()));
    assertTrue(again.findNewest(warnings::add));
    assertEquals(10, again.newestInstance());
  }

  @Test
  void shouldFindTheIntactPrefixOfATruncatedOrCorruptFile() throws IOException {
    final SnapshotDirectory source = open(1);
    source.save(head(42), state(bytes(2 * SnapshotWriter.CHUNK_LENGTH + 10)), state(new byte[0]));
    final byte[] whole = Files.readAllBytes(source.file(42));
    final int chunk = SnapshotWriter.CHUNK_HEAD_LENGTH + SnapshotWriter.CHUNK_LENGTH;
    final int first = SnapshotHeaders.encode(head(42)).length;
    final int[][] lengths = {
      {0, 0},
      {first - 1, 0},
      {first, first},
      {first + chunk - 1, first},
      {first + chunk, first + chunk}
    };
    for (final int[] length : lengths) {
      Files.write(source.incoming(), Arrays.copyOf(whole, length[0]));
      assertEquals(
          new SnapshotPart(length[1] == 0 ? 0 : 42, length[1]),
          SnapshotReader.intactPart(SnapshotDisk.SYSTEM, source.incoming(), CLUSTER));
    }
    whole[first + chunk + 500]++;
    Files.write(source.incoming(), whole);
    assertEquals(
        new SnapshotPart(42, first + chunk),
        SnapshotReader.intactPart(SnapshotDisk.SYSTEM, source.incoming(), CLUSTER));
    assertEquals(
        SnapshotPart.NONE,
        SnapshotReader.intactPart(SnapshotDisk.SYSTEM, source.incoming(), CLUSTER + 1));
    assertEquals(
        SnapshotPart.NONE,
        SnapshotReader.intactPart(SnapshotDisk.SYSTEM, temp.resolve("none"), CLUSTER));
  }

  /** Two releases have hashed the same state differently, and the transfer changed its source. */
  @Test
  void shouldRestartATransferThatHasMixedTwoFiles() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    snapshots.save(head(42), state(bytes(100)), state(new byte[0]));
    final byte[] mixed = Files.readAllBytes(snapshots.file(42));
    final byte[] header =
        SnapshotHeaders.encode(new SnapshotMetadata(CLUSTER, null, 42, 22, 33, 45, 1, "", 1, 1));
    System.arraycopy(header, 0, mixed, 0, header.length);
    Files.write(snapshots.incoming(), mixed);

    assertThrows(SnapshotException.class, () -> snapshots.admit(snapshots.incoming(), 42));
    assertEquals(
        SnapshotPart.NONE,
        SnapshotReader.intactPart(SnapshotDisk.SYSTEM, snapshots.incoming(), CLUSTER));
  }

  @Test
  void shouldRefuseAFetchedSnapshotOfAnotherInstance() throws IOException {
    final SnapshotDirectory source = new SnapshotDirectory(temp.resolve("source"), CLUSTER, 1);
    source.save(head(9), state(bytes(100)), state(new byte[0]));
    final SnapshotDirectory snapshots = open(2);
    Files.copy(source.file(9), snapshots.incoming());

    assertThrows(SnapshotException.class, () -> snapshots.admit(snapshots.incoming(), 10));
    assertEquals(0, snapshots.count());
    snapshots.admit(snapshots.incoming(), 9);

    assertEquals(9, snapshots.newestInstance());
    assertEquals(-1, Files.mismatch(source.file(9), snapshots.file(9)));
  }

  @Test
  void shouldNotPublishAFileThatReadsBackCorrupt() throws IOException {
    final SnapshotDirectory source = new SnapshotDirectory(temp.resolve("source"), CLUSTER, 1);
    source.save(head(9), state(bytes(1000)), state(new byte[0]));
    final byte[] file = Files.readAllBytes(source.file(9));
    file[file.length - 500] ^= 1;
    final SnapshotDirectory snapshots = open(1);
    Files.write(snapshots.incoming(), file);

    assertThrows(SnapshotException.class, () -> snapshots.admit(snapshots.incoming(), 9));

    assertFalse(Files.exists(snapshots.file(9)));
  }

  @Test
  void shouldDiscardAFileWhoseSyncFailed() throws IOException {
    final SnapshotDirectory source = new SnapshotDirectory(temp.resolve("source"), CLUSTER, 1);
    source.save(head(9), state(bytes(100)), state(new byte[0]));
    final List<Path> failing = new ArrayList<>();
    final SnapshotDirectory snapshots =
        new SnapshotDirectory(
            temp.resolve("snapshots"),
            CLUSTER,
            1,
            path -> {
              // Linux reports a lost page once, and the next fsync succeeds.
              if (failing.remove(path)) {
                throw new IOException("I/O error");
              }
            });
    Files.copy(source.file(9), snapshots.incoming());
    failing.add(snapshots.incoming());

    assertThrows(SnapshotException.class, () -> snapshots.admit(snapshots.incoming(), 9));

    assertEquals(
        SnapshotPart.NONE,
        SnapshotReader.intactPart(SnapshotDisk.SYSTEM, snapshots.incoming(), CLUSTER));
    assertEquals(0, snapshots.coveredThrough());

    Files.copy(source.file(9), snapshots.incoming());
    failing.add(temp.resolve("snapshots"));
    assertThrows(SnapshotException.class, () -> snapshots.admit(snapshots.incoming(), 9));
    assertTrue(Files.notExists(snapshots.file(9)), "its name may not be durable");
  }

  /** Otherwise the node would not learn of the new snapshot, and would offer a deleted one. */
  @Test
  void shouldAdmitASnapshotEvenIfAnOldOneCannotBeDeleted() throws IOException {
    final SnapshotDirectory snapshots = open(1);
    final Path obstacle = Files.createDirectories(snapshots.file(5).resolve("obstacle"));

    snapshots.save(head(9), state(bytes(100)), state(new byte[0]));

    assertEquals(Files.size(snapshots.file(9)), snapshots.newestLength());
    assertEquals(2, snapshots.count());

    Files.delete(obstacle);
    snapshots.save(head(10), state(bytes(100)), state(new byte[0]));

    assertEquals(1, snapshots.count());
  }

  @Test
  void shouldDeleteThePartialFileIfAWriteFails() {
    final SnapshotDirectory snapshots = open(1);
    final Consumer<SnapshotOutput> failing =
        output -> {
          state(bytes(3 * SnapshotWriter.CHUNK_LENGTH)).accept(output);
          assertTrue(Files.exists(snapshots.outgoing()));
          throw new UncheckedIOException(new IOException("No space left on device"));
        };

    final SnapshotException failed =
        assertThrows(
            SnapshotException.class, () -> snapshots.write(head(9), failing, output -> {}));

    assertTrue(failed.getMessage().contains("No space left on device"), failed::getMessage);
    assertFalse(Files.exists(snapshots.outgoing()));
  }

  @Test
  void shouldSyncTheNamesThatItFindsWhenOpened() {
    open(1).save(head(9), state(bytes(100)), state(new byte[0]));
    final List<Path> synced = new ArrayList<>();

    final SnapshotDirectory again =
        new SnapshotDirectory(temp.resolve("snapshots"), CLUSTER, 1, synced::add);

    assertTrue(again.findNewest(warnings::add));
    assertEquals(List.of(temp.resolve("snapshots")), synced);
  }

  @Test
  void shouldSyncALargeSnapshotInPieces() {
    final List<Long> lengths = new ArrayList<>();
    final SnapshotDirectory snapshots =
        new SnapshotDirectory(temp, CLUSTER, 1, path -> lengths.add(Files.size(path)));
    lengths.clear();

    snapshots.write(head(9), state(bytes(2 * PIECE_LENGTH)), state(new byte[0]));

    assertEquals(List.of((long) PIECE_LENGTH, 2L * PIECE_LENGTH), lengths);
  }

  @Test
  void shouldWriteAHurriedSnapshotBackOnlyAfterTheStateIsReleased() {
    final List<String> calls = new ArrayList<>();
    final SnapshotDisk disk =
        new SnapshotDisk() {
          @Override
          public void sync(final Path path) {
            calls.add("sync");
          }

          @Override
          public void writeBack(final Path file) {
            calls.add("write back");
          }
        };
    final SnapshotDirectory snapshots = new SnapshotDirectory(temp, CLUSTER, 1, disk);
    calls.clear();

    snapshots.write(head(9), false, state(bytes(2 * PIECE_LENGTH)), state(new byte[0]));
    assertEquals(List.of(), calls);

    snapshots.admit(snapshots.outgoing(), 9);
    assertEquals(List.of("write back", "sync", "sync"), calls);
  }

  @Test
  void shouldDiscardASnapshotAfterAFailedSyncThatTheStateMachineIgnores() {
    final List<Path> failed = new ArrayList<>();
    final SnapshotDisk disk =
        path -> {
          if (!path.equals(temp) && failed.isEmpty()) {
            failed.add(path);
            throw new IOException("expected");
          }
        };
    final SnapshotDirectory snapshots = new SnapshotDirectory(temp, CLUSTER, 1, disk);
    final Consumer<SnapshotOutput> careless =
        output ->
            assertThrows(
                UncheckedIOException.class, () -> state(bytes(2 * PIECE_LENGTH)).accept(output));

    assertThrows(
        SnapshotException.class, () -> snapshots.write(head(9), careless, state(new byte[0])));

    assertEquals(0, temp.toFile().list().length);
  }

  @Test
  void shouldSayHowManyBytesAStateMachineLeftUnread() {
    final SnapshotDirectory snapshots = open(1);
    snapshots.save(head(9), state(bytes(100)), state(new byte[0]));
    try (SnapshotReader reader = SnapshotReader.open(snapshots.file(9), CLUSTER)) {
      reader.read(new UnsafeBuffer(new byte[60]), 0, 60);
      assertTrue(
          assertThrows(SnapshotException.class, reader::finish).getMessage().contains("left=40"));
      assertThrows(
          IllegalArgumentException.class, () -> reader.read(new UnsafeBuffer(new byte[60]), 0, 60));
    }
  }

  private SnapshotDirectory open(final int kept) {
    return new SnapshotDirectory(temp.resolve("snapshots"), CLUSTER, kept);
  }

  private static SnapshotMetadata head(final long instance) {
    return new SnapshotMetadata(CLUSTER, null, instance, 22, 33, 44, 1, "", 1, 1);
  }

  private static byte[] bytes(final int length) {
    final byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static Consumer<SnapshotOutput> state(final byte[] state) {
    return output -> {
      final UnsafeBuffer source = new UnsafeBuffer(state);
      for (int at = 0; at < state.length; at += 1000) {
        output.write(source, at, Math.min(1000, state.length - at));
      }
    };
  }

  private static byte[] read(final Path file, final int length) {
    final byte[] state = new byte[length];
    try (SnapshotReader reader = SnapshotReader.open(file, CLUSTER)) {
      final UnsafeBuffer target = new UnsafeBuffer(state);
      for (int at = 0; at < length; at += 777) {
        reader.read(target, at, Math.min(777, length - at));
      }
      reader.finish();
    }
    return state;
  }

  private static void assertRefused(final Path file) {
    final SnapshotException thrown =
        assertThrows(SnapshotException.class, () -> SnapshotReader.verify(file, CLUSTER));
    assertTrue(thrown.getMessage().contains(file.toString()), thrown::getMessage);
  }
}
