package io.synod.server.internal.storage.journal;

import java.util.Arrays;
import org.agrona.collections.Hashing;

/**
 * A sparse in-memory index from instances to their approximate location in one segment. The segment
 * is divided into blocks of {@link #BLOCK_LENGTH} bytes. For each block, the index stores the
 * lowest and highest instance of the records that start in it. Groups of blocks are summarized in
 * the same way, so a search skips most blocks.
 *
 * <p>Each block and group has two ranges. A node that is catching up interleaves old, fetched
 * instances with new ones. A single range would span both, and a lookup of any instance in between
 * would search nearly every block.
 */
public final class BlockIndex {
  /** The index takes a little under 49 bytes of heap for each block. */
  public static final int LOG_BYTES_PER_INDEX_BYTE = 672;

  /** Length of a block in bytes. */
  static final int BLOCK_LENGTH = 32 * 1024;

  private static final int BLOCK_SHIFT = 15;
  private static final int GROUP_SHIFT = 6;
  private static final int RANGES = 2;

  /** An instance within this distance of the first range extends that range. */
  private static final int NEAR = 256;

  private static final long NONE = Long.MAX_VALUE;

  private int[] firstOffsets = {};
  private int[] lastOffsets = {};
  private int[] counts = {};
  private int[] digests = {};
  private long[] lowest = {};
  private long[] highest = {};
  private long[] groupLowest = {};
  private long[] groupHighest = {};
  private int blocks;
  private long firstRecord;
  private long highestLost;

  public BlockIndex(final int segmentLengthBytes) {
    resize((segmentLengthBytes >> BLOCK_SHIFT) + 1);
  }

  /** Returns the number of the segment's first record, even if that record is corrupt. */
  long firstRecord() {
    return firstRecord;
  }

  void firstRecord(final long number) {
    firstRecord = number;
  }

  /** Returns the number of blocks up to and including the last one in which a record starts. */
  int blocks() {
    return blocks;
  }

  /** Returns the offset of the first record that starts in the block. */
  int firstOffset(final int block) {
    return firstOffsets[block];
  }

  /** Returns the offset of the last record that starts in the block. */
  int lastOffset(final int block) {
    return lastOffsets[block];
  }

  /** Returns the number of records that start in the block. */
  int count(final int block) {
    return counts[block];
  }

  /** Returns a digest of the offsets of the records that start in the block. */
  int digest(final int block) {
    return digests[block];
  }

  /** Adds the offset of a block's next record to a digest, which starts at 0. */
  static int digest(final int digest, final int offset) {
    return Hashing.hash((long) digest << Integer.SIZE | offset);
  }

  /** Notes that recovery found records missing, whose instances were at most the given one. */
  void lost(final long highestInstance) {
    highestLost = Math.max(highestLost, highestInstance);
  }

  /** Returns the highest instance of all records, including lost ones, or 0 if there is none. */
  long highest() {
    long found = highestLost;
    for (final long each : groupHighest) {
      found = Math.max(found, each);
    }
    return found;
  }

  /**
   * Adds a record that follows all records added so far.
   *
   * @param instance the record's instance, or 0 if it has none.
   */
  void add(final int offset, final long instance) {
    final int block = offset >> BLOCK_SHIFT;
    if (block >= blocks) {
      begin(block);
    }
    if (counts[block]++ == 0) {
      firstOffsets[block] = offset;
    }
    lastOffsets[block] = offset;
    digests[block] = digest(digests[block], offset);
    if (instance > 0) {
      extend(lowest, highest, RANGES * block, instance);
      extend(groupLowest, groupHighest, RANGES * (block >> GROUP_SHIFT), instance);
    }
  }

  /**
   * Returns the newest block that may hold an instance, or -1 if there is none.
   *
   * @param below the search covers only the blocks before this one.
   */
  int newestBlock(final long instance, final int below) {
    int block = below - 1;
    while (block >= 0) {
      final int group = block >> GROUP_SHIFT;
      if (!holds(groupLowest, groupHighest, RANGES * group, instance)) {
        block = (group << GROUP_SHIFT) - 1;
      } else if (!holds(lowest, highest, RANGES * block, instance)) {
        block--;
      } else {
        return block;
      }
    }
    return -1;
  }

  /** Frees the memory of unused blocks. Call it when the segment is complete. */
  void trim() {
    resize(blocks);
  }

  private static void extend(
      final long[] lowest, final long[] highest, final int first, final long instance) {
    final int second = first + 1;
    final long toFirst = distance(lowest[first], highest[first], instance);
    final boolean isFirst =
        toFirst <= NEAR
            || (lowest[second] != NONE
                && toFirst <= distance(lowest[second], highest[second], instance));
    final int range = isFirst ? first : second;
    lowest[range] = Math.min(lowest[range], instance);
    highest[range] = Math.max(highest[range], instance);
  }

  private static long distance(final long lowest, final long highest, final long instance) {
    return lowest == NONE ? 0 : Math.max(0, Math.max(lowest - instance, instance - highest));
  }

  private static boolean holds(
      final long[] lowest, final long[] highest, final int first, final long instance) {
    return (lowest[first] <= instance && instance <= highest[first])
        || (lowest[first + 1] <= instance && instance <= highest[first + 1]);
  }

  private void begin(final int block) {
    if (block >= counts.length) {
      resize(Math.max(block + 1, counts.length * 2));
    }
    blocks = block + 1;
  }

  private void resize(final int capacity) {
    final int groups = (capacity >> GROUP_SHIFT) + 1;

    firstOffsets = Arrays.copyOf(firstOffsets, capacity);
    lastOffsets = Arrays.copyOf(lastOffsets, capacity);
    counts = Arrays.copyOf(counts, capacity);
    digests = Arrays.copyOf(digests, capacity);
    lowest = filled(Arrays.copyOf(lowest, RANGES * capacity), RANGES * blocks);
    highest = Arrays.copyOf(highest, RANGES * capacity);
    final int usedGroups = Math.min(RANGES * groups, groupLowest.length);
    groupLowest = filled(Arrays.copyOf(groupLowest, RANGES * groups), usedGroups);
    groupHighest = Arrays.copyOf(groupHighest, RANGES * groups);
  }

  private static long[] filled(final long[] values, final int from) {
    Arrays.fill(values, from, values.length, NONE);
    return values;
  }
}
