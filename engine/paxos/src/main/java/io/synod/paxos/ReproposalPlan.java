package io.synod.paxos;

import static io.synod.paxos.Invariant.PLAN_CONTIGUOUS;

import java.util.Arrays;

/**
 * The instances that a new leader must re-propose before it takes new values, as contiguous
 * ascending ranges. {@link Promises#plan} builds the plan, and {@link Leader} walks through it with
 * a cursor.
 */
final class ReproposalPlan {
  private long[] lasts = new long[16];
  private long[] ballots = new long[16];
  private int[] holders = new int[16];
  private int size;
  private int cursor;

  void reset() {
    size = 0;
    cursor = 0;
  }

  void add(final long first, final long last, final long ballot, final int holderMask) {
    PLAN_CONTIGUOUS.check(size == 0 || first == through() + 1, first, through());
    if (size == lasts.length) {
      lasts = Arrays.copyOf(lasts, size * 2);
      ballots = Arrays.copyOf(ballots, size * 2);
      holders = Arrays.copyOf(holders, size * 2);
    }
    lasts[size] = last;
    ballots[size] = ballot;
    holders[size] = holderMask;
    size++;
  }

  /** Drops the part of the plan that follows an instance. It must hold only no-ops. */
  void truncateAfter(final long instance) {
    while (size > 1 && lasts[size - 2] >= instance) {
      size--;
    }
    if (size > 0) {
      lasts[size - 1] = Math.min(lasts[size - 1], instance);
    }
  }

  /** Returns the last instance to re-propose, or 0 if there is none. */
  long through() {
    return size == 0 ? 0 : lasts[size - 1];
  }

  /** Moves the cursor forward to the range that contains the instance. */
  void seek(final long instance) {
    while (lasts[cursor] < instance) {
      cursor++;
    }
  }

  /**
   * Returns the ballot of the votes to re-propose at the cursor, or {@link Ballot#NONE} for no-ops.
   */
  long ballot() {
    return ballots[cursor];
  }

  /** Returns true if phase 1 found a vote above an instance whose ballot is above the given one. */
  boolean hasHigherVoteAfter(final long instance, final long ballot) {
    for (int i = cursor; i < size; i++) {
      if (lasts[i] > instance && ballots[i] > ballot) {
        return true;
      }
    }
    return false;
  }

  /** Returns the last instance of the range at the cursor. */
  long last() {
    return lasts[cursor];
  }

  /** Returns a bit mask, by member index, of the acceptors that hold the votes at the cursor. */
  int holders() {
    return holders[cursor];
  }
}
