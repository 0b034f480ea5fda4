package io.synod.client.internal.core;

import io.synod.net.protocol.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The links of one client, and the choice of the next one to open. There is a link for each
 * configured endpoint, called a seed, and for each member that a node has announced. One more link
 * may lead to the leader through another node.
 */
final class NodeLinks {
  private final ClientConfig config;
  private final List<NodeLink> links = new ArrayList<>();
  private List<NodeAddress> members = List.of();
  private List<String> endpoints;
  private int configuration;
  private int index = -1;
  private int relayIndex;

  NodeLinks(final ClientConfig config) {
    this.config = config;
    endpoints = config.endpoints();
    endpoints.forEach(this::add);
  }

  int size() {
    return links.size();
  }

  NodeLink get(final int position) {
    return links.get(position);
  }

  /** Returns the endpoints with which a new client would find the cluster. */
  List<String> endpoints() {
    return endpoints;
  }

  /**
   * Adopts the members of a newer configuration. The seeds stay, because the advertised addresses
   * may not be reachable from this host.
   *
   * @return true if {@link #endpoints} has changed.
   */
  boolean onMembers(final NodeLink sender, final int number, final List<NodeAddress> announced) {
    if (number <= configuration) {
      return false;
    }
    configuration = number;
    members = announced.stream().filter(node -> !config.readOnly() || node.hasState()).toList();
    members.forEach(node -> add(node.endpoint()));
    links.stream().filter(link -> !link.isOpen()).forEach(this::identify);
    final boolean isAlias =
        announced.stream()
            .anyMatch(
                node -> node.id() == sender.nodeId && !node.endpoint().equals(sender.endpoint));
    final List<String> next =
        Stream.concat(
                config.endpoints().stream().filter(seed -> isAlias || memberAt(seed) != null),
                members.stream().map(NodeAddress::endpoint))
            .distinct()
            .toList();
    if (number == 1 || next.equals(endpoints)) {
      return false;
    }
    endpoints = next;
    return true;
  }

  /** Returns another authenticated link to the same node, or null. */
  NodeLink twinOf(final NodeLink link) {
    for (int i = 0; i < links.size(); i++) {
      final NodeLink other = links.get(i);
      if (other != link && other.isAuthenticated() && other.nodeId == link.nodeId) {
        return other;
      }
    }
    return null;
  }

  /** Returns true if a link's endpoint is not the advertised address of any member. */
  boolean isAlias(final NodeLink link) {
    return memberAt(link.endpoint) == null;
  }

  /** Returns true if the link leads to a member that can become the leader. */
  boolean isStandby(final NodeLink link) {
    final NodeAddress member = member(link.nodeId);
    return !config.readOnly() && (member == null ? link.nodeId == 0 : member.mayLead());
  }

  /** Returns the next link to open, in round-robin order, or null. */
  NodeLink next(final boolean isSearching, final long nowNs) {
    for (int i = links.size() - 1; i >= 0; i--) {
      final NodeLink link = links.get(i);
      if (!link.isOpen() && !link.isRelay && isAlias(link) && !isSeed(link)) {
        links.remove(i);
      }
    }
    for (int i = 1; i <= links.size(); i++) {
      final NodeLink link = links.get((index + i) % links.size());
      if (!link.isRelay && (isSearching || isStandby(link)) && isWorthOpening(link, nowNs)) {

        return link;
      }
    }
    return null;
  }

  /** Continues the round robin after a link. */
  void onOpening(final NodeLink link) {
    index = links.indexOf(link);
  }

  /** Returns the link to open to reach a leader that a node has named, or null. */
  NodeLink toLeader(final NodeLink namer, final long nowNs) {
    boolean isUnreachable = true;
    for (int i = 0; i < links.size(); i++) {
      final NodeLink link = links.get(i);
      if (link.nodeId == namer.leaderId && !link.isRelay && (link.isOpen() || !isAlias(link))) {
        if (isWorthOpening(link, nowNs)) {
          return link;
        }
        if (!link.isUnreachable(nowNs)) {
          isUnreachable = false;
        }
      }
    }
    return isUnreachable && config.relay() ? relay(namer.leaderId, nowNs) : null;
  }

  /** The nodes that name the leader take turns, because one of them may not reach it either. */
  private NodeLink relay(final int leaderId, final long nowNs) {
    for (int i = 0; i < links.size(); i++) {
      final NodeLink last = links.get(i);
      if (last.isRelay
          && (last.isOpen()
              || (last.nodeId == leaderId
                  && last.hasFailed()
                  && last.ageNs(nowNs) < config.leaderTimeoutNs()))) {
        return null;
      }
    }
    links.removeIf(link -> link.isRelay);
    final List<NodeLink> namers = links.stream().filter(link -> link.leaderId == leaderId).toList();
    final String endpoint = namers.get(Math.floorMod(relayIndex++, namers.size())).endpoint;
    final NodeLink relay = new NodeLink(config, endpoint, true);
    relay.nodeId = leaderId;
    links.add(relay);
    return relay;
  }

  private boolean isWorthOpening(final NodeLink link, final long nowNs) {
    if (!link.mayOpen(nowNs)) {
      return false;
    }
    identify(link);
    final NodeLink twin = twinOf(link);
    return twin == null || link.isBetterThan(twin);
  }

  private void identify(final NodeLink link) {
    final NodeAddress member = memberAt(link.endpoint);
    if (member != null && !link.isRelay) {
      link.nodeId = member.id();
    }
  }

  private boolean isSeed(final NodeLink link) {
    return config.endpoints().contains(link.endpoint);
  }

  private void add(final String endpoint) {
    if (links.stream().noneMatch(link -> !link.isRelay && link.endpoint.equals(endpoint))) {
      links.add(new NodeLink(config, endpoint, false));
    }
  }

  private NodeAddress member(final int id) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).id() == id) {
        return members.get(i);
      }
    }
    return null;
  }

  private NodeAddress memberAt(final String endpoint) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).endpoint().equals(endpoint)) {
        return members.get(i);
      }
    }
    return null;
  }
}
