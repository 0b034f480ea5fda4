package io.synod.paxos;

import java.util.BitSet;

/**
 * Collects the promises for a candidate's ballot, and derives the values that the new leader must
 * re-propose. A promise may arrive in several pages, and counts only once it is complete.
 */
final class Promises {
  private final Configuration configuration;
  private final VoteRanges[] ranges;
  private final BitSet[] pagesHeld;
  private final long[] incarnations;
  private final long[] chosenThrough;
  private final int[] attempts;
  private final int[] pageCounts;
  private final boolean[] complete;
  private int completeCount;

  Promises(final Configuration configuration) {
    this.configuration = configuration;
    final int size = configuration.members().size();
    ranges = new VoteRanges[size];
    pagesHeld = new BitSet[size];
    for (int i = 0; i < size; i++) {
      ranges[i] = new VoteRanges();
      pagesHeld[i] = new BitSet();
    }
    incarnations = new long[size];
    chosenThrough = new long[size];
    attempts = new int[size];
    pageCounts = new int[size];
    complete = new boolean[size];
  }

  void reset() {
    completeCount = 0;
    for (int i = 0; i < complete.length; i++) {
      complete[i] = false;
      pagesHeld[i].clear();
    }
  }

  int completeCount() {
    return completeCount;
  }

  boolean isComplete(final int index) {
    return complete[index];
  }

  /** Adds this node's own promise. */
  void own(final int index, final Log log) {
    addPage(index, 0, 0, log.heldThrough(), 0, 1, log.records());
  }

  /**
   * Adds one page of a promise. Pages may arrive in any order. They are combined only if they
   * belong to the same answer, which means the same incarnation, attempt, page count and chosen
   * prefix.
   *
   * @return false if the page is stale or a duplicate.
   */
  boolean addPage(
      final int index,
      final long incarnation,
      final int attempt,
      final long chosen,
      final int page,
      final int pages,
      final VoteRanges source) {
    if (complete[index]) {
      return false;
    }
    final boolean first = pagesHeld[index].isEmpty();
    final boolean sameAnswer =
        incarnation == incarnations[index]
            && attempt == attempts[index]
            && chosen == chosenThrough[index]
            && pages == pageCounts[index];
    if (first || !sameAnswer) {
      if (!first && isOlder(index, incarnation, attempt, chosen)) {
        return false;
      }
      ranges[index].clear();
      pagesHeld[index].clear();
      incarnations[index] = incarnation;
      attempts[index] = attempt;
      chosenThrough[index] = chosen;
      pageCounts[index] = pages;
    }
    if (pagesHeld[index].get(page)) {
      return false;
    }
    for (int i = source.indexAtOrAfter(chosen + 1); i < source.size(); i++) {
      ranges[index].record(source.first(i), source.last(i), source.ballot(i), source.state(i));
    }
    pagesHeld[index].set(page);
    if (pagesHeld[index].cardinality() == pages) {
      complete[index] = true;
      completeCount++;
    }
    return true;
  }

  /** Returns true if a page belongs to an older answer than the pages already held. */
  private boolean isOlder(
      final int index, final long incarnation, final int attempt, final long chosen) {
    if (incarnation != incarnations[index]) {
      return incarnation < incarnations[index];
    }
    return attempt != attempts[index] ? attempt < attempts[index] : chosen < chosenThrough[index];
  }

  /** Returns the longest chosen prefix that a complete promise reported. */
  long chosenThrough() {
    long highest = 0;
    for (int i = 0; i < complete.length; i++) {
      if (complete[i]) {
        highest = Math.max(highest, chosenThrough[i]);
      }
    }
    return highest;
  }

  /**
   * Plans the proposals from {@code base} on. Each instance gets the value of its highest-ballot
   * vote, or a no-op if a quorum reports no vote (Lamport, "Paxos Made Simple", rule P2c in 2.2,
   * and 3).
   *
   * <p>An acceptor whose corrupt record could hide a higher vote does not count towards the quorum
   * for that instance (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage").
   *
   * @param base the first instance after the longest known chosen prefix.
   * @param plan receives contiguous ranges. {@link Ballot#NONE} marks a range of no-ops.
   * @return false if corrupt records make more promises necessary, or a promise is false.
   */
  boolean plan(final long base, final ReproposalPlan plan) {
    plan.reset();
    long top = base - 1;
    long lastVote = top;
    for (int i = 0; i < complete.length; i++) {
      if (complete[i]) {
        top = Math.max(top, ranges[i].tail());
        lastVote = Math.max(lastVote, lastVoteOf(ranges[i]));
      }
    }
    long instance = base;
    while (instance <= top) {
      final long end = segmentEnd(instance, top);
      if (isImpossibleGap(instance, end) || !planSegment(instance, end, plan)) {
        return false;
      }
      instance = end + 1;
    }
    // A range of corrupt records may be false. Followers request no-ops for the real ones anyway.
    plan.truncateAfter(lastVote + Log.MAX_GAP);
    return true;
  }

  private static long lastVoteOf(final VoteRanges records) {
    int i = records.size() - 1;
    while (i >= 0 && records.state(i) != VoteRanges.VOTE) {
      i--;
    }
    return i < 0 ? 0 : records.last(i);
  }

  /** Returns true if a segment has no record, and is so long that the record after it is false. */
  private boolean isImpossibleGap(final long first, final long last) {
    boolean isImpossible = last - first > Log.MAX_GAP;
    for (int i = 0; i < complete.length; i++) {
      if (complete[i] && ranges[i].indexOf(first) >= 0) {
        isImpossible = false;
      }
    }
    return isImpossible;
  }

  private long segmentEnd(final long instance, final long top) {
    long end = top;
    for (int i = 0; i < complete.length; i++) {
      if (complete[i]) {
        final int at = ranges[i].indexAtOrAfter(instance);
        if (at < ranges[i].size()) {
          final long first = ranges[i].first(at);
          end = Math.min(end, first > instance ? first - 1 : ranges[i].last(at));
        }
      }
    }
    return end;
  }

  private boolean planSegment(final long first, final long last, final ReproposalPlan plan) {
    long ballot = Ballot.NONE;
    int holders = 0;
    for (int i = 0; i < complete.length; i++) {
      final int at = complete[i] ? ranges[i].indexOf(first) : -1;
      if (at >= 0 && ranges[i].state(at) == VoteRanges.VOTE) {
        if (ranges[i].ballot(at) > ballot) {
          ballot = ranges[i].ballot(at);
          holders = 0;
        }
        if (ranges[i].ballot(at) == ballot) {
          holders |= 1 << i;
        }
      }
    }
    int certain = 0;
    for (int i = 0; i < complete.length; i++) {
      final int at = complete[i] ? ranges[i].indexOf(first) : -1;
      final boolean hidden =
          at >= 0 && ranges[i].state(at) == VoteRanges.FAULTY && ranges[i].ballot(at) > ballot;
      if (complete[i] && !hidden) {
        certain++;
      }
    }
    if (certain < configuration.quorums().phase1()) {
      return false;
    }
    plan.add(first, last, ballot, holders);
    return true;
  }
}
