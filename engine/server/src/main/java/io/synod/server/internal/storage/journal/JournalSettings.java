package io.synod.server.internal.storage.journal;

import io.synod.api.Durability;
import io.synod.paxos.Configuration;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.storage.datadir.Enrollment;
import java.nio.file.Path;

/**
 * The part of a node's validated settings that the journal uses. A directory that records another
 * cluster, node or application is refused.
 *
 * @param enrollment is recorded in a new directory. An existing one keeps its own.
 * @param bootstrap true if the directory must be empty; false if it must not be.
 * @param recentInstances how many of the latest instances are found without a search. It is a power
 *     of two, and each instance costs 16 bytes of memory.
 */
public record JournalSettings(
    Path directory,
    long clusterId,
    int nodeId,
    Enrollment enrollment,
    Durability durability,
    boolean bootstrap,
    int segmentLengthBytes,
    int maxValueLength,
    int recentInstances,
    DiskQuota quota,
    String application) {

  /** The shortest segment that works. It is below the setting's minimum and is for simulation. */
  public static final int TINY_SEGMENT_LENGTH_BYTES = 8 * 1024;

  /** A limit for journals that are opened without a node's settings. It exceeds any batch. */
  public static final int STANDALONE_MAX_VALUE_LENGTH = 4 * 1024 * 1024;

  public static final int RECENT_INSTANCES = 1 << 16;

  /** Returns the settings of a journal that is used without a node and without fsync. */
  public static JournalSettings standalone(
      final Path directory, final long clusterId, final int nodeId, final boolean bootstrap) {
    return new JournalSettings(
        directory,
        clusterId,
        nodeId,
        Enrollment.bootstrap(Configuration.servers(nodeId)),
        Durability.REPLICATED,
        bootstrap,
        NodeSettings.SEGMENT_LENGTH.defaultValue().intValue(),
        STANDALONE_MAX_VALUE_LENGTH,
        RECENT_INSTANCES,
        DiskQuota.DEFAULT,
        "");
  }

  /** Rejects an instance or a length that no record may have. */
  void checkValue(final long instance, final int length) {
    if (instance < 1) {
      throw new IllegalArgumentException("instances are numbered from 1: instance=" + instance);
    }
    if (length < 0 || length > maxValueLength) {
      throw new IllegalArgumentException(
          "a value is too long: instance="
              + instance
              + " length="
              + length
              + " maxValueLength="
              + maxValueLength);
    }
  }
}
