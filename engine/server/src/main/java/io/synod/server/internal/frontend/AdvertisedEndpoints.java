package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * The endpoints that a node gives to clients, in redirects and as lists. They are those of the
 * latest configuration that the node knows.
 */
final class AdvertisedEndpoints {
  /**
   * A list as the Endpoints message carries it.
   *
   * @param candidates the number of leading endpoints whose nodes may admit the client.
   */
  record Listing(String text, int candidates) {}

  private final Int2ObjectHashMap<String> byId = new Int2ObjectHashMap<>();
  private final FrontendSettings settings;
  private int number = 1;
  private Listing forSessions;
  private Listing forReaders;

  AdvertisedEndpoints(final FrontendSettings settings) {
    this.settings = settings;
    settings.members().forEach(each -> byId.put(each.id(), settings.endpointOf(each).toString()));
  }

  /** Adopts a configuration. Returns false if it is not newer than the current one. */
  boolean update(final Configuration latest) {
    if (latest.number() <= number) {
      return false;
    }
    number = latest.number();
    byId.clear();
    latest.peers().forEach(peer -> byId.put(peer.id(), settings.endpointOf(peer).toString()));
    final List<Member> members = latest.members();
    // Any member can name the leader, even if the client misses the change that promotes it.
    forSessions =
        list(
            members.stream().filter(Member::isProposer).toList(),
            members.stream().filter(member -> !member.isProposer()).toList());
    forReaders = list(members.stream().filter(Member::isLearner).toList(), List.of());
    return true;
  }

  /** Returns the number of the configuration. Clients are not sent the first one. */
  int number() {
    return number;
  }

  /** Returns the endpoint of a node, or null if it is not known. */
  String of(final int nodeId) {
    return byId.get(nodeId);
  }

  /** Returns the endpoint of this node, or an empty string if it is no longer known. */
  String own() {
    return byId.getOrDefault(settings.nodeId(), "");
  }

  Listing listing(final boolean isReadOnly) {
    return isReadOnly ? forReaders : forSessions;
  }

  private Listing list(final List<Member> candidates, final List<Member> others) {
    final List<String> endpoints =
        Stream.concat(candidates.stream(), others.stream()).map(member -> of(member.id())).toList();
    return new Listing(Endpoint.join(endpoints), candidates.size());
  }
}
