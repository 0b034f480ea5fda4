package io.synod.server.internal.clients.feed;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireType;
import net.openhft.chronicle.wire.Wires;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;

/**
 * Recovers one file of the event queue by reading it directly, before Chronicle opens it. A process
 * crash leaves a file without an end marker. A host crash can leave holes, after which Chronicle
 * would append events that no reader reaches. Recovery therefore writes the end marker after the
 * last intact event.
 *
 * @param cycle the Chronicle roll cycle that the file holds.
 * @param first the number of the file's first event, or 0 if it has none.
 * @param next the number after the file's last event, or 0 if the file was not read that far.
 */
record EventFile(int cycle, long first, long next) {
  /**
   * A standard roll cycle, so that Chronicle's tools can read the files. The queue rolls by size
   * and ignores the cycle's duration.
   */
  static final RollCycle CYCLE = LegacyRollCycles.MINUTELY;

  /** Makes {@link #read} read every intact event. */
  static final long ALL = Long.MAX_VALUE;

  /** Makes {@link #read} read only the first event, without writing an end marker. */
  static final long FIRST = 0;

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern(CYCLE.format(), Locale.ROOT);
  private static final int SECONDS = CYCLE.lengthInMillis() / 1000;

  static Path path(final Path directory, final int cycle) {
    final LocalDateTime time =
        LocalDateTime.ofEpochSecond((long) cycle * SECONDS, 0, ZoneOffset.UTC);
    return directory.resolve(time.format(NAME) + SingleChronicleQueue.SUFFIX);
  }

  /**
   * Reads a file and writes its end marker.
   *
   * @param file a file of a queue that is not open.
   * @param end the event number before which to truncate the file, or {@link #ALL} or {@link
   *     #FIRST}.
   * @throws IOException if the file cannot be read.
   */
  static EventFile read(final Path file, final long end, final EventDocument document)
      throws IOException {
    final String name = file.getFileName().toString();
    final String time = name.substring(0, name.length() - SingleChronicleQueue.SUFFIX.length());
    final int cycle =
        (int) (LocalDateTime.parse(time, NAME).toEpochSecond(ZoneOffset.UTC) / SECONDS);
    try (FileChannel channel =
        UninterruptibleFiles.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (channel.size() == 0) {
        return new EventFile(cycle, 0, 0);
      }
      // FileChannel.map is limited to 2 GiB, so this uses Chronicle's mapping.
      final long length = channel.size();
      final long address = OS.map(channel, FileChannel.MapMode.READ_WRITE, 0, length);
      try {
        final PointerBytesStore map = BytesStore.nativePointer();
        map.set(address, length);
        return read(cycle, map, end, document);
      } finally {
        OS.unmap(address, length);
      }
    }
  }

  private static EventFile read(
      final int cycle, final PointerBytesStore map, final long end, final EventDocument document) {
    final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    final Bytes<?> bytes = map.bytesForRead();
    final WireIn wire = WireType.BINARY_LIGHT.apply(bytes);
    wire.usePadding(true);
    long first = 0;
    long next = 0;
    long at = 0;
    while (at + Integer.BYTES <= map.capacity()) {
      final int header = bytes.readInt(at);
      final long from = at + Integer.BYTES;
      final int length = Wires.lengthOf(header);
      if (header == 0 || Wires.isNotComplete(header) || length > map.capacity() - from) {
        break;
      }
      if (Wires.isReadyData(header)) {
        bytes.readPositionRemaining(from, length);
        final boolean isNext =
            document.read(wire, message, 0) > 0 && (next == 0 || document.number() == next);
        if (!isNext || (end != FIRST && document.number() >= end)) {
          break;
        }
        if (first == 0) {
          first = document.number();
        }
        next = document.number() + 1;
        if (end == FIRST) {
          return new EventFile(cycle, first, 0);
        }
      } else if (!isValidMetadata(map, at, length)) {
        return new EventFile(cycle, 0, 0);
      }
      at = BitUtil.align(from + length, Integer.BYTES);
    }
    if (first != 0 && at + Integer.BYTES <= map.capacity()) {
      map.writeInt(at, Wires.END_OF_DATA);
    }
    return new EventFile(cycle, first, next);
  }

  private static boolean isValidMetadata(
      final PointerBytesStore map, final long at, final int length) {
    return at == 0
        ? QueueMetadata.isValidHeader(map, Integer.BYTES, length)
        : QueueMetadata.isValidIndex(map, at + Integer.BYTES, length);
  }
}
