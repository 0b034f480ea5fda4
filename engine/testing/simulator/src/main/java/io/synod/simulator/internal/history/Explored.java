package io.synod.simulator.internal.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The memoisation cache of a linearizability search, which keeps the search from visiting a
 * configuration twice.
 *
 * <p>A configuration consists of the completed operations that have been linearized and the model's
 * state. The cache also stores which operations of unknown outcome were used to reach it. A path
 * that reaches the same configuration with a superset of those has fewer choices left, so it cannot
 * get further and is pruned.
 */
final class Explored<S> {
  /**
   * A configuration. The operations before {@code base} are linearized, the one at {@code base} is
   * not, and {@code after} marks the later ones that are, relative to {@code base}. The set must
   * not be modified once it is stored.
   */
  private record Place<S>(int base, BitSet after, S state) {}

  private final Map<Place<S>, List<BitSet>> places = new HashMap<>();
  private long comparisons;

  /** Records a configuration, and returns false if an earlier visit makes this one redundant. */
  boolean add(final int base, final BitSet after, final BitSet unknownTaken, final S state) {
    final List<BitSet> before =
        places.computeIfAbsent(new Place<>(base, after, state), unused -> new ArrayList<>(1));
    comparisons += before.size();
    for (final BitSet less : before) {
      if (isSubset(less, unknownTaken)) {
        return false;
      }
    }
    before.removeIf(more -> isSubset(unknownTaken, more));
    before.add(unknownTaken);
    return true;
  }

  /** Returns the number of set comparisons so far, which is work that model steps do not count. */
  long comparisons() {
    return comparisons;
  }

  private static boolean isSubset(final BitSet less, final BitSet more) {
    for (int i = less.nextSetBit(0); i >= 0; i = less.nextSetBit(i + 1)) {
      if (!more.get(i)) {
        return false;
      }
    }
    return true;
  }
}
