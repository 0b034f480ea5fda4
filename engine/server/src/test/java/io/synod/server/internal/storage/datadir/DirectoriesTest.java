package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoriesTest {
  @TempDir private Path temp;

  @Test
  void shouldSucceedIfAnotherNodeCreatesTheParentConcurrently() throws IOException {
    final Path shared = temp.resolve("cluster").resolve("data");
    final Path own = shared.resolve("node-1");
    // The parent is missing at the check, but exists by the time that it is created.
    Directories.create(onSyncOf(temp, () -> Files.createDirectory(shared)), own);
    assertTrue(Files.isDirectory(own));
  }

  @Test
  void shouldSyncTheEntryOfADirectoryThatADeadProcessHasLeft() throws IOException {
    final Path left = Files.createDirectory(temp.resolve("left"));
    final AtomicInteger syncs = new AtomicInteger();

    Directories.create(onSyncOf(temp, syncs::incrementAndGet), left);
    Directories.create(onSyncOf(temp, syncs::incrementAndGet), left.resolve("data"));

    assertEquals(2, syncs.get());
  }

  @Test
  void shouldRefuseWhenAFileOfThatNameAppearsMeanwhile() {
    final Path shared = temp.resolve("cluster").resolve("data");
    assertThrows(
        FileAlreadyExistsException.class,
        () ->
            Directories.create(
                onSyncOf(temp, () -> Files.createFile(shared)), shared.resolve("node-1")));
  }

  @Test
  void shouldPublishIntoAnExistingDirectoryWithoutExposingTheFiles() throws IOException {
    Files.createDirectory(temp.resolve("lost+found"));
    final Path staging = Files.createDirectory(Directories.staging(temp));
    Files.createFile(staging.resolve("state"));
    Files.createFile(staging.resolve("manifest"));

    Directories.publish(staging, temp, "manifest");

    assertEquals(List.of("manifest", "state"), Directories.contents(temp));
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(temp.resolve("state"))));
  }

  private interface Act {
    void run() throws IOException;
  }

  private static Disk onSyncOf(final Path directory, final Act act) {
    return new Disk() {
      @Override
      public void sync(final Path file, final FileChannel channel) {
        // This test syncs only directories.
      }

      @Override
      public void sync(final Path path) throws IOException {
        if (path.equals(directory)) {
          act.run();
        }
      }
    };
  }
}
