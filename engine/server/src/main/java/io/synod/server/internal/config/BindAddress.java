package io.synod.server.internal.config;

import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The local address on which a node listens. The setting {@code bind.address} gives it; by default
 * it is derived from the node's advertised address in {@code members}.
 *
 * @param endpoint the numeric host and the base port.
 * @param reason why the wildcard address was chosen by default; empty otherwise.
 */
public record BindAddress(Endpoint endpoint, String reason) {
  /** How long a starting node waits for a name that it can do without. */
  private static final long LOOK_UP_TIMEOUT_MS = 2_000;

  /** How long a starting node waits for a name that it needs. */
  private static final long REQUIRED_NAME_TIMEOUT_MS = 30_000;

  private static final long RETRY_INTERVAL_MS = 250;

  /** Debian and Ubuntu map the host's own name to this address in /etc/hosts. */
  private static final String DEBIAN_HOST_ADDRESS = "127.0.1.1";

  /** Returns the requirement that a value of the setting violates, or null if it is valid. */
  static String problemOf(final String setting) {
    try {
      return setting.isEmpty() || parse(setting, 1).port() > 0 ? null : "must not have port 0";
    } catch (final IllegalArgumentException e) {
      return "must be empty, a host or host:port: " + e.getMessage();
    }
  }

  /**
   * Chooses the address. Blocks for a bounded time while names are looked up.
   *
   * @param setting the value of {@code bind.address}.
   * @param self this node's advertised address.
   * @param peers the advertised addresses of the other members.
   * @throws IllegalStateException if the node cannot start without a name that does not resolve.
   */
  public static BindAddress choose(
      final String setting,
      final Endpoint self,
      final List<Endpoint> peers,
      final HostNames names) {
    if (!setting.isEmpty()) {
      final Endpoint wanted = parse(setting, self.port());
      return at(require(wanted, "bind.address=" + setting, names).get(0), wanted.port());
    }
    final List<InetAddress> own = lookUp(List.of(self), names);
    if (own.isEmpty()) {
      return withoutOwnName(self, peers, names);
    }
    final List<InetAddress> local = own.stream().filter(BindAddress::isLocal).toList();
    final List<InetAddress> external = withoutLoopback(local);
    if (local.isEmpty()) {
      return wildcard(self, hasIpv6(own), "is not an address of this host (NAT is assumed)");
    }
    if (external.size() > 1) {
      return wildcard(self, hasIpv6(own), "has several addresses");
    }
    if (external.size() == 1) {
      return at(external.get(0), self.port());
    }
    return onLoopback(self, local.get(0), peers, names);
  }

  /** A name that resolves to loopback here usually has another address for remote peers. */
  private static BindAddress onLoopback(
      final Endpoint self,
      final InetAddress loopback,
      final List<Endpoint> peers,
      final HostNames names) {
    if (self.isNumeric() || self.host().equalsIgnoreCase("localhost")) {
      return at(loopback, self.port());
    }
    final List<InetAddress> others = lookUp(peers, names);
    final boolean hasRemotePeers =
        others.isEmpty()
            ? loopback.getHostAddress().equals(DEBIAN_HOST_ADDRESS)
            : !withoutLoopback(others).isEmpty();
    return hasRemotePeers
        ? wildcard(self, true, "resolves to the loopback address " + loopback.getHostAddress())
        : at(loopback, self.port());
  }

  /** The wildcard address is used unless it would take the ports of a member on this host. */
  private static BindAddress withoutOwnName(
      final Endpoint self, final List<Endpoint> peers, final HostNames names) {
    final List<Endpoint> overlapping =
        peers.stream().filter(peer -> Math.abs(peer.port() - self.port()) <= 1).toList();
    if (lookUp(overlapping, names).stream().noneMatch(BindAddress::isLocal)) {
      return wildcard(self, true, "does not resolve yet");
    }
    final String purpose = "this node in members; another member uses the same ports on this host";
    return at(require(self, purpose, names).get(0), self.port());
  }

  private static List<InetAddress> require(
      final Endpoint endpoint, final String purpose, final HostNames names) {
    final long startNs = System.nanoTime();
    while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) < REQUIRED_NAME_TIMEOUT_MS) {
      final List<InetAddress> found = lookUp(List.of(endpoint), names);
      if (!found.isEmpty()) {
        return found;
      }
      if (endpoint.isNumeric()) {
        break;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_INTERVAL_MS));
    }
    throw new IllegalStateException(
        String.format(
            Locale.ROOT,
            "unknown host %s (%s): correct the name, or set bind.address to a numeric address",
            endpoint.host(),
            purpose));
  }

  /** Looks up all hosts in parallel. Unknown and slow names contribute no address. */
  private static List<InetAddress> lookUp(final List<Endpoint> endpoints, final HostNames names) {
    final List<CompletableFuture<List<InetAddress>>> answers = new ArrayList<>();
    for (final Endpoint endpoint : endpoints) {
      if (endpoint.isNumeric()) {
        answers.add(CompletableFuture.completedFuture(resolve(endpoint, names)));
      } else {
        answers.add(
            CompletableFuture.supplyAsync(() -> resolve(endpoint, names), BindAddress::startThread)
                .completeOnTimeout(List.of(), LOOK_UP_TIMEOUT_MS, TimeUnit.MILLISECONDS));
      }
    }
    return answers.stream().flatMap(answer -> answer.join().stream()).toList();
  }

  private static List<InetAddress> resolve(final Endpoint endpoint, final HostNames names) {
    try {
      return names.resolve(endpoint.host());
    } catch (final UnknownHostException e) {
      return List.of();
    }
  }

  private static void startThread(final Runnable lookUp) {
    new ThreadWorker("synod-look-up").start(lookUp);
  }

  private static Endpoint parse(final String setting, final int defaultPort) {
    return setting.endsWith("]") || !setting.contains(":")
        ? new Endpoint(setting, defaultPort)
        : Endpoint.parse(setting);
  }

  private static BindAddress at(final InetAddress address, final int port) {
    return new BindAddress(new Endpoint(HostNames.format(address), port), "");
  }

  /** The IPv6 wildcard address receives IPv4 as well. */
  private static BindAddress wildcard(
      final Endpoint self, final boolean mayNeedIpv6, final String reason) {
    final boolean isIpv6 = mayNeedIpv6 && canBind(new InetSocketAddress("::", 0));
    return new BindAddress(
        new Endpoint(isIpv6 ? "[::]" : "0.0.0.0", self.port()), self.host() + " " + reason);
  }

  private static List<InetAddress> withoutLoopback(final List<InetAddress> addresses) {
    return addresses.stream().filter(address -> !address.isLoopbackAddress()).distinct().toList();
  }

  private static boolean hasIpv6(final List<InetAddress> addresses) {
    return addresses.stream().anyMatch(Inet6Address.class::isInstance);
  }

  private static boolean isLocal(final InetAddress address) {
    return canBind(new InetSocketAddress(address, 0));
  }

  private static boolean canBind(final InetSocketAddress address) {
    try (DatagramSocket socket = new DatagramSocket(address)) {
      return socket.isBound();
    } catch (final IOException e) {
      return false;
    }
  }
}
