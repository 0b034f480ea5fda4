package io.synod.verification.disk;

import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Manages scratch directories for simulated disks, in shared memory if the host has it. Each is
 * deleted when its run ends, or otherwise when the process exits.
 */
final class Scratch {
  private static OwnedDirectory root;

  private Scratch() {}

  static synchronized Path create() throws IOException {
    if (root == null) {
      root = OwnedDirectory.temporary(OwnedDirectory.memory(), "simulation");
      Runtime.getRuntime().addShutdownHook(new Thread(root::close, "simulation-scratch"));
    }
    return Files.createTempDirectory(root.path(), "run-");
  }

  /** Deletes a run's directory if its last disk is gone. */
  static void release(final Path directory) {
    try {
      Files.delete(directory);

    } catch (final DirectoryNotEmptyException ex) {
      // The other disks of the run are still there.
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }
}
