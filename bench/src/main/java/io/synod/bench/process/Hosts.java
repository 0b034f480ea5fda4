package io.synod.bench.process;

import io.synod.net.protocol.Endpoint;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;

/**
 * The addresses of the three nodes and of the client of a cluster. They are numeric, because a name
 * may resolve to a loopback address on the host that it names. IPv6 addresses are in brackets.
 */
public record Hosts(List<String> nodes, String client) {
  private static final String LOCAL = "127.0.0.1";

  /** All processes run on this host. */
  public static final Hosts LOOPBACK = new Hosts(List.of(LOCAL, LOCAL, LOCAL), LOCAL);

  /**
   * Validates the addresses, which become part of channel URIs and settings files.
   *
   * @throws IllegalArgumentException if there are not three nodes, or an address is not numeric.
   */
  public Hosts {
    nodes = List.copyOf(nodes);
    if (nodes.size() != 3) {
      throw new IllegalArgumentException("expected the addresses of three nodes: nodes=" + nodes);
    }
    nodes.forEach(Hosts::checkNumeric);
    checkNumeric(client);
  }

  /** Returns an address in the form that this record holds, without an IPv6 zone. */
  public static String format(final InetAddress address) {
    final String text = address.getHostAddress();
    return address instanceof Inet6Address ? "[" + text.split("%", 2)[0] + "]" : text;
  }

  public boolean isLoopback() {
    return equals(LOOPBACK);
  }

  /** Returns the address of a node. The index starts at 0. */
  public String node(final int index) {
    return nodes.get(index);
  }

  private static void checkNumeric(final String host) {
    if (!new Endpoint(host, 0).isNumeric()) {
      throw new IllegalArgumentException("expected an IP address: host=" + host);
    }
  }
}
