package io.synod.paxos;

import java.util.random.RandomGenerator;

/**
 * Decides when this node campaigns, and answers the pre-votes of other nodes.
 *
 * <p>A proposer that has heard no leader for a randomized timeout first runs a pre-vote, which
 * Aeron Cluster calls a canvass. It starts phase 1 only if a quorum of acceptors has not heard a
 * leader either. A partitioned node therefore cannot depose a working leader when it returns
 * (Ongaro, "Consensus: Bridging Theory and Practice", 9.6). Elections affect only liveness; safety
 * rests on phase 1.
 */
final class Election {
  /**
   * For this many election timeouts without a leader, an acceptor refuses the pre-vote of a lagging
   * node. After that it grants it, because the lagging node may be the only one with a quorum.
   */
  private static final int PREFERENCE_TIMEOUTS = 3;

  /**
   * After the leader has crashed, the proposers start their pre-votes in the order of their ids,
   * this fraction of the election timeout apart. Otherwise they would all campaign at once.
   */
  private static final int STAGGER_DIVISOR = 10;

  /** The first proposer waits for this fraction, so that the others also notice the crash. */
  private static final int FIRST_DELAY_DIVISOR = 100;

  /** The claims of peers raise the highest believable round by this much per election timeout. */
  private static final long ROUND_LEAP = 256;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Learner learner;
  private final RandomGenerator random;
  private final VoteRecovery voteRecovery;
  private final LeaseGrant leaseGrant;
  private final ElectionTimes times;
  private final Member own;
  private final int ownIndex;

  private long heardNs;
  private boolean heard;
  private boolean hasLeaderCrashed;
  private long timeoutNs;
  private long deadlineNs;
  private boolean isPreVoting;
  private long ballot;
  private long requestedNs;
  private int granted;
  private int answered;
  private long highestSeen;
  private long maxRound;
  private long nextLeapNs;

  Election(
      final ReplicaSettings settings,
      final Member own,
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts,
      final Learner learner,
      final RandomGenerator random,
      final VoteRecovery voteRecovery,
      final LeaseGrant leaseGrant,
      final ElectionTimes times) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.counts = counts;
    this.learner = learner;
    this.random = random;
    this.voteRecovery = voteRecovery;
    this.leaseGrant = leaseGrant;
    this.times = times;
    this.own = own;
    ownIndex = settings.configuration().indexOf(settings.nodeId());
  }

  void start(final long nowNs) {
    // With a single acceptor, there is no other leader to wait for.
    final boolean alone = settings.configuration().quorums().acceptors() == 1;
    heardNs = nowNs;
    drawTimeout();
    deadlineNs = alone ? nowNs : nowNs + timeoutNs;
    maxRound = Ballot.round(Math.max(highestSeen, log.promised())) + ROUND_LEAP;
    nextLeapNs = nowNs;
  }

  /**
   * Returns false if a peer's ballot is so far ahead that its message must be dropped for now.
   * Otherwise one message of a defective peer could use up all rounds. A node that has really
   * missed many elections catches up in leaps, but no leap is made towards a distant round in the
   * upper half of the range.
   */
  boolean isBelievable(final long ballot, final long nowNs) {
    final long round = isEffective(ballot) ? Ballot.round(ballot) : 0;
    if (round > maxRound
        && round <= Math.max(Ballot.MAX_ROUND / 2, maxRound + ROUND_LEAP)
        && nowNs - nextLeapNs >= 0) {
      maxRound = Math.max(maxRound, Ballot.round(log.promised())) + ROUND_LEAP;
      nextLeapNs = nowNs + settings.electionTimeoutNs();
    }
    return round <= maxRound;
  }

  /**
   * Records a ballot, so that this node's next ballot is higher. Ballots of other configurations
   * are ignored.
   */
  void onSeen(final long ballot) {
    if (isEffective(ballot)) {
      highestSeen = Math.max(highestSeen, ballot);
    }
  }

  /**
   * Returns false if this node has promised a ballot of a later configuration, which it must fetch
   * before it takes part again. That happens only if its seal was lost.
   */
  boolean hasEffectivePromise() {
    return isEffective(log.promised());
  }

  private boolean isEffective(final long ballot) {
    return Ballot.configuration(ballot) == settings.configuration().number();
  }

  void onLeaderHeard(final long nowNs) {
    hasLeaderCrashed = false;
    heard = true;
    heardNs = nowNs;
    times.hear(nowNs);
    isPreVoting = false;
    deadlineNs = nowNs + timeoutNs;
  }

  /**
   * Restarts the election timer, because another node is campaigning or this node's own attempt has
   * ended.
   */
  void postpone(final long nowNs) {
    isPreVoting = false;
    drawTimeout();
    deadlineNs = nowNs + timeoutNs;
  }

  /**
   * Extends the timers after this node was paused, because it could not hear the leader during the
   * pause.
   */
  void onStall(final long lengthNs) {
    heardNs += lengthNs;
    deadlineNs += lengthNs;
  }

  /** This node is the leader, which restarts the time without one. */
  void onLeading(final long nowNs) {
    heardNs = nowNs;
  }

  void onLeaderLost() {
    heard = false;
  }

  /** See {@link Replica#onLeaderCrashed}. */
  void onLeaderCrashed(final int leaderId, final long nowNs) {
    hasLeaderCrashed = true;
    long delayNs = settings.electionTimeoutNs() / FIRST_DELAY_DIVISOR;
    final var members = settings.configuration().members();
    for (int i = 0; i < ownIndex; i++) {
      if (members.get(i).isProposer() && members.get(i).id() != leaderId) {
        delayNs += settings.electionTimeoutNs() / STAGGER_DIVISOR;
      }
    }
    deadlineNs = nowNs + Math.min(delayNs, deadlineNs - nowNs);
  }

  long silenceNs(final long nowNs) {
    return Math.max(0, nowNs - heardNs);
  }

  boolean hearsLeader(final long nowNs) {
    return !hasLeaderCrashed && heard && nowNs - heardNs < settings.electionTimeoutNs();
  }

  void onPreVote(
      final int from,
      final long ballot,
      final long appliedThrough,
      final boolean leads,
      final long nowNs) {
    if (!own.isAcceptor()) {
      return;
    }
    if (ballot <= log.promised()) {
      // Tell the sender about the higher ballot. If only a witness has promised it, the sender has
      // no other way to learn of it.
      if (peers.reject(from, ballot, log.promised())) {
        counts.increment(ReplicaCounter.REJECTS_SENT);
      }
      return;
    }
    if (!log.hasCapacity()) {
      return;
    }
    // An acceptor in vote recovery refuses the pre-vote but still replies. Its reply counts towards
    // the phase-2 quorum, because a new leader would let it recover.
    final boolean mayPromise = !voteRecovery.isActive() && !leaseGrant.isGranted();
    final boolean fresher = prefersItself(appliedThrough, nowNs);
    // A new ballot would waste the fsync in progress. With slow disks, that could repeat for ever.
    final boolean grant =
        !leads && !hearsLeader(nowNs) && !fresher && mayPromise && !log.isPromising();
    if (!peers.preVoteReply(from, ballot, grant)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
    }
  }

  boolean isPreVotingIn(final long ballot) {
    return isPreVoting && ballot == this.ballot;
  }

  void onPreVoteReply(final int index, final long ballot, final boolean granted) {
    if (!isPreVoting || ballot != this.ballot) {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
      return;
    }
    answered |= 1 << index;
    if (granted) {
      this.granted |= 1 << index;
    }
  }

  /**
   * If the current pre-vote was rejected for its low ballot, repeats it at once with a higher
   * ballot.
   */
  void onReject(final long ballot, final long nowNs) {
    if (isPreVoting && ballot == this.ballot && !isOutOfRounds() && nextBallot() > ballot) {
      deadlineNs = nowNs;
    }
  }

  /**
   * Starts or repeats a pre-vote if one is due.
   *
   * @return the ballot to campaign in if the pre-vote succeeded, otherwise {@link Ballot#NONE}.
   */
  long doWork(final long nowNs) {
    if (!own.isProposer() || voteRecovery.isActive() || !log.hasCapacity()) {
      return Ballot.NONE;
    }
    if (leaseGrant.isGranted() || !hasEffectivePromise()) {
      return Ballot.NONE;
    }
    if (log.isPromising() || isOutOfRounds()) {
      return Ballot.NONE;
    }
    if (nowNs - deadlineNs >= 0) {
      preVote(nowNs);
    } else if (isPreVoting && nowNs - requestedNs > settings.retryIntervalNs()) {
      sendPreVotes(nowNs);
    }
    if (isPreVoting && hasQuorums()) {
      isPreVoting = false;
      return ballot;
    }
    return Ballot.NONE;
  }

  /**
   * A node that reaches a phase-1 quorum but no phase-2 quorum could be elected and never commit.
   * It would keep a better connected node from leading, so it must not campaign.
   */
  private boolean hasQuorums() {
    final Quorums quorums = settings.configuration().quorums();
    return Integer.bitCount(granted) >= quorums.phase1()
        && Integer.bitCount(answered) >= quorums.phase2();
  }

  /** A node that lags by more than a window could not reply to clients until it has caught up. */
  private boolean prefersItself(final long candidateAppliedThrough, final long nowNs) {
    return own.isProposer()
        && !learner.isBarred()
        && learner.appliedThrough() > candidateAppliedThrough + settings.windowInstances()
        && nowNs - heardNs < PREFERENCE_TIMEOUTS * settings.electionTimeoutNs();
  }

  /** Returns true if there is no {@link #nextBallot} in this configuration. */
  boolean isOutOfRounds() {
    return Ballot.round(Math.max(log.promised(), highestSeen)) == Ballot.MAX_ROUND;
  }

  /**
   * Returns this node's next ballot. It is above every ballot that the node has promised or seen,
   * so it has never been used.
   */
  long nextBallot() {
    return Ballot.of(
        settings.configuration().number(),
        Ballot.round(Math.max(log.promised(), highestSeen)) + 1,
        settings.nodeId());
  }

  private void preVote(final long nowNs) {
    if (heard) {
      times.preVote(nowNs);
    }
    isPreVoting = true;
    heard = false;
    drawTimeout();
    deadlineNs = nowNs + timeoutNs;
    ballot = nextBallot();
    granted = own.isAcceptor() ? 1 << ownIndex : 0;
    answered = granted;
    counts.increment(ReplicaCounter.PRE_VOTES);
    sendPreVotes(nowNs);
  }

  private void sendPreVotes(final long nowNs) {
    requestedNs = nowNs;
    final var members = settings.configuration().members();
    for (int i = 0; i < members.size(); i++) {
      final boolean needed = i != ownIndex && members.get(i).isAcceptor();
      if (needed && (granted & 1 << i) == 0) {
        if (!peers.preVote(members.get(i).id(), ballot, learner.appliedThrough())) {
          counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        }
      }
    }
  }

  private void drawTimeout() {
    final long shortest = settings.electionTimeoutNs();
    timeoutNs = shortest + random.nextLong(shortest / 2 + 1);
  }
}
