package io.synod.server.internal.storage.journal;

import io.synod.server.internal.config.NodeSettings;

/**
 * The limits on a journal's disk space.
 *
 * @param reserveBytes no segment is created if less than this would remain free.
 * @param maxBytes the maximum total length of all segments at their full length, or 0 for no limit.
 * @param recycledSegments the maximum number of segments that are kept for reuse after compaction.
 * @param historyBytes the budget of the {@link HistoryDirectory}, or 0 to keep none.
 */
public record DiskQuota(long reserveBytes, long maxBytes, int recycledSegments, long historyBytes) {
  public static final DiskQuota DEFAULT =
      new DiskQuota(
          NodeSettings.DISK_RESERVE_BYTES.defaultValue(),
          NodeSettings.JOURNAL_MAX_BYTES.defaultValue(),
          2,
          0);
}
