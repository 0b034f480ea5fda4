package io.synod.paxos;

/** The values of a replica's counters. Only the replica's thread writes them. */
public final class ReplicaCounts {
  private final long[] values = new long[ReplicaCounter.values().length];

  /** Returns a counter's total since the replica was created. */
  public long of(final ReplicaCounter counter) {
    return values[counter.ordinal()];
  }

  void add(final ReplicaCounter counter, final long amount) {
    values[counter.ordinal()] += amount;
  }

  void increment(final ReplicaCounter counter) {
    values[counter.ordinal()]++;
  }
}
