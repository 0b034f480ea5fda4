package io.synod.paxos;

import static io.synod.paxos.Invariant.VOTES_RECOVERED;

/**
 * Phase 1b of Paxos: answers a Prepare with a Promise. The acceptor persists the promise before it
 * sends it, and reports the votes that it holds (Lamport, "Paxos Made Simple", 2.2 and 2.5). The
 * acceptor's other duty, voting in phase 2b, is implemented by {@link Follower}.
 */
final class Acceptor {
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final VoteRecovery voteRecovery;
  private final LeaseGrant leaseGrant;
  private final VoteRanges answer = new VoteRanges();

  private boolean pending;
  private int candidate;
  private int attempt;
  private long ballot;
  private long position;
  private long held;
  private int pagesSent;

  Acceptor(
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts,
      final VoteRecovery voteRecovery,
      final LeaseGrant leaseGrant) {
    this.log = log;
    this.peers = peers;
    this.counts = counts;
    this.voteRecovery = voteRecovery;
    this.leaseGrant = leaseGrant;
  }

  /**
   * Handles a Prepare. Each attempt is answered only once, so that all pages of an attempt belong
   * to the same answer.
   *
   * @return true if the ballot is promised. {@link #doWork} sends the Promise.
   */
  boolean onPrepare(final int from, final long ballot, final int attempt) {
    if (ballot < log.promised()) {
      reject(from, ballot);
      return false;
    }
    if (voteRecovery.isActive() || !log.hasCapacity()) {
      return false;
    }
    if (leaseGrant.isGranted()) {
      return false;
    }
    if (ballot == this.ballot && attempt <= this.attempt) {
      return true;
    }
    if (ballot > log.promised()) {
      position = log.promise(ballot);
    } else if (ballot != this.ballot) {
      position = log.lastPosition();
    }
    this.ballot = ballot;
    this.attempt = attempt;
    candidate = from;
    pagesSent = 0;
    pending = true;
    return true;
  }

  void reject(final int to, final long ballot) {
    reject(to, ballot, log.promised());
  }

  void reject(final int to, final long ballot, final long higher) {
    if (peers.reject(to, ballot, higher)) {
      counts.increment(ReplicaCounter.REJECTS_SENT);
    }
  }

  /**
   * Sends the pending Promise once it is durable, unless a higher ballot has been promised since.
   */
  int doWork() {
    if (!pending || log.durablePosition() < position) {
      return 0;
    }
    pending = ballot == log.promised() && !sendPages();
    return pending ? 0 : 1;
  }

  private boolean sendPages() {
    log.checkPromised(ballot);
    VOTES_RECOVERED.check(!voteRecovery.isActive(), ballot, log.incarnation());
    if (pagesSent == 0) {
      prepareAnswer();
    }
    final int perPage = peers.rangesPerPage();
    final int pages = Math.max(1, (answer.size() + perPage - 1) / perPage);
    while (pagesSent < pages) {
      final int first = pagesSent * perPage;
      final int count = Math.min(perPage, answer.size() - first);
      if (!peers.promise(
          candidate, ballot, attempt, held, pagesSent, pages, answer, first, count)) {
        counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        return false;
      }
      pagesSent++;
    }
    return true;
  }

  private void prepareAnswer() {
    final VoteRanges records = log.records();
    held = log.heldThrough();
    answer.clear();
    for (int i = records.indexAtOrAfter(held + 1); i < records.size(); i++) {
      answer.record(records.first(i), records.last(i), records.ballot(i), records.state(i));
    }
  }
}
