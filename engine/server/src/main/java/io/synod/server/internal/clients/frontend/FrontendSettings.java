package io.synod.server.internal.clients.frontend;

import io.synod.api.Authoriser;
import io.synod.api.Durability;
import io.synod.api.Throttle;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Member;
import java.util.List;
import java.util.function.Function;

/**
 * The part of a node's validated settings that concerns its clients.
 *
 * @param self this node as of its start.
 * @param members the members of the latest configuration at the start.
 * @param endpoints gives the endpoint at which clients reach a member.
 * @param authoriser null if every client may do everything.
 * @param throttle null if every request passes.
 * @param maxConnections is less than the session limit calls for if descriptors are scarce.
 * @param sessionWindow the maximum number of commands that one client may have in flight.
 * @param rateLimit the requests per second of all clients together, or 0 for no limit.
 * @param rateLimitPerPrincipal the requests per second of one principal, or 0 for no limit.
 */
public record FrontendSettings(
    Member self,
    List<Member> members,
    Function<Member, Endpoint> endpoints,
    Durability durability,
    Authoriser authoriser,
    Throttle throttle,
    int maxCommandLength,
    int replyBufferLength,
    long replyCacheBytes,
    int maxConnections,
    int sessionLimit,
    int sessionLimitPerPrincipal,
    int sessionWindow,
    long rateLimit,
    long rateLimitPerPrincipal,
    long sessionTimeoutMs,
    long electionTimeoutMs) {
  public int nodeId() {
    return self.id();
  }

  /** Returns the connections that one principal may have, if it has a limit on sessions. */
  int maxConnectionsPerPrincipal() {
    final long wanted = ConnectionLimits.maxConnections(sessionLimitPerPrincipal);
    final long share = wanted * maxConnections / ConnectionLimits.maxConnections(sessionLimit);
    return (int)
        Math.min(
            wanted, Math.max(share, maxConnections / ConnectionLimits.PRINCIPAL_SHARE_DIVISOR));
  }
}
