package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Replica;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.storage.journal.LogSpace;

/**
 * Deletes the log prefix that snapshots cover, and detects when the journal needs a newer snapshot
 * to free space. Truncations run one at a time, because each rewrites the mark that says where the
 * journal starts. A failed deletion is retried, or its files would occupy the disk until the next
 * start.
 */
final class LogCompactor {
  /** Retries and the out-of-space timeout wait this many retry intervals. */
  private static final int TIMEOUT_MULTIPLIER = 10;

  /** The journal may grow by this much, plus twice the snapshot's length, for a peer's sake. */
  static final long MIN_RETAINED_BYTES = 1L << 30;

  /** The log of a lagging archive leaves this fraction of its own length free. */
  private static final int ARCHIVE_MARGIN_DIVISOR = 8;

  /** A member that restarts may have forgotten that its last few votes are chosen. */
  static final int LAG_MARGIN_INSTANCES = 64;

  private final LogSpace store;
  private final HistoryKeeper history;
  private final long lagBytes;
  private final Replica replica;
  private final Worker worker;
  private final ErrorLogger logger;
  private final long timeoutNs;
  private final int kept;

  private long coveredThrough;
  private long snapshotBytes;
  private long archiveRoom = Metrics.ABSENT;

  /** The journal's size when it last held nothing back for a peer. */
  private long bytesBeforeRetention;

  /** The same for a member that lags, which must not use up the allowance of the others. */
  private long bytesBeforeLag;

  private long heldForLagBytes;
  private long truncatedThrough;
  private long triedThrough;
  private long triedNs;
  private long bytesAtNewest;
  private long spaceCheckNs;
  private boolean isOutOfSpace;
  private int snapshotsWhileOutOfSpace;

  /** The released segments that are not deleted yet, or null if there are none. */
  private LogSpace.Deletion pendingDeletion;

  private boolean isDeleting;
  private boolean hasFailed;

  LogCompactor(
      final LogSpace store,
      final Replica replica,
      final Worker worker,
      final ErrorLogger logger,
      final SnapshotSettings settings,
      final int kept) {
    this.store = store;
    this.replica = replica;
    this.worker = worker;
    this.logger = logger;
    this.kept = kept;
    timeoutNs = TIMEOUT_MULTIPLIER * settings.retryNs();
    lagBytes = settings.lagBytes();
    history = new HistoryKeeper(store, worker, logger);
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.ARCHIVE_ROOM_BYTES, this::archiveRoom);
    history.registerMetrics(metrics);
  }

  /**
   * Handles a new snapshot, after which this node no longer needs the log through the given
   * instance.
   *
   * @param length the snapshot's length in bytes.
   */
  void onNewest(final long coveredThrough, final long length) {
    this.coveredThrough = coveredThrough;
    snapshotBytes = length;
    bytesAtNewest = store.maxBytes();
    snapshotsWhileOutOfSpace++;
    history.onSnapshot();
  }

  /** Handles older snapshots that have been verified after the start. */
  void onCovered(final long through) {
    coveredThrough = Math.max(coveredThrough, through);
  }

  /**
   * Handles an operator's snapshot request. If the journal is out of space, the log is truncated
   * through the newest snapshot, because no later snapshot may ever be taken. The older snapshots
   * are then useless as a fallback, so a segment that is merely late does not justify this.
   */
  void freeSpace(final long newest) {
    if (!replica.status().hasCapacity() && !store.outOfSpaceReason().isEmpty()) {
      coveredThrough = newest;
    }
  }

  /**
   * Whether the journal has been out of space for longer than a late segment would explain. This
   * turns false once as many new snapshots have arrived as are retained. More would free nothing,
   * and installing each uses some of the space that is reserved for promises.
   */
  boolean needsSnapshot() {
    return isOutOfSpace && snapshotsWhileOutOfSpace < kept;
  }

  /**
   * Returns by how many bytes the journal may grow before it drops log that is not archived, or
   * {@link Metrics#ABSENT} if it keeps nothing for the archive.
   */
  private long archiveRoom() {
    return archiveRoom;
  }

  /** Returns the growth of the journal since the newest snapshot, in bytes. */
  long bytesSinceNewest() {
    return store.maxBytes() - bytesAtNewest;
  }

  /**
   * Truncates the log if that is due.
   *
   * @param neededAfter the instance after which a peer or a reader needs the log, or {@link
   *     LogRetention#NONE}.
   * @param laggingAfter the same for the members that have only reported their position.
   * @param archivedThrough the same for the archive.
   */
  void doSlowWork(
      final long neededAfter,
      final long laggingAfter,
      final long archivedThrough,
      final long nowNs) {
    if (replica.status().hasCapacity()) {
      spaceCheckNs = nowNs;
      snapshotsWhileOutOfSpace = 0;
    }
    isOutOfSpace = nowNs - spaceCheckNs >= timeoutNs;
    final long forLag = limitForLag(laggingAfter);
    history.doSlowWork(heldForLagBytes, archivedThrough);
    // Even a tight disk gives the archive as much time as it gives a peer.
    final long forRequests = limit(Math.min(neededAfter, archivedThrough));
    final long through = Math.min(Math.min(forLag, forRequests), limitForArchive(archivedThrough));
    final boolean isWaiting = through == triedThrough && nowNs - triedNs < timeoutNs;
    if (isDeleting || isWaiting || (pendingDeletion == null && !truncate(through))) {
      return;
    }
    triedThrough = through;
    triedNs = nowNs;
    if (pendingDeletion != null) {
      final LogSpace.Deletion truncation = pendingDeletion;
      isDeleting = true;
      worker.execute(() -> delete(truncation));
    }
  }

  /**
   * Returns the instance through which the log may be truncated. A peer's request is ignored if the
   * next segment finds no space, or once a newer snapshot would be cheaper to send than the log.
   */
  private long limit(final long neededAfter) {
    if (neededAfter >= coveredThrough) {
      bytesBeforeRetention = store.maxBytes();
      return coveredThrough;
    }
    final boolean isAffordable =
        store.maxBytes() - bytesBeforeRetention <= maxRetainedBytes()
            && store.outOfSpaceReason().isEmpty();
    return isAffordable ? neededAfter : coveredThrough;
  }

  private long maxRetainedBytes() {
    return MIN_RETAINED_BYTES + 2 * snapshotBytes;
  }

  /** The member may never return, so its log is released long before the space runs out. */
  private long limitForLag(final long laggingAfter) {
    heldForLagBytes = 0;
    if (laggingAfter >= coveredThrough) {
      bytesBeforeLag = store.maxBytes();
      return coveredThrough;
    }
    final long growth = Math.max(0, store.maxBytes() - bytesBeforeLag);
    if (growth >= Math.min(lagBytes, maxRetainedBytes()) || store.isShortOfSpace() || room() <= 0) {
      return coveredThrough;
    }
    heldForLagBytes = growth;
    return laggingAfter - LAG_MARGIN_INSTANCES;
  }

  /** Returns by how much the journal may grow for others, if the history yields all its space. */
  private long room() {
    final long margin = 2 * snapshotBytes + store.maxBytes() / ARCHIVE_MARGIN_DIVISOR;
    return store.spareBytes() - margin;
  }

  /**
   * No snapshot can replace unarchived log, so the journal keeps it until the disk is nearly full.
   * It leaves room for two snapshots and a margin, because all nodes fill up at the same time.
   */
  private long limitForArchive(final long archivedThrough) {
    if (archivedThrough >= coveredThrough) {
      archiveRoom = Metrics.ABSENT;
      return coveredThrough;
    }
    final long room = room();
    // The status treats 0 as absent.
    archiveRoom = Math.max(1, room);
    return room > 0 ? archivedThrough : coveredThrough;
  }

  /**
   * Releases the covered segments, and returns false if truncation is not due or not possible yet.
   * If the journal holds segments back because of corruption, a later call tries again.
   */
  private boolean truncate(final long through) {
    if (through <= truncatedThrough
        || through > replica.status().appliedThrough()
        || !replica.prefix().truncate(through)) {
      return false;
    }
    final long before = store.maxBytes();
    final LogSpace.Deletion truncation = store.truncate(through);
    if (!truncation.isEmpty()) {
      pendingDeletion = truncation;
      truncatedThrough = through;
      // Otherwise the journal would have to regrow by the deleted length before any growth was
      // noticed.
      bytesAtNewest -= before - store.maxBytes();
    }
    return true;
  }

  private void delete(final LogSpace.Deletion truncation) {
    try {
      truncation.run();
      worker.complete(this::onDeleted);
    } catch (final RuntimeException e) {
      worker.complete(() -> onFailed(e));
    }
  }

  private void onDeleted() {
    isDeleting = false;
    hasFailed = false;
    pendingDeletion = null;
  }

  private void onFailed(final Throwable reason) {
    isDeleting = false;
    if (!hasFailed) {
      hasFailed = true;
      logger.onError("could not delete compacted journal segments and will retry", reason);
    }
  }
}
