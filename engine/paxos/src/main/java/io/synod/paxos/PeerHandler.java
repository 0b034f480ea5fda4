package io.synod.paxos;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that another node sent through its {@link PeerSender}, which documents
 * their fields. {@code from} is the sender's node id.
 *
 * <p>The caller has verified that the message is intact, belongs to this cluster, and comes from a
 * peer. Ballots are valid, instances are positive, and a range's {@code last} is not below its
 * {@code first}. Buffers and arrays are valid only during the call.
 */
public interface PeerHandler {
  /** Handles {@link PeerSender#preVote}. */
  void onPreVote(int from, long ballot, long appliedThrough);

  /** Handles {@link PeerSender#preVoteReply}. */
  void onPreVoteReply(int from, long ballot, boolean granted);

  /** Handles {@link PeerSender#prepare}. */
  void onPrepare(int from, long ballot, long firstInstance, int attempt);

  /**
   * Handles one page of a {@link PeerSender#promise}. {@code page} is below {@code pages}, and the
   * ranges are ascending and do not overlap. {@code incarnation} is the sender's.
   */
  void onPromise(
      int from,
      long incarnation,
      long ballot,
      int attempt,
      long chosenThrough,
      int page,
      int pages,
      VoteRanges ranges);

  /** Handles {@link PeerSender#reject}. */
  void onReject(int from, long ballot, long promised);

  /**
   * Handles {@link PeerSender#accept} and {@link PeerSender#retransmitAccept}. The instance is at
   * or after {@code base}.
   */
  void onAccept(
      int from,
      long ballot,
      long base,
      long instance,
      long chosenThrough,
      DirectBuffer value,
      int offset,
      int length);

  /** Handles {@link PeerSender#accepted}. {@code incarnation} is the sender's. */
  void onAccepted(
      int from,
      long incarnation,
      long ballot,
      long acceptedThrough,
      long appliedThrough,
      long sequence);

  /** Handles {@link PeerSender#resend}. */
  void onResend(int from, long ballot, long first, long last);

  /**
   * Handles {@link PeerSender#heartbeat} and {@link PeerSender#announce}. Sequence 0 requests no
   * acknowledgement. {@code incarnations} is empty or has one element per member of the ballot's
   * configuration.
   */
  void onHeartbeat(
      int from,
      long ballot,
      long base,
      long chosenThrough,
      long tail,
      long sequence,
      long[] incarnations);

  /** Handles {@link PeerSender#resign}. */
  void onResign(int from, long ballot, long base, long chosenThrough, int successor);

  /**
   * Handles {@link PeerSender#requestReadIndex}. {@code incarnation} is the sender's, and {@code
   * request} is at least 1.
   */
  void onReadIndexRequest(int from, long incarnation, long request);

  /**
   * Handles {@link PeerSender#readIndex}. {@code incarnation} is that of this node when it sent the
   * request.
   */
  void onReadIndex(int from, long incarnation, long request, long index);

  /** Handles {@link PeerSender#fetchChosen}. */
  void onFetchChosen(int from, long first, long last);

  /** Handles {@link PeerSender#learn}. */
  void onLearn(int from, long instance, long ballot, DirectBuffer value, int offset, int length);

  /** Handles {@link PeerSender#fetchVotes}. */
  void onFetchVotes(int from, long ballot, long first, long last);

  /** Handles {@link PeerSender#votedValue}. */
  void onVotedValue(
      int from, long ballot, long instance, long voted, DirectBuffer value, int offset, int length);

  /** Handles {@link PeerSender#configuration}. */
  void onConfiguration(int from, Configuration latest);

  /** Reports a message of any kind whose sender knows another latest configuration. */
  default void onOtherConfiguration(final int from) {}
}
