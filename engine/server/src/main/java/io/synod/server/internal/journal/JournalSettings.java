package io.synod.server.internal.journal;

import io.synod.api.Durability;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.datadir.Enrollment;
import io.synod.server.internal.datadir.StoredMembership;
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

  /** Derives the settings of a node's journal. */
  public static JournalSettings of(final NodeConfig config) {
    final Path directory = config.dataDirectory();
    // A node that neither votes nor leads has nothing to forget, so it may start empty at any time.
    // If it has been promoted meanwhile, the new disk id keeps it from voting.
    final Member self = config.self().member();
    final boolean isNewLearner =
        !self.isAcceptor() && !self.isProposer() && !StoredMembership.exists(directory);
    return of(config, directory, config.bootstrap() || isNewLearner, config.bootstrap());
  }

  /** Derives the settings of a node's journal in another directory. */
  public static JournalSettings of(
      final NodeConfig config, final Path directory, final boolean bootstrap) {
    return of(config, directory, bootstrap, bootstrap);
  }

  private static JournalSettings of(
      final NodeConfig config,
      final Path directory,
      final boolean isNew,
      final boolean isBootstrapped) {
    return new JournalSettings(
        directory,
        config.clusterId(),
        config.nodeId(),
        new Enrollment(config.configuration(), config.latestConfiguration(), isBootstrapped),
        config.durability(),
        isNew,
        config.segmentLength(),
        config.maxValueLength(),
        RECENT_INSTANCES,
        new DiskQuota(
            config.diskReserveBytes(), config.journalLimitBytes(), config.recycledSegments()),
        config.applicationName());
  }

  /** Returns the default settings for a journal that is used without a node, as in benchmarks. */
  public static JournalSettings standalone(
      final Path directory, final long clusterId, final int nodeId, final boolean bootstrap) {
    return new JournalSettings(
        directory,
        clusterId,
        nodeId,
        Enrollment.bootstrap(Configuration.servers(nodeId)),
        NodeSettings.DURABILITY.defaultValue(),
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
