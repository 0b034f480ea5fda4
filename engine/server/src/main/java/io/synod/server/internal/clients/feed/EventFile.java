package io.synod.server.internal.clients.feed;

import io.synod.server.internal.clients.feed.EventScanner.Found;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;

/**
 * Recovers one file of the event queue by reading it directly, before Chronicle opens it. A process
 * crash leaves a file without an end marker. A host crash can leave holes, after which Chronicle
 * would append events that no reader reaches. Recovery therefore writes the end marker after the
 * last intact event. It skips events that the disk cannot read, because that error may pass.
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
   * @throws IOException if the file cannot be opened, or if the disk cannot read where it ends.
   */
  static EventFile read(final Path file, final long end, final EventDocument document)
      throws IOException {
    final String name = file.getFileName().toString();
    final String time = name.substring(0, name.length() - SingleChronicleQueue.SUFFIX.length());
    final int cycle =
        (int) (LocalDateTime.parse(time, NAME).toEpochSecond(ZoneOffset.UTC) / SECONDS);
    if (Files.size(file) == 0) {
      return new EventFile(cycle, 0, 0);
    }
    try (EventScanner scanner = new EventScanner(file, 0, true, document)) {
      Found found = skip(file, scanner, end);
      if (found == Found.EVENT && end == FIRST) {
        return new EventFile(cycle, scanner.first(), 0);
      }
      while (found == Found.EVENT && scanner.next() <= end) {
        found = skip(file, scanner, end);
      }
      if (found == Found.EVENT) {
        scanner.unread();
      }
      if (found == Found.CORRUPT_METADATA || scanner.next() == scanner.first()) {
        return new EventFile(cycle, 0, 0);
      }
      scanner.endFile();
      return new EventFile(cycle, scanner.first(), scanner.next());
    }
  }

  private static Found skip(final Path file, final EventScanner scanner, final long end)
      throws IOException {
    final Found found = scanner.skip();
    if (found != Found.UNREADABLE) {
      return found;
    }
    final long position = scanner.position();
    if (!scanner.resume() || (end != FIRST && scanner.next() > end)) {
      throw new IOException("the disk cannot read " + file + " after offset " + position);
    }
    return scanner.skip();
  }
}
