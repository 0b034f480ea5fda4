package io.synod.server.internal.frontend;

import io.synod.api.Authenticator;
import io.synod.api.Authoriser;
import io.synod.api.Durability;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.paxos.internal.Member;
import java.util.List;
import java.util.function.Function;

/**
 * The part of a node's validated settings that concerns its clients.
 *
 * @param self this node as of its start.
 * @param members the members of the latest configuration at the start.
 * @param endpoints gives the endpoint at which clients reach a member.
 * @param keys the signing keys, or null if messages are not signed.
 * @param authoriser null if every client may do everything.
 * @param sessionWindow the maximum number of commands that one client may have in flight.
 */
public record FrontendSettings(
    long clusterId,
    Member self,
    List<Member> members,
    Function<Member, Endpoint> endpoints,
    Durability durability,
    MessageKeys keys,
    Authenticator authenticator,
    Authoriser authoriser,
    int mtu,
    int maxCommandLength,
    int maxReplyLength,
    int maxValueLength,
    int replyBufferLength,
    long replyCacheBytes,
    int sessionLimit,
    int sessionLimitPerPrincipal,
    int sessionWindow,
    long sessionTimeoutMs,
    long electionTimeoutMs) {
  public int nodeId() {
    return self.id();
  }

  public Endpoint endpointOf(final Member member) {
    return endpoints.apply(member);
  }
}
