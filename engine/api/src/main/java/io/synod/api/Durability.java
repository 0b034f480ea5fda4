package io.synod.api;

/**
 * Determines when a node acknowledges a vote. A cluster agrees on a level, and each node runs at
 * that level or a stronger one. At both levels, a node syncs its promises, its own ballots and its
 * identity to disk.
 */
public enum Durability {
  /**
   * After the vote is written to a memory-mapped file. It survives a crash of the process. If the
   * host crashes, only the copies on other nodes are certain to remain.
   */
  REPLICATED,
  /** After the vote is synced to disk. It survives a crash or power loss of the host. */
  DURABLE
}
