package io.synod.server.internal.config;

import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One entry of the list of members, such as {@code 4=host:9000/witness}.
 *
 * @param endpoint the advertised host and the first port.
 */
public record ClusterMember(Member member, Endpoint endpoint) {
  /** A node uses its base port and the next one. */
  public static final int PORTS = 2;

  /**
   * Parses a comma-separated list, and adds a line to {@code problems} for each invalid entry.
   *
   * @return the valid entries in ascending order of id, which is the same on every node.
   */
  static List<ClusterMember> parse(final String text, final List<String> problems) {
    final List<ClusterMember> members = new ArrayList<>();
    final Set<Integer> ids = new HashSet<>();
    final Set<Endpoint> endpoints = new HashSet<>();
    for (final String part : text.split(",", -1)) {
      try {
        final ClusterMember member = parseOne(part.strip());
        if (!ids.add(member.member.id())) {
          problems.add(
              "members=… names id " + member.member.id() + " twice: give every node its own id");
        } else if (!endpoints.add(member.endpoint)) {
          problems.add(
              "members=… names " + member.endpoint + " twice: give every node its own endpoint");
        } else {
          members.add(member);
        }
      } catch (final IllegalArgumentException e) {
        problems.add(
            "members: '"
                + part.strip()
                + "' is not of the form id=host:port or id=host:port/role: "
                + e.getMessage());
      }
    }
    if (members.size() > Configuration.MAX_MEMBERS) {
      problems.add(
          "members=… names "
              + members.size()
              + " nodes: the maximum is "
              + Configuration.MAX_MEMBERS);
    }
    members.sort(Comparator.comparingInt(each -> each.member.id()));
    return List.copyOf(members);
  }

  /** Parses the address of a node, or throws {@link IllegalArgumentException}. */
  static Endpoint parseEndpoint(final String text) {
    final Endpoint endpoint = Endpoint.parse(text.strip());
    if (endpoint.port() == 0) {
      throw new IllegalArgumentException("a node needs a port");
    }
    return endpoint;
  }

  /** Parses a comma-separated list of addresses, which may be empty. */
  static List<Endpoint> parseEndpoints(final String text) {
    return text.isEmpty()
        ? List.of()
        : Arrays.stream(text.split(",", -1)).map(ClusterMember::parseEndpoint).toList();
  }

  /** Parses a comma-separated list of {@code id=host:port}, which may be empty. */
  static Map<Integer, Endpoint> parseOverrides(final String text) {
    final Map<Integer, Endpoint> overrides = new HashMap<>();
    for (final String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      final ClusterMember entry = parseOne(part.strip());
      if (overrides.put(entry.member.id(), entry.endpoint) != null) {
        throw new IllegalArgumentException("it names node " + entry.member.id() + " twice");
      }
    }
    return overrides;
  }

  private static ClusterMember parseOne(final String text) {
    final int equals = text.indexOf('=');
    if (equals < 1) {
      throw new IllegalArgumentException("the node id before = is missing");
    }
    final int id;
    try {
      id = Integer.parseInt(text.substring(0, equals).strip());
    } catch (final NumberFormatException e) {
      throw new IllegalArgumentException("the node id before = is not a number", e);
    }
    final int slash = text.indexOf('/', equals);
    final int end = slash < 0 ? text.length() : slash;
    final Endpoint endpoint = parseEndpoint(text.substring(equals + 1, end));
    final String roles = slash < 0 ? "server" : text.substring(slash + 1);
    return new ClusterMember(new Member(id, roles(roles)), endpoint);
  }

  private static Set<Role> roles(final String text) {
    return switch (text) {
      case "server" -> EnumSet.allOf(Role.class);
      case "witness" -> EnumSet.of(Role.ACCEPTOR);
      case "observer" -> EnumSet.of(Role.LEARNER);
      // The leader replies to clients, so a proposer must also apply the log.
      case "proposer" -> EnumSet.of(Role.PROPOSER, Role.LEARNER);
      default ->
          throw new IllegalArgumentException(
              "unknown role '" + text + "'; use server, witness, observer or proposer");
    };
  }
}
