package io.synod.paxos;

import org.agrona.DirectBuffer;

/**
 * The replica's stable storage (Lamport, "Paxos Made Simple", 2.5). It is one append-only sequence
 * of promises, votes, learned values and marks of the chosen prefix. A later record of an instance
 * replaces an earlier one.
 *
 * <p>Positions enforce the persist-before-send rule. Every append returns a position, and a message
 * that depends on the record is sent only after {@link #durablePosition()} has reached it. A
 * promise is durable after an fsync. A vote or learned value is durable once it is in mapped memory
 * (REPLICATED) or after an fsync (DURABLE). The store never calls back into the replica. It never
 * blocks on a device, except in {@link #promise} and {@link #seal}.
 *
 * <p>A storage failure is permanent: the failing call and all later calls throw.
 */
public interface VoteStore {
  /** The most by which one start raises the {@link #incarnation()}. */
  long MAX_INCARNATION_STEP = 1 << 20;

  /** Returned by {@link #read} if the instance has no record. */
  long NOT_HELD = 0;

  /**
   * Returned by {@link #read} if the instance's record is corrupt. The record may have been a vote.
   */
  long FAULTY = -1;

  /**
   * Returned by an append if the store has no capacity. Nothing was written, and the caller may
   * retry later.
   */
  long REFUSED = -1;

  /**
   * Returns the highest ballot that this node has promised or campaigned in, or {@link
   * Ballot#NONE}.
   */
  long promised();

  /**
   * Appends a promise never to vote in a lower ballot, and returns its position. The ballot must be
   * above {@link #promised()}.
   */
  long promise(long ballot);

  /**
   * Appends a vote. If the ballot is above the promise, the same record raises the promise and is
   * synced like one.
   *
   * @param ballot a ballot at or above {@link #promised()}.
   * @param value the buffer that holds the value, which is copied before the call returns. It must
   *     not be a view from {@link #read}, because this call invalidates such views.
   * @param length the length in bytes, which is 0 for a no-op.
   * @return the record's position, or {@link #REFUSED}.
   */
  long vote(long instance, long ballot, DirectBuffer value, int offset, int length);

  /**
   * Appends a chosen value that was fetched from another node. The record is not a vote, and it
   * replaces any vote for the instance. The value is copied before the call returns.
   *
   * @param ballot the ballot of the other node's record.
   * @return the record's position, or {@link #REFUSED}.
   */
  long learned(long instance, long ballot, DirectBuffer value, int offset, int length);

  /**
   * Notes that all instances up to the given one are chosen, and that their newest records hold the
   * chosen values. The instance never decreases. This is called often, so the store writes a mark
   * only occasionally and does not sync it. A restart may find an older mark.
   */
  void chosenThrough(long instance);

  /**
   * Notes that a snapshot replaces all instances up to the given one, which is not below the chosen
   * prefix. These instances are chosen, but records above the last {@link #chosenThrough} may hold
   * votes for other values. If the snapshot is lost, they must be recovered as {@link
   * VoteRanges#FAULTY} and not as chosen values.
   */
  void installed(long instance);

  /**
   * Returns true if a vote of any length can be appended now. If not, appends may be {@link
   * #REFUSED}, and the acceptor neither votes nor promises, because a leader elected with its
   * promise might be unable to commit.
   */
  default boolean hasCapacity() {
    return true;
  }

  /** Returns the position up to which all records are durable. */
  long durablePosition();

  /** Returns the node's incarnation, which starts at 1 and increases with every restart. */
  long incarnation();

  /**
   * Returns true if this store certainly lacks the records of an incarnation of its node, because
   * it was wiped or rolled back. A store that merely counts its starts knows that only of a later
   * incarnation.
   */
  default boolean hasForgotten(final long incarnation) {
    return incarnation > incarnation();
  }

  /**
   * Returns true if acknowledged votes may have been lost, which REPLICATED durability allows after
   * a host crash. The result is valid after {@link #recover}, and stays true across restarts until
   * {@link #votesRecovered}.
   */
  boolean mayHaveLostVotes();

  /** Durably records that vote recovery is complete. */
  void votesRecovered();

  /**
   * Returns the configuration of the last {@link #seal}, or null if there was none. This may be
   * called before {@link #recover}.
   */
  Configuration sealed();

  /**
   * Records that a configuration has taken effect on this node, and blocks until that is on stable
   * storage. All earlier records and the last {@link #chosenThrough} are synced first, at every
   * durability level, because no election can recover them afterwards. The seal is atomic, and it
   * survives the truncation of the log.
   */
  void seal(Configuration configuration);

  /** Returns the random number that identifies this store for life. It is not 0. */
  long diskId();

  /** Returns true if this store was created by the bootstrap of the cluster. */
  boolean isBootstrapped();

  /** Returns true if this is the data directory with which a member may vote and lead. */
  default boolean isDiskOf(final Member member) {
    return member.diskId() == Member.BOOTSTRAP_DISK
        ? isBootstrapped()
        : member.diskId() == diskId();
  }

  /**
   * Reads the newest record of an instance without copying it.
   *
   * @param view wraps the value, and is valid until the next call to this store.
   * @return the record's ballot, {@link #NOT_HELD} or {@link #FAULTY}.
   */
  long read(long instance, ValueView view);

  /**
   * Replays the identifiers of the stored records in the order in which they were written. It must
   * be called once, before any other method.
   */
  void recover(Recovery recovery);

  /** Receives the store's contents during {@link VoteStore#recover}. */
  interface Recovery {
    /**
     * Reports a vote or learned value ({@link VoteRanges#VOTE}), or a corrupt record ({@link
     * VoteRanges#FAULTY}).
     */
    void onRecord(long instance, long ballot, byte state);

    /**
     * Reports an inclusive range of corrupt records. None of them had a ballot above {@code
     * ballot}.
     */
    default void onFaulty(final long first, final long last, final long ballot) {
      for (long instance = first; instance <= last; instance++) {
        onRecord(instance, ballot, VoteRanges.FAULTY);
      }
    }

    /**
     * Reports that all instances up to the given one are chosen, and that their newest records so
     * far hold the chosen values. The instance decreases only after an operator has run an unsafe
     * recovery.
     */
    void onChosenThrough(long instance);

    /**
     * Reports, before any record, that the records up to {@code through} were deleted because a
     * snapshot covered them. All those instances are chosen, and none of the records had a ballot
     * above {@code ballot}.
     */
    default void onTruncated(final long through, final long ballot) {}
  }
}
