package io.synod.client.internal.core;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the next node to try: the leader to which a co-located client is connected, or else each
 * known node in round-robin order. The known nodes are the configured ones, called seeds, and the
 * members of the latest configuration that a node has announced.
 */
final class EndpointSelector {
  /** A scout that has not heard its leader for this many lifetimes of a hint is replaced. */
  private static final int SCOUT_TIMEOUT_MULTIPLIER = 4;

  private final List<String> seeds;
  private final List<NodeLink> links;
  private final LeaderHintCache hints;
  private final long hintTtlNs;
  private final Set<String> excluded = new HashSet<>();
  private final int client;
  private boolean isScout;
  private long ballot;
  private int index;
  private int configuration = 1;

  /** All known nodes, in the order of the search. */
  private List<String> endpoints;

  /** The endpoints with which a new client would find the cluster. */
  private List<String> current;

  private List<String> members = List.of();

  /** The members that cannot admit this client, and are therefore tried only during a search. */
  private List<String> passive = List.of();

  /** The leader to which the client is relayed, or null. */
  private String unreachableLeader;

  /**
   * Starts with the first endpoint. Co-located clients start with different ones, because the first
   * node may be down.
   *
   * @param links a live view of the client's links.
   * @param hints null if the client searches alone.
   */
  EndpointSelector(
      final List<String> endpoints,
      final List<NodeLink> links,
      final LeaderHintCache hints,
      final long hintTtlNs) {
    this.endpoints = endpoints;
    seeds = endpoints;
    current = endpoints;
    this.links = links;
    this.hints = hints;
    this.hintTtlNs = hintTtlNs;
    client = hints == null ? 0 : hints.join();
    index = Math.floorMod(client, endpoints.size()) - 1;
  }

  /** Returns the endpoint to open a link to now, or null. */
  String next(final boolean isSearching, final long nowNs) {
    if (unreachableLeader != null && !isSearching && !isLinked(unreachableLeader)) {
      return unreachableLeader;
    }
    final String leader =
        hints == null || (isScout && !isSearching) ? null : hints.leaderSince(nowNs - hintTtlNs);
    if (leader != null) {
      return isLinked(leader) ? null : leader;
    }
    for (int i = 1; i <= endpoints.size(); i++) {
      final int next = (index + i) % endpoints.size();
      final String endpoint = endpoints.get(next);
      if (!isLinked(endpoint)
          && (isSearching || (!excluded.contains(endpoint) && !passive.contains(endpoint)))) {
        if (hints != null && !hints.tryOpen(nowNs)) {
          return null;
        }
        index = next;
        return endpoint;
      }
    }
    return null;
  }

  /**
   * Adopts the members of a newer configuration. The seeds stay, because the advertised addresses
   * may not be reachable from this host.
   *
   * @param isAlias true if the client has reached the announcing node under another name.
   * @return false if the configuration is not newer.
   */
  boolean onEndpoints(final Endpoints announced, final boolean isAlias) {
    if (announced.configuration() <= configuration) {
      return false;
    }
    configuration = announced.configuration();
    members = announced.members();
    passive = members.subList(announced.candidates(), members.size());
    final Stream<String> preferred =
        seeds.stream().filter(seed -> isAlias || members.contains(seed));
    final List<String> next = Stream.concat(preferred, members.stream()).distinct().toList();
    // AsyncClient compares the list in every duty cycle, which allocates unless it is the same one.
    current = next.equals(current) ? current : next;
    endpoints = Stream.concat(current.stream(), seeds.stream()).distinct().toList();
    index = -1;
    return true;
  }

  /** Returns the endpoints with which a new client would find the cluster. */
  List<String> current() {
    return current;
  }

  /** Returns true if more than one node is known. */
  boolean hasChoice() {
    return endpoints.size() > 1;
  }

  /** Makes an endpoint the last one that the search tries. */
  void continueAfter(final String endpoint) {
    index = endpoints.indexOf(endpoint);
  }

  /** Returns true if a node has announced a configuration after the first. */
  boolean hasMembers() {
    return !members.isEmpty();
  }

  /** Returns true if a link to an endpoint is worth keeping while a leader is connected. */
  boolean isStandby(final String endpoint) {
    return endpoint.equals(unreachableLeader)
        || (endpoints.contains(endpoint) && !passive.contains(endpoint));
  }

  /** Returns true if the latest announced configuration does not have an endpoint. */
  boolean isOutsider(final String endpoint) {
    return hasMembers() && !members.contains(endpoint);
  }

  /** A seed that is not a member and does not answer is probably gone, and becomes a fallback. */
  void onSilent(final String endpoint) {
    if (isOutsider(endpoint)) {
      exclude(endpoint);
    }
  }

  /** Sets the leader to which the client is relayed, or null if it is connected directly. */
  void unreachableLeader(final String endpoint) {
    unreachableLeader = endpoint;
  }

  void onLeaderHeard(final String endpoint, final long nowNs) {
    if (hints != null && unreachableLeader == null) {
      hints.onLeader(endpoint, nowNs);
      isScout = hints.tryScout(client, nowNs, SCOUT_TIMEOUT_MULTIPLIER * hintTtlNs);
    }
  }

  void onAdmitted(final String endpoint, final long leaderBallot, final long nowNs) {
    ballot = leaderBallot;
    onLeaderHeard(endpoint, nowNs);
    if (hints != null && unreachableLeader == null) {
      hints.onAdmitted(leaderBallot);
    }
  }

  /** Returns true if a newer leader than this client's has admitted a co-located client. */
  boolean isLeaderSuperseded() {
    return hints != null && hints.isSuperseded(ballot);
  }

  /** Returns true if this client keeps standby links on behalf of its co-located clients. */
  boolean isScout() {
    return isScout;
  }

  /** Returns true if a co-located client watches the leader on behalf of this one. */
  boolean reliesOnScout() {
    return hints != null && !isScout && unreachableLeader == null;
  }

  /** Skips a node for as long as the current leader responds. */
  void exclude(final String endpoint) {
    excluded.add(endpoint);
  }

  void onLeaderLost() {
    excluded.clear();
  }

  boolean isLinked(final String endpoint) {
    for (int i = 0; i < links.size(); i++) {
      if (links.get(i).leadsTo(endpoint)) {
        return true;
      }
    }
    return false;
  }
}
