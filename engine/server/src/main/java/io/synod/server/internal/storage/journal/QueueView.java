package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;

/**
 * Presents the segments of all incarnations to other processes as one Chronicle Queue. The view is
 * a directory of symbolic links, in which segment N has the name of cycle N of a stock roll cycle.
 * A segment is linked only after its first record, because a tailer that finds a preallocated one
 * can skip the rest of the active one.
 *
 * <p>The queue's metadata file is a link that leads nowhere, so that not even root can open or
 * create it. Chronicle then forces the queue to be read-only, takes no lock, and infers the roll
 * cycle from the names.
 *
 * <p>The node does not depend on the view. It is never synced, each start rebuilds it, and a
 * failure to update it is only a warning. This class is thread-safe.
 */
final class QueueView {

  /** Chronicle sorts the names as text. With longer cycles, the year would outgrow four digits. */
  private static final RollCycle CYCLE = LegacyRollCycles.MINUTELY;

  private static final DateTimeFormatter NAMES =
      DateTimeFormatter.ofPattern(CYCLE.format(), Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Path NOWHERE = Path.of("absent", "so-that-readers-cannot-write");

  private final Path directory;

  /** The targets of the links, by name. */
  private final NavigableMap<String, Path> links = new TreeMap<>();

  private long firstSegment;
  private volatile String warning = "";

  private interface Edit {
    void run() throws IOException;
  }

  /** Replaces the view of a data directory with one of the given segments. */
  QueueView(final Path data, final List<Segment> segments) {
    directory = data.resolve(DataDirectory.QUEUE_VIEW);
    segments.forEach(each -> links.put(name(each.number()), target(each)));
    update(this::rebuild);
  }

  /** Adds the newest segment, unless a compaction has overtaken this call. */
  synchronized void add(final Segment segment) {
    if (segment.number() >= firstSegment) {
      final String name = name(segment.number());
      links.put(name, target(segment));
      update(warning.isEmpty() ? () -> link(name, target(segment)) : this::rebuild);
    }
  }

  /**
   * Removes the older segments. Call this before their files are recycled, so that a reader can
   * trust what it has read if the link still exists afterwards.
   */
  synchronized void removeBefore(final long segment) {
    firstSegment = segment;
    links.headMap(name(segment)).clear();
    update(this::rebuild);
  }

  /** Returns why the last update failed, or an empty string. */
  String warning() {
    return warning;
  }

  private void update(final Edit edit) {
    try {
      if (Files.isSymbolicLink(directory)) {
        // It could lead to real segments, which a rebuild would delete.
        throw new IOException("it is a symbolic link; remove it");
      }
      Directories.createForOwner(directory);
      link(DataDirectory.QUEUE_METADATA, NOWHERE);
      edit.run();
      warning = "";
    } catch (final IOException | UncheckedIOException ex) {
      warning =
          "cannot update the links for Chronicle readers, and tries again with the next journal"
              + " segment: directory="
              + directory
              + " reason="
              + Directories.reason(ex);
    }
  }

  /** Keeps the links that are right, because a tailer may be following them. */
  private void rebuild() throws IOException {
    for (final String name : Directories.contents(directory)) {
      if (name.endsWith(DataDirectory.SEGMENT_SUFFIX) && !links.containsKey(name)) {
        Files.delete(directory.resolve(name));
      }
    }
    for (final String name : links.keySet()) {
      link(name, links.get(name));
    }
  }

  private void link(final String name, final Path target) throws IOException {
    final Path link = directory.resolve(name);
    if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(target)) {
      Files.deleteIfExists(link);
      Files.createSymbolicLink(link, target);
    }
  }

  private Path target(final Segment segment) {
    return directory.relativize(segment.file());
  }

  private static String name(final long segment) {
    return NAMES.format(Instant.ofEpochMilli(segment * CYCLE.lengthInMillis()))
        + DataDirectory.SEGMENT_SUFFIX;
  }
}
