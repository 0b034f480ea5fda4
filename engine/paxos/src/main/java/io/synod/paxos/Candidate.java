package io.synod.paxos;

import static io.synod.paxos.Invariant.BALLOT_OWNED;

/**
 * Phase 1a of Paxos: persists a new ballot, sends Prepare to the acceptors and collects their
 * promises. One Prepare covers all instances after the chosen prefix, so phase 1 runs once per
 * leader instead of once per value (Lamport, "Paxos Made Simple", 3).
 */
final class Candidate {
  /**
   * Bounds {@link #syncAllowanceNs} in election timeouts, because a disk may have hung for hours.
   */
  private static final int MAX_ALLOWANCE_TIMEOUTS = 64;

  /**
   * Bounds the delay of a late promise, relative to the timeout of its campaign. The acceptor may
   * have been paused for hours, and a waiting candidate keeps the others from campaigning.
   */
  private static final int MAX_LATENESS_FACTOR = 8;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Promises promises;
  private final int ownIndex;

  private boolean active;
  private long ballot;
  private long position;
  private long startedNs;
  private long preparedNs;
  private long requestedNs;
  private int attempt;
  private boolean asked;

  /** How long the acceptors took to answer the previous campaign, if that was too long. */
  private long lateNs;

  private long timeoutNs;
  private boolean hasTimedOut;

  Candidate(
      final ReplicaSettings settings,
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.counts = counts;
    promises = new Promises(settings.configuration());
    ownIndex = settings.configuration().indexOf(settings.nodeId());
  }

  boolean isActive() {
    return active;
  }

  long ballot() {
    return ballot;
  }

  Promises promises() {
    return promises;
  }

  void start(final long ballot, final long nowNs) {
    BALLOT_OWNED.check(Ballot.nodeId(ballot) == settings.nodeId(), ballot, settings.nodeId());
    this.ballot = ballot;
    position = log.promise(ballot);
    active = true;
    asked = false;
    attempt = 0;
    startedNs = nowNs;
    timeoutNs = settings.electionTimeoutNs() + 2 * lateNs;
    lateNs = 0;
    hasTimedOut = false;
    promises.reset();
    counts.increment(ReplicaCounter.ELECTIONS);
  }

  /** Returns the time to allow for two fsyncs, judging by that of this node's last ballot. */
  long syncAllowanceNs() {
    final long syncNs = asked ? preparedNs - startedNs : 0;
    return Math.min(2 * syncNs, MAX_ALLOWANCE_TIMEOUTS * settings.electionTimeoutNs());
  }

  void stop() {
    active = false;
  }

  /**
   * Returns true if the campaign has timed out. The acceptors must fsync their promises, so the
   * timeout grows with the duration of this node's own fsync, and with the delay of a promise that
   * came too late for the previous campaign. With a fixed limit, no candidate could win in a
   * cluster with slow disks.
   */
  boolean isOverdue(final long nowNs) {
    hasTimedOut = asked && nowNs - preparedNs > timeoutNs + 2 * (preparedNs - startedNs);
    return hasTimedOut;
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
    if (hasTimedOut && ballot == this.ballot) {
      hasTimedOut = false;
      lateNs = Math.min(nowNs - preparedNs, MAX_LATENESS_FACTOR * timeoutNs);
    }
    if (!active || ballot != this.ballot || !asked || attempt > this.attempt) {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
      return;
    }
    if (!promises.addPage(index, incarnation, attempt, chosenThrough, page, pages, ranges)) {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
    }
  }

  /**
   * Sends or repeats the Prepare once the ballot is durable.
   *
   * @return true if a phase-1 quorum has promised.
   */
  boolean doWork(final long nowNs) {
    if (!active || log.durablePosition() < position) {
      return false;
    }
    if (!asked) {
      asked = true;
      preparedNs = nowNs;
      if (settings.configuration().members().get(ownIndex).isAcceptor()) {
        promises.own(ownIndex, log);
      }
      prepare(nowNs);
    } else if (nowNs - requestedNs > settings.retryIntervalNs()) {
      attempt++;
      prepare(nowNs);
    }
    return promises.completeCount() >= settings.configuration().quorums().phase1();
  }

  private void prepare(final long nowNs) {
    log.checkPromised(ballot);
    requestedNs = nowNs;
    final var members = settings.configuration().members();
    for (int i = 0; i < members.size(); i++) {
      if (i != ownIndex && members.get(i).isAcceptor() && !promises.isComplete(i)) {
        if (!peers.prepare(members.get(i).id(), ballot, log.chosenThrough() + 1, attempt)) {
          counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        }
      }
    }
  }
}
