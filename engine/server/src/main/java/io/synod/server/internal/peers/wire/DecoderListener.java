package io.synod.server.internal.peers.wire;

import io.synod.codec.frame.DropReason;

/**
 * Receives the outcome of each message that is passed to a {@link PeerDecoder}, in exactly one call
 * per message.
 */
public interface DecoderListener {
  /** Called after a valid message of {@code length} bytes has been handled. */
  void onReceived(MessageKind kind, int length);

  /**
   * Called if a message is dropped.
   *
   * @param slot the slot of the peer whose stream carried the message.
   * @param found the value of the offending field, or 0 if no single field is at fault.
   */
  void onDropped(int slot, DropReason reason, long found);
}
