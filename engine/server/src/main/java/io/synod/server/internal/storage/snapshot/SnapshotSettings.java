package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Configuration;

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
 * @param lagBytes the budget within which the journal keeps log for members that lag.
 * @param application the application's name; a snapshot that records another one is refused.
 * @param isStateless whether a snapshot that is declared empty may replace the log.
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
    long lagBytes,
    String application,
    boolean isStateless) {
  public static final int PART_LENGTH = 256 * 1024;
  public static final int CHUNK_LENGTH = 32 * 1024;

  boolean hasInterval() {
    return intervalBytes > 0 || intervalNs > 0;
  }

  /** Returns the time for which a snapshot or the log is kept for a peer that has fallen silent. */
  long expiryNs() {
    return 20 * retryNs;
  }
}
