package io.synod.server.internal.node.host;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.CloseHelper;

/**
 * Consecutive loopback ports that are reserved for one {@link InProcessCluster}.
 *
 * <p>A node needs consecutive ports and gets the same ones after a restart, so it cannot bind port
 * 0. A listening socket on the last port of a range is the lock that keeps other clusters out,
 * including those of other JVMs.
 */
final class PortRange implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  /** The number of usable ports in a range. */
  static final int SIZE = 99;

  private static final int RANGES = 100;

  private final ServerSocket lock;

  private PortRange(final ServerSocket lock) {
    this.lock = lock;
  }

  static PortRange reserve(final int lowestPort, final int count) {
    return reserve(lowestPort, count, ThreadLocalRandom.current().nextInt(RANGES));
  }

  /** Reserves a range whose first {@code count} ports are free, searching from an index. */
  static PortRange reserve(final int lowestPort, final int count, final int start) {
    IOException lastFailure = null;
    for (int i = 0; i < RANGES; i++) {
      try {
        return open(lowestPort + (start + i) % RANGES * (SIZE + 1), count);
      } catch (final IOException e) {
        lastFailure = e;
      }
    }
    throw new IllegalStateException(
        "no range of free ports was found on " + HOST + " from port " + lowestPort, lastFailure);
  }

  private static PortRange open(final int first, final int count) throws IOException {
    final ServerSocket lock = listen(first + SIZE);
    try {
      for (int port = first; port < first + count; port++) {
        new DatagramSocket(port, address()).close();
        listen(port).close();
      }
      return new PortRange(lock);
    } catch (final IOException e) {
      lock.close();
      throw e;
    }
  }

  private static ServerSocket listen(final int port) throws IOException {
    return new ServerSocket(port, 1, address());
  }

  static InetAddress address() throws IOException {
    return InetAddress.getAllByName(HOST)[0];
  }

  int first() {
    return lock.getLocalPort() - SIZE;
  }

  @Override
  public void close() {
    CloseHelper.close(lock);
  }
}
