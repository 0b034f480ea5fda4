package io.synod.paxos;

/**
 * Answers other nodes' read index requests on the leader, after confirming its ballot (see {@link
 * ReadBarrier}). Each node has at most one pending request, and a newer request replaces it.
 */
final class ReadIndexServer {
  private final Configuration configuration;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Leader leader;
  private final long[] incarnations;
  private final long[] requests;
  private final long[] noted;
  private final long[] sequences;
  private int open;
  private long ballot;

  ReadIndexServer(
      final Configuration configuration,
      final PeerSender peers,
      final ReplicaCounts counts,
      final Leader leader) {
    this.configuration = configuration;
    this.peers = peers;
    this.counts = counts;
    this.leader = leader;
    final int size = configuration.members().size();
    incarnations = new long[size];
    requests = new long[size];
    noted = new long[size];
    sequences = new long[size];
  }

  void onAsked(final int index, final long incarnation, final long request) {
    if (!leader.vouchesForLog()) {
      return;
    }
    if (ballot != leader.ballot()) {
      ballot = leader.ballot();
      open = 0;
    }
    final boolean isOpen = (open & 1 << index) != 0;
    final boolean isNewer =
        incarnation > incarnations[index]
            || (incarnation == incarnations[index] && request > requests[index]);
    if (isOpen && !isNewer) {
      // This is a retry of the pending request. Restarting the confirmation would only delay the
      // answer.
      return;
    }
    open |= 1 << index;
    incarnations[index] = incarnation;
    requests[index] = request;
    noted[index] = leader.readIndex();
    sequences[index] = leader.requestConfirmation();
  }

  boolean isAsked() {
    return open != 0;
  }

  int doWork() {
    if (!leader.isActive() || ballot != leader.ballot()) {
      open = 0;
      return 0;
    }
    int work = 0;
    for (int i = 0; i < requests.length; i++) {
      if ((open & 1 << i) != 0 && leader.isConfirmed(sequences[i])) {
        final int to = configuration.members().get(i).id();
        if (peers.readIndex(to, incarnations[i], requests[i], noted[i])) {
          open &= ~(1 << i);
          work++;
        } else {
          counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        }
      }
    }
    return work;
  }
}
