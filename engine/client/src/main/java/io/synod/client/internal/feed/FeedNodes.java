package io.synod.client.internal.feed;

import io.synod.client.internal.net.HostLookup;
import io.synod.client.internal.protocol.Endpoint;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The HTTP servers from which stored events can be fetched: those of the latest known
 * configuration, and the configured ones, called seeds. The seeds stay, because the advertised
 * addresses may not be reachable from this host. One thread uses an instance.
 */
public final class FeedNodes {
  /** One server. */
  static final class Node {
    final String endpoint;
    final HostLookup lookup;

    /** True if the last request did not return this cluster's feed. */
    boolean hasFailed;

    Node(final String endpoint) {
      this.endpoint = endpoint;
      lookup = new HostLookup(Endpoint.parse(endpoint));
    }
  }

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  private final List<String> seeds;
  private List<String> members = List.of();
  private List<Node> nodes = List.of();
  private int configuration;
  private HttpClient client;

  /**
   * Creates the list.
   *
   * @param seeds the servers as {@code host:port}. A subscriber learns the others from their
   *     responses. A node has no seeds, and calls {@link #update} instead.
   */
  public FeedNodes(final List<String> seeds) {
    this.seeds = seeds;
    rebuild();
  }

  /** Adopts the servers of a configuration if it is newer than the last one. */
  public void update(final int number, final List<String> endpoints) {
    if (number > configuration) {
      configuration = number;
      members = endpoints;
      rebuild();
    }
  }

  /** Returns the servers with which a new subscriber would find the feed. */
  public List<String> endpoints() {
    return nodes.stream()
        .filter(node -> members.isEmpty() || members.contains(node.endpoint) || !node.hasFailed)
        .map(node -> node.endpoint)
        .toList();
  }

  /** Returns the number of servers. */
  public int size() {
    return nodes.size();
  }

  List<Node> all() {
    return nodes;
  }

  /** Handles the list in a response, which has not been validated. */
  void onAnnounced(final long number, final String endpoints) {
    if (!seeds.isEmpty() && number > configuration && number <= Integer.MAX_VALUE) {
      final List<String> valid = Endpoint.split(endpoints);
      if (!valid.isEmpty()) {
        update((int) number, valid);
      }
    }
  }

  /** Returns the first node after the given one that matches, in round-robin order, or null. */
  Node after(final Node previous, final Predicate<Node> matches) {
    final int index = previous == null ? -1 : nodes.indexOf(previous);
    for (int i = 1; i <= nodes.size(); i++) {
      final Node node = nodes.get((index + i) % nodes.size());
      if (matches.test(node)) {
        return node;
      }
    }
    return null;
  }

  HttpClient client() {
    if (client == null) {
      client = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).build();
    }
    return client;
  }

  private void rebuild() {
    nodes = Stream.concat(seeds.stream(), members.stream()).distinct().map(this::nodeOf).toList();
  }

  private Node nodeOf(final String endpoint) {
    final Node known = after(null, node -> node.endpoint.equals(endpoint));
    return known == null ? new Node(endpoint) : known;
  }
}
