package io.synod.archive;

import static io.synod.archive.Histories.assertFails;
import static io.synod.archive.Histories.assertReads;
import static io.synod.archive.Histories.merge;
import static io.synod.archive.Histories.names;
import static io.synod.archive.Histories.snapshot;
import static io.synod.archive.Histories.verify;
import static io.synod.archive.Histories.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads, damages, merges and prunes an archive in a directory. */
class StoredArchiveTest {
  @TempDir private Path temp;

  private Path root;
  private Archive archive;

  @BeforeEach
  void create() {
    root = temp.resolve("archive");
    archive = Histories.create(new DirectoryStore(root));
  }

  @Test
  void shouldReadAnyRangeOnceAlthoughChunksOverlap() {
    write(archive, 1, 100, 10, 0);
    write(archive, 14, 120, 33, 0);

    final Archive opened = Archive.open(root.toString(), StoreOptions.DEFAULT);
    assertEquals(120, opened.lastInstance());
    assertEquals("ledger", opened.application());
    assertEquals(Histories.ORIGIN, opened.origin());
    for (int after = 0; after <= 120; after += 5) {
      assertReads(opened, after, Math.min(120, after + 37));
    }
    final List<Long> seen = new ArrayList<>();
    opened.read(18, Long.MAX_VALUE, (instance, b, o, l) -> seen.add(instance) && instance < 21);
    assertEquals(List.of(19L, 20L, 21L), seen);
    assertFails("ends with instance 120", () -> assertReads(opened, 0, 121));
    assertEquals("0", verify(opened));
  }

  @Test
  void shouldFindAnInstanceInItsFolderAndNeverMergeAcrossOne() throws IOException {
    final long start = ChunkEntry.FOLDER_INSTANCES - 10;
    snapshot(archive, temp, start);
    try (ArchiveWriter writer = new ArchiveWriter(archive)) {
      for (long instance = start + 1; instance <= start + 20; instance++) {
        final byte[] value = Histories.value(instance, 0);
        writer.append(instance, new UnsafeBuffer(value), 0, value.length);
        if (instance % 3 == 2) {
          writer.flush();
        }
      }
    }
    merge(archive, start + 20);

    assertEquals(2, names(archive, ChunkEntry.FOLDER).size());
    for (long after = start; after < start + 20; after++) {
      assertReads(archive, after, start + 20);
    }
    assertFails("begins with the snapshot of instance " + start, () -> assertReads(archive, 0, 5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "empty", "truncate", "extend", "corrupt", "swap"})
  void shouldNameEveryObjectThatIsDamaged(final String fault) throws IOException {
    write(archive, 1, 40, 10, 0);
    snapshot(archive, temp, 15);
    snapshot(archive, temp, 25);
    final List<String> objects = new ArrayList<>(names(archive, ChunkEntry.FOLDER));
    objects.addAll(names(archive, SnapshotEntry.FOLDER));
    assertEquals(6, objects.size());

    for (int i = 0; i < objects.size(); i++) {
      final Path file = root.resolve(objects.get(i));
      final byte[] intact = Files.readAllBytes(file);
      final byte[] flipped = intact.clone();
      flipped[flipped.length / 2] ^= 1;
      switch (fault) {
        case "delete" -> Files.delete(file);
        case "empty" -> Files.write(file, new byte[0]);
        case "truncate" -> Files.write(file, Arrays.copyOf(intact, intact.length - 1));
        case "extend" -> Files.write(file, Arrays.copyOf(intact, intact.length + 1));
        case "corrupt" -> Files.write(file, flipped);
        default -> Files.write(file, Files.readAllBytes(root.resolve(objects.get(i ^ 1))));
      }
      // The rest of a deleted chunk's name is not known.
      final String name = objects.get(i).substring(0, objects.get(i).indexOf('-'));
      final String report = verify(archive);
      assertTrue(report.contains(name) && report.endsWith("\n1"), report);
      assertFails(
          name,
          () -> {
            archive.snapshots().forEach(each -> archive.download(each, temp.resolve("x"), n -> {}));
            assertReads(archive, 0, archive.lastInstance());
          });
      Files.write(file, intact);
    }
    assertEquals("0", verify(archive));
  }

  @Test
  void shouldNameADamagedOrMissingDescriptor() throws IOException {
    final Path file = root.resolve("synod-archive");
    Files.writeString(file, Files.readString(file).replace("clusterId=7", "clusterId=8"));
    assertFails(
        "synod-archive is damaged", () -> Archive.open(root.toString(), StoreOptions.DEFAULT));
    Files.delete(file);
    assertFails(
        "synod-archive is missing", () -> Archive.open(root.toString(), StoreOptions.DEFAULT));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 11})
  void shouldRejectAChunkOfAnotherHistoryThatOverlapsOrFollows(final int first) {
    write(archive, 1, 10, 10, 0);
    write(archive, first, 20, 20, 1);

    assertFails("disagree", () -> archive.read(0, 20, (i, b, o, l) -> i < 12));
    assertTrue(verify(archive).contains("disagree"));
    assertFails("disagree", () -> merge(archive, 20));
    assertEquals(2, names(archive, ChunkEntry.FOLDER).size());
  }

  @Test
  void shouldCompareTheValuesOfWritersThatBeganAtDifferentInstances() {
    write(archive, 1, 10, 10, 0);
    for (int history = 0; history < 2; history++) {
      try (ArchiveWriter writer = new ArchiveWriter(archive)) {
        final byte[] value = Histories.value(6, history);
        writer.append(6, new UnsafeBuffer(value), 0, value.length);
      }
      assertEquals(history == 1, verify(archive).contains("disagree"));
    }
  }

  @Test
  void shouldRefuseAnotherCluster() throws IOException {
    write(archive, 1, 10, 10, 0);
    final ObjectStore store = archive.store();

    assertFails("another cluster", () -> Archive.create(store, 8, "ledger", Histories.ORIGIN));
    final Configuration again =
        Histories.ORIGIN.withMembers(
            Histories.ORIGIN.members().stream().map(each -> each.withDiskId(9)).toList());
    assertFails("another bootstrap", () -> Archive.create(store, 7, "ledger", again));
    Files.delete(root.resolve("synod-archive"));
    assertFails("another cluster", () -> Archive.create(store, 8, "ledger", Histories.ORIGIN));
    assertFalse(Files.exists(root.resolve("synod-archive")));
  }

  @Test
  void shouldListAnAcknowledgedLossButNotFail() throws IOException {
    write(archive, 1, 10, 10, 0);
    write(archive, 21, 30, 10, 0);
    Files.delete(root.resolve(snapshot(archive, temp, 25).name()));
    snapshot(archive, temp, 28);
    assertTrue(verify(archive).endsWith("\n2"));

    assertNull(Retention.acknowledgeGap(archive, 10));
    assertFalse(Retention.acknowledgeSnapshot(archive, 28));
    assertEquals(new Gap(11, 20), Retention.acknowledgeGap(archive, 15));
    assertTrue(Retention.acknowledgeSnapshot(archive, 25));

    assertEquals("acknowledged gap: instances 11 to 20\n0", verify(archive));
    assertFails("lacks instances 11 to 20", () -> assertReads(archive, 0, 30));
    Files.delete(root.resolve(names(archive, ChunkEntry.FOLDER).get(1)));
    assertTrue(verify(archive).endsWith("\n1"), "a gap that has grown is a new loss");
  }

  @Test
  void shouldPruneOnlyWhatNoRetainedSnapshotNeeds() throws IOException {
    write(archive, 1, 50, 10, 0);
    snapshot(archive, temp, 5);
    final SnapshotEntry base = snapshot(archive, temp, 25);
    final SnapshotEntry newest = snapshot(archive, temp, 45);
    assertNull(Retention.baseFor(archive, 4_999));
    assertEquals(base, Retention.baseFor(archive, 44_999));

    assertEquals(3, Retention.prune(archive, base, done -> {}));

    assertEquals(List.of(base, newest), archive.snapshots());
    assertReads(archive, 25, 50);
    assertEquals("0", verify(archive));
    Files.writeString(root.resolve(newest.name()), "damaged");
    assertFails("is damaged", () -> Retention.prune(archive, newest, done -> {}));
    assertReads(archive, 25, 50);
  }

  @Test
  void shouldKeepTheSourcesOfAMergeThatDoesNotReadBack() throws IOException {
    write(archive, 1, 20, 20, 0);
    final Path merged = root.resolve(names(archive, ChunkEntry.FOLDER).get(0));
    Files.delete(merged);
    write(archive, 1, 20, 5, 0);
    merge(
        Archive.open(
            new DirectoryStore(root) {
              @Override
              public void put(final String name, final long length, final Content content) {
                super.put(name, 1, () -> new ByteArrayInputStream(new byte[1]));
              }
            }),
        20);

    Files.delete(merged);
    assertReads(archive, 0, 20);
  }

  @Test
  void shouldReadOnWhileAMergeReplacesTheListedChunks() {
    write(archive, 1, 50, 5, 0);
    final List<Long> seen = new ArrayList<>();

    archive.read(
        0,
        50,
        (instance, buffer, offset, length) -> {
          if (instance == 12) {
            merge(archive, 50);
          }
          return seen.add(instance);
        });

    assertEquals(1, names(archive, ChunkEntry.FOLDER).size());
    assertEquals(LongStream.rangeClosed(1, 50).boxed().toList(), seen);
  }

  @Test
  void shouldLoseNothingToTwoWritersThatMergeDuringAPrune() throws IOException {
    write(archive, 1, 20, 3, 0);
    final SnapshotEntry base = snapshot(archive, temp, 10);
    final List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (final int size : new int[] {3, 7}) {
      final Runnable writer =
          () -> {
            final ChunkMerger merger = new ChunkMerger(archive, 0, warning -> {});
            for (int last = 40; last <= 400; last += 20) {
              write(archive, last - 19, last, size, 0);
              merger.mergeThrough(last);
            }
          };
      writers.add(CompletableFuture.runAsync(writer, task -> new Thread(task).start()));
    }
    Retention.prune(archive, base, done -> {});
    writers.forEach(CompletableFuture::join);
    merge(archive, 400);

    assertEquals(1, names(archive, ChunkEntry.FOLDER).size());
    assertReads(archive, 10, 400);
    assertEquals("0", verify(archive));
  }

  @Test
  void shouldCreateFilesForTheOwnerOnlyAndNeverReplaceOne() throws IOException {
    write(archive, 1, 10, 10, 0);
    archive.download(snapshot(archive, temp, 5), root.resolve("download"), done -> {});
    archive.store().put("object", new byte[1]);
    archive.store().put("object", new byte[2]);

    assertEquals(1, Files.size(root.resolve("object")));
    try (Stream<Path> files = Files.walk(root)) {
      for (final Path file : files.toList()) {
        final String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        assertTrue(mode.endsWith("------"), file + " " + mode);
      }
    }
  }

  @Test
  void shouldBlameTheLocalDiskIfADownloadFillsIt() throws IOException {
    final SnapshotEntry entry = snapshot(archive, temp, 5);
    assertFails(
        "cannot write the copy", () -> archive.download(entry, Path.of("/dev/full"), n -> {}));
  }

  @Test
  void shouldBoundTheLengthOfWrittenAndMergedChunks() {
    final UnsafeBuffer value = new UnsafeBuffer(new byte[1 << 20]);
    try (ArchiveWriter writer = new ArchiveWriter(archive)) {
      for (int instance = 1; instance <= 26; instance++) {
        writer.append(instance, value, 0, value.capacity());
        if (instance > 16) {
          writer.flush();
        }
      }
    }
    merge(archive, 26);

    assertEquals(
        List.of(8L, 16L, 20L, 24L, 26L),
        names(archive, ChunkEntry.FOLDER).stream()
            .map(name -> ChunkEntry.parse(name).last())
            .toList());
    assertEquals("0", verify(archive));
  }

  /** Every later release must read this file. Do not write it again. */
  @Test
  void shouldReadTheFirstFormat() throws IOException {
    try (InputStream input = getClass().getResourceAsStream("format-1.zip");
        Archive frozen =
            Archive.open(
                StreamStore.unpack(
                    input, "the fixture", Path.of(System.getProperty("java.io.tmpdir"))))) {
      assertEquals(Histories.CLUSTER, frozen.clusterId());
      assertEquals(
          List.of(5L, 25L), frozen.snapshots().stream().map(SnapshotEntry::instance).toList());
      assertEquals(5, frozen.startInstance());
      assertReads(frozen, 5, 30);
      assertEquals("acknowledged gap: instances 31 to 40\n0", verify(frozen));
    }
  }

  @Test
  void shouldNotDeleteALinkToAFolderWithAnObjectInIt() throws IOException {
    write(archive, 1, 20, 5, 0);
    final Path folder = root.resolve("log");
    Files.createSymbolicLink(folder, Files.move(folder, temp.resolve("elsewhere")));
    final Path inner = folder.resolve("0000000000/000");
    Files.createSymbolicLink(inner, Files.move(inner, temp.resolve("cold")));

    merge(archive, 20);

    assertReads(archive, 0, 20);
  }

  @Test
  void shouldRefuseAChunkThatIsLongerThanAnyArchiverWrites() {
    final Chunk bomb = new Chunk(0);
    bomb.append(new UnsafeBuffer(new byte[Chunk.MAX_LENGTH]), 0, Chunk.MAX_LENGTH);
    final Chunk.Encoded encoded = bomb.encode(archive.clusterId());
    archive.store().put(encoded.entry().name(), encoded.bytes());

    assertFails("is damaged", () -> archive.read(0, 1, (i, b, o, l) -> true));
  }

  @Test
  void shouldRefuseAStreamWithAForeignName() throws IOException {
    final Path file = temp.resolve("backup.zip");
    for (final String name : List.of("../x", "/x", "log/../../x", "a/".repeat(30_000) + "a")) {
      try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
        zip.putNextEntry(new ZipEntry(name));
      }
      assertFails("foreign entry", () -> Archive.open(file.toString(), StoreOptions.DEFAULT));
    }
  }

  @Test
  void shouldListADirectoryInPages() throws IOException {
    final List<String> names = new ArrayList<>();
    for (int i = 10_000; i < 12_500; i++) {
      names.add("many/" + i / 700 + "/" + i);
      final Path file = root.resolve(names.get(names.size() - 1));
      Files.createDirectories(file.getParent());
      Files.createFile(file);
    }

    assertEquals(names.subList(0, 1000), archive.store().page("many/", ""));
    assertEquals(names, names(archive, "many/"));
  }

  @Test
  void shouldNeverAcceptAStreamThatLacksAnObjectOrAPartOfOne() throws IOException {
    final ByteArrayOutputStream stream = new ByteArrayOutputStream();
    try (StreamStore store =
        StreamStore.empty("test", Path.of(System.getProperty("java.io.tmpdir")))) {
      snapshot(Histories.create(store), temp, 5);
      store.pack(stream);
    }
    final byte[] bytes = stream.toByteArray();
    final Path file = temp.resolve("backup.zip");
    int refused = 0;
    for (int length = bytes.length; length >= 0; length -= 13) {
      Files.write(file, Arrays.copyOf(bytes, length));
      try (Archive opened = Archive.open(file.toString(), StoreOptions.DEFAULT)) {
        assertEquals(5, opened.snapshots().get(0).instance());
        assertEquals("0", verify(opened));
      } catch (final ArchiveException e) {
        assertTrue(length < bytes.length && e.getMessage().contains("backup.zip"), e.getMessage());
        assertTrue(e.getMessage().matches(".*(truncated|not a complete).*"), e.getMessage());
        refused++;
      }
    }
    assertTrue(refused > 10);
  }
}
