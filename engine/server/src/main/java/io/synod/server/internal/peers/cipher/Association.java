package io.synod.server.internal.peers.cipher;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.function.BooleanSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * One key for the datagrams in one direction between two members. This class is thread-safe.
 *
 * <p>Data, feedback and probes travel through different sockets and overtake each other by any
 * distance. Each of these lanes therefore has a counter and a replay window of its own. The lane is
 * the highest byte of the counter on the wire, so no two lanes share a nonce.
 */
final class Association {
  private static final int COUNTER_OFFSET = Integer.BYTES;
  private static final int LANE_SHIFT = 56;

  private static final class Lane {
    final AesGcm gcm;
    final ReplayWindow window = new ReplayWindow();
    long encrypted;
    boolean isClosed;

    Lane(final AesGcm gcm) {
      this.gcm = gcm;
    }
  }

  final int id;
  final int peerId;
  final BooleanSupplier isTrusted;
  final long createdNs = System.nanoTime();
  private final Lane[] lanes = new Lane[DatagramCipher.LANES];

  /** Whether the peer has used this key. */
  volatile boolean hasDecrypted;

  Association(
      final CipherLibrary library,
      final int peerId,
      final KeyOffer receiver,
      final KeyOffer sender,
      final BooleanSupplier isTrusted) {
    this.isTrusted = isTrusted;
    this.peerId = peerId;
    id = receiver.associationId();
    final byte[] key = deriveKey(receiver, sender);
    for (int i = 0; i < lanes.length; i++) {
      lanes[i] = new Lane(library.ciphers.apply(key));
    }
  }

  /**
   * Combines the secrets of both members (HKDF-Extract of RFC 5869). The key is new if either is,
   * so a virtual machine that is resumed twice cannot make a later exchange repeat a key.
   */
  private static byte[] deriveKey(final KeyOffer receiver, final KeyOffer sender) {
    try {
      final Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(receiver.key(), mac.getAlgorithm()));
      return mac.doFinal(sender.key());
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has HMAC-SHA-256", e);
    }
  }

  /** Frees the ciphers. Another thread may have looked this key up, and may be about to use it. */
  void close() {
    for (final Lane lane : lanes) {
      synchronized (lane) {
        lane.isClosed = true;
        lane.gcm.close();
      }
    }
  }

  /** Returns the number of datagrams that have been encrypted. */
  long encryptedCount() {
    long count = 0;
    for (final Lane lane : lanes) {
      synchronized (lane) {
        count += lane.encrypted;
      }
    }
    return count;
  }

  /**
   * Encrypts a datagram under the next counter of a lane, and returns its new length, or {@link
   * DatagramCipher#UNKNOWN_KEY} if the key has been closed.
   */
  int encrypt(
      final int laneId, final ByteBuffer plain, final int length, final ByteBuffer encrypted) {
    final Lane lane = lanes[laneId];
    synchronized (lane) {
      if (lane.isClosed) {
        return DatagramCipher.UNKNOWN_KEY;
      }
      final long counter = (long) laneId << LANE_SHIFT | ++lane.encrypted;
      encrypted.putInt(0, id);
      encrypted.putLong(COUNTER_OFFSET, counter);
      return lane.gcm.encrypt(plain, length, encrypted);
    }
  }

  /**
   * Returns the length of the plain text, or a negative result of {@link DatagramCipher#decrypt}.
   */
  int decrypt(final ByteBuffer encrypted, final int length, final ByteBuffer plain) {
    final long counter = encrypted.getLong(COUNTER_OFFSET);
    if (counter >>> LANE_SHIFT >= lanes.length) {
      return DatagramCipher.FORGED;
    }
    final Lane lane = lanes[(int) (counter >>> LANE_SHIFT)];
    synchronized (lane) {
      if (lane.isClosed) {
        return DatagramCipher.UNKNOWN_KEY;
      }
      if (!lane.window.isNew(counter)) {
        return DatagramCipher.REPLAYED;
      }
      final int plainLength = lane.gcm.decrypt(encrypted, length, plain);
      if (plainLength == AesGcm.REJECTED) {
        return DatagramCipher.FORGED;
      }
      lane.window.add(counter);
      hasDecrypted = true;
      return plainLength;
    }
  }
}
