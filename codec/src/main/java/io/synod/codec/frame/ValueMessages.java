package io.synod.codec.frame;

import io.synod.codec.peer.AcceptEncoder;
import io.synod.codec.peer.LearnEncoder;
import io.synod.codec.peer.MessageHeaderEncoder;
import io.synod.codec.peer.SnapshotChunkEncoder;
import io.synod.codec.peer.VotedValueEncoder;

/** The messages between members that carry a value of the log or a part of a snapshot. */
public final class ValueMessages {
  /** The maximum number of bytes that precede the value in such a message. */
  public static final int MAX_HEAD_LENGTH =
      MessageHeaderEncoder.ENCODED_LENGTH
          + Math.max(
              Math.max(AcceptEncoder.BLOCK_LENGTH, LearnEncoder.BLOCK_LENGTH),
              Math.max(VotedValueEncoder.BLOCK_LENGTH, SnapshotChunkEncoder.BLOCK_LENGTH))
          + AcceptEncoder.valueHeaderLength();

  private ValueMessages() {}
}
