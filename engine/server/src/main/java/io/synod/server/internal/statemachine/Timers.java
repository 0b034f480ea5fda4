package io.synod.server.internal.statemachine;

import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.codec.snapshot.TimerDecoder;
import io.synod.codec.snapshot.TimerEncoder;
import io.synod.codec.snapshot.TimerTableDecoder;
import io.synod.codec.snapshot.TimerTableEncoder;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine's timers, in a binary heap ordered by deadline and then by id. The table is a
 * deterministic function of the log, so it is the same on every node. Once its arrays have grown to
 * the size needed, it allocates nothing.
 */
public final class Timers {
  /** The next deadline if no timer is set. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The limit of a cluster whose log has set none. */
  static final int DEFAULT_LIMIT = Declaration.DEFAULT.maxTimers();

  /** The default in format version 1, for which every node has room. */
  private static final int RESERVED_BY_DEFAULT = 1 << 16;

  private static final int MIN_CAPACITY = 16;
  private static final int NONE = -1;
  private static final long BYTES_PER_TIMER = 80;

  private final UnsafeBuffer block = new UnsafeBuffer(new byte[TimerEncoder.BLOCK_LENGTH]);

  /**
   * The first slot of each chain of the hash table of ids. A client may influence which timers
   * exist. With linear probing, it could build a cluster that slows down every other timer.
   */
  private int[] buckets = emptyBuckets(MIN_CAPACITY);

  /** This array and the next four are indexed by slot. */
  private long[] ids = new long[MIN_CAPACITY];

  private long[] deadlinesNs = new long[MIN_CAPACITY];
  private long[] intervalsNs = new long[MIN_CAPACITY];
  private int[] heapIndexes = new int[MIN_CAPACITY];
  private int[] nextInChain = new int[MIN_CAPACITY];

  /** All slots: the first {@code size} are in use and form the heap, and the rest are free. */
  private int[] heap = freeSlots(MIN_CAPACITY);

  private int limit = DEFAULT_LIMIT;
  private int size;
  private long hash;
  private long nextDeadlineNs = NEVER;

  /** Returns the cluster time at which the next timer is due, or {@link #NEVER} if none is set. */
  public long nextDeadlineNs() {
    return nextDeadlineNs;
  }

  /** Returns the number of timers that are set. */
  public int size() {
    return size;
  }

  /** Returns the number of timers for which a declaration reserves heap. */
  public static int reserved(final Declaration declaration) {
    return declaration.maxTimers() == DEFAULT_LIMIT ? RESERVED_BY_DEFAULT : declaration.maxTimers();
  }

  /** Returns the limit that the log has set. The caller of {@link #schedule} enforces it. */
  int limit() {
    return limit;
  }

  void limit(final int value) {
    limit = value;
  }

  /**
   * Returns the maximum heap, in bytes, that a table of {@code maxTimers} timers occupies,
   * including the old arrays while it grows.
   */
  public static long maxHeapBytes(final int maxTimers) {
    final int timers = Math.min(Math.max(MIN_CAPACITY, maxTimers), EventContext.MAX_TIMERS);
    return BYTES_PER_TIMER * BitUtil.findNextPositivePowerOfTwo(timers);
  }

  boolean isSet(final long id) {
    return slotOf(id) != NONE;
  }

  /** Sets a timer, replacing any timer with the same id. Returns false if the table is full. */
  boolean schedule(final long id, final long deadlineNs, final long intervalNs) {
    int slot = slotOf(id);
    if (slot == NONE) {
      if (size == EventContext.MAX_TIMERS) {
        return false;
      }
      if (size == heap.length) {
        grow();
      }
      slot = heap[size];
      heapIndexes[slot] = size;
      ids[slot] = id;
      link(slot);
      size++;
    } else {
      hash -= hashOf(slot);
    }
    deadlinesNs[slot] = deadlineNs;
    intervalsNs[slot] = intervalNs;
    hash += hashOf(slot);
    sift(heapIndexes[slot]);
    return true;
  }

  void cancel(final long id) {
    final int slot = size == 0 ? NONE : slotOf(id);
    if (slot != NONE) {
      remove(slot);
    }
  }

  /**
   * Removes the earliest timer, which must be due, and returns its id. A repeating timer is
   * rescheduled for the first time after {@code nowNs} that is a whole number of intervals after
   * its deadline.
   */
  long fire(final long nowNs) {
    final int slot = heap[0];
    final long id = ids[slot];
    final long intervalNs = intervalsNs[slot];
    if (intervalNs == 0) {
      remove(slot);
    } else {
      final long passed = (nowNs - deadlinesNs[slot]) / intervalNs;
      schedule(id, deadlinesNs[slot] + (passed + 1) * intervalNs, intervalNs);
    }
    return id;
  }

  /** Returns a hash of all timers in constant time, because it is maintained incrementally. */
  public long hash() {
    return limit == DEFAULT_LIMIT ? hash : Hash.add(hash, limit);
  }

  /** Writes all timers in order of id, so the bytes do not depend on the heap's history. */
  void save(final SnapshotOutput output) {
    final long[] sorted = new long[size];
    for (int i = 0; i < size; i++) {
      sorted[i] = ids[heap[i]];
    }
    Arrays.sort(sorted);
    if (limit != DEFAULT_LIMIT) {
      writeCount(output, ~limit);
    }
    writeCount(output, size);
    final TimerEncoder encoder = new TimerEncoder();
    for (final long id : sorted) {
      final int slot = slotOf(id);
      encoder
          .wrap(block, 0)
          .timerId(id)
          .deadlineNs(deadlinesNs[slot])
          .intervalNs(intervalsNs[slot]);
      output.write(block, 0, TimerEncoder.BLOCK_LENGTH);
    }
  }

  /** Replaces all timers with those that {@link #save} wrote. */
  void load(final SnapshotInput input) {
    while (size > 0) {
      remove(heap[size - 1]);
    }
    final int first = readCount(input);
    limit = first < 0 ? ~first : DEFAULT_LIMIT;
    require(limit <= EventContext.MAX_TIMERS, "limit", limit);
    final int count = first < 0 ? readCount(input) : first;
    require(count >= 0 && count <= EventContext.MAX_TIMERS, "count", count);
    final TimerDecoder decoder = new TimerDecoder();
    for (int i = 0; i < count; i++) {
      input.read(block, 0, TimerDecoder.BLOCK_LENGTH);
      decoder.wrap(block, 0, TimerDecoder.BLOCK_LENGTH, TimerDecoder.SCHEMA_VERSION);
      require(slotOf(decoder.timerId()) == NONE, "timerId", decoder.timerId());
      require(isInterval(decoder.intervalNs()), "intervalNs", decoder.intervalNs());
      schedule(decoder.timerId(), decoder.deadlineNs(), decoder.intervalNs());
    }
  }

  private void writeCount(final SnapshotOutput output, final int count) {
    new TimerTableEncoder().wrap(block, 0).count(count);
    output.write(block, 0, TimerTableEncoder.BLOCK_LENGTH);
  }

  private int readCount(final SnapshotInput input) {
    input.read(block, 0, TimerTableDecoder.BLOCK_LENGTH);
    return new TimerTableDecoder()
        .wrap(block, 0, TimerTableDecoder.BLOCK_LENGTH, TimerTableDecoder.SCHEMA_VERSION)
        .count();
  }

  /** Takes over the contents of another table, which must not be used afterwards. */
  void replaceBy(final Timers other) {
    buckets = other.buckets;
    nextInChain = other.nextInChain;
    ids = other.ids;
    deadlinesNs = other.deadlinesNs;
    intervalsNs = other.intervalsNs;
    heapIndexes = other.heapIndexes;
    heap = other.heap;
    limit = other.limit;
    size = other.size;
    hash = other.hash;
    nextDeadlineNs = other.nextDeadlineNs;
  }

  static boolean isInterval(final long intervalNs) {
    return intervalNs >= 0 && intervalNs <= EventContext.MAX_INTERVAL_NS;
  }

  private void remove(final int slot) {
    final int index = heapIndexes[slot];
    hash -= hashOf(slot);
    unlink(slot);
    size--;
    swap(index, size);
    sift(index);
  }

  /** Restores the heap order by moving the element at an index up or down. */
  private void sift(final int from) {
    int index = from;
    while (index > 0 && index < size && isBefore(index, parent(index))) {
      swap(index, parent(index));
      index = parent(index);
    }
    int first = earliestOfNodeAndChildren(index);
    while (first != index) {
      swap(index, first);
      index = first;
      first = earliestOfNodeAndChildren(index);
    }
    nextDeadlineNs = size == 0 ? NEVER : deadlinesNs[heap[0]];
  }

  /** Returns the index of the earliest timer among a heap node and its children. */
  private int earliestOfNodeAndChildren(final int index) {
    int first = index;
    for (int child = 2 * index + 1; child <= 2 * index + 2 && child < size; child++) {
      if (isBefore(child, first)) {
        first = child;
      }
    }
    return first;
  }

  private boolean isBefore(final int index, final int other) {
    final int one = heap[index];
    final int two = heap[other];
    return deadlinesNs[one] < deadlinesNs[two]
        || (deadlinesNs[one] == deadlinesNs[two] && ids[one] < ids[two]);
  }

  private void swap(final int index, final int other) {
    final int slot = heap[index];
    heap[index] = heap[other];
    heap[other] = slot;
    heapIndexes[heap[index]] = index;
    heapIndexes[slot] = other;
  }

  private long hashOf(final int slot) {
    return Hash.mix(
        Hash.add(Hash.add(Hash.add(0, ids[slot]), deadlinesNs[slot]), intervalsNs[slot]));
  }

  private void grow() {
    final int capacity = 2 * heap.length;
    ids = Arrays.copyOf(ids, capacity);
    deadlinesNs = Arrays.copyOf(deadlinesNs, capacity);
    intervalsNs = Arrays.copyOf(intervalsNs, capacity);
    heapIndexes = Arrays.copyOf(heapIndexes, capacity);
    final int[] wider = freeSlots(capacity);
    System.arraycopy(heap, 0, wider, 0, heap.length);
    heap = wider;
    buckets = emptyBuckets(capacity);
    nextInChain = new int[capacity];
    for (int i = 0; i < size; i++) {
      link(heap[i]);
    }
  }

  private int slotOf(final long id) {
    int slot = buckets[bucketOf(id)];
    while (slot != NONE && ids[slot] != id) {
      slot = nextInChain[slot];
    }
    return slot;
  }

  private void link(final int slot) {
    final int bucket = bucketOf(ids[slot]);
    nextInChain[slot] = buckets[bucket];
    buckets[bucket] = slot;
  }

  private void unlink(final int slot) {
    final int bucket = bucketOf(ids[slot]);
    if (buckets[bucket] == slot) {
      buckets[bucket] = nextInChain[slot];
      return;
    }
    int before = buckets[bucket];
    while (nextInChain[before] != slot) {
      before = nextInChain[before];
    }
    nextInChain[before] = nextInChain[slot];
  }

  private int bucketOf(final long id) {
    return Hashing.hash(id, buckets.length - 1);
  }

  private static int[] emptyBuckets(final int count) {
    final int[] empty = new int[count];
    Arrays.fill(empty, NONE);
    return empty;
  }

  private static int parent(final int index) {
    return (index - 1) / 2;
  }

  private static int[] freeSlots(final int count) {
    final int[] slots = new int[count];
    Arrays.setAll(slots, slot -> slot);
    return slots;
  }

  private static void require(final boolean condition, final String name, final long value) {
    if (!condition) {
      throw new IllegalArgumentException(
          "the timer table in the snapshot is invalid: " + name + "=" + value);
    }
  }
}
