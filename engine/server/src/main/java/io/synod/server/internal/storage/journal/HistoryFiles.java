package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.TruncationMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A listing of the {@link HistoryDirectory}. The names say all that is needed to manage the files,
 * so none is opened.
 *
 * @param segments the segments, oldest first.
 * @param snapshots the snapshots, oldest first.
 */
public record HistoryFiles(List<OldSegment> segments, List<OldSnapshot> snapshots) {
  /** The name of the history's directory inside the data directory. */
  public static final String DIRECTORY = "history";

  private static final Pattern SEGMENT =
      Pattern.compile("segment-(\\d{10})-(\\d{1,18})-after-(\\d{1,18})");
  private static final Pattern SNAPSHOT = Pattern.compile("snapshot-(0\\d{18})\\.synod");

  /**
   * A segment that the journal has released.
   *
   * @param after no earlier segment holds an instance above this one.
   */
  public record OldSegment(Path file, long number, long incarnation, long after) {}

  /** A snapshot from which the node would no longer start. */
  public record OldSnapshot(Path file, long instance) {}

  /** Lists the history of a data directory. It is empty if it cannot be read. */
  public static HistoryFiles list(final Path dataDirectory) {
    final HistoryFiles found = new HistoryFiles(new ArrayList<>(), new ArrayList<>());
    try (Stream<Path> files = Files.list(dataDirectory.resolve(DIRECTORY))) {
      files.sorted().forEach(found::add);
    } catch (final IOException | UncheckedIOException ex) {
      // Nothing but a replay depends on the history, and that reports the instances that it lacks.
    }
    return found;
  }

  static String segmentName(final long number, final long incarnation, final long after) {
    return String.format(Locale.ROOT, "segment-%010d-%d-after-%d", number, incarnation, after);
  }

  /** Returns the instance after which the log is unbroken up to the journal that a mark starts. */
  public long unbrokenAfter(final TruncationMark mark) {
    long after = mark.through();
    long next = mark.firstSegment();
    for (int i = segments.size() - 1; i >= 0; i--) {
      if (segments.get(i).number() == next - 1) {
        next--;
        after = Math.min(after, segments.get(i).after());
      }
    }
    return Math.max(after, mark.gapThrough());
  }

  private void add(final Path file) {
    final Matcher segment = SEGMENT.matcher(file.getFileName().toString());
    final Matcher snapshot = SNAPSHOT.matcher(file.getFileName().toString());
    if (segment.matches()) {
      segments.add(
          new OldSegment(file, number(segment, 1), number(segment, 2), number(segment, 3)));
    } else if (snapshot.matches()) {
      snapshots.add(new OldSnapshot(file, number(snapshot, 1)));
    }
  }

  private static long number(final Matcher name, final int group) {
    return Long.parseLong(name.group(group));
  }
}
