package io.synod.server.internal.clients.feed;

import io.synod.server.internal.storage.journal.MappedPages;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.wire.Wires;

/**
 * The index that Chronicle keeps in each file of the queue. Entry N is the position of the event
 * that follows N times {@link #SPACING} others. The entries are in arrays, to which a root array
 * points. A part that is unreadable or implausible counts as empty.
 */
final class EventIndex {
  static final int SPACING = EventFile.CYCLE.defaultIndexSpacing();
  static final int NONE = -1;

  private static final int ARRAY_ENTRIES = EventFile.CYCLE.defaultIndexCount();
  private static final int ENTRIES = ARRAY_ENTRIES * ARRAY_ENTRIES;

  private final BytesStore<?, ?> file;
  private final MappedPages pages;

  EventIndex(final BytesStore<?, ?> file, final MappedPages pages) {
    this.file = file;
    this.pages = pages;
  }

  /** Returns the last used entry that is not after the given one, or {@link #NONE}. */
  int atOrBefore(final long entry) {
    return find((int) Math.min(entry, ENTRIES - 1), -1);
  }

  /** Returns the first used entry that is not before the given one, or {@link #NONE}. */
  int atOrAfter(final long entry) {
    return find((int) Math.min(entry, ENTRIES), 1);
  }

  /** Returns the file offset that an entry holds, or 0 if it is not used. */
  long position(final int entry) {
    return pointer(array(root(), entry), entry % ARRAY_ENTRIES);
  }

  /** Clears an entry and all later ones. */
  void clearFrom(final long first) {
    final long root = root();
    for (long entry = first; entry < ENTRIES; entry++) {
      final long array = array(root, (int) entry);
      final int slot = (int) (entry % ARRAY_ENTRIES);
      if (array == 0) {
        entry += ARRAY_ENTRIES - 1 - slot;
      } else if (pointer(array, slot) != 0) {
        file.writeLong(array + (long) slot * Long.BYTES, 0);
      }
    }
  }

  private int find(final int from, final int step) {
    final long root = root();
    int entry = from;
    while (entry >= 0 && entry < ENTRIES) {
      final long array = array(root, entry);
      final int start = entry - entry % ARRAY_ENTRIES;
      for (; array != 0 && entry >= start && entry < start + ARRAY_ENTRIES; entry += step) {
        if (pointer(array, entry - start) != 0) {
          return entry;
        }
      }
      entry = step > 0 ? start + ARRAY_ENTRIES : start - 1;
    }
    return NONE;
  }

  /** Chronicle writes the root array right after the file's header. */
  private long root() {
    final long headerEnd = metadataEnd(0);
    return headerEnd == 0 ? 0 : arrayIn((headerEnd + Integer.BYTES - 1) & -Integer.BYTES);
  }

  private long array(final long root, final int entry) {
    final long frame = pointer(root, entry / ARRAY_ENTRIES);
    return frame == 0 ? 0 : arrayIn(frame);
  }

  /** Returns the offset of the array with which a frame ends, or 0. */
  private long arrayIn(final long frame) {
    final long start = (metadataEnd(frame) & -Long.BYTES) - (long) ARRAY_ENTRIES * Long.BYTES;
    return start > frame ? start : 0;
  }

  /** Returns the offset at which a metadata frame ends, or 0 if there is no such frame. */
  private long metadataEnd(final long frame) {
    if (!has(frame, Integer.BYTES)) {
      return 0;
    }
    final int header = file.readInt(frame);
    return Wires.isReadyMetaData(header) ? frame + Integer.BYTES + Wires.lengthOf(header) : 0;
  }

  /** Returns the position of a frame from an array, or 0. */
  private long pointer(final long array, final int slot) {
    final long at = array + (long) slot * Long.BYTES;
    final long value = array != 0 && has(at, Long.BYTES) ? file.readLong(at) : 0;
    // Chronicle may point to the padding that precedes a frame.
    return value > 0 && value < file.capacity() ? (value + Integer.BYTES - 1) & -Integer.BYTES : 0;
  }

  private boolean has(final long offset, final int length) {
    return offset + length <= file.capacity() && pages.isReadable(offset, length);
  }
}
