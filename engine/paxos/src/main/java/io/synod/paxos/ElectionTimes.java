package io.synod.paxos;

/**
 * The times at which this node last completed each step of an election, for breaking down the
 * duration of a failover. Times are monotonic nanoseconds, and 0 means never.
 */
public final class ElectionTimes {
  private long heardNs;
  private long preVoteNs;
  private long prepareNs;
  private long reproposeNs;
  private long leadNs;

  ElectionTimes() {}

  void hear(final long nowNs) {
    heardNs = nowNs;
  }

  void preVote(final long nowNs) {
    preVoteNs = nowNs;
  }

  void prepare(final long nowNs) {
    prepareNs = nowNs;
  }

  void repropose(final long nowNs) {
    reproposeNs = nowNs;
  }

  void lead(final long nowNs) {
    leadNs = nowNs;
  }

  /** Returns the time of the last Accept or heartbeat from a current leader. */
  public long heardNs() {
    return heardNs;
  }

  /** Returns the time of the first pre-vote after the node lost its leader. */
  public long preVoteNs() {
    return preVoteNs;
  }

  /** Returns the time at which the node last started phase 1 in a new ballot. */
  public long prepareNs() {
    return prepareNs;
  }

  /** Returns the time at which the node last completed phase 1 and started to re-propose values. */
  public long reproposeNs() {
    return reproposeNs;
  }

  /** Returns the time of the last {@link ReplicaListener#onLeading}. */
  public long leadNs() {
    return leadNs;
  }
}
