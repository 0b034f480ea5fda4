package io.synod.server.internal.peers.cipher;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encrypts and decrypts the datagrams of one socket. One thread at a time may use an instance.
 *
 * <p>An encrypted datagram consists of the association id (32 bits), a counter (64 bits), the
 * cipher text and the tag. The first two are little-endian and form the nonce. Every transmission
 * takes a new counter, even if it repeats the bytes of an earlier one.
 */
public final class DatagramCipher {
  /** The number of bytes by which an encrypted datagram is longer than its plain text. */
  public static final int OVERHEAD = AesGcm.NONCE_LENGTH + AesGcm.TAG_LENGTH;

  /** The lane of data, padding, heartbeats and the set-up of streams. */
  public static final int DATA_LANE = 0;

  /** The lane of status messages and of requests for retransmission. */
  public static final int FEEDBACK_LANE = 1;

  /** The lane of path probes and their echoes. */
  public static final int PROBE_LANE = 2;

  /** The datagram names no key that this node has offered. */
  public static final int UNKNOWN_KEY = -1;

  /** The datagram is damaged, or was not encrypted with the key that it names. */
  public static final int FORGED = -2;

  /** The datagram's counter has been received before, or is too old to tell. */
  public static final int REPLAYED = -3;

  static final int LANES = 3;

  private static final int MAX_LENGTH = 1 << 16;

  private final KeyRing keys;
  private final ByteBuffer plain;
  private final ByteBuffer encrypted;

  public DatagramCipher(final KeyRing keys) {
    this.keys = keys;
    plain = keys.library.buffers.apply(MAX_LENGTH);
    encrypted = keys.library.buffers.apply(MAX_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Encrypts the remaining bytes of a buffer, whose position does not change.
   *
   * @return the datagram, which is valid until the next call, or null if the peer has no key.
   */
  public ByteBuffer encrypt(final int peerId, final int lane, final ByteBuffer datagram) {
    plain.put(0, datagram, datagram.position(), datagram.remaining());
    // If another thread replaces the key at this moment, its successor is used.
    for (Association key = keys.outbound(peerId); key != null; key = keys.outbound(peerId)) {
      final int length = key.encrypt(lane, plain, datagram.remaining(), encrypted.clear());
      if (length != UNKNOWN_KEY) {
        return encrypted.limit(length);
      }
    }
    return null;
  }

  /**
   * Replaces a received datagram by its plain text. A datagram that does not decrypt changes
   * nothing.
   *
   * @param datagram holds the bytes before its position, both before and after the call.
   * @return the id of the peer that has encrypted it, or {@link #UNKNOWN_KEY}, {@link #FORGED} or
   *     {@link #REPLAYED}.
   */
  public int decrypt(final ByteBuffer datagram) {
    final int length = datagram.position();
    if (length < OVERHEAD) {
      return UNKNOWN_KEY;
    }
    encrypted.clear().put(0, datagram, 0, length);
    final Association key = keys.inbound(encrypted.getInt(0));
    if (key == null) {
      return UNKNOWN_KEY;
    }
    final int plainLength = key.decrypt(encrypted, length, plain);
    if (plainLength < 0) {
      return plainLength;
    }
    datagram.clear().put(0, plain, 0, plainLength).position(plainLength);
    return key.peerId;
  }
}
