package io.synod.server.internal.peers.wire;

import io.synod.paxos.VoteRanges;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Takes encoded messages for peers. A message consists of a head, which the encoder writes in
 * place, and an optional value, which the output copies. No method blocks.
 */
public interface PeerOutput {
  /** The receiver of a message on {@link PeerStream#BROADCAST} that is meant for every peer. */
  int ALL = -1;

  /** The result of {@link #tryClaim} if the message cannot be sent now. */
  int REFUSED = -1;

  /**
   * Reserves space for one message. If this succeeds, {@link #commit} must be the next call.
   *
   * @param to the receiver's node id, or {@link #ALL}.
   * @param headLength in bytes.
   * @param valueLength in bytes; 0 if the message has no value.
   * @return the offset of the head in {@link #claimedBuffer}, or {@link #REFUSED}.
   */
  int tryClaim(int to, PeerStream stream, int headLength, int valueLength);

  /** The buffer of the current claim. It is backed by an array or a byte buffer. */
  MutableDirectBuffer claimedBuffer();

  /**
   * Appends the value to the claimed head and sends the message.
   *
   * @param value may be null if the length is 0.
   * @return false if the message was not sent after all.
   */
  boolean commit(MessageKind kind, DirectBuffer value, int offset, int length);

  /** Returns the maximum number of vote ranges in one page of a promise. */
  default int rangesPerPage() {
    return VoteRanges.MAX_PER_PAGE;
  }

  /** Whether a broadcast would reach this peer now. */
  default boolean canBroadcastTo(final int nodeId) {
    return true;
  }

  /** Transmits the messages that were committed since the last flush, if any are still queued. */
  default void flush() {}
}
