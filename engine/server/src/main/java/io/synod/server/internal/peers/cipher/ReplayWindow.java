package io.synod.server.internal.peers.cipher;

/** Remembers which of the most recent counters have been received, as in RFC 6479. */
final class ReplayWindow {
  private static final int WORDS = 64;

  /** How far a datagram may be overtaken by later ones. One word is always being reused. */
  static final int LENGTH = (WORDS - 1) * Long.SIZE;

  private final long[] words = new long[WORDS];
  private long highest;

  /** Returns true if a counter, which is not negative, is recent and has not been added. */
  boolean isNew(final long counter) {
    return counter > highest
        || (highest - counter <= LENGTH
            && (words[index(counter / Long.SIZE)] & 1L << counter) == 0);
  }

  /** Adds a new counter. The caller must have verified the tag of its datagram. */
  void add(final long counter) {
    final long word = counter / Long.SIZE;
    for (long next = Math.max(highest / Long.SIZE, word - WORDS) + 1; next <= word; next++) {
      words[index(next)] = 0;
    }
    highest = Math.max(highest, counter);
    words[index(word)] |= 1L << counter;
  }

  private static int index(final long word) {
    return (int) (word % WORDS);
  }
}
