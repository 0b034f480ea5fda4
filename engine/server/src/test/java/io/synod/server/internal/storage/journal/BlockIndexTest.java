package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BlockIndexTest {
  private static final int RECORD_LENGTH = 256;
  private static final int RECORDS = 100_000;

  private final BlockIndex index = new BlockIndex(0);
  private final Map<Long, Integer> newest = new HashMap<>();
  private int offset;

  @Test
  void shouldTakeNoMoreHeapThanTheMemoryBudgetAssumes() throws IllegalAccessException {
    final int logBytes = 1 << 30;
    final BlockIndex full = new BlockIndex(logBytes);
    long heapBytes = 0;
    for (final Field field : BlockIndex.class.getDeclaredFields()) {
      field.setAccessible(true);
      if (field.get(full) instanceof int[] ints) {
        heapBytes += (long) Integer.BYTES * ints.length;
      } else if (field.get(full) instanceof long[] longs) {
        heapBytes += (long) Long.BYTES * longs.length;
      }
    }
    assertTrue(heapBytes <= logBytes / BlockIndex.LOG_BYTES_PER_INDEX_BYTE, "bytes=" + heapBytes);
  }

  @Test
  @Tag("thorough")
  void shouldOverlookNoRecordWhateverTheirOrder() {
    final Random random = new Random(5);
    for (int i = 0; i < RECORDS; i++) {
      add(1 + random.nextInt(1 << (1 + random.nextInt(30))));
    }
    index.trim();

    newest.forEach((instance, block) -> assertTrue(searched(instance) > 0, () -> "at " + instance));
    assertEquals(newest.keySet().stream().mapToLong(each -> each).max().orElse(0), index.highest());
  }

  /** This is the pattern of a node that catches up while the cluster keeps committing. */
  @Test
  void shouldSearchFewBlocksIfOldAndNewInstancesAreInterleaved() {
    final long fetched = 1;
    final long live = 10_000_000;
    for (int i = 0; i < RECORDS; i++) {
      add(i % 3 == 0 ? live + i : fetched + i);
    }

    for (final long instance : newest.keySet()) {
      assertTrue(searched(instance) <= 2, () -> "blocks searched for instance " + instance);
    }
    assertEquals(-1, index.newestBlock(live / 2, index.blocks()));
  }

  private void add(final long instance) {
    index.add(offset, instance);
    newest.put(instance, offset / BlockIndex.BLOCK_LENGTH);
    offset += RECORD_LENGTH;
  }

  /** Returns the number of blocks searched to find the newest record, or 0 if it is not found. */
  private int searched(final long instance) {
    int count = 0;
    int block = index.blocks();
    while (block >= 0 && block != newest.get(instance)) {
      block = index.newestBlock(instance, block);
      count++;
    }
    return block < 0 ? 0 : count;
  }
}
