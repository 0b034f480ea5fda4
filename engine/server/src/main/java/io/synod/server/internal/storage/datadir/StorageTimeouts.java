package io.synod.server.internal.storage.datadir;

import java.util.concurrent.TimeUnit;

/**
 * The timeouts that shape when a node syncs, checks its disk and gives up on a peer's snapshot.
 * They follow from the disk, so none changes with the election timeout.
 */
public final class StorageTimeouts {
  /** Records for which no vote waits are synced at this interval. */
  public static final long WRITE_BACK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** The sync watermark is advanced at most once in this interval. */
  public static final long MARK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The free space is measured, and a segment that did not fit is tried again, at this interval.
   */
  public static final long SPACE_CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** A node checks at this interval that it could still write a promise. */
  public static final long DISK_CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A disk hangs if a write or a sync takes this long. One that needs a second or two is slow, but
   * elections still succeed with it.
   */
  public static final long HUNG_DISK_NS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Another node is asked for a snapshot after this time without a response. The other timeouts of
   * snapshots and of compaction are multiples of it.
   */
  public static final long SNAPSHOT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private StorageTimeouts() {}
}
