package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReceivedRangesTest {
  private static final int LENGTH = 400;

  @Test
  void shouldAgreeWithABitSet() {
    for (int seed = 0; seed < 50; seed++) {
      final Random random = new Random(seed);
      final ReceivedRanges ranges = new ReceivedRanges(0);
      final BitSet model = new BitSet();
      while (model.nextClearBit(0) < LENGTH) {
        final int start = random.nextInt(LENGTH);
        final int boundary = model.get(start) ? model.nextClearBit(start) : model.nextSetBit(start);
        assertEquals(model.get(start), ranges.contains(start));
        assertEquals(boundary < 0 ? Long.MAX_VALUE : boundary, ranges.nextBoundary(start));
        final int end = start + 1 + random.nextInt(4);
        if (!model.get(start) && (boundary < 0 || end <= boundary)) {
          model.set(start, end);
          ranges.add(start, end);
        }
        assertEquals(model.nextClearBit(0), ranges.frontier());
      }
    }
  }

  @Test
  void shouldBoundTheGapsButAlwaysAdvanceTheFrontier() {
    final ReceivedRanges ranges = new ReceivedRanges(0);
    for (int i = 1; i <= ReceivedRanges.MAX_RANGES; i++) {
      ranges.add(2L * i, 2L * i + 1);
    }
    assertFalse(ranges.hasCapacityAt(1_000_000));
    assertTrue(ranges.hasCapacityAt(0));
  }
}
