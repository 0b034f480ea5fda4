package io.synod.paxos;

import static io.synod.paxos.Replica.NO_LEADER;

/**
 * A live, read-only view of a {@link Replica}: its leader, its configurations, its log and, on the
 * leader, its followers. Only the replica's thread may use it.
 */
public final class ReplicaStatus {
  private final ReplicaState state;
  private final Log log;
  private final Learner learner;
  private final ConfigurationGossip gossip;
  private final int nodeId;

  ReplicaStatus(final ReplicaState state) {
    this.state = state;
    log = state.log;
    learner = state.learner;
    gossip = state.gossip;
    nodeId = state.settings.nodeId();
  }

  /**
   * Returns true if this node is the leader, from {@link ReplicaListener#onLeading} until {@link
   * ReplicaListener#onFollowing}.
   */
  public boolean isLeader() {
    return state.transitions.isLeading();
  }

  /** Returns the id of the leader as far as this node knows, or {@link Replica#NO_LEADER}. */
  public int leaderId() {
    if (isLeader()) {
      return nodeId;
    }
    return state.follower.ballot() != Ballot.NONE && state.election.hearsLeader(state.nowNs)
        ? Ballot.nodeId(state.follower.ballot())
        : NO_LEADER;
  }

  /** Returns the highest ballot that this node has promised or follows. */
  public long ballot() {
    return Math.max(log.promised(), state.follower.ballot());
  }

  /**
   * Returns true from the start of phase 1 until this node has finished leader recovery or given
   * up.
   */
  public boolean isRecoveringLeader() {
    return state.transitions.isRecoveringLeader();
  }

  /**
   * Returns true from {@link Replica#transferLeadership} until this node resigns or aborts the
   * transfer.
   */
  public boolean isTransferringLeadership() {
    return state.transitions.isTransferringLeadership();
  }

  /** Returns true if this node may lead, and can exchange messages with enough acceptors. */
  public boolean canWinElection() {
    return state.own.isProposer() && !learner.isBarred() && learner.reachesQuorum();
  }

  /** Returns true if this node cannot campaign again before the next configuration. */
  public boolean isOutOfRounds() {
    return state.election.isOutOfRounds();
  }

  /**
   * Returns the nanoseconds since this node last heard a leader or, if it has heard none, since it
   * started or entered its configuration. The result is 0 on the leader.
   */
  public long leaderSilenceNs() {
    return isLeader() ? 0 : state.election.silenceNs(state.nowNs);
  }

  /**
   * Returns true if this acceptor refuses to help elect another leader because a lease may be in
   * force. Always false if leases are disabled.
   */
  public boolean isLeaseGranted() {
    return state.leaseGrant.isGranted();
  }

  /**
   * Returns true if a read of the current state is linearizable because this node holds a leader
   * lease. If not, the read must wait for a round.
   *
   * @param nowNs the monotonic time, which must be read after the request arrived.
   */
  public boolean isReadByLease(final long nowNs) {
    return isLeader()
        && appliedThrough() >= state.leader.readIndex()
        && state.leader.holdsLease(nowNs);
  }

  /** Returns the effective configuration, which is the newest one that this node has sealed. */
  public Configuration configuration() {
    return state.configuration();
  }

  /**
   * Returns the newest configuration that this node believes to be chosen. Its peers are this
   * node's. If it rests on a peer's claim, an earlier one may replace it.
   */
  public Configuration latestConfiguration() {
    return gossip.latest();
  }

  /** Returns the newest configuration that this node's own log or data directory records. */
  public Configuration confirmedConfiguration() {
    return gossip.confirmed();
  }

  /**
   * Returns true if this node's own log or data directory confirms the latest configuration, or if
   * peers have claimed one again after the node has failed to find a leader without it.
   */
  public boolean isLatestCredible() {
    return gossip.isCredible();
  }

  /**
   * Returns true if the latest configuration has chosen a value. From then on the cluster no longer
   * needs the nodes that it has removed.
   */
  public boolean isSettled() {
    return log.chosenThrough() > gossip.latest().instance();
  }

  /**
   * Returns true if the effective configuration lets this node vote or lead, but only with another
   * data directory. The node then only learns, because it lacks the member's promises and votes.
   */
  public boolean hasForeignDisk() {
    final int index = state.configuration().indexOf(nodeId);
    final Member member = index < 0 ? state.own : state.configuration().members().get(index);
    return (member.isAcceptor() || member.isProposer()) && !log.isDiskOf(member);
  }

  /** Returns true if this node has a state machine, whether or not it is a member. */
  public boolean applies() {
    return state.settings.applies();
  }

  /**
   * Returns true from {@link ChosenPrefix#pauseApplying} until {@link ChosenPrefix#resumeApplying}.
   */
  public boolean isApplyingPaused() {
    return learner.isPaused();
  }

  /**
   * Returns the last instance delivered to the state machine, which is never above {@link
   * #chosenThrough}.
   */
  public long appliedThrough() {
    return learner.appliedThrough();
  }

  /**
   * Returns the end of the chosen prefix on this node, or 0 if it is empty. This corresponds to
   * Raft's commit index.
   */
  public long chosenThrough() {
    return log.chosenThrough();
  }

  /** Returns the highest instance that this node knows to be chosen, whether or not it holds it. */
  public long knownChosen() {
    return learner.knownChosen();
  }

  /**
   * Returns the instance through which this node holds the log without a gap, as chosen values
   * followed by the proposals of the leader that it follows.
   */
  public long storedThrough() {
    return state.follower.storedThrough();
  }

  /** Returns true if this node has appended a record that is not durable yet. */
  public boolean isSyncing() {
    return log.durablePosition() < log.lastPosition();
  }

  /**
   * Returns the last instance that has a record or is chosen on this node, or 0 if there is none.
   */
  public long tail() {
    return log.lastInstance();
  }

  /**
   * Returns the first instance whose record is corrupt and not yet repaired, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  public long firstFaulty() {
    return log.firstFaulty();
  }

  /**
   * Returns true if this acceptor may have lost votes and has not recovered them yet. Until it has,
   * it neither promises nor campaigns. See {@link VoteRecovery}.
   */
  public boolean isRecoveringVotes() {
    return state.voteRecovery.isActive();
  }

  /**
   * Returns true if the store can append votes. If it cannot, this node neither promises nor
   * campaigns.
   */
  public boolean hasCapacity() {
    return log.hasCapacity();
  }

  /**
   * Returns the instance after which the leader proposes its next value. Unlike {@link #tail}, this
   * is also right for a leader that is not an acceptor, and so lacks the votes of earlier ballots.
   */
  public long proposedThrough() {
    return state.leader.tail();
  }

  /**
   * Returns the first instance that this node's election did not find to be chosen, or {@link
   * Long#MAX_VALUE} if it has not been elected.
   */
  public long firstInstanceOfBallot() {
    return state.leader.isActive() ? state.leader.firstInstanceOfBallot() : Long.MAX_VALUE;
  }

  /**
   * Returns the number of instances that are proposed but not yet chosen, or 0 if this node is not
   * the leader.
   */
  public int inFlightInstances() {
    return state.leader.inFlightInstances();
  }

  /**
   * Returns the total length of the values that are proposed but not yet chosen, or 0 if this node
   * is not the leader.
   */
  public int inFlightBytes() {
    return state.leader.inFlightBytes();
  }

  /**
   * Returns the instance through which an acceptor has acknowledged this leader's proposals, or 0
   * if this node is not the leader.
   */
  public long heldThrough(final int nodeId) {
    return leads(nodeId) ? state.leader.heldThrough(state.configuration().indexOf(nodeId)) : 0;
  }

  /**
   * Returns the number of chosen instances that another acceptor has not reported as applied, or as
   * stored if it applies nothing at present. Until the acceptor answers this leader, only the
   * instances of this ballot count. The result is -1 on a follower, and for any other node.
   */
  public long lagOf(final int nodeId) {
    final int index = isLeader() ? state.acceptorIndex(nodeId) : -1;
    return index < 0 ? -1 : state.leader.lag(index);
  }

  /**
   * Returns true if this node is the leader and the given server has stored and applied nearly all
   * values, so that it could take over and reply to clients at once.
   */
  public boolean isCaughtUp(final int nodeId) {
    return leads(nodeId) && state.leader.isCaughtUp(state.configuration().indexOf(nodeId));
  }

  /**
   * Returns true if this node is the leader and has heard the given server within the last {@code
   * withinNs} nanoseconds. An idle follower is heard once per heartbeat.
   */
  public boolean hasHeard(final int nodeId, final long nowNs, final long withinNs) {
    return leads(nodeId)
        && state.leader.hasHeard(state.configuration().indexOf(nodeId), nowNs, withinNs);
  }

  /** Returns a live view of the times of this node's last election steps. */
  public ElectionTimes electionTimes() {
    return state.times;
  }

  /** Returns a live view of the replica's counters. */
  public ReplicaCounts counts() {
    return state.counts;
  }

  private boolean leads(final int id) {
    return isLeader() && state.configuration().indexOf(id) >= 0;
  }
}
