package io.synod.cli;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Checks ports before a local cluster starts, so that a conflict gives one clear error. */
public final class FreePorts {
  private FreePorts() {}

  /**
   * Checks that a range of ports of a local address is free for both UDP and TCP.
   *
   * @throws UserException if a port is in use.
   */
  @SuppressWarnings("AddressSelection") // The host is a numeric address.
  public static void check(final String host, final int first, final int count) {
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
}
