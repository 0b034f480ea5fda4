package io.synod.examples.exchange.engine;

/**
 * A set of level numbers. A summary has one bit for each word of the bitmap, so a search skips
 * 4,096 empty levels in one step. Java takes shift distances modulo 64, which this class relies on.
 */
final class TickSet {
  private final long[] words;
  private final long[] summary;

  TickSet(final int levels) {
    words = new long[(levels >> 6) + 1];
    summary = new long[(words.length >> 6) + 1];
  }

  void add(final int level) {
    final int word = level >> 6;
    words[word] |= 1L << level;
    summary[word >> 6] |= 1L << word;
  }

  void remove(final int level) {
    final int word = level >> 6;
    words[word] &= ~(1L << level);
    if (words[word] == 0) {
      summary[word >> 6] &= ~(1L << word);
    }
  }

  /** Returns the least element above a level, or {@link Book#NO_LEVEL}. */
  int above(final int level) {
    final int word = level >> 6;
    final long bits = words[word] & (-2L << level);
    if (bits != 0) {
      return lowest(word, bits);
    }
    int group = word >> 6;
    long candidates = summary[group] & (-2L << word);
    while (candidates == 0 && ++group < summary.length) {
      candidates = summary[group];
    }
    if (candidates == 0) {
      return Book.NO_LEVEL;
    }
    final int found = lowest(group, candidates);
    return lowest(found, words[found]);
  }

  /** Returns the greatest element below a level, or {@link Book#NO_LEVEL}. */
  int below(final int level) {
    final int word = level >> 6;
    final long bits = words[word] & ~(-1L << level);
    if (bits != 0) {
      return highest(word, bits);
    }
    int group = word >> 6;
    long candidates = summary[group] & ~(-1L << word);
    while (candidates == 0 && --group >= 0) {
      candidates = summary[group];
    }
    if (candidates == 0) {
      return Book.NO_LEVEL;
    }
    final int found = highest(group, candidates);
    return highest(found, words[found]);
  }

  private static int lowest(final int index, final long bits) {
    return index * Long.SIZE + Long.numberOfTrailingZeros(bits);
  }

  private static int highest(final int index, final long bits) {
    return index * Long.SIZE + Long.SIZE - 1 - Long.numberOfLeadingZeros(bits);
  }
}
