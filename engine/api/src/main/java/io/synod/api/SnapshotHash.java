package io.synod.api;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Computes the default {@link StateMachine#stateHash()}: a non-cryptographic 64-bit hash of a
 * snapshot's bytes that does not depend on how they are split into writes.
 *
 * <p>Snapshot files record the hash and nodes compare it, so the algorithm must never change. It
 * borrows the round and the final avalanche of xxHash64, but uses a single accumulator.
 */
final class SnapshotHash implements SnapshotOutput {
  private static final long PRIME_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME_3 = 0x165667B19E3779F9L;

  private final int applicationVersion;
  private long hash = PRIME_3;
  private long totalLength;

  /** The bytes after the last complete word, in little-endian order. */
  private long partialWord;

  SnapshotHash(final int applicationVersion) {
    this.applicationVersion = applicationVersion;
  }

  @Override
  public int applicationVersion() {
    return applicationVersion;
  }

  @Override
  public void write(final DirectBuffer buffer, final int offset, final int length) {
    final int limit = offset + length;
    int index = offset;
    while (index < limit) {
      final int partialLength = (int) (totalLength % Long.BYTES);
      if (partialLength == 0 && limit - index >= Long.BYTES) {
        hash = round(hash, buffer.getLong(index, ByteOrder.LITTLE_ENDIAN));
        index += Long.BYTES;
        totalLength += Long.BYTES;
      } else {
        partialWord |= (buffer.getByte(index++) & 0xFFL) << (partialLength * Byte.SIZE);
        if (++totalLength % Long.BYTES == 0) {
          hash = round(hash, partialWord);
          partialWord = 0;
        }
      }
    }
  }

  /** Returns the hash of the bytes written so far. */
  long value() {
    long value = round(round(hash, partialWord), totalLength);
    value = (value ^ value >>> 33) * PRIME_2;
    value = (value ^ value >>> 29) * PRIME_3;
    return value ^ value >>> 32;
  }

  private static long round(final long hash, final long word) {
    return Long.rotateLeft(hash + word * PRIME_2, 31) * PRIME_1;
  }
}
