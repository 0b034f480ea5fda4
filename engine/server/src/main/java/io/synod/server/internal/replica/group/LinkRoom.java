package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.clients.frontend.ProposalRoom;
import io.synod.server.internal.peers.wire.PeerNetwork;

/**
 * Keeps the queues of the leader's links short. Heartbeats and the confirmations of reads follow
 * the Accepts in their stream, and a slow link would need seconds for a whole window of them.
 * Commands therefore wait in their clients' sockets until the links to a phase-2 quorum have room.
 */
final class LinkRoom implements ProposalRoom {
  /** A link may queue this fraction of the window, which is 128 KiB in production. */
  private static final int WINDOW_DIVISOR = 128;

  private static final int TURNS_PER_QUEUE = 8;

  private final int nodeId;
  private final int maxUnsentBytes;
  private final ReplicaStatus replica;
  private final PeerNetwork peers;
  private int[] voters = {};
  private int needed;

  LinkRoom(final ReplicaSettings settings, final ReplicaStatus replica, final PeerNetwork peers) {
    nodeId = settings.nodeId();
    maxUnsentBytes = settings.windowBytes() / WINDOW_DIVISOR;
    this.replica = replica;
    this.peers = peers;
  }

  /** Watches the links to the voters of the effective configuration from now on. */
  void onReconfigured() {
    final Configuration effective = replica.configuration();
    voters =
        effective.members().stream()
            .filter(member -> member.isAcceptor() && member.id() != nodeId)
            .mapToInt(Member::id)
            .toArray();
    needed = effective.quorums().phase2() - (effective.quorums().acceptors() - voters.length);
  }

  @Override
  public boolean hasRoom() {
    int missing = needed;
    for (int i = 0; i < voters.length && missing > 0; i++) {
      missing -= peers.unsentBytes(voters[i]) <= maxUnsentBytes ? 1 : 0;
    }
    return missing <= 0 || !replica.isLeader();
  }

  @Override
  public int turnBytes() {
    return Math.max(1, maxUnsentBytes / TURNS_PER_QUEUE);
  }
}
