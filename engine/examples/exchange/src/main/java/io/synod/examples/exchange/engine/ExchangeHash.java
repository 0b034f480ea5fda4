package io.synod.examples.exchange.engine;

/** A fast hash function that is the same on every replica. It is not cryptographic. */
final class ExchangeHash {
  private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

  private ExchangeHash() {}

  /** Folds a value into a hash. */
  static long mix(final long hash, final long value) {
    final long product = (hash ^ value) * MULTIPLIER;
    return product ^ (product >>> 32);
  }
}
