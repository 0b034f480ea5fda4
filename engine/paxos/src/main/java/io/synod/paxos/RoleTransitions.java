package io.synod.paxos;

import static io.synod.paxos.Invariant.ONE_ROLE;

/**
 * Moves a replica through the stages of leadership: pre-vote ({@link Election}), phase 1 ({@link
 * Candidate}), leader recovery and steady leadership ({@link Leader}), and finally a {@link
 * LeadershipTransfer} or a step-down. A node is in at most one stage at a time.
 */
final class RoleTransitions {
  private final ReplicaSettings settings;
  private final Log log;
  private final ReplicaListener listener;
  private final ReplicaCounts counts;
  private final ElectionTimes times;
  private final Election election;
  private final Leader leader;
  private final Learner learner;
  private final Follower follower;
  private final CatchUpServer values;
  private final Candidate candidate;
  private final LeadershipTransfer transfer;
  private boolean leading;
  private boolean isDraining;

  RoleTransitions(
      final ReplicaSettings settings,
      final Log log,
      final ReplicaListener listener,
      final ReplicaCounts counts,
      final ElectionTimes times,
      final Election election,
      final Leader leader,
      final Learner learner,
      final Follower follower,
      final CatchUpServer values,
      final Candidate candidate,
      final LeadershipTransfer transfer) {
    this.settings = settings;
    this.log = log;
    this.listener = listener;
    this.counts = counts;
    this.times = times;
    this.election = election;
    this.leader = leader;
    this.learner = learner;
    this.follower = follower;
    this.values = values;
    this.candidate = candidate;
    this.transfer = transfer;
  }

  /** Returns true if this node is the leader and has finished leader recovery. */
  boolean isLeading() {
    return leading;
  }

  boolean isRecoveringLeader() {
    return candidate.isActive() || (leader.isActive() && !leader.isSteady());
  }

  boolean isTransferringLeadership() {
    return transfer.isActive();
  }

  /** Returns true if the leader takes no new values, because of a transfer or a change. */
  boolean isDraining() {
    return isDraining || transfer.isActive();
  }

  /** See {@link Replica#drain}. */
  void drain(final boolean value) {
    isDraining = value && leading;
  }

  /** Returns true if this node is leading or campaigning in the given ballot. */
  boolean isOwn(final long ballot) {
    return (leader.isActive() && ballot == leader.ballot())
        || (candidate.isActive() && ballot == candidate.ballot());
  }

  int doWork(final long nowNs) {
    int work = candidate.isActive() ? gatherPromises(nowNs) : 0;
    if (leader.isActive()) {
      work += lead(nowNs);
    } else if (!candidate.isActive() && !learner.isPaused() && !learner.isBarred()) {
      final long ballot = election.doWork(nowNs);
      if (ballot != Ballot.NONE) {
        campaign(ballot, TransitionCause.TIMEOUT, nowNs);
        work++;
      }
    }
    return work;
  }

  void onPromise(
      final int index,
      final long incarnation,
      final long ballot,
      final int attempt,
      final long chosenThrough,
      final int page,
      final int pages,
      final VoteRanges ranges,
      final long nowNs) {
    candidate.onPromise(
        index, incarnation, ballot, attempt, chosenThrough, page, pages, ranges, nowNs);
  }

  /** Begins phase 1 in a new ballot. */
  void campaign(final TransitionCause cause, final long nowNs) {
    campaign(election.nextBallot(), cause, nowNs);
  }

  /** See {@link Replica#transferLeadership}. */
  void transferLeadership(final int successor, final long nowNs) {
    if (!leading) {
      throw new IllegalStateException("node " + settings.nodeId() + " is not the leader");
    }
    final boolean isLeader = successor == settings.nodeId();
    if (isLeader || !settings.configuration().member(successor).isServer()) {
      throw new IllegalArgumentException(
          "node "
              + successor
              + " cannot take over as leader: "
              + (isLeader ? "it is already the leader" : "it is a witness or an observer"));
    }
    transfer.start(successor, nowNs);
  }

  /** Gives up this node's leadership or campaign, and postpones its next election. */
  void abandonLeadership(final TransitionCause cause, final long nowNs) {
    if (leader.isActive() || candidate.isActive()) {
      // The rival may still be syncing, and a small phase-1 quorum cannot hold this node back.
      final boolean isOutbid = cause == TransitionCause.HIGHER_BALLOT;
      stepDown(cause);
      election.postpone(isOutbid ? nowNs + candidate.syncAllowanceNs() : nowNs);
    }
  }

  /** Calls {@link #abandonLeadership} if this node is leading or campaigning in a lower ballot. */
  void stepDownFor(final long ballot, final long nowNs) {
    if (isBelow(ballot)) {
      abandonLeadership(TransitionCause.HIGHER_BALLOT, nowNs);
    }
  }

  /** Stops leading, campaigning or following in any ballot below the given one. */
  void stepDownIfBelow(final long ballot) {
    if (follower.ballot() < ballot) {
      follower.unfollow();
    }
    if (isBelow(ballot)) {
      stepDown(TransitionCause.HIGHER_BALLOT);
    }
  }

  private boolean isBelow(final long ballot) {
    return (leader.isActive() && leader.ballot() < ballot)
        || (candidate.isActive() && candidate.ballot() < ballot);
  }

  private void campaign(final long ballot, final TransitionCause cause, final long nowNs) {
    stepDown(TransitionCause.REQUEST);
    follower.unfollow();
    candidate.start(ballot, nowNs);
    times.prepare(nowNs);
    listener.onCampaign(ballot, cause);
  }

  private int gatherPromises(final long nowNs) {
    if (candidate.isOverdue(nowNs)) {
      listener.onStepDown(candidate.ballot(), false, TransitionCause.NO_QUORUM);
      candidate.stop();
      election.postpone(nowNs);
      return 1;
    }
    if (candidate.doWork(nowNs) && leader.start(candidate.ballot(), candidate.promises(), nowNs)) {
      candidate.stop();
      follower.unfollow();
      leader.allowForSyncs(candidate.syncAllowanceNs());
      times.repropose(nowNs);
      learner.onAnnounced(leader.ballot(), leader.firstInstanceOfBallot(), leader.chosenThrough());
      return 1;
    }
    return 0;
  }

  private int lead(final long nowNs) {
    ONE_ROLE.check(follower.ballot() == Ballot.NONE, leader.ballot(), follower.ballot());
    election.onLeading(nowNs);
    final int work = leader.doWork(nowNs);
    if (leader.hasResigned() || leader.isOverdue(nowNs) || transfer.doWork(nowNs)) {
      final TransitionCause cause = causeOfResigning(nowNs);
      if (cause == TransitionCause.NO_PROGRESS) {
        leader.onNoProgress();
      }
      stepDown(cause);
      election.postpone(nowNs);
    } else if (leader.isSteady() && !leading) {
      leading = true;
      times.lead(nowNs);
      counts.increment(ReplicaCounter.ELECTIONS_WON);
      listener.onLeading(leader.ballot());
    }
    return work;
  }

  private TransitionCause causeOfResigning(final long nowNs) {
    if (leader.hasResigned()) {
      return TransitionCause.CONFIGURATION;
    }
    if (!leader.isOverdue(nowNs)) {
      return TransitionCause.TRANSFER;
    }
    return leader.hearsQuorum(nowNs) ? TransitionCause.NO_PROGRESS : TransitionCause.NO_QUORUM;
  }

  private void stepDown(final TransitionCause cause) {
    if (leader.isActive() || candidate.isActive()) {
      listener.onStepDown(leader.isActive() ? leader.ballot() : candidate.ballot(), leading, cause);
    }
    candidate.stop();
    leader.stop();
    transfer.stop();
    isDraining = false;
    values.dropResends();
    election.onLeaderLost();
    if (leading) {
      leading = false;
      counts.increment(ReplicaCounter.STEP_DOWNS);
      listener.onFollowing(Replica.NO_LEADER, log.promised());
    }
  }
}
