package io.synod.paxos;

import java.util.Arrays;
import java.util.List;

/**
 * Serves the values that other nodes request: retransmitted Accepts for a follower, chosen values
 * for a lagging node, and votes for a new leader. It sends a bounded number of values in each duty
 * cycle, and pauses if the transport is back-pressured.
 */
final class CatchUpServer {
  private static final int VALUES_PER_CYCLE = 32;

  /**
   * Limits the chosen values sent to one node in a duty cycle, so that catch-up does not delay
   * commits.
   */
  private static final int BYTES_PER_CYCLE = 64 * 1024;

  private final Log log;
  private final PeerSender peers;
  private final ReplicaListener listener;
  private final ReplicaCounts counts;
  private final ValueView view = new ValueView();

  private List<Member> nodes;
  private long[] resendNext;
  private long[] resendLast;
  private long[] chosenNext;
  private long[] chosenLast;
  private long[] votesNext;
  private long[] votesLast;
  private long[] votesBallot;

  CatchUpServer(
      final ReplicaSettings settings,
      final Log log,
      final PeerSender peers,
      final ReplicaListener listener,
      final ReplicaCounts counts) {
    this.log = log;
    this.peers = peers;
    this.listener = listener;
    this.counts = counts;
    serve(settings.configuration().peers());
  }

  /**
   * Serves the given nodes from now on, by their indexes in the list. Pending requests are lost.
   */
  void serve(final List<Member> nodes) {
    this.nodes = nodes;
    final int size = nodes.size();
    resendNext = new long[size];
    Arrays.fill(resendNext, 1);
    resendLast = new long[size];
    chosenNext = new long[size];
    Arrays.fill(chosenNext, 1);
    chosenLast = new long[size];
    votesNext = new long[size];
    Arrays.fill(votesNext, 1);
    votesLast = new long[size];
    votesBallot = new long[size];
  }

  void onResend(final int index, final long first, final long last) {
    onRequest(resendNext, resendLast, index, first, last);
  }

  void onFetchChosen(final int index, final long first, final long last) {
    onRequest(chosenNext, chosenLast, index, first, last);
  }

  void onFetchVotes(final int index, final long ballot, final long first, final long last) {
    votesBallot[index] = ballot;
    onRequest(votesNext, votesLast, index, first, last);
  }

  /** A request that starts right after the pending range extends it. Any other replaces it. */
  private static void onRequest(
      final long[] nexts, final long[] lasts, final int index, final long first, final long last) {
    if (first != lasts[index] + 1 || nexts[index] > lasts[index]) {
      nexts[index] = first;
    }
    lasts[index] = last;
  }

  void dropResends() {
    for (int i = 0; i < resendLast.length; i++) {
      resendLast[i] = resendNext[i] - 1;
    }
  }

  /**
   * Sends the next values of all pending requests. Accepts are retransmitted only while this node
   * is the leader.
   */
  int doWork(final Leader leader) {
    int work = 0;
    for (int i = 0; i < resendNext.length; i++) {
      final int to = nodes.get(i).id();
      if (leader.isActive() && resendNext[i] <= resendLast[i]) {
        work += resend(i, to, leader);
      }
      if (chosenNext[i] <= chosenLast[i] && chosenNext[i] > 0) {
        work += serveChosen(i, to);
      }
      if (votesNext[i] <= votesLast[i] && votesNext[i] > 0) {
        work += serveVotes(i, to);
      }
    }
    return work;
  }

  private int resend(final int index, final int to, final Leader leader) {
    final long last = Math.min(resendLast[index], leader.tail());
    long next =
        Math.max(
            Math.max(resendNext[index], leader.firstInstanceOfBallot()),
            log.compactedThrough() + 1);
    int sent = 0;
    while (next <= last && sent < VALUES_PER_CYCLE) {
      if (!leader.isProposed(next, log.read(next, view))) {
        next++;
        continue;
      }
      if (!peers.retransmitAccept(
          to,
          leader.ballot(),
          leader.firstInstanceOfBallot(),
          next,
          leader.chosenThrough(),
          view.buffer(),
          view.offset(),
          view.length())) {
        counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        break;
      }
      counts.increment(ReplicaCounter.ACCEPTS_RESENT);
      next++;
      sent++;
    }
    resendNext[index] = next;
    resendLast[index] = last;
    return sent;
  }

  private int serveChosen(final int index, final int to) {
    if (chosenNext[index] <= log.compactedThrough()) {
      // The requested values have been compacted. Offer the snapshot, so that the requester neither
      // waits forever nor concludes that there was no vote.
      chosenLast[index] = chosenNext[index] - 1;
      listener.onSnapshotNeeded(to);
      return 1;
    }
    final long last = Math.min(chosenLast[index], log.chosenThrough());
    long next = chosenNext[index];
    int sent = 0;
    int bytes = 0;
    while (next <= last && sent < VALUES_PER_CYCLE && bytes < BYTES_PER_CYCLE) {
      final long ballot = log.read(next, view);
      if (ballot <= VoteStore.NOT_HELD) {
        chosenLast[index] = next - 1;
        break;
      }
      if (!peers.learn(to, next, ballot, view.buffer(), view.offset(), view.length())) {
        counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        break;
      }
      bytes += view.length();
      next++;
      sent++;
    }
    chosenNext[index] = next;
    if (next > last) {
      chosenLast[index] = last;
    }
    return sent;
  }

  private int serveVotes(final int index, final int to) {
    final long last = Math.min(votesLast[index], log.lastInstance());
    long next = Math.max(votesNext[index], log.compactedThrough() + 1);
    int sent = 0;
    while (next <= last && sent < VALUES_PER_CYCLE) {
      final long voted = log.read(next, view);
      if (voted > VoteStore.NOT_HELD
          && !peers.votedValue(
              to, votesBallot[index], next, voted, view.buffer(), view.offset(), view.length())) {
        counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        break;
      }
      next++;
      sent++;
    }
    votesNext[index] = next;
    if (next > last) {
      votesLast[index] = last;
    }
    return sent;
  }
}
