package io.synod.paxos;

import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Holds the parts of a {@link Replica}, and takes them from one configuration to the next. Only
 * this class assigns the fields. It rebuilds the roles for each configuration, so a caller must not
 * keep one across {@link #enterIfSealed}.
 */
final class ReplicaState {
  /**
   * A pause between duty cycles consumes at most this fraction of the election timeout, so that the
   * node first reads the messages that arrived meanwhile. Pauses must count for something, or a
   * node that is always slow would never campaign.
   */
  private static final int STALL_DIVISOR = 4;

  final Log log;
  final Learner learner;
  final ConfigurationGossip gossip;
  final ReplicaCounts counts = new ReplicaCounts();
  final ReplicaListener listener;
  final ReplicaTracer tracer;
  final VoteRecovery voteRecovery;
  final CatchUpServer values;
  final LeaseGrant leaseGrant;
  final ReadBarrier reads;
  final ElectionTimes times = new ElectionTimes();

  private final PeerSender peers;
  private final RandomGenerator random;

  /** The time of the current duty cycle. */
  long nowNs;

  // The roles, which are rebuilt for each configuration.
  ReplicaSettings settings;
  Member own;
  boolean isAcceptor;
  Acceptor acceptor;
  Follower follower;
  Leader leader;
  Election election;
  RoleTransitions transitions;

  // A Prepare of the next configuration that has overtaken the news of the change.
  private long earlyBallot;
  private int earlyAttempt;

  /** The last instance of the last leader that named this node as its successor. */
  private long successorAfter;

  ReplicaState(
      final ReplicaSettings settings,
      final PeerSender peers,
      final VoteStore store,
      final ReplicaListener listener,
      final RandomGenerator random,
      final ReplicaTracer tracer) {
    this.settings = settings;
    this.tracer = tracer;
    this.listener = listener;
    this.peers = peers;
    this.random = random;
    log = new Log(store, settings.configuration());
    gossip = new ConfigurationGossip(settings, peers);
    voteRecovery = new VoteRecovery(log);
    leaseGrant = new LeaseGrant(settings.lease());
    learner = new Learner(settings, log, peers, listener, counts, random);
    values = new CatchUpServer(settings, log, peers, listener, counts);
    reads = new ReadBarrier(settings, log, peers, counts, learner);
    buildRoles();
    adopt(log.configuration());
  }

  Configuration configuration() {
    return settings.configuration();
  }

  /** See {@link Replica#start}. */
  void start(final long nowNs, final long restoredThrough, final Configuration restored) {
    this.nowNs = nowNs;
    log.recover();
    if (restored != null) {
      log.seal(restored);
    }
    final long voted = Math.min(restoredThrough, log.records().tail());
    if (ownMember().isAcceptor()
        && log.configuration().quorums().acceptors() == 1
        && voted > log.chosenThrough()
        && log.chosenThrough() >= log.configuration().instance()) {
      // This node is the only acceptor, so its votes are chosen, and no other node could supply the
      // values.
      log.chosen(voted);
    }
    log.startAfter(restoredThrough);
    log.markUnheldAsFaulty();
    log.sealHeldChanges();
    final boolean hasEntered = hasSealed();
    buildRoles();

    learner.restored(restoredThrough);
    voteRecovery.start(isAcceptor);
    if (isAcceptor) {
      leaseGrant.start(nowNs);
    }
    election.onSeen(log.highestRecorded());
    election.start(nowNs);
    if (hasEntered) {
      adopt(configuration());
      listener.onReconfigured();
    }
    enterIfSealed();
  }

  /** Sets the time of a new duty cycle, and extends the timers if this node was paused. */
  void advanceTime(final long nowNs) {
    final long stallNs = nowNs - this.nowNs - settings.electionTimeoutNs() / STALL_DIVISOR;
    this.nowNs = nowNs;
    if (stallNs > 0) {
      counts.increment(ReplicaCounter.DUTY_CYCLE_STALLS);
      election.onStall(stallNs);
      leader.onStall(stallNs);
    }
  }

  /** Answers a Prepare, or keeps it if its configuration is about to take effect. */
  void onPrepare(final int from, final long ballot, final int attempt) {
    if (Ballot.configuration(ballot) == configuration().number() + 1) {
      earlyBallot = ballot;
      earlyAttempt = attempt;
    }
    if (!isEffective(from, ballot) || !isAcceptor) {
      return;
    }
    election.onSeen(ballot);
    if (acceptor.onPrepare(from, ballot, attempt)) {
      transitions.stepDownIfBelow(ballot);
      election.postpone(nowNs);
    }
  }

  /** Notes that a leader has resigned in favour of this node after the given instance. */
  void onNamedSuccessor(final long after) {
    successorAfter = after;
  }

  /**
   * Returns true if a ballot belongs to the effective configuration and is believable. A node takes
   * part in no other ballot. It tells the sender the latest configuration, unless the ballot
   * belongs to that.
   */
  boolean isEffective(final int from, final long ballot) {
    final int number = Ballot.configuration(ballot);
    if (number != gossip.latest().number()) {
      gossip.inform(from, nowNs);
    }
    return number == configuration().number() && election.isBelievable(ballot, nowNs);
  }

  /** Returns the index of another acceptor in the effective configuration, or -1. */
  int acceptorIndex(final int id) {
    final int index = settings.configuration().indexOf(id);
    return index >= 0
            && id != settings.nodeId()
            && settings.configuration().members().get(index).isAcceptor()
        ? index
        : -1;
  }

  /** Returns the reason why this node may not campaign now, or an empty string if it may. */
  String blockingReason() {
    if (!own.isProposer()) {
      return "is not a proposer";
    }
    if (!election.hasEffectivePromise()) {
      return "has promised a ballot of a later configuration";
    }
    if (election.isOutOfRounds()) {
      return "has seen the highest round of its configuration";
    }
    if (voteRecovery.isActive()) {
      return "is recovering its votes";
    }
    if (learner.isPaused()) {
      return "has paused applying";
    }
    if (learner.isBarred()) {
      return "is barred from leading";
    }
    if (leaseGrant.isGranted()) {
      return "has granted a lease to the leader";
    }
    return log.hasCapacity() ? "" : "cannot store more votes";
  }

  /** Records a configuration that is certainly chosen. */
  void adopt(final Configuration chosen) {
    if (gossip.onConfirmed(chosen)) {
      followLatest();
    }
  }

  /** Fetches from and serves the peers of the latest configuration. */
  void followLatest() {
    learner.onLatest(gossip.latest());
    values.serve(gossip.peers());
  }

  /**
   * Seals and enters the next configuration if that is due, and returns true if it did. This must
   * follow every step that can extend the held prefix, before another message is handled.
   */
  boolean enterIfSealed() {
    log.sealHeldChanges();
    if (!hasSealed()) {
      return false;
    }
    enter();
    return true;
  }

  private boolean hasSealed() {
    return log.configuration().number() != configuration().number();
  }

  /** Leaves the previous configuration, and takes this node's roles in the effective one. */
  private void enter() {
    if (leader.successor() == settings.nodeId()) {
      successorAfter = leader.chosenThrough();
    }
    transitions.abandonLeadership(TransitionCause.CONFIGURATION, nowNs);
    buildRoles();
    voteRecovery.start(isAcceptor);
    election.onSeen(log.highestRecorded());
    election.start(nowNs);
    adopt(settings.configuration());
    listener.onReconfigured();
    if (Ballot.configuration(earlyBallot) == configuration().number()) {
      onPrepare(Ballot.nodeId(earlyBallot), earlyBallot, earlyAttempt);
    } else if (successorAfter == configuration().instance() && blockingReason().isEmpty()) {
      transitions.campaign(TransitionCause.CONFIGURATION, nowNs);
    }
  }

  /** Returns this node with the roles that the log's configuration gives to its disk. */
  private Member ownMember() {
    final List<Member> members = log.configuration().members();
    final int index = Configuration.indexOf(members, settings.nodeId());
    return index >= 0 && log.isDiskOf(members.get(index)) && !log.isSealLost()
        ? members.get(index)
        : new Member(settings.nodeId(), Set.of());
  }

  private void buildRoles() {
    final Configuration configuration = log.configuration();
    settings = settings.with(configuration);
    own = ownMember();
    isAcceptor = own.isAcceptor();
    leaseGrant.enter(settings.lease());
    acceptor = new Acceptor(log, peers, counts, voteRecovery, leaseGrant);
    follower =
        new Follower(
            settings, isAcceptor, log, peers, counts, learner, voteRecovery, leaseGrant, tracer);
    leader = new Leader(settings, log, peers, counts, learner, tracer);
    election =
        new Election(
            settings, own, log, peers, counts, learner, random, voteRecovery, leaseGrant, times);
    transitions =
        new RoleTransitions(
            settings,
            log,
            listener,
            counts,
            times,
            election,
            leader,
            learner,
            follower,
            values,
            new Candidate(settings, log, peers, counts),
            new LeadershipTransfer(settings, peers, counts, leader, learner));
    reads.enter(configuration, leader);
  }
}
