package io.synod.paxos;

/**
 * Keeps an acceptor that may have lost votes out of elections until it has recovered them. This is
 * needed after a host crash, because votes may be acknowledged before they are synced. Promises are
 * always synced and are never lost. Without recovery, the acceptor could report no vote for a value
 * that it helped to choose. The idea is that of the recovery protocol in "Viewstamped Replication
 * Revisited" (Liskov and Cowling, 4.3), with the incarnation as the nonce.
 *
 * <p>Recovery ends once the acceptor durably holds everything that one heartbeat reports as chosen
 * or in flight. The heartbeat must list the acceptor's current incarnation, in a ballot at or above
 * its promise. That suffices, because the lost votes were in ballots up to the promise:
 *
 * <ul>
 *   <li>A leader lists incarnations only after re-proposing, so it has re-proposed every value
 *       chosen in a lower ballot or knows that it is chosen.
 *   <li>In its own ballot, the leader ignores acknowledgements from earlier incarnations once it
 *       has heard the current one. After a heartbeat that does not list the current incarnation, a
 *       delayed acknowledgement could still choose a value beyond that heartbeat's tail.
 * </ul>
 *
 * <p>The acceptor must also have no corrupt records above the heartbeat's tail. They hide no chosen
 * value, but a later candidate cannot know that, so two such acceptors out of three would block
 * elections.
 *
 * <p>The acceptor's new votes count like any others. Phase 2 depends only on its promise, and the
 * leader may need these votes before it can end the recovery.
 */
final class VoteRecovery {
  private final Log log;
  private boolean active;
  private long ballot = Ballot.NONE;
  private long chosenThrough;
  private long lastInstance;
  private long position;

  VoteRecovery(final Log log) {
    this.log = log;
  }

  /**
   * Starts or continues recovery in a configuration, if this node votes in it and the store may
   * have lost votes. No recovery is needed if the seal is the node's highest promise. The node has
   * then never voted in this configuration, and it held every earlier value when it synced its log
   * for the seal.
   */
  void start(final boolean isAcceptor) {
    active = isAcceptor && log.mayHaveLostVotes();
    final int number = log.configuration().number();
    if (active && number > 1 && log.promised() == Ballot.floor(number)) {
      log.votesRecovered();
      active = false;
    }
  }

  boolean isActive() {
    return active;
  }

  /**
   * Handles a heartbeat that lists an incarnation of this node. Its ballot is at or above the
   * promise.
   */
  void onNamed(
      final long incarnation,
      final long ballot,
      final long chosenThrough,
      final long lastInstance) {
    // Use the first such heartbeat of a ballot. Later heartbeats of a busy leader would keep moving
    // the target.
    if (active && incarnation == log.incarnation() && ballot != this.ballot) {
      this.ballot = ballot;
      this.chosenThrough = chosenThrough;
      this.lastInstance = Math.max(chosenThrough, lastInstance);
      position = 0;
    }
  }

  /** Takes the target from the next heartbeat that lists this incarnation. */
  void forgetTarget() {
    ballot = Ballot.NONE;
  }

  /**
   * Ends recovery once all instances up to the target are stored durably.
   *
   * @param followed the ballot that this node follows, or {@link Ballot#NONE}.
   * @param base the first instance of that ballot.
   */
  int doWork(final long followed, final long base) {
    if (!active || ballot == Ballot.NONE || followed != ballot) {
      return 0;
    }
    if (position == 0) {
      if (log.heldThrough() < chosenThrough
          || log.firstFaulty() <= lastInstance
          || log.acceptedThrough(base, ballot) < lastInstance
          || awaitsNoOps()) {
        return 0;
      }
      position = log.lastPosition();
    }
    if (log.durablePosition() < position) {
      return 0;
    }
    log.votesRecovered();
    active = false;
    return 1;
  }

  /**
   * Returns true if the leader has yet to replace corrupt records above the target. It proposes
   * nothing after a change, but the seal drops those records once the change is chosen.
   */
  private boolean awaitsNoOps() {
    return log.firstFaultyAbove(lastInstance) != Long.MAX_VALUE && !log.holdsChange(lastInstance);
  }
}
