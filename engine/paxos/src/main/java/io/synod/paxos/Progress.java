package io.synod.paxos;

import java.util.Arrays;

/**
 * The leader's record of each acceptor in its ballot: how far the acceptor has voted and applied,
 * and when it was last heard. The acknowledged instance corresponds to Raft's {@code matchIndex}.
 * Quorums are counted here.
 */
final class Progress {
  /** An incarnation that is this far ahead counts only after a second message has repeated it. */
  private static final long INCARNATION_LEAP = 256 * VoteStore.MAX_INCARNATION_STEP;

  private final boolean[] votes;
  private final int phase2;
  private final int confirming;
  private final long[] acceptedThrough;
  private final long[] appliedThrough;
  private final long[] incarnations;
  private final long[] claimedIncarnations;
  private final long[] heardNs;
  private final long[] sequences;
  private final long[] sorted;

  Progress(final Configuration configuration) {
    final int size = configuration.members().size();
    votes = new boolean[size];
    for (int i = 0; i < size; i++) {
      votes[i] = configuration.members().get(i).isAcceptor();
    }
    phase2 = configuration.quorums().phase2();
    confirming = configuration.quorums().confirming();
    acceptedThrough = new long[size];
    appliedThrough = new long[size];
    incarnations = new long[size];
    claimedIncarnations = new long[size];
    heardNs = new long[size];
    sequences = new long[size];
    sorted = new long[configuration.quorums().acceptors()];
  }

  /** Starts a new ballot, and treats every acceptor as heard just now. */
  void reset(final long through, final long nowNs) {
    Arrays.fill(acceptedThrough, through);
    Arrays.fill(appliedThrough, PeerSender.CANNOT_LEAD);
    Arrays.fill(sequences, 0);
    Arrays.fill(heardNs, nowNs);
  }

  /**
   * Records an acknowledgement.
   *
   * @return false if it came from an earlier or an unconfirmed incarnation of the acceptor and was
   *     ignored.
   */
  boolean onAccepted(
      final int index,
      final long incarnation,
      final long through,
      final long sequence,
      final long base,
      final long nowNs) {
    if (incarnation < incarnations[index]) {
      return false;
    }
    if (sequence == 0 && incarnations[index] != 0 && incarnation != incarnations[index]) {
      // The acceptor has restarted, possibly from an old disk image. It finds that out only from a
      // heartbeat that still names its former incarnation.
      return false;
    }
    if (incarnation - incarnations[index] > INCARNATION_LEAP
        && incarnation != claimedIncarnations[index]) {
      // The heartbeats would name a false incarnation, which stops the real acceptor permanently.
      claimedIncarnations[index] = incarnation;
      return false;
    }
    if (incarnation > incarnations[index]) {
      // The acceptor has restarted, and may have lost votes that it acknowledged before.
      incarnations[index] = incarnation;
      acceptedThrough[index] = base - 1;
      sequences[index] = 0;
    }
    acceptedThrough[index] = Math.max(acceptedThrough[index], through);
    sequences[index] = Math.max(sequences[index], sequence);
    heardNs[index] = nowNs;
    return true;
  }

  /**
   * Records an acceptor's applied instance. It may decrease, for example to {@link
   * PeerSender#CANNOT_LEAD}.
   */
  void onApplied(final int index, final long through) {
    appliedThrough[index] = through;
  }

  /** Returns the newest incarnation heard from each member, by member index. */
  long[] incarnations() {
    return incarnations;
  }

  void own(final int index, final long through, final long nowNs) {
    acceptedThrough[index] = through;
    heardNs[index] = nowNs;
    // The leader implicitly acknowledges all its heartbeats, because it steps down if it promises
    // another ballot.
    sequences[index] = Long.MAX_VALUE;
  }

  void onStall(final long lengthNs) {
    for (int i = 0; i < heardNs.length; i++) {
      heardNs[i] += lengthNs;
    }
  }

  long acceptedThrough(final int index) {
    return acceptedThrough[index];
  }

  long appliedThrough(final int index) {
    return appliedThrough[index];
  }

  /** Returns the highest instance that a phase-2 quorum of distinct acceptors has acknowledged. */
  long quorumThrough() {
    int count = 0;
    for (int i = 0; i < acceptedThrough.length; i++) {
      if (votes[i]) {
        int slot = count++;
        while (slot > 0 && sorted[slot - 1] < acceptedThrough[i]) {
          sorted[slot] = sorted[slot - 1];
          slot--;
        }
        sorted[slot] = acceptedThrough[i];
      }
    }
    return sorted[phase2 - 1];
  }

  /**
   * Returns true if {@link Quorums#confirming} acceptors have acknowledged the given heartbeat or a
   * later one.
   */
  boolean isConfirmed(final long sequence) {
    int count = 0;
    for (int i = 0; i < sequences.length; i++) {
      if (votes[i] && sequences[i] >= sequence) {
        count++;
      }
    }
    return count >= confirming;
  }

  boolean wasHeard(final int index, final long nowNs, final long withinNs) {
    return nowNs - heardNs[index] < withinNs;
  }

  /** Returns true if a phase-2 quorum was heard within the last {@code withinNs}. */
  boolean quorumHeard(final long nowNs, final long withinNs) {
    int count = 0;
    for (int i = 0; i < heardNs.length; i++) {
      if (votes[i] && nowNs - heardNs[i] < withinNs) {
        count++;
      }
    }
    return count >= phase2;
  }
}
