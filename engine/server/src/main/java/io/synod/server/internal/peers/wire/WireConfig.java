package io.synod.server.internal.peers.wire;

import io.synod.codec.peer.Durability;
import io.synod.paxos.Configuration;

/**
 * The identity that a node writes into its messages and expects in those of its peers.
 *
 * @param configuration the latest configuration at the start.
 * @param fingerprint a checksum of the bootstrap settings. Nodes whose checksums differ would count
 *     votes differently, so they drop each other's messages.
 * @param maxValueBytes the longest value that may be sent or received.
 */
public record WireConfig(
    long clusterId,
    Configuration configuration,
    int fingerprint,
    int nodeId,
    Durability durability,
    int maxValueBytes) {
  /** Creates the identity of a node in a cluster that has no bootstrap settings to compare. */
  public WireConfig(
      final long clusterId,
      final Configuration configuration,
      final int nodeId,
      final Durability durability,
      final int maxValueBytes) {
    this(clusterId, configuration, 0, nodeId, durability, maxValueBytes);
  }
}
