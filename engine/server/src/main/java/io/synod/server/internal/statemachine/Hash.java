package io.synod.server.internal.statemachine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A 64-bit hash that is the same on every JVM. Snapshots record it, so it must never change. It
 * does not resist chosen input.
 */
final class Hash {
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
  private static final long SPREADER = 0xC2B2AE3D27D4EB4FL;
  private static final int STRIPE_LENGTH = 4 * Long.BYTES;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private Hash() {}

  /**
   * Returns the hash of a sequence, given the hash of its prefix and its last number. This is the
   * round of xxHash64.
   */
  static long add(final long hash, final long number) {
    return Long.rotateLeft(hash + number * SPREADER, 31) * MULTIPLIER;
  }

  /** Returns the hash of a sequence, given the hash of its prefix and its last bytes. */
  static long add(final long hash, final byte[] bytes, final int offset, final int length) {
    final int end = offset + length;
    // Four independent lanes let the CPU overlap multiplications that one chain would serialise.
    long first = add(0, hash);
    long second = length;
    long third = 2;
    long fourth = 3;
    int at = offset;
    for (; at + STRIPE_LENGTH <= end; at += STRIPE_LENGTH) {
      first = add(first, (long) LONGS.get(bytes, at));
      second = add(second, (long) LONGS.get(bytes, at + Long.BYTES));
      third = add(third, (long) LONGS.get(bytes, at + 2 * Long.BYTES));
      fourth = add(fourth, (long) LONGS.get(bytes, at + 3 * Long.BYTES));
    }
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      third = add(third, (long) LONGS.get(bytes, at));
    }
    for (; at < end; at++) {
      fourth = add(fourth, bytes[at]);
    }
    return add(add(add(mix(first), second), third), fourth);
  }

  /**
   * Avalanches the bits of a hash, so that a sum of mixed hashes can serve as the hash of a set.
   */
  static long mix(final long hash) {
    final long spread = (hash ^ hash >>> 32) * MULTIPLIER;
    return spread ^ spread >>> 29;
  }
}
