package io.synod.paxos;

/**
 * Transfers leadership to a chosen successor without waiting for an election timeout (Ongaro,
 * "Consensus: Bridging Theory and Practice", 3.10).
 *
 * <p>The leader stops taking new values. It waits until all its proposals are chosen and applied
 * locally, and the successor has stored all of them and applied nearly all. It then sends Resign,
 * and the successor campaigns at once. If this takes longer than an election timeout, the transfer
 * is aborted and the leader continues, unless only its own state machine is late. The successor
 * then sends the missing replies.
 */
final class LeadershipTransfer {
  private final ReplicaSettings settings;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Leader leader;
  private final Learner learner;
  private int successor = Replica.NO_LEADER;
  private long startedNs;

  LeadershipTransfer(
      final ReplicaSettings settings,
      final PeerSender peers,
      final ReplicaCounts counts,
      final Leader leader,
      final Learner learner) {
    this.settings = settings;
    this.peers = peers;
    this.counts = counts;
    this.leader = leader;
    this.learner = learner;
  }

  boolean isActive() {
    return successor != Replica.NO_LEADER;
  }

  void start(final int successor, final long nowNs) {
    this.successor = successor;
    startedNs = nowNs;
  }

  void stop() {
    successor = Replica.NO_LEADER;
  }

  /**
   * Advances the transfer.
   *
   * @return true if this node has resigned. It must never lead in this ballot again.
   */
  boolean doWork(final long nowNs) {
    if (!isActive()) {
      return false;
    }
    final boolean isLastAttempt = nowNs - startedNs > settings.electionTimeoutNs();
    if ((isLastAttempt || learner.appliedThrough() >= leader.chosenThrough()) && tryResign()) {
      return true;
    }
    if (isLastAttempt) {
      stop();
    }
    return false;
  }

  private boolean tryResign() {
    final int index = settings.configuration().indexOf(successor);
    if (leader.inFlightInstances() > 0
        || leader.heldThrough(index) < leader.tail()
        || !leader.isCaughtUp(index)) {
      return false;
    }
    if (!peers.resign(
        leader.ballot(), leader.firstInstanceOfBallot(), leader.chosenThrough(), successor)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return false;
    }
    counts.increment(ReplicaCounter.LEADERSHIP_TRANSFERS);
    return true;
  }
}
