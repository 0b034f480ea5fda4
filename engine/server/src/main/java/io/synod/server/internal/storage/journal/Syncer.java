package io.synod.server.internal.storage.journal;

import io.synod.api.Durability;
import io.synod.server.internal.storage.datadir.Host;
import java.io.IOException;

/**
 * Syncs the journal to disk on background threads (group commit). The appender requests a position
 * and polls the synced position. A record is durable only if all earlier records are.
 *
 * <p>The first failure is permanent, and no later record becomes durable.
 */
interface Syncer extends AutoCloseable {
  /**
   * Starts the syncer for the configured durability level.
   *
   * @param synced the position through which everything is already on disk.
   * @throws IOException if the sync watermark cannot be opened.
   */
  static Syncer start(
      final Host host,
      final JournalSettings settings,
      final JournalDirectory directory,
      final long synced)
      throws IOException {
    final SegmentSyncer segments = new SegmentSyncer(host, directory.openSyncWatermark(), synced);
    return settings.durability() == Durability.DURABLE
        ? new RedoLog(host, settings, directory.manifest().incarnation(), segments)
        : segments;
  }

  /**
   * Announces that the journal has rolled to a new segment.
   *
   * @param segment the segment, which already holds its header. The syncer closes its channel.
   * @param firstPosition the position of the segment's first record.
   */
  void begin(SegmentAppender segment, long firstPosition);

  /** Requests a sync through an appended position, without waiting. Positions must not decrease. */
  void request(long position);

  /**
   * Syncs through an appended position and waits for it. Positions must not decrease.
   *
   * @return false if the sync has failed.
   */
  boolean await(long position);

  /**
   * Makes a promise durable by writing it to the sync watermark, and waits for that. Syncing the
   * promise's record with the surrounding pages would add milliseconds to an election.
   *
   * @param position the position of the promise's record or a later one. It is synced a few calls
   *     of {@link #mark()} later.
   * @return false if the sync has failed.
   */
  boolean promise(long position, long ballot);

  /** Requests that the current synced position be written to the watermark, without waiting. */
  void mark();

  /** Returns the position through which all records survive a host crash. */
  long synced();

  /** Returns the error that stopped the syncer, or null if there is none. */
  Throwable failure();

  /** Stops the threads. */
  @Override
  void close();
}
