package io.synod.server.internal.node.startup;

import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Member;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.peers.transport.PeerTransport;
import io.synod.server.internal.replica.membership.MembershipWatch;
import java.util.function.BooleanSupplier;

/**
 * Answers for a running node. With TLS, a certificate that names no current member gets neither
 * keys nor the configuration. Its holder learns only whether it has been removed.
 */
public final class MemberService implements ControlServer.Handler {
  private final NodeConfig config;
  private final Founding founding;
  private final MembershipWatch membership;
  private final PeerTransport peers;
  private final BooleanSupplier isReady;

  public MemberService(
      final NodeConfig config,
      final Founding founding,
      final MembershipWatch membership,
      final PeerTransport peers,
      final BooleanSupplier isReady) {
    this.config = config;
    this.founding = founding;
    this.membership = membership;
    this.peers = peers;
    this.isReady = isReady;
  }

  /**
   * Returns true if a certificate names a member's recorded address, or the one that overrides it.
   */
  public static boolean names(
      final Identity identity, final Member member, final NodeConfig config) {
    return identity.role() == Identity.Role.MEMBER
        && (identity.name().equalsIgnoreCase(member.address())
            || identity.name().equalsIgnoreCase(config.located(member).address()));
  }

  /** Returns true if a certificate is a member's, but names no node that the view lists. */
  public static boolean isUnlisted(
      final Identity identity, final MembershipWatch.View view, final NodeConfig config) {
    return identity.role() == Identity.Role.MEMBER
        && view.listed().stream().noneMatch(member -> names(identity, member, config));
  }

  @Override
  public ControlMessage answer(final ControlMessage request, final Identity caller) {
    if (request instanceof Link link) {
      return peers.answer(link, caller);
    }
    return request instanceof Describe describe
        ? describe(describe, caller)
        : new Refusal("it already runs as node " + config.nodeId());
  }

  @Override
  public void keep(final int peerId, final SocketStream stream) {
    peers.keep(peerId, stream);
  }

  /** Omits a configuration that a peer has only claimed, because a joining node would store it. */
  private ControlMessage describe(final Describe request, final Identity caller) {
    final MembershipWatch.View view = membership.view();
    final boolean isMember = caller == null || caller.role() == Identity.Role.MEMBER;
    if (isMember && request.callerId() != 0 && !request.address().isEmpty()) {
      membership.onAsked(
          caller == null ? request.address() : caller.name(),
          Member.server(request.callerId()).withAddress(request.address()),
          request.number());
    }
    if (caller != null && isUnlisted(caller, view, config)) {
      return new Unlisted(config.fingerprint(), view.hasReleased(request.callerId()));
    }
    return describe(view);
  }

  /** Describes the cluster. Any thread may call this. */
  public Description describe() {
    return describe(membership.view());
  }

  private Description describe(final MembershipWatch.View view) {
    return new Description(
        config.clusterId(),
        config.applicationName(),
        founding.origin(),
        view.confirmed(),
        view.isConfirmedSettled(),
        isReady.getAsBoolean());
  }
}
