package io.synod.paxos;

import org.agrona.DirectBuffer;

/**
 * Sends the Paxos messages to other nodes, which receive them through {@link PeerHandler}.
 *
 * <p>Every send returns false if the transport is back-pressured. Nothing has then been sent, and
 * the replica retries later from its own state. A message that was sent may still be lost,
 * duplicated or delayed. The transport adds the cluster id and the sender's incarnation, and drops
 * messages from another cluster. A send to a node that is no longer a peer fails.
 *
 * <p>In all methods, {@code to} is a node id, {@code base} is the first instance that the leader
 * proposes in its ballot, {@code chosenThrough} is the end of the sender's chosen prefix, and
 * {@code tail} is the leader's last proposed instance. Ranges are inclusive. A value of length 0 is
 * a no-op.
 */
public interface PeerSender {
  /** Passed to {@link #heartbeat} to list no incarnations. */
  long[] NO_INCARNATIONS = {};

  /** Reported instead of the applied instance by a node that cannot take over as leader. */
  long CANNOT_LEAD = -1;

  /**
   * Asks an acceptor whether it would support a campaign in the given ballot. {@code
   * appliedThrough} lets it refuse a sender that lags.
   */
  boolean preVote(int to, long ballot, long appliedThrough);

  /**
   * Answers {@link #preVote}. An acceptor does not grant the pre-vote if it still hears a leader.
   */
  boolean preVoteReply(int to, long ballot, boolean granted);

  /**
   * Sends phase 1a for all instances starting at {@code from}.
   *
   * @param ballot the candidate's ballot, which it has already persisted.
   * @param attempt numbers the candidate's requests. The Promise echoes it, so that pages of
   *     different answers are never combined.
   */
  boolean prepare(int to, long ballot, long from, int attempt);

  /**
   * Returns how many ranges fit in one page of a Promise, from 1 to {@link
   * VoteRanges#MAX_PER_PAGE}.
   */
  default int rangesPerPage() {
    return VoteRanges.MAX_PER_PAGE;
  }

  /**
   * Sends one page of phase 1b. The promise must already be durable.
   *
   * @param attempt the attempt of the Prepare that is answered.
   * @param chosenThrough the instance through which the sender knows and holds all chosen values.
   * @param page the number of this page, from 0.
   * @param pages the number of pages, at least 1.
   * @param ranges the sender's records.
   * @param firstRange the index of this page's first range.
   * @param rangeCount the number of ranges in this page, from 0 to {@link #rangesPerPage}.
   */
  boolean promise(
      int to,
      long ballot,
      int attempt,
      long chosenThrough,
      int page,
      int pages,
      VoteRanges ranges,
      int firstRange,
      int rangeCount);

  /**
   * Rejects a message in {@code ballot}, and reports the higher ballot that the sender has promised
   * or follows.
   */
  boolean reject(int to, long ballot, long promised);

  /** Broadcasts phase 2a to all other nodes. */
  boolean accept(
      long ballot,
      long base,
      long instance,
      long chosenThrough,
      DirectBuffer value,
      int offset,
      int length);

  /** Repeats phase 2a for one node that requested it with {@link #resend}. */
  boolean retransmitAccept(
      int to,
      long ballot,
      long base,
      long instance,
      long chosenThrough,
      DirectBuffer value,
      int offset,
      int length);

  /**
   * Sends a cumulative phase 2b. This message also acknowledges a {@link #heartbeat}.
   *
   * @param acceptedThrough for every instance from the ballot's base up to this one, the sender has
   *     durably stored either a vote in {@code ballot} or the chosen value. It is base - 1 if there
   *     is no such instance.
   * @param appliedThrough the sender's last applied instance, or {@link #CANNOT_LEAD}.
   * @param sequence the sequence number of the last heartbeat received in {@code ballot}.
   */
  boolean accepted(int to, long ballot, long acceptedThrough, long appliedThrough, long sequence);

  /** Asks the leader to retransmit a range of Accepts that did not arrive. */
  boolean resend(int to, long ballot, long first, long last);

  /**
   * Broadcasts that the leader is alive, and which instances are chosen.
   *
   * @param sequence an increasing number that {@link #accepted} echoes.
   * @param incarnations the newest incarnation that the leader has heard from each member, by
   *     member index, or 0 if it has heard none. Acknowledgements from older incarnations no longer
   *     count. May be {@link #NO_INCARNATIONS}. The array is copied before the call returns.
   */
  boolean heartbeat(
      long ballot, long base, long chosenThrough, long tail, long sequence, long[] incarnations);

  /**
   * Tells an observer at once which instances are chosen. The message is a heartbeat with sequence
   * 0 and no incarnations, and is not acknowledged.
   */
  boolean announce(int to, long ballot, long base, long chosenThrough, long tail);

  /**
   * Broadcasts that the sender has given up its leadership and its lease, so that no node waits for
   * a timeout. The message uses the same stream as {@link #accept}, so it arrives after all
   * Accepts.
   *
   * @param ballot the sender's ballot, in which it never leads again.
   * @param chosenThrough the sender's last proposed instance, which is chosen.
   * @param successor the id of the node that should campaign now. After a configuration change,
   *     this may be the sender.
   */
  boolean resign(long ballot, long base, long chosenThrough, int successor);

  /**
   * Asks the leader for the read index of the reads that have arrived so far.
   *
   * @param request a number that increases within an incarnation of the sender. {@link #readIndex}
   *     echoes it.
   */
  boolean requestReadIndex(int to, long request);

  /**
   * Answers {@link #requestReadIndex} after the sender has confirmed its ballot.
   *
   * @param incarnation the incarnation of the receiver that sent the request.
   * @param index the read index. Every reply that a client received before the request is for an
   *     instance at or below it.
   */
  boolean readIndex(int to, long incarnation, long request, long index);

  /** Requests a range of chosen values. */
  boolean fetchChosen(int to, long first, long last);

  /**
   * Answers {@link #fetchChosen} with one chosen value. {@code ballot} is the ballot of the
   * sender's record.
   */
  boolean learn(int to, long instance, long ballot, DirectBuffer value, int offset, int length);

  /**
   * Requests the values of votes that the new leader of {@code ballot} must re-propose but does not
   * hold.
   */
  boolean fetchVotes(int to, long ballot, long first, long last);

  /**
   * Answers {@link #fetchVotes} with one of the sender's votes. The receiver must not store it as a
   * vote of its own.
   *
   * @param ballot the ballot of the leader that sent the request.
   * @param voted the ballot of the vote.
   */
  boolean votedValue(
      int to, long ballot, long instance, long voted, DirectBuffer value, int offset, int length);

  /**
   * Sends the latest configuration that the sender knows, to a node that knows another one. The
   * configuration and all instances before it are chosen.
   */
  boolean configuration(int to, Configuration latest);

  /** Transmits any queued messages now, because the replica is about to wait for the disk. */
  default void flush() {}
}
