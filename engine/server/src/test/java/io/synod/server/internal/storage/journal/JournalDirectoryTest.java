package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.CLUSTER;
import static io.synod.server.internal.storage.journal.Held.NODE;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.settings;
import static io.synod.server.internal.storage.journal.Held.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.MountId;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Tag("essential")
class JournalDirectoryTest {
  @TempDir Path temp;
  private Path directory;

  @BeforeEach
  void setUp() {
    directory = temp.resolve("a").resolve("data");
  }

  @Test
  void shouldRefuseAnEmptyDirectoryWithoutBootstrap() throws IOException {
    assertRefused(settings(directory), directory + " is empty", "bootstrap=true");
    Files.createDirectories(directory);
    assertRefused(settings(directory), directory + " is empty", "bootstrap=true");
  }

  @Test
  void shouldRefuseToBootstrapOverExistingData() {
    write();
    assertRefused(settings(directory).withBootstrap(true), "bootstrap=true", "already holds data");
  }

  @Test
  void shouldRefuseADirectoryOfSomethingElse() throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("thesis.txt"), "chapter one");
    assertRefused(settings(directory), "no manifest file");
    assertRefused(settings(directory).withBootstrap(true), "no manifest file");
  }

  @Test
  void shouldRefuseIfTheManifestIsMissing() throws IOException {
    write();
    Files.delete(directory.resolve(NodeManifest.FILE_NAME));
    assertRefused(settings(directory), "no manifest file");
    assertRefused(settings(directory).withBootstrap(true), "no manifest file");
  }

  @Test
  void shouldRefuseTheDirectoryOfAnotherNodeOrCluster() {
    write();
    assertRefused(
        new TestSettings(directory, CLUSTER, NODE + 1), "belongs to clusterId=77 nodeId=3");
    assertRefused(
        new TestSettings(directory, CLUSTER + 1, NODE), "belongs to clusterId=77 nodeId=3");
  }

  @Test
  void shouldRefuseADirectoryOfANewerVersion() throws IOException {
    write();
    final Path file = directory.resolve(NodeManifest.FILE_NAME);
    final String text = Files.readString(file).replace("synodFormat=3", "synodFormat=4");
    final String checked = text.substring(0, text.indexOf("crc32c="));
    final java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
    crc.update(checked.getBytes(StandardCharsets.ISO_8859_1));
    Files.writeString(file, checked + String.format("crc32c=%08x%n", crc.getValue()));
    assertRefused(settings(directory), "newer version", "format=4 supported=3");
  }

  @Test
  void shouldRefuseAManifestThatIsCorruptAtAnyOffset() throws IOException {
    write();
    final Path file = directory.resolve(NodeManifest.FILE_NAME);
    final byte[] whole = Files.readAllBytes(file);
    for (int i = 0; i < whole.length; i++) {
      final byte[] flipped = whole.clone();
      flipped[i] ^= 1;
      Files.write(file, flipped);
      assertRefused(settings(directory), "manifest of a data directory is corrupt");
      Files.write(file, Arrays.copyOf(whole, i));
      assertRefused(settings(directory), "manifest of a data directory is corrupt");
    }
  }

  @Test
  void shouldRefuseASecondOpenInTheSameProcess() throws Exception {
    try (Journal journal = bootstrap(directory)) {
      final String message =
          assertThrows(JournalException.class, () -> new Journal(settings(directory).build()))
              .getMessage();
      assertTrue(message.contains(directory + " is in use"), message);
      vote(journal, 1, BALLOT, "still works");
      // Closing any descriptor of a file releases the process's lock, so a refused open could lose
      // it.
      assertSecondProcessRefused();
    }
    reopen(directory, new Held()).close();
  }

  @Test
  void shouldRefuseASecondProcess() throws Exception {
    try (Journal journal = bootstrap(directory)) {
      assertSecondProcessRefused();
      vote(journal, 1, BALLOT, "still works");
    }
  }

  private void assertSecondProcessRefused() throws Exception {
    final Process second = JournalChild.start(directory, 1, 10);
    final String output =
        new String(second.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(1, second.waitFor(), output);
    assertTrue(output.contains(directory + " is in use"), output);
  }

  @Test
  void shouldReportLostVotesAfterAHostCrashUntilRecovered() {
    write();
    crashHost(Durability.REPLICATED);
    try (Journal journal = reopen(directory, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
      assertEquals("1.3:one", read(journal, 1));
    }
    try (Journal journal = reopen(directory, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
      journal.votesRecovered();
      assertFalse(journal.mayHaveLostVotes());
    }
    try (Journal journal = reopen(directory, new Held())) {
      assertFalse(journal.mayHaveLostVotes());
    }
  }

  @Test
  void shouldVoteAgainAfterAnUnsafeRecovery() {
    write();
    crashHost(Durability.REPLICATED);
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      assertTrue(lost.mayHaveLostVotes());
      assertEquals(CLUSTER, lost.clusterId());
      assertEquals(NODE, lost.nodeId());
      assertEquals(1, lost.tail());
      assertEquals(0, lost.heldThrough());
    }
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      assertTrue(lost.mayHaveLostVotes());
      lost.accept();
    }
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      assertFalse(lost.mayHaveLostVotes());
    }
    try (Journal journal = reopen(directory, new Held())) {
      assertFalse(journal.mayHaveLostVotes());
      assertEquals("1.3:one", read(journal, 1));
    }
  }

  @Test
  void shouldOpenAfterACrashOfTheHostWhenVotesWereSynced() {
    write();
    crashHost(Durability.DURABLE);
    try (Journal journal = reopen(directory, new Held())) {
      assertFalse(journal.mayHaveLostVotes());
    }
  }

  @Test
  void shouldReportLostVotesIfTheHostCrashedWhileSwitchingToDurable() {
    write();
    new NodeManifest(
            CLUSTER,
            NODE,
            NodeManifest.read(directory).membership(),
            NodeManifest.read(directory).salt(),
            1,
            Host.system(Disk.SYSTEM).bootId(),
            Durability.REPLICATED,
            false,
            1,
            false,
            0,
            0,
            0,
            "")
        .write(Disk.SYSTEM, directory);
    final TestSettings durable = settings(directory).withDurability(Durability.DURABLE);
    new Journal(durable.build()).close();

    final NodeManifest left = NodeManifest.read(directory);
    new NodeManifest(
            CLUSTER,
            NODE,
            NodeManifest.read(directory).membership(),
            NodeManifest.read(directory).salt(),
            left.incarnation(),
            "another boot",
            left.durability(),
            left.mayHaveLostVotes(),
            left.segment(),
            left.isCleanShutdown(),
            0,
            0,
            0,
            "")
        .write(Disk.SYSTEM, directory);
    try (Journal journal = Held.opened(durable, new Held())) {
      assertTrue(journal.mayHaveLostVotes());
    }
    assertEquals(Durability.DURABLE, NodeManifest.read(directory).durability());
  }

  @Test
  void shouldTakeANewIncarnationAtEveryStart() {
    write();
    long last = 1;
    for (int i = 2; i < 6; i++) {
      try (Journal journal = reopen(directory, new Held())) {
        assertTrue(journal.incarnation() > last);
        assertFalse(journal.hasForgotten(last));
        last = journal.incarnation();
      }
    }
  }

  @Test
  void shouldKnowThatItHasForgottenARunAfterARollback() {
    write();
    final NodeManifest image = NodeManifest.read(directory);
    final long forgotten;
    try (Journal journal = start(100)) {
      forgotten = journal.incarnation();
    }
    image.write(Disk.SYSTEM, directory);

    for (final long random : new long[] {50, 1000, 0}) {
      try (Journal journal = start(random)) {
        assertTrue(journal.hasForgotten(forgotten));
        assertFalse(journal.hasForgotten(image.incarnation()));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldTakeARemountAfterAnUncleanStopForAHostCrash(final Durability level) {
    write();
    final NodeManifest killed = NodeManifest.read(directory).opened("boot", "mount", level, 1);
    for (final String mount : new String[] {"mount", "another", MountId.UNKNOWN}) {
      killed.write(Disk.SYSTEM, directory);
      try (JournalDirectory opened =
          JournalDirectory.open(settings(directory).build(), host(mount, 0))) {
        final boolean isLost = !mount.equals("mount");
        assertEquals(
            isLost && level == Durability.REPLICATED, opened.manifest().mayHaveLostVotes());
        assertEquals(isLost && level == Durability.DURABLE, opened.mayEndInPieces());
        assertTrue(opened.mayHoldUnsyncedMemory());
      }
    }
  }

  private Journal start(final long random) {
    return new Journal(settings(directory).build(), RecoveryProgress.NONE, host("mount", random));
  }

  private static Host host(final String mount, final long random) {
    return new Host(
        Disk.SYSTEM, ThreadWorker::new, FreeSpaceProbe.SYSTEM, "boot", path -> mount, () -> random);
  }

  @Test
  void shouldRefuseAManifestThatIsOlderThanTheSegments() throws IOException {
    write();
    final byte[] old = Files.readAllBytes(directory.resolve(NodeManifest.FILE_NAME));
    reopen(directory, new Held()).close();
    Files.write(directory.resolve(NodeManifest.FILE_NAME), old);
    assertRefused(settings(directory), "restored from an older copy");
  }

  @Test
  void shouldRefuseACopyUntilItsLockFileIsDeleted() throws IOException {
    write();
    final Path copy = temp.resolve("copy");
    JournalFiles.copy(directory, copy);
    Files.copy(directory.resolve("lock"), copy.resolve("lock"));
    directory = copy;
    assertRefused(settings(copy), "is a copy of another", "by deleting " + copy.resolve("lock"));

    Files.delete(copy.resolve("lock"));
    reopen(copy, new Held()).close();
    Files.move(copy, temp.resolve("renamed"));
    reopen(temp.resolve("renamed"), new Held()).close();
  }

  @Test
  void shouldRefuseWhenTheNewestSegmentIsGone() throws IOException {
    write();
    try (Stream<Path> files = Files.walk(directory.resolve("segments"))) {
      for (final Path file : files.filter(f -> f.toString().endsWith(".cq4")).toList()) {
        Files.delete(file);
      }
    }
    assertRefused(settings(directory), "newest segments are missing");
  }

  @Test
  void shouldKeepTheDirectoryToItsOwner() throws IOException {
    write();
    assertEquals(
        "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
  }

  private void write() {
    try (Journal journal = bootstrap(directory)) {
      vote(journal, 1, BALLOT, "one");
    }
  }

  @Test
  void shouldAssumeARebootIfTheBootIdIsUnknown() throws IOException {
    write();
    crashHost(Durability.REPLICATED);
    JournalFiles.setBootId(directory, Host.UNKNOWN_BOOT_ID);
    final Host host =
        new Host(Disk.SYSTEM, ThreadWorker::new, FreeSpaceProbe.SYSTEM, Host.UNKNOWN_BOOT_ID);

    try (JournalDirectory opened = JournalDirectory.open(settings(directory).build(), host)) {
      assertTrue(opened.manifest().mayHaveLostVotes());
      assertTrue(opened.mayHoldUnsyncedMemory());
    }
    assertEquals(Host.UNKNOWN_BOOT_ID, Host.readBootId(directory.resolve("hidden")));
    assertEquals(
        Host.UNKNOWN_BOOT_ID, Host.readBootId(Files.createFile(directory.resolve("masked"))));
  }

  @Test
  void shouldAcceptAFreshVolume() throws IOException {
    for (final String name : new String[] {"lost+found", ".snapshot", "aquota.user"}) {
      Files.createDirectories(directory.resolve(name));
    }
    write();
    reopen(directory, new Held()).close();
  }

  @Test
  void shouldNotTakeADirectoryForACopyIfTheSystemHidesBirthTimes() {
    write();
    final Disk sandboxed =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) {}

          @Override
          public void sync(final Path path) {}

          @Override
          public String origin(final Path file) throws IOException {
            return Files.getAttribute(file, "unix:ino").toString();
          }
        };
    Held.opened(settings(directory), new Held(), sandboxed).close();
  }

  private void crashHost(final Durability durability) {
    new NodeManifest(
            CLUSTER,
            NODE,
            NodeManifest.read(directory).membership(),
            NodeManifest.read(directory).salt(),
            1,
            "another boot",
            durability,
            false,
            1,
            false,
            0,
            0,
            0,
            "")
        .write(Disk.SYSTEM, directory);
  }

  private void assertRefused(final TestSettings settings, final String... because) {
    final Map<String, String> before = content();
    final String message =
        assertThrows(JournalException.class, () -> Held.opened(settings, new Held())).getMessage();
    for (final String part : because) {
      assertTrue(message.contains(part), message);
    }
    assertEquals(before, content());
  }

  private Map<String, String> content() {
    final Map<String, String> content = new TreeMap<>();
    try (Stream<Path> files = Files.walk(temp)) {
      for (final Path file : files.toList()) {
        content.put(
            file.toString(),
            Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) + "" : "");
      }
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
    return content;
  }
}
