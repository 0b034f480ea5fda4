package io.synod.server.internal.storage.snapshot;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.storage.journal.HistoryDirectory;
import io.synod.server.internal.storage.journal.LogSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps the {@link HistoryDirectory} within its budget, and reports how far back the state can be
 * rebuilt. It runs on the node's thread, and leaves all I/O to a worker.
 */
final class HistoryKeeper {
  /** The earliest state after which the log is unbroken. */
  private record Start(long instance, long clusterTimeNs) {
    static final Start BEGINNING = new Start(0, Metrics.ABSENT);
    static final Start UNKNOWN = new Start(Metrics.ABSENT, Metrics.ABSENT);
  }

  private final LogSpace store;
  private final Worker worker;
  private final ErrorLogger logger;

  /** It is null if the store has no files. */
  private final HistoryDirectory history;

  private Start start = Start.UNKNOWN;
  private long changes;
  private long gapThrough;
  private long heldBytes;
  private long droppedThrough;
  private boolean isStale = true;
  private boolean isUpdating;
  private boolean hasWarned;

  HistoryKeeper(final LogSpace store, final Worker worker, final ErrorLogger logger) {
    this.store = store;
    this.worker = worker;
    this.logger = logger;
    history = store.history().orElse(null);
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.HISTORY_SIZE_BYTES, () -> history == null ? 0 : history.bytes());
    metrics.register(Metric.HISTORY_START_INSTANCE, () -> start.instance());
    metrics.register(Metric.HISTORY_START_TIME_NANOSECONDS, () -> start.clusterTimeNs());
  }

  void onSnapshot() {
    isStale = true;
  }

  /**
   * Starts an update if anything has changed.
   *
   * @param held the bytes of the budget that the journal uses for lagging members.
   * @param archivedThrough the last archived instance, or {@link LogRetention#NONE}.
   */
  void doSlowWork(final long held, final long archivedThrough) {
    if (history == null || isUpdating) {
      return;
    }
    warnIfDropped(archivedThrough);
    final long gap = store.gapThrough();
    if (isStale || history.changes() != changes || gap != gapThrough || held != heldBytes) {
      isStale = false;
      changes = history.changes();
      gapThrough = gap;
      heldBytes = held;
      isUpdating = true;
      worker.execute(() -> update(held, gap));
    }
  }

  private void warnIfDropped(final long archivedThrough) {
    if (hasWarned || history.droppedThrough() == droppedThrough) {
      return;
    }
    droppedThrough = history.droppedThrough();
    if (archivedThrough == LogRetention.NONE || archivedThrough < droppedThrough) {
      hasWarned = true;
      logger.onWarning(
          "has begun to drop history that no archive has, because it exceeds history.max.bytes or"
              + " the disk is nearly full. A mistake in the oldest remaining snapshot cannot be"
              + " repaired from this node's files; run synod archive, or provide more space");
    }
  }

  private void update(final long held, final long gap) {
    try {
      history.trim(held);
      final Start found = findStart(Math.max(gap, history.unbrokenAfter()));
      worker.complete(() -> onUpdated(found));
    } catch (final IOException | RuntimeException e) {
      logger.onError("could not read its history and will retry after the next snapshot", e);
      worker.complete(() -> onUpdated(Start.UNKNOWN));
    }
  }

  private void onUpdated(final Start found) {
    start = found;
    isUpdating = false;
  }

  private Start findStart(final long unbrokenAfter) throws IOException {
    if (unbrokenAfter == 0) {
      return Start.BEGINNING;
    }
    final List<Path> files = SnapshotDirectory.listWithHistory(history.dataDirectory());
    for (int i = files.size() - 1; i >= 0; i--) {
      final Path file = files.get(i);
      try {
        if (file.compareTo(SnapshotDirectory.file(file.getParent(), unbrokenAfter)) >= 0) {
          final SnapshotMetadata head = SnapshotReader.head(file);
          return new Start(head.instance(), head.clusterTimeNs());
        }
      } catch (final SnapshotException e) {
        // A newer snapshot may be readable.
      }
    }
    return Start.UNKNOWN;
  }
}
