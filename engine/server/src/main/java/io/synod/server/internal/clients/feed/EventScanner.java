package io.synod.server.internal.clients.feed;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.journal.MappedPages;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireType;
import net.openhft.chronicle.wire.Wires;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Reads the events of one file of the queue. Unlike Chronicle's tailer, it touches only pages that
 * {@linkplain MappedPages the disk can read}, and treats Chronicle's index as a mere hint.
 */
final class EventScanner implements AutoCloseable {
  /** The result of {@link #read}. The scanner advances only past an event. */
  enum Found {
    EVENT,
    /** The end marker. */
    END,
    /** Unwritten space, an incomplete append, or a corrupt event. */
    NOTHING,
    /** A header or an index that would mislead Chronicle. */
    CORRUPT_METADATA,
    UNREADABLE
  }

  private final ExpandableArrayBuffer skipped = new ExpandableArrayBuffer();
  private final PointerBytesStore map = BytesStore.nativePointer();
  private final EventDocument document;
  private final FileChannel channel;
  private final long address;
  private final long capacity;
  private final MappedPages pages;
  private final EventIndex index;
  private final Bytes<?> bytes;
  private final WireIn wire;
  private long first;
  private long next;
  private long position;
  private long eventPosition;
  private int eventLength;

  /**
   * Maps a file, which must not be empty.
   *
   * @param first the number of the file's first event, or 0 if it is unknown.
   */
  EventScanner(
      final Path file, final long first, final boolean isWritable, final EventDocument document)
      throws IOException {
    this.document = document;
    this.first = first;
    next = first;
    channel =
        isWritable
            ? UninterruptibleFiles.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)
            : UninterruptibleFiles.open(file, StandardOpenOption.READ);
    try {
      capacity = channel.size();
      // FileChannel.map is limited to 2 GiB, so this uses Chronicle's mapping.
      address =
          OS.map(
              channel,
              isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY,
              0,
              capacity);
    } catch (final IOException | RuntimeException | Error e) {
      CloseHelper.quietClose(channel);
      throw e;
    }
    map.set(address, capacity);
    pages = new MappedPages(file, channel, address, capacity);
    index = new EventIndex(map, pages);
    bytes = map.bytesForRead();
    bytes.singleThreadedCheckDisabled(true);
    wire = WireType.BINARY_LIGHT.apply(bytes);
    wire.usePadding(true);
  }

  /** Returns the number of the file's first event, or 0 while it is unknown. */
  long first() {
    return first;
  }

  /** Returns the number of the event at which the scanner stands, or 0 while it is unknown. */
  long next() {
    return next;
  }

  /** Returns the file offset at which the scanner stands. */
  long position() {
    return position;
  }

  /** Returns the length in bytes of the frame that {@link #read} has written last. */
  int eventLength() {
    return eventLength;
  }

  /**
   * Forgets which pages are in memory.
   *
   * @param isFresh whether the events that follow have just been written, and so need no check.
   */
  void forgetPages(final boolean isFresh) {
    pages.forget(isFresh ? position : MappedPages.NONE_FRESH);
  }

  /** Writes the frame of the next event to a buffer that can grow. */
  Found read(final MutableDirectBuffer to, final int at) {
    while (position + Integer.BYTES <= capacity) {
      if (!pages.isReadable(position, Integer.BYTES)) {
        return Found.UNREADABLE;
      }
      final int header = map.readVolatileInt(position);
      final long from = position + Integer.BYTES;
      final int length = Wires.lengthOf(header);
      if (header == 0 || Wires.isNotComplete(header) || length > capacity - from) {
        return header == Wires.END_OF_DATA ? Found.END : Found.NOTHING;
      }
      if (!pages.isReadable(from, length)) {
        return Found.UNREADABLE;
      }
      if (Wires.isReadyData(header)) {
        return readEvent(from, length, to, at);
      }
      if (!isValidMetadata(from, length)) {
        return Found.CORRUPT_METADATA;
      }
      position = BitUtil.align(from + length, Integer.BYTES);
    }
    return Found.END;
  }

  /** Like {@link #read}, but only verifies the event. */
  Found skip() {
    return read(skipped, 0);
  }

  /** Steps back before the event that was read last. */
  void unread() {
    position = eventPosition;
    next--;
  }

  /**
   * Moves to an event. If that is damaged, it moves to the next one that it can find. The file's
   * first number must be known.
   *
   * @return false if the file has no such event.
   */
  boolean seek(final long number) {
    int entry = index.atOrBefore((number - first) / EventIndex.SPACING);
    while (entry != EventIndex.NONE && !tryMoveTo(entry)) {
      entry = index.atOrBefore(entry - 1);
    }
    if (entry == EventIndex.NONE) {
      position = 0;
      next = first;
    }
    while (true) {
      final Found found = skip();
      if (found != Found.EVENT) {
        if (found == Found.END || !resume()) {
          return false;
        }
      } else if (next > number) {
        unread();
        return true;
      }
    }
  }

  /** Moves past damage to the next indexed event that is intact. Returns false if there is none. */
  boolean resume() {
    int entry = index.atOrAfter((next - first) / EventIndex.SPACING + 1);
    while (entry != EventIndex.NONE && !tryMoveTo(entry)) {
      entry = index.atOrAfter(entry + 1);
    }
    return entry != EventIndex.NONE;
  }

  /** Ends the file where the scanner stands, after {@link #read} has read the header there. */
  void endFile() {
    if (position + Integer.BYTES <= capacity && map.readInt(position) != Wires.END_OF_DATA) {
      // The index would still lead to the later events, which the cluster may have lost.
      index.clearFrom((next - first + EventIndex.SPACING - 1) / EventIndex.SPACING);
      map.writeInt(position, Wires.END_OF_DATA);
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      OS.unmap(address, capacity);
    }
  }

  private Found readEvent(
      final long from, final int length, final MutableDirectBuffer to, final int at) {
    bytes.readPositionRemaining(from, length);
    eventLength = document.read(wire, to, at);
    if (eventLength == 0 || (next != 0 && document.number() != next)) {
      return Found.NOTHING;
    }
    if (first == 0) {
      first = document.number();
    }
    next = document.number() + 1;
    eventPosition = position;
    position = BitUtil.align(from + length, Integer.BYTES);
    return Found.EVENT;
  }

  /** Moves to the event of an index entry, unless that is damaged or is not the expected one. */
  private boolean tryMoveTo(final int entry) {
    final long oldPosition = position;
    final long oldNext = next;
    final long earlierEvents = (long) entry * EventIndex.SPACING;
    position = index.position(entry);
    next = first == 0 ? 0 : first + earlierEvents;
    if (skip() != Found.EVENT) {
      position = oldPosition;
      next = oldNext;
      return false;
    }
    unread();
    first = next - earlierEvents;
    return true;
  }

  private boolean isValidMetadata(final long from, final int length) {
    return position == 0
        ? QueueMetadata.isValidHeader(map, from, length)
        : QueueMetadata.isValidIndex(map, from, length);
  }
}
