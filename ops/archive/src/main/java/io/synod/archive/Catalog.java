package io.synod.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A listing of an archive's snapshots and marks. A mark is an empty object that says what the
 * archive should have, because a listing cannot show that its last chunk or a snapshot was deleted.
 */
final class Catalog {
  static final String FOLDER = "marks/";

  /** Followed by the id of a snapshot that was stored. */
  static final String SNAPSHOT = FOLDER + "snapshot-";

  /**
   * The marks before this name are listed only on demand. In a versioned bucket, that listing may
   * have to step over a delete marker for every earlier end.
   */
  private static final String AFTER_ENDS = FOLDER + "f";

  private static final Pattern NAME =
      Pattern.compile(FOLDER + "(start|end|gap|acknowledged)-(0\\d{18})-(0\\d{18})");

  /** What a mark says about its instances. */
  enum Type {
    /** They were pruned, or precede the first snapshot. */
    START,
    /** The log was stored through the last of them. */
    END,
    /** No node had them any more. */
    GAP,
    /** The operator has accepted their loss. */
    ACKNOWLEDGED
  }

  record Mark(Type type, long first, long last) {
    String name() {
      return String.format(
          Locale.ROOT,
          "%s%s-%019d-%019d",
          FOLDER,
          type.name().toLowerCase(Locale.ROOT),
          first,
          last);
    }

    void put(final ObjectStore store) {
      store.put(name(), new byte[0]);
    }
  }

  private final NavigableSet<SnapshotEntry> snapshots =
      new TreeSet<>(
          Comparator.comparingLong(SnapshotEntry::instance).thenComparing(SnapshotEntry::checksum));
  private final List<Mark> marks = new ArrayList<>();
  private final Archive archive;
  private boolean hasAllMarks;

  Catalog(final Archive archive) {
    this.archive = archive;
    archive.store().list(FOLDER, AFTER_ENDS).forEach(this::addMark);
    for (final String name : archive.store().list(SnapshotEntry.FOLDER, "")) {
      add(name, SnapshotEntry.FOLDER);
    }
  }

  private void addMark(final String name) {
    final Matcher m = NAME.matcher(name);
    if (m.matches()) {
      final Type type = Type.valueOf(m.group(1).toUpperCase(Locale.ROOT));
      marks.add(new Mark(type, Long.parseLong(m.group(2)), Long.parseLong(m.group(3))));
    } else if (name.startsWith(SNAPSHOT)) {
      add(name, SNAPSHOT);
    }
  }

  private void add(final String name, final String prefix) {
    final SnapshotEntry entry = SnapshotEntry.parse(name.substring(prefix.length()));
    if (entry != null) {
      archive.checkOwner(name, entry.clusterId());
      snapshots.add(entry);
    }
  }

  /** Returns the snapshots that are stored or marked, oldest first. */
  List<SnapshotEntry> snapshots() {
    return List.copyOf(snapshots);
  }

  /** Returns the instance of the newest snapshot, or 0. */
  long newestSnapshot() {
    return snapshots.isEmpty() ? 0 : snapshots.last().instance();
  }

  List<Mark> marks(final Type type) {
    if (!hasAllMarks && (type == Type.END || type == Type.ACKNOWLEDGED)) {
      for (final String name : archive.store().list(FOLDER, "")) {
        if (name.compareTo(AFTER_ENDS) > 0) {
          break;
        }
        addMark(name);
      }
      hasAllMarks = true;
    }
    return marks.stream().filter(mark -> mark.type() == type).toList();
  }

  /** Returns the instance after which the log begins. A mark counts once it has its snapshot. */
  long start() {
    return marks(Type.START).stream()
        .mapToLong(Mark::last)
        .filter(start -> snapshots.stream().anyMatch(snapshot -> snapshot.instance() == start))
        .max()
        .orElse(0);
  }

  long markedEnd() {
    return marks(Type.END).stream().mapToLong(Mark::last).max().orElse(0);
  }

  boolean isAcknowledged(final Gap gap) {
    return marks(Type.ACKNOWLEDGED).stream()
        .anyMatch(mark -> mark.first() <= gap.first() && gap.last() <= mark.last());
  }
}
