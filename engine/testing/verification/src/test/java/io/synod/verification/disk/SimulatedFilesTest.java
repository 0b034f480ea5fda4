package io.synod.verification.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.verification.disk.SimulatedFiles.Loss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the simulated disk loses unsynced data and nothing else. */
class SimulatedFilesTest {
  private static final String FILE = "segment.cq4";

  @TempDir Path temp;
  private SimulatedFiles files;

  @BeforeEach
  void setUp() {
    files = new SimulatedFiles(temp.resolve("first"));
  }

  @Test
  void shouldLoseBytesAndNamesThatWereNotSyncedWhenTheHostDies() throws IOException {
    write(FILE, "synced");
    sync(FILE);
    syncNames();
    write(FILE, "synced, and more");
    write("nameless", "synced");
    sync("nameless");

    final SimulatedFiles left = files.afterHost(temp.resolve("second"), Loss.ALL, 1);

    assertEquals("synced", read(left, FILE));
    assertFalse(Files.exists(left.root().resolve("nameless")));
  }

  @Test
  void shouldGoBackToTheOldFileWhenARenameWasNotSynced() throws IOException {
    write("manifest", "old");
    sync("manifest");
    syncNames();
    write("manifest.new", "new");
    sync("manifest.new");
    Files.move(
        path("manifest.new"),
        path("manifest"),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);

    assertEquals("old", read(files.afterHost(temp.resolve("lost"), Loss.ALL, 1), "manifest"));
    assertEquals("new", read(files.afterHost(temp.resolve("kept"), Loss.NONE, 1), "manifest"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"segment-0000000004-1-after-50", "19700101-000004.cq4.spare"})
  void shouldNeverTruncateASegmentThatWasFirstSeenUnderAnotherName(final String former)
      throws IOException {
    write(former, "synced");
    sync(former);
    Files.move(path(former), path(FILE));
    syncNames();
    write(FILE, "synced, and more");

    assertEquals(
        "synced, and more", read(files.afterHost(temp.resolve("second"), Loss.NONE, 1), FILE));
  }

  @Test
  void shouldNeitherLoseNorSyncDataInAProcessCrash() throws IOException {
    write(FILE, "synced");
    sync(FILE);
    syncNames();
    write(FILE, "synced, and more");

    final SimulatedFiles left = files.afterProcess(temp.resolve("second"));

    assertEquals("synced, and more", read(left, FILE));
    assertEquals("synced", read(left.afterHost(temp.resolve("third"), Loss.ALL, 1), FILE));
  }

  @Test
  void shouldKeepANameWhenAnOlderSyncOfItsDirectoryEndsLater() throws IOException {
    final long older = files.beginSync();
    final Map<String, Object> before = files.names(files.root());
    write(FILE, "synced");
    sync(FILE);
    syncNames();
    files.syncNames(files.root(), before, older);

    assertEquals("synced", read(files.afterHost(temp.resolve("left"), Loss.ALL, 1), FILE));
  }

  @Test
  void shouldKeepBytesWhenAnOlderSyncOfTheFileEndsLater() throws IOException {
    write(FILE, "older");
    syncNames();
    final FileImage image = files.image(path(FILE));
    final long begin = files.beginSync();
    final byte[] before = image.content();
    write(FILE, "newer");
    sync(FILE);
    image.sync(before, begin);

    assertEquals("newer", read(files.afterHost(temp.resolve("left"), Loss.ALL, 1), FILE));
  }

  @Test
  void shouldNotFindWhatWasDeleted() throws IOException {
    write(FILE, "synced");
    sync(FILE);
    write("other", "synced");
    Files.delete(path(FILE));

    assertEquals(Map.of(Path.of("other"), files.image(path("other"))), files.named());
  }

  @Test
  void shouldPersistLostPagesIfTheWholeFileIsRewritten() throws IOException {
    write("manifest.new", "new");
    final FileImage image = files.image(path("manifest.new"));
    image.failSync(image.content(), files.beginSync(), page -> true);
    write("manifest.new", "new");
    sync("manifest.new");
    syncNames();

    assertEquals("new", read(files.afterHost(temp.resolve("left"), Loss.ALL, 1), "manifest.new"));
  }

  @Test
  void shouldNotWriteAgainWhatAFailedSyncHasLost() throws IOException {
    write(FILE, "x".repeat(FileImage.PAGE_LENGTH));
    syncNames();
    final FileImage image = files.image(path(FILE));
    image.failSync(image.content(), files.beginSync(), page -> true);
    write(FILE, "x".repeat(FileImage.PAGE_LENGTH) + "y");
    sync(FILE);

    final String left = read(files.afterHost(temp.resolve("second"), Loss.ALL, 1), FILE);

    assertTrue(left.startsWith("\0"), "the first page was treated as clean");
    assertTrue(left.endsWith("y"));
  }

  private Path path(final String name) {
    return files.root().resolve(name);
  }

  private void write(final String name, final String text) throws IOException {
    Files.writeString(path(name), text);
  }

  private void sync(final String name) throws IOException {
    final FileImage image = files.image(path(name));
    image.sync(image.content(), files.beginSync());
  }

  private void syncNames() throws IOException {
    files.syncNames(files.root(), files.names(files.root()), files.beginSync());
  }

  private static String read(final SimulatedFiles from, final String name) throws IOException {
    return Files.readString(from.root().resolve(name));
  }
}
