package io.synod.bench.process;

import io.synod.cli.UserException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks ports and free space before a cluster starts, so that a problem gives one clear error. */
public final class Preflight {
  private static final long MIB = 1 << 20;
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private Preflight() {}

  /**
   * Checks that a range of ports of a local address is free for both UDP and TCP.
   *
   * @throws UserException if a port is in use.
   */
  @SuppressWarnings("AddressSelection") // The host is a numeric address.
  public static void checkPorts(final String host, final int first, final int count) {
    for (int port = first; port < first + count; port++) {
      final InetSocketAddress address = new InetSocketAddress(host, port);
      try (DatagramSocket udp = new DatagramSocket(null);
          ServerSocket tcp = new ServerSocket()) {
        udp.setReuseAddress(false);
        udp.bind(address);
        tcp.setReuseAddress(true);
        tcp.bind(address);
      } catch (final IOException e) {
        throw new UserException(
            "port "
                + port
                + " is taken: choose other ports with --port, or stop the process that uses it",
            e);
      }
    }
  }

  /**
   * Checks the free space in an existing directory, and in shared memory for Aeron's buffers.
   *
   * @param bytes the space needed in the directory.
   * @param sharedBytes the space needed in {@code /dev/shm}.
   * @throws UserException if either has too little.
   */
  static void checkSpace(final Path directory, final long bytes, final long sharedBytes) {
    checkStore(directory, bytes, "choose another directory with --data");
    if (Files.isDirectory(SHARED_MEMORY)) {
      checkStore(SHARED_MEMORY, sharedBytes, "enlarge it or free some space");
    }
  }

  private static void checkStore(final Path directory, final long bytes, final String remedy) {
    try {
      final FileStore store = Files.getFileStore(directory);
      if (store.getUsableSpace() < bytes) {
        throw new UserException(
            String.format(
                "%s has %,d MiB free and %,d MiB are needed: %s",
                directory, store.getUsableSpace() / MIB, bytes / MIB, remedy));
      }
    } catch (final IOException e) {
      throw new UserException(directory + " cannot be used: " + e.getMessage(), e);
    }
  }
}
