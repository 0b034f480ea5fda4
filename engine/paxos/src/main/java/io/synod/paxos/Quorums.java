package io.synod.paxos;

/**
 * The quorum sizes of the two Paxos phases. Safety requires only that every phase-1 quorum
 * intersects every phase-2 quorum, so they need not be majorities (Howard, Malkhi and Spiegelman,
 * "Flexible Paxos: Quorum Intersection Revisited").
 *
 * @param acceptors the number of acceptors, at least 1.
 * @param phase1 the number of promises that elect a leader.
 * @param phase2 the number of votes that choose a value.
 */
public record Quorums(int acceptors, int phase1, int phase2) {
  /**
   * Validates the sizes.
   *
   * @throws IllegalArgumentException if a size is out of range or the quorums need not intersect.
   */
  public Quorums {
    if (acceptors < 1) {
      throw new IllegalArgumentException(
          "a cluster needs at least one acceptor: acceptors=" + acceptors);
    }
    if (phase1 < 1 || phase1 > acceptors || phase2 < 1 || phase2 > acceptors) {
      throw new IllegalArgumentException(
          "a quorum size must be from 1 to the number of acceptors: acceptors="
              + acceptors
              + " phase1="
              + phase1
              + " phase2="
              + phase2);
    }
    if (phase1 + phase2 <= acceptors) {
      throw new IllegalArgumentException(
          "the quorums do not intersect, so two values could be chosen; phase1 + phase2"
              + " must exceed the number of acceptors: acceptors="
              + acceptors
              + " phase1="
              + phase1
              + " phase2="
              + phase2);
    }
  }

  /**
   * Returns how many acceptors must acknowledge a heartbeat to prove that there is no later leader.
   * Any set of this size intersects every phase-1 quorum. The result is at most {@link #phase2}.
   */
  public int confirming() {
    return acceptors - phase1 + 1;
  }

  /** Returns majority quorums for both phases. */
  public static Quorums majority(final int acceptors) {
    final int majority = acceptors / 2 + 1;
    return new Quorums(acceptors, majority, majority);
  }
}
