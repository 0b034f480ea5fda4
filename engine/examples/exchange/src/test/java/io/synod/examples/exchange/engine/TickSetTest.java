package io.synod.examples.exchange.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TickSetTest {
  /** The levels lie beside the boundaries of words and summary words, and most words are empty. */
  @ParameterizedTest
  @ValueSource(ints = {1, 63, 64, 65, 4_096, 4_097, 20_000, 1 << 20})
  void shouldFindTheSameNeighboursAsABitSet(final int levels) {
    final SplittableRandom random = new SplittableRandom(levels);
    final TickSet set = new TickSet(levels);
    final BitSet expected = new BitSet();
    final int[] recent = new int[5];
    for (int i = 0; i < 1_000; i++) {
      final int step = random.nextBoolean() ? 64 : 4_096;
      final int level = Math.floorMod(random.nextInt(300) * step + random.nextInt(-2, 2), levels);
      assertEquals(expected.nextSetBit(level + 1), set.above(level));
      assertEquals(expected.previousSetBit(level - 1), set.below(level));

      set.remove(recent[i % recent.length]);
      expected.clear(recent[i % recent.length]);
      set.add(level);
      expected.set(level);
      recent[i % recent.length] = level;
    }
  }
}
