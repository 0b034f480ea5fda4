package io.synod.server.internal.snapshot;

import io.synod.paxos.internal.Configuration;
import io.synod.server.internal.config.NodeConfig;

/**
 * The part of a node's validated settings that snapshots use. An interval of 0 never triggers.
 *
 * @param configuration the first configuration of the cluster.
 * @param intervalBytes the growth of the log that triggers a snapshot.
 * @param intervalNs the elapsed cluster time that triggers a snapshot.
 * @param partLength the number of bytes that are requested and read from disk at once. It must be
 *     the same on all nodes.
 * @param chunkLength the maximum number of a part's bytes in one message.
 * @param retryNs the time without a response after which another node is asked.
 * @param reserveBytes the disk space that a fetched snapshot must leave free.
 * @param application the application's name; a snapshot that records another one is refused.
 */
public record SnapshotSettings(
    long clusterId,
    Configuration configuration,
    int nodeId,
    long intervalBytes,
    long intervalNs,
    int partLength,
    int chunkLength,
    long retryNs,
    long reserveBytes,
    String application) {
  private static final int PART_LENGTH = 256 * 1024;
  private static final int CHUNK_LENGTH = 32 * 1024;
  private static final long RETRY_NS = 250_000_000;

  public static SnapshotSettings of(final NodeConfig config) {
    return new SnapshotSettings(
        config.clusterId(),
        config.configuration(),
        config.nodeId(),
        config.snapshotIntervalBytes(),
        config.snapshotIntervalMs() * 1_000_000,
        PART_LENGTH,
        // The receiver's buffers may be shorter than this node's, but not than the first terms.
        Math.min(CHUNK_LENGTH, config.configuration().terms().maxValueLength()),
        RETRY_NS,
        config.diskReserveBytes(),
        config.applicationName());
  }
}
