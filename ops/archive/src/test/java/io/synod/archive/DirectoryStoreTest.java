package io.synod.archive;

import static io.synod.archive.Histories.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.archive.ArchiveException.Kind;
import io.synod.server.internal.storage.datadir.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryStoreTest {
  private static final byte[] BYTES = {1, 2, 3};

  @TempDir private Path root;

  /** The root gets the name of the new folder, and that folder the name of the object. */
  @ParameterizedTest
  @ValueSource(strings = {"", "new"})
  void shouldChangeNothingAfterAFailedFsyncOfAFolder(final String folder) {
    new DirectoryStore(root).put("old/object", BYTES);
    final ObjectStore store = failingOnce(folder, new IOException("Input/output error"));

    for (final Runnable change :
        List.<Runnable>of(
            () -> store.put("new/object", BYTES),
            () -> store.put("new/object", BYTES),
            () -> store.discard("old/object"))) {
      assertEquals(Kind.FATAL, assertFails("(Input/output error)", change).kind());
    }
    assertEquals(List.of("old/object"), store.page("old/", ""));
  }

  @Test
  void shouldTryAgainIfAFolderCouldNotBeOpened() {
    final ObjectStore store =
        failingOnce("new", new FileSystemException("new", null, "Too many open files"));

    assertEquals(
        Kind.UNAVAILABLE, assertFails("open files", () -> store.put("new/object", BYTES)).kind());
    store.put("new/object", BYTES);
    assertEquals(List.of("new/object"), store.page("new/", ""));
  }

  /** Like Linux, this disk reports a failure only once. */
  private ObjectStore failingOnce(final String folder, final IOException failure) {
    return new DirectoryStore(
        root,
        new Disk() {
          private boolean hasFailed;

          @Override
          public void sync(final Path file, final FileChannel channel) {}

          @Override
          public void sync(final Path path) throws IOException {
            if (!hasFailed && path.equals(root.resolve(folder))) {
              hasFailed = true;
              throw failure;
            }
          }
        });
  }
}
