package io.synod.server.internal.peers.transport;

import io.aeron.protocol.HeaderFlyweight;
import io.synod.server.internal.peers.cipher.DatagramCipher;
import io.synod.server.internal.peers.cipher.KeyRing;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Every datagram of one socket passes through this class. It checks the structure of those that
 * arrive. With TLS it also encrypts and decrypts them, and admits a frame only from the peer at the
 * other end of the frame's stream, so that no member can speak for another.
 */
final class DatagramFilter {
  /** The end of the streams that a socket serves. */
  enum Side {
    SENDER,
    RECEIVER
  }

  private final DriverGuard guard;
  private final Side side;
  private final UnsafeBuffer frames = new UnsafeBuffer(0, 0);

  // Both are null without TLS.
  private final KeyRing keys;
  private final DatagramCipher cipher;

  DatagramFilter(final DriverGuard guard, final Side side) {
    this.guard = guard;
    this.side = side;
    keys = guard.keys();
    cipher = keys == null ? null : new DatagramCipher(keys);
  }

  /**
   * Returns true if the driver may use a received datagram, and otherwise counts the reason.
   *
   * @param datagram holds the bytes before its position, which are replaced by the plain text.
   */
  boolean admit(final ByteBuffer datagram) {
    if (guard.tap().dropsDatagrams()) {
      return false;
    }
    final int sender = cipher == null ? 0 : cipher.decrypt(datagram);
    final DatagramDrop drop =
        switch (sender) {
          case DatagramCipher.UNKNOWN_KEY -> DatagramDrop.UNKNOWN_KEY;
          case DatagramCipher.FORGED -> DatagramDrop.FORGED;
          case DatagramCipher.REPLAYED -> DatagramDrop.REPLAYED;
          default -> check(datagram, sender);
        };
    if (drop != null) {
      guard.onDropped(drop);
    }
    return drop == null;
  }

  /** Returns the bytes to send for a datagram of the driver, or null if it must count as lost. */
  ByteBuffer outgoing(final ByteBuffer datagram) {
    if (guard.tap().dropsDatagrams()) {
      return null;
    }
    if (cipher == null) {
      return datagram;
    }
    frames.wrap(datagram, datagram.position(), datagram.remaining());
    final int lane =
        Frames.type(frames, 0) == HeaderFlyweight.HDR_TYPE_RTTM
            ? DatagramCipher.PROBE_LANE
            : side == Side.SENDER ? DatagramCipher.DATA_LANE : DatagramCipher.FEEDBACK_LANE;
    return cipher.encrypt(peerOfStream(), lane, datagram);
  }

  private DatagramDrop check(final ByteBuffer datagram, final int sender) {
    frames.wrap(datagram);
    final int length = datagram.position();
    if (!(side == Side.SENDER
        ? Frames.isValidForSender(frames, length)
        : Frames.isValidForReceiver(frames, length))) {
      return DatagramDrop.MALFORMED;
    }
    return cipher == null || sender == peerOfStream() ? null : DatagramDrop.FORGED;
  }

  private int peerOfStream() {
    final int streamId = Frames.streamId(frames);
    return side == Side.SENDER
        ? keys.peerIn(StreamIds.receiverSlot(streamId))
        : StreamIds.senderId(streamId);
  }
}
