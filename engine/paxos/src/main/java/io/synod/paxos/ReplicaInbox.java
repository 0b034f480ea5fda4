package io.synod.paxos;

import static io.synod.paxos.Replica.NO_LEADER;

import org.agrona.DirectBuffer;

/**
 * Passes each message of a peer to the role that it concerns, unless its sender or its ballot has
 * no place in the effective configuration.
 */
final class ReplicaInbox implements PeerHandler {
  private final ReplicaState state;
  private final ReplicaStatus status;
  private final Log log;
  private final Learner learner;
  private final ConfigurationGossip gossip;
  private final int nodeId;

  ReplicaInbox(final ReplicaState state, final ReplicaStatus status) {
    this.state = state;
    this.status = status;
    log = state.log;
    learner = state.learner;
    gossip = state.gossip;
    nodeId = state.settings.nodeId();
  }

  @Override
  public void onPreVote(final int from, final long ballot, final long appliedThrough) {
    if (state.isEffective(from, ballot)) {
      state.election.onPreVote(from, ballot, appliedThrough, state.leader.isActive(), state.nowNs);
    }
  }

  @Override
  public void onPreVoteReply(final int from, final long ballot, final boolean granted) {
    final int index = state.acceptorIndex(from);
    if (index >= 0) {
      state.election.onPreVoteReply(index, ballot, granted);
    }
  }

  @Override
  public void onPrepare(
      final int from, final long ballot, final long firstInstance, final int attempt) {
    if (Ballot.nodeId(ballot) == from) {
      state.onPrepare(from, ballot, attempt);
    }
  }

  @Override
  public void onPromise(
      final int from,
      final long incarnation,
      final long ballot,
      final int attempt,
      final long chosenThrough,
      final int page,
      final int pages,
      final VoteRanges ranges) {
    final int index = state.acceptorIndex(from);
    if (index >= 0) {
      state.transitions.onPromise(
          index, incarnation, ballot, attempt, chosenThrough, page, pages, ranges, state.nowNs);
    }
  }

  @Override
  public void onReject(final int from, final long ballot, final long promised) {
    state.counts.increment(ReplicaCounter.REJECTS_RECEIVED);
    if (!state.election.isBelievable(promised, state.nowNs)) {
      return;
    }
    state.election.onSeen(promised);
    state.election.onReject(ballot, state.nowNs);
    if (promised > ballot && state.transitions.isOwn(ballot)) {
      state.transitions.abandonLeadership(TransitionCause.HIGHER_BALLOT, state.nowNs);
    }
  }

  @Override
  public void onAccept(
      final int from,
      final long ballot,
      final long base,
      final long instance,
      final long chosenThrough,
      final DirectBuffer value,
      final int offset,
      final int length) {
    if (hears(from, ballot, base)
        && state.follower.isPlausible(Math.max(instance, chosenThrough))) {
      state.follower.onAccept(instance, chosenThrough, value, offset, length, state.nowNs);
      learner.onAccept(instance, state.nowNs);
      learner.onAnnounced(ballot, base, chosenThrough);
      state.enterIfSealed();
    }
  }

  @Override
  public void onAccepted(
      final int from,
      final long incarnation,
      final long ballot,
      final long acceptedThrough,
      final long appliedThrough,
      final long sequence) {
    final int index = state.acceptorIndex(from);
    if (index >= 0) {
      state.leader.onAccepted(
          index, incarnation, ballot, acceptedThrough, appliedThrough, sequence, state.nowNs);
    }
  }

  @Override
  public void onResend(final int from, final long ballot, final long first, final long last) {
    final int index = Configuration.indexOf(gossip.peers(), from);
    if (index >= 0 && state.leader.isActive() && ballot == state.leader.ballot()) {
      state.values.onResend(index, first, last);
      state.leader.onWanted(last);
    }
  }

  @Override
  public void onHeartbeat(
      final int from,
      final long ballot,
      final long base,
      final long chosenThrough,
      final long tail,
      final long sequence,
      final long[] incarnations) {
    if (hears(from, ballot, base)) {
      if (state.follower.isRefutedBy(tail, sequence)) {
        state.follower.forget();
      }
      state.follower.onHeartbeat(chosenThrough, tail, sequence, incarnations);
      learner.onAnnounced(ballot, base, chosenThrough);
      state.enterIfSealed();
    }
  }

  @Override
  public void onResign(
      final int from,
      final long ballot,
      final long base,
      final long chosenThrough,
      final int successor) {
    // Only the current leader may resign. A late Resign from an older leader must not release the
    // lease granted to the current one.
    if (Ballot.nodeId(ballot) != from || ballot != state.follower.ballot()) {
      state.counts.increment(ReplicaCounter.STALE_MESSAGES);
      return;
    }
    if (state.follower.isPlausible(chosenThrough)) {
      learner.onAnnounced(ballot, base, chosenThrough);
    }
    state.leaseGrant.release();
    state.election.onLeaderLost();
    state.election.postpone(state.nowNs);
    if (successor == nodeId) {
      state.onNamedSuccessor(chosenThrough);
    }
    if (!state.enterIfSealed() && successor == nodeId && state.blockingReason().isEmpty()) {
      state.transitions.campaign(TransitionCause.TRANSFER, state.nowNs);
    }
  }

  @Override
  public void onReadIndexRequest(final int from, final long incarnation, final long request) {
    state.reads.onAsked(state.configuration().indexOf(from), incarnation, request);
  }

  @Override
  public void onReadIndex(
      final int from, final long incarnation, final long request, final long index) {
    state.reads.onReadIndex(incarnation, request, index);
  }

  @Override
  public void onFetchChosen(final int from, final long first, final long last) {
    final int index = Configuration.indexOf(gossip.peers(), from);
    if (index >= 0) {
      state.values.onFetchChosen(index, first, last);
    }
  }

  @Override
  public void onLearn(
      final int from,
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    if (!state.election.isBelievable(ballot, state.nowNs) || isUnproposed(instance, ballot)) {
      return;
    }
    state.election.onSeen(ballot);
    // A value chosen in a higher ballot means that this node has been deposed without noticing.
    state.transitions.stepDownFor(ballot, state.nowNs);
    learner.onLearn(from, instance, ballot, value, offset, length, state.nowNs);
    state.enterIfSealed();
  }

  @Override
  public void onFetchVotes(final int from, final long ballot, final long first, final long last) {
    final int index = Configuration.indexOf(gossip.peers(), from);
    if (index >= 0 && state.isEffective(from, ballot)) {
      state.values.onFetchVotes(index, ballot, first, last);
    }
  }

  @Override
  public void onVotedValue(
      final int from,
      final long ballot,
      final long instance,
      final long voted,
      final DirectBuffer value,
      final int offset,
      final int length) {
    final int index = state.configuration().indexOf(from);
    if (index >= 0) {
      state.leader.onVotedValue(index, ballot, instance, voted, value, offset, length, state.nowNs);
      state.enterIfSealed();
    }
  }

  @Override
  public void onConfiguration(final int from, final Configuration latest) {
    gossip.onReported(from, latest.number());
    if (isPlausible(latest) && gossip.onClaimed(from, latest, state.nowNs)) {
      state.followLatest();
      state.listener.onReconfigured();
    } else if (latest.number() < gossip.confirmed().number()) {
      gossip.inform(from, state.nowNs);
    }
  }

  @Override
  public void onOtherConfiguration(final int from) {
    gossip.inform(from, state.nowNs);
  }

  /**
   * Checks the ballot of an Accept or heartbeat, and starts following its leader if the ballot is
   * new. Returns false if the sender does not own the ballot or a higher ballot is known.
   */
  private boolean hears(final int from, final long ballot, final long base) {
    if (Ballot.nodeId(ballot) != from || from == nodeId || !state.isEffective(from, ballot)) {
      return false;
    }
    state.election.onSeen(ballot);
    final long highest = status.ballot();
    if (ballot < highest) {
      state.acceptor.reject(from, ballot, highest);
      return false;
    }
    if (ballot != state.follower.ballot()) {
      state.transitions.stepDownIfBelow(ballot);
    }
    state.election.onLeaderHeard(state.nowNs);
    if (ballot != state.follower.ballot()) {
      state.follower.follow(ballot, base);
      state.listener.onFollowing(from, ballot);
    }
    return true;
  }

  /**
   * No value can be chosen in this node's current or next ballot before this node has proposed it.
   */
  private boolean isUnproposed(final long instance, final long ballot) {
    return (state.transitions.isOwn(ballot) || state.election.isPreVotingIn(ballot))
        && !(state.leader.isActive() && instance <= state.leader.tail());
  }

  /**
   * The held log refutes a later configuration in one of its instances. So does a working leader,
   * unless it has proposed that configuration.
   */
  private boolean isPlausible(final Configuration claim) {
    return claim.instance() > log.heldThrough()
        && (status.leaderId() == NO_LEADER || log.holdsChange(claim.instance()));
  }
}
