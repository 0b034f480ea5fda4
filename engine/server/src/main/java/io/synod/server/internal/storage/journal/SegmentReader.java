package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.RecordDecoder;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import java.util.List;

/**
 * Finds the newest record of an instance that is not in the {@link RecentIndex}. It searches
 * segments and their blocks from newest to oldest. The last block searched is cached as a table, so
 * reading consecutive instances is fast. Every record is verified when it is read. One that has
 * become corrupt or unreadable is reported as FAULTY, never as absent.
 *
 * <p>A record whose header has become corrupt is invisible to the search, and it may supersede an
 * intact record of the same instance, which need not hold the chosen value. A record is therefore
 * returned only if every later record of its block is accounted for.
 */
final class SegmentReader {
  private static final int MAX_RECORDS = BlockIndex.BLOCK_LENGTH / RecordView.HEADER_LENGTH + 1;

  /** Each record may add a second entry, for a lost predecessor. */
  private static final int TABLE_CAPACITY = 2 * MAX_RECORDS;

  /** The offset of a lost record in the table. */
  private static final int LOST = -1;

  private final List<Segment> segments;
  private final SegmentMaps maps;
  private final SegmentScanner scanner = new SegmentScanner();
  private final RecordView record = new RecordView();
  private final long[] instances = new long[TABLE_CAPACITY];
  private final int[] offsets = new int[TABLE_CAPACITY];
  private SegmentMemory newest;
  private int tableSegment = -1;
  private int tableBlock = -1;
  private int tableCount;
  private int tableSize;

  /**
   * Whether the table has exactly the records that were indexed for its block. Equal counts would
   * not prove that, because the scan can also find a record that recovery skipped.
   */
  private boolean isTableComplete;

  /** The first entry after all lost records whose instances are unknown, or -1 if none are. */
  private int afterLastGap;

  SegmentReader(final List<Segment> segments, final SegmentMaps maps) {
    this.segments = segments;
    this.maps = maps;
  }

  /** Sets the memory of the active segment, which is read through the appender's mapping. */
  void newest(final SegmentMemory memory) {
    newest = memory;
  }

  /**
   * Forgets which pages are in memory, and which records were unreadable.
   *
   * @param tail the offset at which the data of the active segment ends.
   */
  void age(final int tail) {
    newest.age(tail);
    maps.age();
    if (!isTableComplete) {
      tableSegment = -1;
    }
  }

  SegmentMemory memory(final int segment) {
    return segment == segments.size() - 1 ? newest : maps.map(segments.get(segment));
  }

  /**
   * Wraps the view around the value of an instance's newest record.
   *
   * @return the record's ballot, {@link VoteStore#NOT_HELD} or {@link VoteStore#FAULTY}.
   */
  long read(final long instance, final ValueView view) {
    for (int segment = segments.size() - 1; segment >= 0; segment--) {
      final BlockIndex index = segments.get(segment).index();
      int block = index.newestBlock(instance, index.blocks());
      while (block >= 0) {
        load(segment, block);
        final int found = find(instance);
        if (!isTableComplete && found < afterLastGap) {
          return VoteStore.FAULTY;
        }
        if (found >= 0) {
          return offsets[found] == LOST
              ? VoteStore.FAULTY
              : view(segment, offsets[found], instance, view);
        }
        block = index.newestBlock(instance, block);
      }
    }
    return VoteStore.NOT_HELD;
  }

  private int find(final long instance) {
    for (int i = tableSize - 1; i >= 0; i--) {
      if (instances[i] == instance) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Verifies the record at a known location, and wraps the view around its value.
   *
   * @param segment the index of the segment in the list.
   * @return the record's ballot, or {@link VoteStore#FAULTY} if the record is corrupt or belongs to
   *     another instance.
   */
  long view(final int segment, final int offset, final long instance, final ValueView view) {
    final SegmentMemory memory = memory(segment);
    if (!record.tryWrap(memory, offset, memory.capacity())
        || record.record().instance() != instance
        || !record.isBodyIntact()) {
      return VoteStore.FAULTY;
    }
    view.wrap(memory.buffer(), record.valueOffset(), record.valueLength());
    return record.record().ballot();
  }

  private void load(final int segment, final int block) {
    final BlockIndex index = segments.get(segment).index();
    final int count = index.count(block);
    if (segment == tableSegment && block == tableBlock && count == tableCount) {
      return;
    }
    // An error can end the scan early. The partial table must not be reused.
    tableSegment = -1;
    tableSize = 0;
    final SegmentMemory memory = memory(segment);
    final int firstOffset = index.firstOffset(block);
    final int lastOffset = index.lastOffset(block);
    scanner.wrapAtRecord(memory, firstOffset, lastOffset + RecordView.HEADER_LENGTH);
    afterLastGap = 0;
    int digest = 0;
    int offset = LOST;
    long previous = Long.MAX_VALUE;
    while (offset < lastOffset
        && (scanner.next() == SegmentScanner.Found.RECORD || scanner.resync())) {
      if (scanner.isTorn()) {
        continue;
      }
      final RecordDecoder found = scanner.record().record();
      final long step = found.recordNumber() - previous;
      if (step == 2) {
        // A single lost record is identified by its successor.
        add(found.previousInstance(), LOST);
      } else if (step > 2) {
        afterLastGap = tableSize;
      }
      previous = found.recordNumber();
      offset = scanner.record().offset();
      add(found.instance(), offset);
      digest = BlockIndex.digest(digest, offset);
      if (offset == firstOffset) {
        afterLastGap = -1;
      }
    }
    isTableComplete = digest == index.digest(block) && offset == lastOffset;
    if (offset != lastOffset) {
      afterLastGap = tableSize;
    }
    tableSegment = segment;
    tableBlock = block;
    tableCount = count;
  }

  private void add(final long instance, final int offset) {
    instances[tableSize] = instance;
    offsets[tableSize] = offset;
    tableSize++;
  }
}
