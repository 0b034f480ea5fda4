package io.synod.paxos;

import static io.synod.paxos.Invariant.LEADER_CURRENT;
import static io.synod.paxos.Invariant.VOTES_HELD;

import org.agrona.DirectBuffer;

/**
 * Phase 2b of Paxos: votes for the values that the current leader proposes (Lamport, "Paxos Made
 * Simple", 2.2), and requests Accepts that were lost.
 *
 * <p>Votes are acknowledged only once they are durable. One cumulative Accepted covers all
 * instances up to a given one, as PrepareOk does in "Viewstamped Replication Revisited" (Liskov and
 * Cowling, 4.1). A node that is not an acceptor stores the values but does not acknowledge them.
 */
final class Follower {
  /** No heartbeat is overtaken by this many later ones. */
  private static final long MAX_REORDERING = 1_024;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Learner learner;
  private final VoteRecovery voteRecovery;
  private final LeaseGrant leaseGrant;
  private final ReplicaTracer tracer;
  private final int ownIndex;
  private final boolean votes;
  private final DurableProgress progress;
  private final FetchWindow resends;

  private long ballot = Ballot.NONE;
  private int leader;
  private long firstInstanceOfBallot;
  private long leaderLastInstance;
  private long leaderChosen;
  private long heartbeatTail;

  /** The sequence number of the heartbeat that has named a forgotten incarnation, or 0. */
  private long accusingSequence;

  private long sequence;
  private long answeredSequence;
  private long answered;
  private long missingSinceNs;
  private long missingFrom;

  Follower(
      final ReplicaSettings settings,
      final boolean votes,
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts,
      final Learner learner,
      final VoteRecovery voteRecovery,
      final LeaseGrant leaseGrant,
      final ReplicaTracer tracer) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.counts = counts;
    this.learner = learner;
    this.voteRecovery = voteRecovery;
    this.leaseGrant = leaseGrant;
    this.tracer = tracer;
    progress = new DurableProgress(settings.windowInstances());
    resends = new FetchWindow(settings);
    ownIndex = settings.configuration().indexOf(settings.nodeId());
    this.votes = votes;
  }

  /** Returns the ballot of the leader that this node follows, or {@link Ballot#NONE}. */
  long ballot() {
    return ballot;
  }

  /** See {@link ReplicaStatus#storedThrough}. */
  long storedThrough() {
    final long held = log.heldThrough();
    return ballot != Ballot.NONE && held == log.chosenThrough() && held >= firstInstanceOfBallot - 1
        ? log.acceptedThrough(firstInstanceOfBallot, ballot)
        : held;
  }

  void follow(final long ballot, final long firstInstanceOfBallot) {
    LEADER_CURRENT.check(ballot >= log.promised(), ballot, log.promised());
    this.ballot = ballot;
    this.firstInstanceOfBallot = firstInstanceOfBallot;
    leader = Ballot.nodeId(ballot);
    leaderLastInstance = firstInstanceOfBallot - 1;
    leaderChosen = 0;
    heartbeatTail = 0;
    accusingSequence = 0;
    sequence = 0;
    answeredSequence = 0;
    answered = firstInstanceOfBallot - 2;
    missingFrom = 0;
    resends.reset();
    progress.reset(firstInstanceOfBallot - 1);
  }

  void unfollow() {
    ballot = Ballot.NONE;
  }

  /** Returns false if an instance is so far ahead that a heartbeat must first confirm the lag. */
  boolean isPlausible(final long instance) {
    return instance <= Math.max(log.lastInstance(), heartbeatTail) + Log.MAX_GAP;
  }

  /**
   * Returns true if a heartbeat is so far behind an earlier message that one of them is false. The
   * numbers of a ballot only grow, so a false one would otherwise last as long as the leader.
   */
  boolean isRefutedBy(final long tail, final long sequence) {
    return leaderLastInstance > tail + Log.MAX_GAP
        || (sequence != 0 && this.sequence - sequence > MAX_REORDERING);
  }

  /** Forgets what the leader has said in its ballot. Its next messages supply that again. */
  void forget() {
    follow(ballot, firstInstanceOfBallot);
    voteRecovery.forgetTarget();
    learner.forgetAnnounced();
  }

  void onAccept(
      final long instance,
      final long chosenThrough,
      final DirectBuffer value,
      final int offset,
      final int length,
      final long nowNs) {
    resends.onValue(instance, nowNs);
    leaderLastInstance = Math.max(leaderLastInstance, instance);
    leaderChosen = Math.max(leaderChosen, chosenThrough);
    if (instance <= log.chosenThrough()) {
      return;
    }
    if (!log.vote(instance, ballot, value, offset, length)) {
      counts.increment(ReplicaCounter.JOURNAL_BACK_PRESSURE);
      return;
    }
    if (votes) {
      counts.increment(ReplicaCounter.VOTES);
      tracer.onVoted(instance);
    }
  }

  void onHeartbeat(
      final long chosenThrough, final long tail, final long sequence, final long[] incarnations) {
    heartbeatTail = tail;
    leaderLastInstance = Math.max(leaderLastInstance, tail);
    leaderChosen = Math.max(leaderChosen, chosenThrough);
    this.sequence = Math.max(this.sequence, sequence);
    if (votes && ownIndex < incarnations.length) {
      checkIncarnation(incarnations[ownIndex], sequence);
      voteRecovery.onNamed(incarnations[ownIndex], ballot, chosenThrough, tail);
    }
  }

  /** The stop is permanent, so a second heartbeat must confirm its cause. */
  private void checkIncarnation(final long named, final long ofSequence) {
    if (accusingSequence != 0 && ofSequence != accusingSequence) {
      log.checkStart(named);
    }
    accusingSequence = log.hasForgotten(named) ? ofSequence : 0;
  }

  int doWork(final long nowNs) {
    if (ballot == Ballot.NONE) {
      return 0;
    }
    final long through = log.acceptedThrough(firstInstanceOfBallot, ballot);
    int work = requestMissing(through, nowNs);
    if (votes) {
      progress.written(log.lastPosition(), through);
      work += voteRecovery.doWork(ballot, firstInstanceOfBallot);
      work += answer(progress.durableThrough(log.durablePosition()));
    }
    return work;
  }

  /** Repeats the last acknowledgement, if there was one. */
  void keepAlive() {
    if (ballot != Ballot.NONE && answered >= firstInstanceOfBallot - 1) {
      peers.accepted(leader, ballot, answered, readyThrough(), answeredSequence);
    }
  }

  /** A recovering node does not campaign, so the leader must not resign to it. */
  private long readyThrough() {
    return voteRecovery.isActive() ? PeerSender.CANNOT_LEAD : learner.readyThrough();
  }

  private int answer(final long accepted) {
    if (accepted == answered && sequence == answeredSequence) {
      return 0;
    }
    if (accusingSequence != 0) {
      // The leader would count the answer, and stop naming the forgotten incarnation.
      return 0;
    }
    LEADER_CURRENT.check(ballot >= log.promised(), ballot, log.promised());
    final long last = log.lastInstance();
    VOTES_HELD.check(accepted <= last || accepted < firstInstanceOfBallot, accepted, last);
    tracer.onDurable(accepted);
    if (!peers.accepted(leader, ballot, accepted, readyThrough(), sequence)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return 0;
    }
    if (sequence != answeredSequence) {
      // Renew the lease grant only after a new heartbeat has been acknowledged. Otherwise the grant
      // to a dead leader might never expire.
      leaseGrant.onHeartbeatAcknowledged();
    }
    tracer.onAnswered(accepted);
    answered = accepted;
    answeredSequence = sequence;
    return 1;
  }

  /**
   * Requests missing in-flight instances from the leader. The learner fetches missing instances
   * that are already chosen. Corrupt records above the leader's last proposal are requested too,
   * which makes the leader fill those instances. Until then, a later candidate must assume that
   * they hide a vote.
   */
  private int requestMissing(final long through, final long nowNs) {
    final long missing =
        through < leaderLastInstance ? through + 1 : log.firstFaultyAbove(leaderLastInstance);
    if (missing == Long.MAX_VALUE || missing <= leaderChosen || !log.hasCapacity()) {
      missingFrom = 0;
      resends.reset();
      return 0;
    }
    if (missing != missingFrom && !resends.continuesAt(missing)) {
      missingFrom = missing;
      missingSinceNs = nowNs;
      resends.reset();
    }
    if (nowNs - missingSinceNs < settings.retryIntervalNs()) {
      return 0;
    }
    final FetchWindow.Request request = resends.poll(missing, lastMissing(missing), nowNs);
    if (request == FetchWindow.Request.NONE) {
      return 0;
    }
    if (!peers.resend(leader, ballot, resends.first(), resends.last())) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return 0;
    }
    resends.onSent(request, nowNs);
    counts.increment(ReplicaCounter.RESEND_REQUESTS);
    return 1;
  }

  private long lastMissing(final long first) {
    if (first > leaderLastInstance) {
      final VoteRanges records = log.records();
      return records.last(records.indexOf(first));
    }
    return Math.min(leaderLastInstance, log.firstVoteFrom(first + 1, ballot) - 1);
  }
}
