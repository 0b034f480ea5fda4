package io.synod.net.protocol;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member of the cluster as a node announces it to clients.
 *
 * @param endpoint the advertised {@code host:port}.
 * @param role server, proposer, witness or observer. A later version may add roles.
 */
public record NodeAddress(int id, String endpoint, String role) {
  /** The maximum length of a list in characters. It holds 32 members with the longest names. */
  public static final int MAX_LIST_LENGTH = 16_384;

  private static final int MAX_LIST_SIZE = 32;
  private static final Pattern FORMAT = Pattern.compile("([1-9]\\d{0,4})=([^/]+)/([a-z]+)");

  /** Returns true if the node can become the leader. */
  public boolean mayLead() {
    return role.equals("server") || role.equals("proposer");
  }

  /** Returns true if the node has a state machine, which answers queries. */
  public boolean hasState() {
    return !role.equals("witness");
  }

  /** Returns the list in the format of the Cluster message. */
  public static String join(final List<NodeAddress> nodes) {
    return nodes.stream()
        .map(node -> node.id + "=" + node.endpoint + "/" + node.role)
        .collect(Collectors.joining(","));
  }

  /** Parses a list that came from the network. The result is empty if the list is not valid. */
  public static List<NodeAddress> split(final String text) {
    final String[] parts = text.split(",", -1);
    try {
      return parts.length > MAX_LIST_SIZE
          ? List.of()
          : Stream.of(parts).map(NodeAddress::parse).toList();
    } catch (final IllegalArgumentException e) {
      return List.of();
    }
  }

  private static NodeAddress parse(final String text) {
    final Matcher parts = FORMAT.matcher(text);
    if (!parts.matches() || Endpoint.parse(parts.group(2)).port() == 0) {
      throw new IllegalArgumentException(text);
    }
    return new NodeAddress(Integer.parseInt(parts.group(1)), parts.group(2), parts.group(3));
  }
}
