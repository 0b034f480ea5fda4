package io.synod.paxos;

/**
 * Decides when this node may serve a linearizable read, using the read index protocol (Ongaro,
 * "Consensus: Bridging Theory and Practice", 6.4). Reads are batched in rounds: all reads that
 * arrive during one round share the next.
 *
 * <p>A round obtains the leader's read index after its last read has arrived, and completes once
 * this node has applied that index. The leader notes the index and waits until a later heartbeat is
 * confirmed. Any other node asks the leader to do the same on its behalf. If the ballot changes,
 * the round starts again.
 */
public final class ReadBarrier {
  private static final long UNKNOWN = -1;
  private static final long NOT_ASKED = 0;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Learner learner;
  private Leader leader;
  private ReadIndexServer others;

  private long next = 1;
  private boolean isWanted;
  private long inFlightRound;
  private long readable;
  private long index = UNKNOWN;

  private long ballot = Ballot.NONE;
  private long noted;
  private long sequence;

  private int askedOf;
  private long requestedNs;

  ReadBarrier(
      final ReplicaSettings settings,
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts,
      final Learner learner) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.counts = counts;
    this.learner = learner;
  }

  /**
   * Uses the leader role of a new configuration. The ballot changes too, which restarts the round.
   */
  void enter(final Configuration configuration, final Leader leader) {
    this.leader = leader;
    others = new ReadIndexServer(configuration, peers, counts, leader);
  }

  /**
   * Registers a read and returns its round. The read may be served once {@link #readable} reaches
   * that round.
   */
  public long join() {
    isWanted = true;
    return next;
  }

  /**
   * Returns true if a read is waiting on this node, or another node is waiting for a read index.
   */
  boolean areOpen() {
    return isWanted || inFlightRound != 0 || others.isAsked();
  }

  /** Returns the last completed round. It starts at 0 and never decreases. */
  public long readable() {
    return readable;
  }

  /** Handles the leader's read index, if it answers the current round of this incarnation. */
  void onReadIndex(final long incarnation, final long request, final long through) {
    if (incarnation == log.incarnation() && request == inFlightRound && isIndexWanted()) {
      index = index == UNKNOWN ? through : Math.min(index, through);
    } else {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
    }
  }

  /** Handles another member's request for a read index. */
  void onAsked(final int index, final long incarnation, final long request) {
    if (index >= 0) {
      others.onAsked(index, incarnation, request);
    }
  }

  int doWork(final long nowNs, final int leaderId, final long highestBallot) {
    final int work = others.doWork();
    if (inFlightRound != 0 && highestBallot != ballot) {
      // The round's index may never be applied if its leader is gone, so move its reads to the next
      // round.
      inFlightRound = 0;
      isWanted = true;
    }
    ballot = highestBallot;
    return isWanted || inFlightRound != 0 ? work + advance(nowNs, leaderId) : work;
  }

  private int advance(final long nowNs, final int leaderId) {
    if (inFlightRound == 0) {
      isWanted = false;
      inFlightRound = next++;
      index = UNKNOWN;
      sequence = NOT_ASKED;
      askedOf = Replica.NO_LEADER;
    }
    if (isIndexWanted()) {
      if (leader.isActive()) {
        confirm();
      } else if (leaderId != Replica.NO_LEADER) {
        return ask(nowNs, leaderId);
      }
    }
    if (index == UNKNOWN || learner.appliedThrough() < index) {
      return 0;
    }
    readable = inFlightRound;
    inFlightRound = 0;
    counts.increment(ReplicaCounter.READ_ROUNDS);
    return 1 + (isWanted ? advance(nowNs, leaderId) : 0);
  }

  /** An index that the leader has not announced as chosen may be false, so it is asked again. */
  private boolean isIndexWanted() {
    return index == UNKNOWN || index > learner.knownChosen();
  }

  private void confirm() {
    if (sequence == NOT_ASKED) {
      if (leader.vouchesForLog()) {
        noted = leader.readIndex();
        sequence = leader.requestConfirmation();
      }
    } else if (leader.isConfirmed(sequence)) {
      index = noted;
    }
  }

  private int ask(final long nowNs, final int leaderId) {
    if (leaderId == askedOf && nowNs - requestedNs < settings.retryIntervalNs()) {
      return 0;
    }
    if (!peers.requestReadIndex(leaderId, inFlightRound)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return 0;
    }
    askedOf = leaderId;
    requestedNs = nowNs;
    return 1;
  }
}
