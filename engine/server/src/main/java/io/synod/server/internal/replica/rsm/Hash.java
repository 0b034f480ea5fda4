package io.synod.server.internal.replica.rsm;

/** A 64-bit hash of longs that is the same on every JVM. It does not resist chosen input. */
final class Hash {
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private Hash() {}

  /** Returns the hash of a sequence, given the hash of its prefix and its last number. */
  static long add(final long hash, final long number) {
    return Long.rotateLeft((hash ^ number) * MULTIPLIER, 29);
  }

  /**
   * Avalanches the bits of a hash, so that a sum of mixed hashes can serve as the hash of a set.
   */
  static long mix(final long hash) {
    final long spread = (hash ^ hash >>> 32) * MULTIPLIER;
    return spread ^ spread >>> 29;
  }
}
