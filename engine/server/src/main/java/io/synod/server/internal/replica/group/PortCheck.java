package io.synod.server.internal.replica.group;

import io.synod.paxos.Member;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.clients.frontend.ClientTransport;
import io.synod.server.internal.peers.wire.PeerEncoder;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Notices that a node has lost TCP although its datagrams get through. The node itself sees only
 * silence, as if it had no clients. But its clients ask other members to forward them, and a member
 * that fails to do so tells the node by datagram.
 *
 * <p>The fault may also be that member's. A node therefore believes it only as the leader, and only
 * until it hears a client on another host.
 */
final class PortCheck {
  private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A report counts for this many intervals, because the next ones may be lost. */
  private static final int REPORT_INTERVALS = 4;

  private final ReplicaStatus replica;
  private final ClientTransport clients;
  private final ClientFrontend frontend;
  private final PeerEncoder encoder;
  private long checkedNs;
  private int intervalsLeft;

  PortCheck(
      final ReplicaStatus replica,
      final ClientTransport clients,
      final ClientFrontend frontend,
      final PeerEncoder encoder) {
    this.replica = replica;
    this.clients = clients;
    this.frontend = frontend;
    this.encoder = encoder;
  }

  /** Handles a member's report that it cannot reach this node's port. */
  void onReport() {
    if (replica.isLeader() || isUnreachable()) {
      intervalsLeft = REPORT_INTERVALS;
    }
  }

  /** Returns true if clients try to reach this node, and none does. */
  boolean isUnreachable() {
    return intervalsLeft > 0;
  }

  void doSlowWork(final long nowNs) {
    intervalsLeft = frontend.hearsNoClient() ? intervalsLeft : 0;
    if (Math.abs(nowNs - checkedNs) < REPORT_INTERVAL_NS) {
      return;
    }
    checkedNs = nowNs;
    intervalsLeft = Math.max(0, intervalsLeft - 1);
    final List<Member> members = replica.configuration().members();
    for (int i = 0; i < members.size(); i++) {
      if (clients.cannotForwardTo(members.get(i).id())) {
        encoder.portUnreachable(members.get(i).id());
      }
    }
  }
}
