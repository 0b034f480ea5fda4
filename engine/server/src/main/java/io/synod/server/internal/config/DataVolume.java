package io.synod.server.internal.config;

import io.synod.api.Durability;
import io.synod.server.internal.runtime.HostLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/**
 * The file system of a data directory, and the budgets that fit it. They follow from its size and
 * not from its free space, so that equal volumes give all nodes the same snapshot interval.
 *
 * @param bytes its size, or 0 if the host does not tell.
 * @param type its type, such as ext4, or an empty string if the host does not tell.
 */
public record DataVolume(long bytes, String type) {
  private static final long MIB = 1 << 20;

  // Three intervals, four segments and the reserve take about half of the volume. The rest is for
  // the snapshots and the feed.
  private static final int INTERVAL_DIVISOR = 8;
  private static final int SEGMENT_DIVISOR = 32;
  private static final int RESERVE_DIVISOR = 32;

  private static final long MIN_FITTED_BYTES = 4 * MIB;
  private static final long MAX_REDO_BYTES = 64 * MIB;

  /** Covers the manifest, the counters, the queues' metadata and a few tiny snapshots. */
  private static final long SMALL_FILES_BYTES = 4 * MIB;

  /** These need a free block to overwrite one, so allocating a file in advance reserves nothing. */
  private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");

  /** Describes the file system of a directory, which need not exist yet. */
  public static DataVolume of(final Path directory) {
    final Path existing = HostLimits.nearestExisting(directory);
    final long bytes = existing.toFile().getTotalSpace();
    try {
      return new DataVolume(bytes, Files.getFileStore(existing).type());
    } catch (final IOException e) {
      // A chroot may hide the mount point.
      return new DataVolume(bytes, "");
    }
  }

  /** Returns a copy of the settings whose defaults are lowered if this volume is small. */
  public NodeConfig fit(final NodeConfig config) {
    NodeConfig fitted = lower(config, NodeSettings.SEGMENT_LENGTH, SEGMENT_DIVISOR);
    fitted = lower(fitted, NodeSettings.DISK_RESERVE_BYTES, RESERVE_DIVISOR);
    return lower(fitted, NodeSettings.SNAPSHOT_INTERVAL_BYTES, INTERVAL_DIVISOR);
  }

  /**
   * Refuses a new node whose journal would run out of space whatever its state. A node that has
   * data may start, because it can still vote and serve its log.
   *
   * @throws IllegalArgumentException if the volume is too small.
   */
  public void checkNewNode(final NodeConfig fitted) {
    if (bytes > 0 && bytes < journalBytes(fitted) && !fitted.hasData()) {
      throw new IllegalArgumentException(sizeProblem(fitted));
    }
  }

  /** Says why the volume is too small for the settings, or returns an empty string. */
  public String sizeProblem(final NodeConfig fitted) {
    if (bytes > 0 && bytes < journalBytes(fitted)) {
      return tooSmall(fitted, journalBytes(fitted), "segment.length or disk.reserve.bytes");
    }
    final double withFeed =
        journalBytes(fitted) + (fitted.isFeedAutomatic() ? 0 : fitted.feedMaxBytes());
    return bytes > 0 && bytes < withFeed ? tooSmall(fitted, withFeed, "feed.max.bytes") : "";
  }

  /** Says why the file system is unsuitable, or returns an empty string. */
  public String typeProblem() {
    return COPY_ON_WRITE.contains(type)
        ? "put data.dir on ext4 or XFS, where a node resumes by itself after its disk was full: "
            + type
            + " needs free space even to overwrite a file, so a full disk can stop the node until"
            + " you restart it"
        : "";
  }

  private NodeConfig lower(
      final NodeConfig config, final Setting<Long> setting, final int divisor) {
    final long share = Math.max(MIN_FITTED_BYTES, Long.highestOneBit(bytes / divisor));
    return bytes == 0 || config.isStated(setting) || config.get(setting) <= share
        ? config
        : config.with(setting, share);
  }

  /**
   * Counts three segments, the redo log and the reserve. The next segment is allocated early, when
   * no snapshot may cover the previous one yet.
   */
  private static double journalBytes(final NodeConfig config) {
    final long redo =
        config.durability() == Durability.DURABLE
            ? Math.min(MAX_REDO_BYTES, config.segmentLength() / 2)
            : 0;
    return 3.0 * Math.max(config.segmentLength(), config.maxValueLength())
        + redo
        + config.diskReserveBytes()
        + SMALL_FILES_BYTES;
  }

  private String tooSmall(final NodeConfig config, final double neededBytes, final String names) {
    return String.format(
        Locale.ROOT,
        "the volume of data.dir=%s has %d MiB, but these settings need at least %.0f MiB and room"
            + " for the snapshots: enlarge the volume, or lower %s",
        config.dataDirectory(),
        bytes / MIB,
        Math.ceil(neededBytes / MIB),
        names);
  }
}
