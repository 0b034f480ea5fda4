package io.synod.server.internal.storage.journal;

import io.synod.paxos.VoteRanges;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.TruncationMark;

/** The mutable summary of all records so far. The header of each new record repeats most of it. */
final class JournalState {
  /** The number of the next record. */
  long nextRecord = 1;

  /** The instance of the last record. */
  long lastInstance;

  /** The ballot of the last record. */
  long lastBallot;

  /** The highest instance of all records. */
  long highestInstance;

  /** The highest ballot promised. */
  long promised;

  /** Every instance up to and including this one is chosen. */
  long chosenThrough;

  /** The number of the effective configuration. */
  int configuration = 1;

  /** The number of the last synced record. */
  long syncedThrough;

  /** The last instance that an installed snapshot has replaced. */
  long installedThrough;

  /** The value of {@link TruncationMark#through} at the start. */
  private long begunAfter;

  /** The instances whose newest record is corrupt or may have been lost. */
  final VoteRanges faulty = new VoteRanges();

  boolean isFaulty(final long instance) {
    if (faulty.size() == 0) {
      return false;
    }
    final int index = faulty.indexOf(instance);
    return index >= 0 && faulty.state(index) == VoteRanges.FAULTY;
  }

  /** Initializes the state for a journal whose oldest segments were deleted. */
  void begin(final TruncationMark mark) {
    nextRecord = mark.firstRecord();
    highestInstance = mark.through();
    chosenThrough = mark.through();
    promised = mark.promised();
    installedThrough = mark.gapThrough();
    begunAfter = mark.through();
    if (mark.through() > 0) {
      faulty.record(1, mark.through(), mark.promised(), VoteRanges.FAULTY);
    }
  }

  /** See {@link LogSpace#gapThrough}. Instances that are faulty only by truncation do not count. */
  long gapThrough() {
    for (int i = faulty.size() - 1; i >= 0 && faulty.last(i) > begunAfter; i--) {
      if (faulty.state(i) == VoteRanges.FAULTY && faulty.first(i) <= chosenThrough) {
        return Math.max(installedThrough, Math.min(faulty.last(i), chosenThrough));
      }
    }
    return installedThrough;
  }

  /** Whether any instance above the given one is faulty. */
  boolean isFaultyAbove(final long instance) {
    for (int i = faulty.size() - 1; i >= 0 && faulty.last(i) > instance; i--) {
      if (faulty.state(i) == VoteRanges.FAULTY) {
        return true;
      }
    }
    return false;
  }

  /**
   * Clears an instance's faulty state, because a newer, intact record supersedes the corrupt one.
   */
  void repaired(final long instance) {
    if (isFaulty(instance)) {
      faulty.record(instance, 0, VoteRanges.VOTE);
    }
  }

  /** Refuses files whose record numbers would overflow, and so break the journal's invariants. */
  void checkRecovered() {
    if (nextRecord < 1 || nextRecord > Long.MAX_VALUE / 2) {
      throw new JournalException(
          "the journal has valid checksums but an impossible record number; report a bug:"
              + " nextRecord="
              + nextRecord);
    }
  }
}
