package io.synod.server.internal.storage.journal;

/**
 * A ring that maps each recent instance to the location of its newest record. An instance that is
 * not in the ring may still be in the journal.
 */
final class RecentIndex {
  private final long[] instances;
  private final int[] segments;
  private final int[] offsets;
  private final int mask;

  RecentIndex(final int capacity) {
    instances = new long[capacity];
    segments = new int[capacity];
    offsets = new int[capacity];
    mask = capacity - 1;
  }

  void put(final long instance, final int segment, final int offset) {
    final int slot = slot(instance);
    instances[slot] = instance;
    segments[slot] = segment;
    offsets[slot] = offset;
  }

  /** Removes an inclusive range of instances. The cost is bounded by the ring's capacity. */
  void remove(final long first, final long last) {
    final int count = (int) Math.min(instances.length, last - first + 1);
    for (int i = 0; i < count; i++) {
      final int slot = slot(first + i);
      if (instances[slot] >= first && instances[slot] <= last) {
        instances[slot] = 0;
      }
    }
  }

  /** Returns the slot of an instance, or -1 if it is not in the ring. */
  int find(final long instance) {
    final int slot = slot(instance);
    return instances[slot] == instance ? slot : -1;
  }

  /** Returns the index of the record's segment in the list of segments. */
  int segment(final int slot) {
    return segments[slot];
  }

  /** Returns the offset of the record in its segment. */
  int offset(final int slot) {
    return offsets[slot];
  }

  private int slot(final long instance) {
    return (int) instance & mask;
  }
}
