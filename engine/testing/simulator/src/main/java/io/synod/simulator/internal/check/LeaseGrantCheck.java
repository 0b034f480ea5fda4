package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the acceptor's side of a leader lease. After acknowledging a heartbeat, a node must not
 * promise another ballot or campaign for one lease duration by its own clock, unless that leader or
 * a later one has resigned.
 */
final class LeaseGrantCheck {
  /** A node's grant to the leader whose heartbeat it last acknowledged. */
  private record Grant(long incarnation, long ballot, long sequence, long sinceNs) {}

  private final SimulatedCluster cluster;
  private final Map<Integer, Grant> owed = new HashMap<>();

  /** The highest ballot for which each node has received a resignation. */
  private final Map<Integer, Long> resigned = new HashMap<>();

  LeaseGrantCheck(final SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Records an acknowledgement. A lease starts at its heartbeat, so only the first acknowledgement
   * of each heartbeat counts.
   */
  void onAnswered(final SimulatedNode node, final long ballot, final long sequence) {
    final Grant to = owed.get(node.id());
    final boolean isKnown =
        to != null
            && to.incarnation == node.incarnation()
            && to.ballot == ballot
            && to.sequence >= sequence;
    if (durationNs(ballot) > 0 && sequence > 0 && !isKnown) {
      owed.put(node.id(), new Grant(node.incarnation(), ballot, sequence, node.cycleStartNs()));
    }
  }

  /**
   * Records a resignation. A leader was elected in that ballot, so no lower ballot can hold a lease
   * either.
   */
  void onResigned(final int node, final long ballot) {
    resigned.merge(node, ballot, Math::max);
  }

  /**
   * Returns true if a node may promise a ballot or campaign in it. A ballot below the leader's is
   * allowed, because no value can be chosen in it. A grant survives a restart of the node, but not
   * its configuration.
   */
  boolean allows(final SimulatedNode node, final long ballot) {
    final Grant to = owed.get(node.id());
    return to == null
        || ballot <= to.ballot
        || Ballot.configuration(ballot) > Ballot.configuration(to.ballot)
        || to.ballot <= resigned.getOrDefault(node.id(), Ballot.NONE)
        || clockNs(node) - to.sinceNs >= durationNs(to.ballot);
  }

  /** Returns the ballot of the node's last grant, or {@link Ballot#NONE} if it has made none. */
  long owed(final SimulatedNode node) {
    final Grant to = owed.get(node.id());
    return to == null ? Ballot.NONE : to.ballot;
  }

  private long durationNs(final long ballot) {
    return cluster.history().ofBallot(ballot).agreed().lease().durationNs();
  }

  private long clockNs(final SimulatedNode node) {
    return node.clock().peekNs(cluster.nowNs());
  }
}
