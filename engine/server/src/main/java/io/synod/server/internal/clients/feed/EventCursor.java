package io.synod.server.internal.clients.feed;

import io.synod.server.internal.clients.feed.EventScanner.Found;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;

/**
 * Reads the events of an {@link EventQueue}, on one thread at a time. Reading on from the last
 * event needs no seek. Events that are corrupt or unreadable count as not stored.
 */
final class EventCursor implements AutoCloseable {
  private final Path directory;
  private final NavigableMap<Long, Integer> cycles;
  private final EventDocument document;
  private final Consumer<String> warnings;
  private EventScanner scanner;
  private int cycle;
  private long first;
  private long end;

  /** Whether the last read has reached its limit, so that any later event is new. */
  private boolean isLive;

  /**
   * Creates a cursor.
   *
   * @param cycles the queue's files by their first events, which another thread may change.
   */
  EventCursor(
      final Path directory,
      final NavigableMap<Long, Integer> cycles,
      final EventDocument document,
      final Consumer<String> warnings) {
    this.directory = directory;
    this.cycles = cycles;
    this.document = document;
    this.warnings = warnings;
  }

  /**
   * Reads the frames of consecutive events.
   *
   * @param from the number of the first event. If it is not stored, the next stored one is used.
   * @param limit no event with this number or a higher one is read.
   * @param enough no further event is read after this many bytes.
   * @return the total length of the frames in bytes, or 0 if there are none.
   * @throws IllegalStateException if a file cannot be opened.
   */
  int read(final long from, final long limit, final MutableDirectBuffer to, final int enough) {
    try {
      if (scanner != null && scanner.next() == from) {
        scanner.forgetPages(isLive);
        final int length = readOn(limit, to, enough);
        if (length > 0 || from >= limit) {
          return length;
        }
      }
      return seek(from) ? readOn(limit, to, enough) : 0;
    } catch (final Exception | AssertionError | InternalError e) {
      close();
      throw EventQueue.unreadable(directory, e);
    }
  }

  /** Returns the number of the first event of the last read. */
  long first() {
    return first;
  }

  /** Returns the number after the last event of the last read. */
  long end() {
    return end;
  }

  /** Releases the mapped file. A later read maps it again. */
  @Override
  public void close() {
    CloseHelper.quietClose(scanner);
    scanner = null;
  }

  private int readOn(final long limit, final MutableDirectBuffer to, final int enough)
      throws IOException {
    first = scanner.next();
    end = first;
    int length = 0;
    while (length < enough && end < limit) {
      final Found found = scanner.read(to, length);
      if (found == Found.EVENT) {
        length += scanner.eventLength();
        end++;
      } else if (!openSuccessor()) {
        break;
      }
    }
    isLive = end == limit;
    return length;
  }

  private boolean openSuccessor() throws IOException {
    final Integer successor = cycles.get(end);
    return successor != null && successor != cycle && open(end, successor);
  }

  private boolean seek(final long from) throws IOException {
    Map.Entry<Long, Integer> file = cycles.floorEntry(from);
    if (file == null) {
      file = cycles.higherEntry(from);
    }
    while (file != null) {
      final Map.Entry<Long, Integer> later = cycles.higherEntry(file.getKey());
      if (open(file.getKey(), file.getValue())
          && seekInFile(Math.max(from, file.getKey()))
          && (later == null || scanner.next() < later.getKey())) {
        return true;
      }
      file = later;
    }
    close();
    return false;
  }

  private boolean seekInFile(final long number) {
    scanner.forgetPages(false);
    final boolean isFound = scanner.seek(number);
    if (isFound ? scanner.next() > number : scanner.skip() == Found.UNREADABLE) {
      warnings.accept(
          "event "
              + number
              + " is corrupt or unreadable in "
              + EventFile.path(directory, cycle)
              + ", so subscribers must get it from another node; check the disk");
    }
    return isFound;
  }

  /** Returns false if the file has just been deleted. */
  private boolean open(final long firstEvent, final int fileCycle) throws IOException {
    if (scanner == null || cycle != fileCycle) {
      close();
      try {
        scanner =
            new EventScanner(EventFile.path(directory, fileCycle), firstEvent, false, document);
      } catch (final NoSuchFileException e) {
        return false;
      }
      cycle = fileCycle;
    }
    return true;
  }
}
