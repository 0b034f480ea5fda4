package io.synod.net.socket;

import io.synod.net.protocol.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names without blocking the caller. Each name is looked up on its own short-lived
 * thread, so a slow name does not delay another.
 */
public final class HostLookup {
  private static final int MAX_REMEMBERED = 1024;
  private static final int MAX_IN_FLIGHT = 64;

  /** A spelling of a name recurs after 2^5 - 1 seconds, when the JVM has forgotten it. */
  private static final int SPELLING_BITS = 5;

  /** Shared by all clients of the process, so that a name has at most one thread. */
  private static final Map<String, CompletableFuture<List<InetAddress>>> IN_FLIGHT =
      new ConcurrentHashMap<>();

  /** The last addresses of each name, which bridge an outage of the name service. */
  static final Map<String, List<InetAddress>> LAST_KNOWN = new ConcurrentHashMap<>();

  /** Tests replace the system's name service. */
  static volatile Resolver resolver = HostLookup::currentAddresses;

  @FunctionalInterface
  interface Resolver {
    List<InetAddress> resolve(String host) throws UnknownHostException;
  }

  private HostLookup() {}

  /**
   * Returns the addresses of a name, at most about a second old. This call blocks.
   *
   * <p>By default the JVM caches an answer for 30 s, which is longer than a session's timeout, and
   * a library must not change that setting. The cache tells upper from lower case, but name
   * services do not (RFC 4343). The name is therefore spelt differently in each second.
   */
  public static List<InetAddress> currentAddresses(final String host) throws UnknownHostException {
    try {
      final long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
      return List.of(InetAddress.getAllByName(spelling(host, second)));
    } catch (final UnknownHostException e) {
      // Some readers of a hosts file do compare the case.
      return List.of(InetAddress.getAllByName(host));
    }
  }

  /**
   * Changes the case of some of the first five letters. The given spelling is left out, because
   * other look-ups put it into the cache. A name with fewer letters has fewer spellings, including
   * the given one, and keeps each for longer.
   */
  static String spelling(final String host, final long second) {
    final char[] name = host.toCharArray();
    final int changes = 1 + Math.floorMod(second, (1 << SPELLING_BITS) - 1);
    int bit = SPELLING_BITS;
    for (int i = 0; i < name.length && bit > 0; i++) {
      final char lower = (char) (name[i] | ('a' - 'A'));
      if (lower >= 'a' && lower <= 'z') {
        bit--;
        name[i] = (char) (name[i] ^ (changes >>> bit & 1) * ('a' - 'A'));
      }
    }
    return new String(name);
  }

  /**
   * Returns the URI of a resource on the HTTP server at an endpoint. {@link URI} rejects some valid
   * host names, such as those with an underscore. Such a name is replaced by its address, which
   * blocks.
   *
   * @param path starts with a slash and may have a query.
   * @throws UnknownHostException if the name must be looked up and has no address.
   */
  public static URI httpUri(final Endpoint endpoint, final String path)
      throws UnknownHostException {
    final URI uri = URI.create("http://" + endpoint + path);
    if (uri.getHost() != null) {
      return uri;
    }
    final InetAddress address = resolver.resolve(endpoint.host()).get(0);
    return URI.create("http://" + numeric(address, endpoint.port()) + path);
  }

  /** Converts an address to an endpoint. The scope of an IPv6 address is dropped. */
  private static Endpoint numeric(final InetAddress address, final int port) {
    final String host = address.getHostAddress().replaceFirst("%.*", "");
    return new Endpoint(host.indexOf(':') < 0 ? host : "[" + host + "]", port);
  }

  /**
   * Starts a look-up, whose result is empty if the name has no address. Returns null if too many
   * are running.
   */
  static CompletableFuture<List<InetAddress>> start(final Endpoint endpoint) {
    final String host = endpoint.host();
    if (endpoint.isNumeric()) {
      final InetAddress address = new InetSocketAddress(host, 0).getAddress();
      return CompletableFuture.completedFuture(address == null ? List.of() : List.of(address));
    }
    if (IN_FLIGHT.size() >= MAX_IN_FLIGHT) {
      return IN_FLIGHT.get(host);
    }
    final CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
    final CompletableFuture<List<InetAddress>> running = IN_FLIGHT.putIfAbsent(host, result);
    if (running != null) {
      return running;
    }
    final Thread thread = new Thread(() -> resolve(host, result), "synod-lookup-" + host);
    thread.setDaemon(true);
    thread.start();
    return result;
  }

  private static void resolve(
      final String host, final CompletableFuture<List<InetAddress>> result) {
    try {
      final List<InetAddress> addresses = resolver.resolve(host);
      if (LAST_KNOWN.size() >= MAX_REMEMBERED) {
        LAST_KNOWN.clear();
      }
      LAST_KNOWN.put(host, addresses);
      result.complete(addresses);
    } catch (final UnknownHostException ignored) {
      // Reported as an empty list below.
    } finally {
      IN_FLIGHT.remove(host);
      result.complete(List.of());
    }
  }
}
