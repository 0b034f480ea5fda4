package io.synod.client.internal.feed;

import io.synod.net.protocol.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes from which events can be read: those of the latest known configuration, and the
 * configured ones, called seeds. The seeds stay, because the advertised addresses may not be
 * reachable from this host. One thread uses an instance.
 */
public final class FeedNodes {
  private static final int MAX_MEMBERS = 64;

  /** One endpoint. */
  static final class Node {
    final String endpoint;

    /** The id of the member that advertises the endpoint, or 0. */
    int id;

    /** True if the member was last reached through another node. */
    boolean isForwarded;

    /** True if the last request did not return this cluster's feed. */
    boolean hasFailed;

    /** The number of connections that have timed out since the node was last reached. */
    int timeouts;

    Node(final String endpoint) {
      this.endpoint = endpoint;
    }
  }

  private final List<String> seeds;
  private final FeedAccess access;
  private Map<String, Integer> members = Map.of();
  private List<Node> nodes = List.of();
  private int configuration;

  /** The seed that was last reached. It forwards to the members that this host cannot reach. */
  private String gateway;

  /**
   * Creates the list.
   *
   * @param seeds the nodes as {@code host:port}. A subscriber learns the others from them. A node
   *     has no seeds, and calls {@link #update} instead.
   */
  public FeedNodes(final List<String> seeds, final FeedAccess access) {
    this.seeds = seeds;
    this.access = access;
    rebuild();
  }

  /** Formats the ids of members by endpoint for the message that announces them. */
  public static String format(final Map<String, Integer> members) {
    return members.entrySet().stream()
        .map(member -> member.getValue() + "=" + member.getKey())
        .collect(Collectors.joining(","));
  }

  /** Adopts the ids by endpoint of a configuration if it is newer than the last one. */
  public void update(final int number, final Map<String, Integer> latest) {
    if (number > configuration) {
      configuration = number;
      members = latest;
      rebuild();
    }
  }

  /** Returns the endpoints with which a new subscriber would find the feed. */
  public List<String> endpoints() {
    return configuration <= 1
        ? seeds
        : nodes.stream()
            .filter(node -> node.id != 0 || !node.hasFailed)
            .map(node -> node.endpoint)
            .toList();
  }

  public int size() {
    return nodes.size();
  }

  /** Returns true if the last request to every node has failed. */
  public boolean haveAllFailed() {
    return after(null, node -> !node.hasFailed) == null;
  }

  List<Node> all() {
    return nodes;
  }

  FeedAccess access() {
    return access;
  }

  /** Returns true for a seed that may have left the cluster. */
  boolean isInDoubt(final Node node) {
    return configuration > 1 && node.id == 0;
  }

  /** Returns an endpoint that may forward a connection to a node, or null. */
  String gatewayTo(final Node node) {
    return node.id == 0 || node.endpoint.equals(gateway) ? null : gateway;
  }

  void onReached(final Node node, final boolean isForwarded) {
    node.isForwarded = isForwarded;
    node.timeouts = 0;
    if (!isForwarded && seeds.contains(node.endpoint)) {
      gateway = node.endpoint;
    }
  }

  /** Handles a list from the network, and ignores it if it is not valid. */
  void onAnnounced(final int number, final String list) {
    final String[] entries = list.split(",", MAX_MEMBERS);
    final Map<String, Integer> latest = new LinkedHashMap<>();
    try {
      for (final String entry : entries) {
        final int equals = Math.max(0, entry.indexOf('='));
        final int id = Integer.parseInt(entry.substring(0, equals));
        final Endpoint endpoint = Endpoint.parse(entry.substring(equals + 1));
        if (id < 1 || id > 0xFFFF || endpoint.port() == 0) {
          return;
        }
        latest.put(endpoint.toString(), id);
      }
    } catch (final IllegalArgumentException e) {
      return;
    }
    if (!seeds.isEmpty()) {
      update(number, latest);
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

  private void rebuild() {
    nodes =
        Stream.concat(seeds.stream(), members.keySet().stream())
            .distinct()
            .map(this::nodeOf)
            .toList();
    nodes.forEach(node -> node.id = members.getOrDefault(node.endpoint, 0));
  }

  private Node nodeOf(final String endpoint) {
    final Node known = after(null, node -> node.endpoint.equals(endpoint));
    return known == null ? new Node(endpoint) : known;
  }
}
