package io.synod.cli.journal;

import io.synod.archive.ValueVisitor;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.UserException;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The state from which a history is read: a verified snapshot, or the empty state before instance
 * 1, whose file and header are null.
 *
 * @param mismatches receives the description of the first difference between a replay and a
 *     recorded hash. It throws to end the replay.
 */
public record ReplayStart(Path file, SnapshotMetadata head, Consumer<String> mismatches) {
  public static final ReplayStart EMPTY = new ReplayStart(null, null);

  /** Creates a start whose replay fails at a difference from a recorded hash. */
  public ReplayStart(final Path file, final SnapshotMetadata head) {
    this(
        file,
        head,
        description -> {
          throw new UserException(description);
        });
  }

  /** Returns this start with another reaction to a difference. */
  ReplayStart onMismatch(final Consumer<String> reaction) {
    return new ReplayStart(file, head, reaction);
  }

  /** Finds the newest usable snapshot at or before a moment, and reports those that it skips. */
  public static ReplayStart latest(
      final ClusterHistory history, final Moment moment, final PrintWriter err) {
    final List<ClusterHistory.Snapshot> snapshots = new ArrayList<>(history.snapshots());
    snapshots.removeIf(each -> !moment.includes(each.instance(), each.clusterTimeNs()));
    return firstUsable(history, snapshots, "an older", err);
  }

  /** Finds the earliest state from which the history can be read. */
  static ReplayStart earliest(final ClusterHistory history, final PrintWriter err) {
    if (history.hasFirstInstance()) {
      return EMPTY;
    }
    final List<ClusterHistory.Snapshot> snapshots = new ArrayList<>(history.snapshots());
    snapshots.removeIf(each -> each.instance() < history.unbrokenAfter());
    Collections.reverse(snapshots);
    final ReplayStart start = firstUsable(history, snapshots, "a newer", err);
    err.println(
        "starting after instance "
            + start.instance()
            + ": the source has no earlier state. If that snapshot is faulty, use a source with more history."
            + " In a data directory, synod journal verify shows whether older log is damaged");
    return start;
  }

  /**
   * Verifies a snapshot.
   *
   * @throws UserException if it is corrupt or belongs to another cluster.
   */
  public static ReplayStart of(final ClusterHistory history, final Path file) {
    final SnapshotMetadata head;
    try {
      head = SnapshotVerifier.verify(file);
    } catch (final SnapshotException e) {
      throw new UserException(e.getMessage(), e);
    }
    if (history.clusterId() != ClusterHistory.UNKNOWN_CLUSTER
        && history.clusterId() != head.clusterId()) {
      throw new UserException(
          String.format(
              "%s belongs to cluster %s, not to cluster %s",
              file, head.clusterId(), history.clusterId()));
    }
    return new ReplayStart(file, head);
  }

  private static ReplayStart firstUsable(
      final ClusterHistory history,
      final List<ClusterHistory.Snapshot> snapshots,
      final String next,
      final PrintWriter err) {
    for (final ClusterHistory.Snapshot snapshot : snapshots) {
      try {
        return of(history, snapshot.file().get());
      } catch (final UserException e) {
        err.println(
            String.format(
                "warning: %s; trying %s snapshot, or the log from instance 1",
                e.getMessage(), next));
      }
    }
    return EMPTY;
  }

  public long instance() {
    return head == null ? 0 : head.instance();
  }

  long clusterTimeNs() {
    return head == null ? 0 : head.clusterTimeNs();
  }

  /**
   * Passes the values from here through a target to a visitor, which may end the read earlier.
   *
   * @throws UserException if the history does not reach the target.
   */
  public void play(final ClusterHistory history, final Moment target, final ValueVisitor visitor) {
    // A running node may add a snapshot that is newer than the log which is read here.
    final List<ClusterHistory.Snapshot> snapshots = history.snapshots();
    final Cursor cursor = new Cursor(this, target, visitor);
    if (instance() < target.instance()) {
      history.read(this, cursor);
    }
    if (cursor.isDone || cursor.last == target.instance() || cursor.timeNs == target.timeNs()) {
      return;
    }
    final String end = history.describeEnd(cursor.last);
    if (!target.equals(Moment.END)) {
      throw new UserException(
          String.format(
              "%s cannot be reached: %s. The last cluster time is %s. Choose an earlier target, or none",
              target, end, Moment.time(cursor.timeNs)));
    }
    for (final ClusterHistory.Snapshot snapshot : snapshots) {
      if (snapshot.instance() > cursor.last) {
        throw new UserException(
            String.format(
                "the snapshot of instance %d is unusable, and %s: use another source, or name an earlier target",
                snapshot.instance(), end));
      }
    }
  }

  /** Ends a read at the target. Only a later batch proves that a time has been reached. */
  private static final class Cursor implements ValueVisitor {
    private final BatchReader batches = new BatchReader();
    private final Moment target;
    private final ValueVisitor visitor;
    private long last;
    private long timeNs;
    private boolean isDone;

    Cursor(final ReplayStart start, final Moment target, final ValueVisitor visitor) {
      this.target = target;
      this.visitor = visitor;
      last = start.instance();
      timeNs = start.clusterTimeNs();
    }

    @Override
    public boolean onValue(
        final long instance, final DirectBuffer buffer, final int offset, final int length) {
      last = instance;
      timeNs = Math.max(timeNs, batches.clusterTimeNs(buffer, offset, length));
      isDone =
          !target.includes(instance, timeNs)
              || !visitor.onValue(instance, buffer, offset, length)
              || instance == target.instance();
      return !isDone;
    }
  }
}
