package io.synod.paxos;

import java.util.Arrays;

/**
 * A run-length encoded index of a node's records. Each range has a first and last instance, a
 * ballot and a state. Ranges are ascending and do not overlap.
 *
 * <p>The list grows with the number of leaders and not with the number of instances, so it stays
 * small enough to send in a Promise. Appending takes constant time, and allocates only if the
 * arrays must grow.
 */
public final class VoteRanges {
  /** The state of a range whose records are intact. */
  public static final byte VOTE = 1;

  /** The state of a range whose records are corrupt. They may have been votes. */
  public static final byte FAULTY = 2;

  /**
   * The maximum number of ranges in one page of a Promise, which keeps the message unfragmented.
   */
  public static final int MAX_PER_PAGE = 32;

  private static final int INITIAL_CAPACITY = 64;

  private long[] firsts = new long[INITIAL_CAPACITY];
  private long[] lasts = new long[INITIAL_CAPACITY];
  private long[] ballots = new long[INITIAL_CAPACITY];
  private byte[] states = new byte[INITIAL_CAPACITY];
  private int size;

  /** Returns the number of ranges. */
  public int size() {
    return size;
  }

  /** Returns the first instance of the range at an index. */
  public long first(final int index) {
    return firsts[index];
  }

  /** Returns the last instance of the range at an index. */
  public long last(final int index) {
    return lasts[index];
  }

  /** Returns the ballot of the range at an index. */
  public long ballot(final int index) {
    return ballots[index];
  }

  /** Returns the state of the range at an index: {@link #VOTE} or {@link #FAULTY}. */
  public byte state(final int index) {
    return states[index];
  }

  /** Returns the last instance of the last range, or 0 if the list is empty. */
  public long tail() {
    return size == 0 ? 0 : lasts[size - 1];
  }

  /**
   * Returns the first instance whose record is corrupt, or {@link Long#MAX_VALUE} if there is none.
   */
  public long firstFaulty() {
    for (int i = 0; i < size; i++) {
      if (states[i] == FAULTY) {
        return firsts[i];
      }
    }
    return Long.MAX_VALUE;
  }

  /** Removes all ranges. */
  public void clear() {
    size = 0;
  }

  /**
   * Returns the index of the first range that ends at or after an instance, or {@link #size()} if
   * there is none.
   */
  public int indexAtOrAfter(final long instance) {
    int low = 0;
    int high = size;
    if (high > 0 && lasts[high - 1] < instance) {
      return high;
    }
    while (low < high) {
      final int middle = (low + high) >>> 1;
      if (lasts[middle] < instance) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns the index of the range that contains an instance, or -1 if the instance has no record.
   */
  public int indexOf(final long instance) {
    final int index = indexAtOrAfter(instance);
    return index < size && firsts[index] <= instance ? index : -1;
  }

  /**
   * Returns the last instance of the unbroken run of intact votes in a ballot that starts at {@code
   * from}. Returns {@code from - 1} if there is no such vote at {@code from}.
   */
  public long votedThrough(final long from, final long ballot) {
    long through = from - 1;
    for (int i = indexAtOrAfter(from); i < size; i++) {
      if (firsts[i] > through + 1 || ballots[i] != ballot || states[i] != VOTE) {
        break;
      }
      through = lasts[i];
    }
    return through;
  }

  /** Sets the ballot and state of one instance, replacing its previous entry. */
  public void record(final long instance, final long ballot, final byte state) {
    record(instance, instance, ballot, state);
  }

  /** Sets the ballot and state of an inclusive range, replacing its previous entries. */
  public void record(final long first, final long last, final long ballot, final byte state) {
    if (size > 0 && first == lasts[size - 1] + 1 && same(size - 1, ballot, state)) {
      lasts[size - 1] = last;
      return;
    }
    final int at = indexAtOrAfter(first);
    if (at < size && firsts[at] <= first && lasts[at] >= last && same(at, ballot, state)) {
      return;
    }
    replace(at, first, last, ballot, state);
  }

  /** Removes the entries of all instances below the given one. */
  public void truncateBelow(final long instance) {
    final int keep = indexAtOrAfter(instance);
    remove(0, keep);
    if (size > 0 && firsts[0] < instance) {
      firsts[0] = instance;
    }
  }

  /** Removes the entries above an instance whose ballots are lower than the given one. */
  public void removeOlder(final long above, final long ballot) {
    for (int i = size - 1; i >= 0 && lasts[i] > above; i--) {
      if (ballots[i] >= ballot) {
        continue;
      }
      if (firsts[i] > above) {
        remove(i, i + 1);
      } else {
        lasts[i] = above;
      }
    }
  }

  private boolean same(final int index, final long ballot, final byte state) {
    return ballots[index] == ballot && states[index] == state;
  }

  private void replace(
      final int at, final long first, final long last, final long ballot, final byte state) {
    int index = at;
    if (index < size && firsts[index] < first) {
      final long tail = lasts[index];
      final long tailBallot = ballots[index];
      final byte tailState = states[index];
      lasts[index] = first - 1;
      index++;
      if (tail > last) {
        insert(index, last + 1, tail, tailBallot, tailState);
      }
    }
    int end = index;
    while (end < size && lasts[end] <= last) {
      end++;
    }
    if (end < size && firsts[end] <= last) {
      firsts[end] = last + 1;
    }
    remove(index, end);
    insert(index, first, last, ballot, state);
    joinWithNext(index);
    if (index > 0) {
      joinWithNext(index - 1);
    }
  }

  private void joinWithNext(final int index) {
    final int next = index + 1;
    if (next < size
        && lasts[index] + 1 == firsts[next]
        && same(next, ballots[index], states[index])) {
      lasts[index] = lasts[next];
      remove(next, next + 1);
    }
  }

  private void insert(
      final int index, final long first, final long last, final long ballot, final byte state) {
    if (size == firsts.length) {
      final int capacity = size * 2;
      firsts = Arrays.copyOf(firsts, capacity);
      lasts = Arrays.copyOf(lasts, capacity);
      ballots = Arrays.copyOf(ballots, capacity);
      states = Arrays.copyOf(states, capacity);
    }
    move(index, index + 1, size - index);
    firsts[index] = first;
    lasts[index] = last;
    ballots[index] = ballot;
    states[index] = state;
    size++;
  }

  private void remove(final int from, final int to) {
    if (to > from) {
      move(to, from, size - to);
      size -= to - from;
    }
  }

  private void move(final int from, final int to, final int count) {
    System.arraycopy(firsts, from, firsts, to, count);
    System.arraycopy(lasts, from, lasts, to, count);
    System.arraycopy(ballots, from, ballots, to, count);
    System.arraycopy(states, from, states, to, count);
  }

  @Override
  public String toString() {
    final StringBuilder text = new StringBuilder("[");
    for (int i = 0; i < size; i++) {
      text.append(i == 0 ? "" : " ").append(firsts[i]);
      if (lasts[i] != firsts[i]) {
        text.append("..").append(lasts[i]);
      }
      text.append(states[i] == FAULTY ? "!" : "@").append(Ballot.format(ballots[i]));
    }
    return text.append(']').toString();
  }
}
