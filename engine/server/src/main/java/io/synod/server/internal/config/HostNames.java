package io.synod.server.internal.config;

import io.synod.net.socket.HostLookup;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Looks up host names. A look-up may block for any time, so a duty cycle must never call it. */
@FunctionalInterface
public interface HostNames {
  /** The host's name service. */
  HostNames SYSTEM = HostLookup::currentAddresses;

  /**
   * Looks up a host.
   *
   * @param host a name, an IPv4 address, or an IPv6 address in brackets.
   * @return at least one address, the preferred one first.
   * @throws UnknownHostException if the host has no address now.
   */
  List<InetAddress> resolve(String host) throws UnknownHostException;

  /** Formats an address as the host part of an endpoint: numeric, and in brackets for IPv6. */
  static String format(final InetAddress address) {
    final String text = address.getHostAddress();
    return address instanceof Inet6Address ? "[" + text + "]" : text;
  }
}
