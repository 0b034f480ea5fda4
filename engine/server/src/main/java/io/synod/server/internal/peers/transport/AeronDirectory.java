package io.synod.server.internal.peers.transport;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.HostLimits;
import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Finds the directory of a node's embedded media driver. */
final class AeronDirectory {
  private static final long DRIVER_TIMEOUT_MS = 10_000;

  private AeronDirectory() {}

  /**
   * Locks the configured directory, or chooses a private one in shared memory. The directory is not
   * created yet.
   *
   * @param listener is warned if shared memory has too little free space.
   * @throws TransportException if the directory cannot be used.
   */
  static OwnedDirectory of(final TransportSettings settings, final ErrorLogger listener) {
    try {
      if (settings.aeronDirectory() != null) {
        return named(settings.aeronDirectory().toAbsolutePath().normalize());
      }
      final String name = Long.toHexString(settings.clusterId()) + "-" + settings.nodeId();
      return OwnedDirectory.unique(parent(PeerChannels.neededBytes(settings), listener), name);
    } catch (final UncheckedIOException ex) {
      throw new TransportException(
          "cannot create a directory for the media driver: " + ex.getMessage() + "; set aeron.dir",
          ex);
    }
  }

  private static OwnedDirectory named(final Path path) {
    final OwnedDirectory directory = OwnedDirectory.take(path);
    if (directory == null) {
      throw new TransportException(
          "another node uses the Aeron directory: aeron.dir="
              + path
              + "; give each node its own, or stop the other");
    }
    final String problem = problemOf(path);
    if (problem != null) {
      directory.release();
      throw new TransportException(
          problem + ": aeron.dir=" + path + "; set aeron.dir to another directory");
    }
    return directory;
  }

  private static Path parent(final long neededBytes, final ErrorLogger listener) {
    final Path memory = OwnedDirectory.memory();
    final Path temporary = HostLimits.parentWithSpace(neededBytes);
    final long freeBytes = memory.toFile().getUsableSpace();
    if (memory.equals(temporary)) {
      return memory;
    }
    listener.onWarning(
        String.format(
                Locale.ROOT,
                "%s has %d MiB free and the transport may need %d MiB: it uses %s, which is slower; ",
                memory,
                freeBytes >> 20,
                neededBytes >> 20,
                temporary)
            + "enlarge it, lower term.length, or set aeron.dir");
    return temporary;
  }

  /**
   * Returns why a directory must not be used, or null. A starting driver deletes its directory, so
   * it may contain only the files of a driver that is no longer running.
   */
  private static String problemOf(final Path path) {
    final String[] files = path.toFile().list();
    if (files == null || files.length == 0) {
      return Files.exists(path) && files == null ? "the path is not a directory" : null;
    }
    if (!Files.exists(path.resolve(CncFileDescriptor.CNC_FILE))) {
      return "the directory contains files that do not belong to a media driver";
    }
    try {
      return CommonContext.isDriverActive(path.toFile(), DRIVER_TIMEOUT_MS, text -> {})
          ? "another media driver uses the directory"
          : null;
    } catch (final AeronException ex) {
      return "the directory contains media driver files that cannot be read (" + ex + ")";
    }
  }
}
