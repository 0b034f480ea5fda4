package io.synod.net.socket;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Replaces the name service of clients and feed subscribers until it is closed. */
public final class TestDns implements AutoCloseable {
  /** Look-ups of names with this ending block until the name service is closed. */
  public static final String SLOW = "slow.test";

  private final HostLookup.Resolver system = HostLookup.resolver;
  private final Map<String, List<String>> addresses = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private TestDns() {}

  public static TestDns install() {
    final TestDns dns = new TestDns();
    HostLookup.resolver = dns::resolve;
    HostLookup.LAST_KNOWN.clear();
    return dns;
  }

  public void put(final String name, final String... all) {
    addresses.put(name, List.of(all));
  }

  public void remove(final String name) {
    addresses.remove(name);
  }

  @Override
  public void close() {
    HostLookup.resolver = system;
    closed.complete(null);
  }

  private List<InetAddress> resolve(final String name) throws UnknownHostException {
    if (name.endsWith(SLOW)) {
      closed.join();
    }
    if (!addresses.containsKey(name)) {
      throw new UnknownHostException(name);
    }
    return addresses.get(name).stream()
        .map(each -> new InetSocketAddress(each, 0).getAddress())
        .toList();
  }
}
