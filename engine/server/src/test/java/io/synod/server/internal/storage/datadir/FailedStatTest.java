package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.server.internal.storage.snapshot.SnapshotDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that cannot be examined, such as a link to itself, must not count as missing. */
class FailedStatTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {SafetyStop.FILE_NAME, SafetyStop.RESERVE_FILE_NAME})
  void shouldNotOverlookASafetyStop(final String name) throws IOException {
    loop(name);
    assertThrows(JournalException.class, () -> SafetyStop.check(directory));
  }

  @Test
  void shouldNotTakeANodeForANewOne() throws IOException {
    loop(NodeManifest.FILE_NAME);
    assertThrows(JournalException.class, () -> StoredMembership.exists(directory));
  }

  @Test
  void shouldNotSkipTheLock() throws IOException {
    loop(DirectoryLock.FILE_NAME);
    assertThrows(IOException.class, () -> DirectoryLock.takeForReading(directory));
  }

  @Test
  void shouldNotTakeADirectoryForEmpty() throws IOException {
    final Path snapshots = loop("snapshots");
    assertThrows(IOException.class, () -> Directories.contents(snapshots));
    assertThrows(IOException.class, () -> SnapshotDisk.SYSTEM.list(snapshots));
  }

  @Test
  void shouldFindNothingBelowARegularFile() throws IOException {
    final Path file = Files.createFile(directory.resolve("file"));
    assertFalse(StoredMembership.exists(file.resolve("data")));
  }

  private Path loop(final String name) throws IOException {
    return Files.createSymbolicLink(directory.resolve(name), Path.of(name));
  }
}
