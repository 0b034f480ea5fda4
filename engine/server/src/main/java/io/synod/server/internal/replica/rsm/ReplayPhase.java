package io.synod.server.internal.replica.rsm;

/**
 * How far a node trusts its own state. A state that was rebuilt from a snapshot and the log may be
 * wrong until it has been compared with the hashes that the log records.
 */
public enum ReplayPhase {
  /**
   * The node has started or loaded a snapshot, and has yet to apply all that the cluster has
   * chosen. It answers no query and saves no snapshot, and it stores an event only after a recorded
   * hash has confirmed it.
   */
  REPLAYING,

  /**
   * The replay cannot go on, usually because there is no leader. The state has matched every hash
   * that the node holds, so it answers stale queries. It saves a snapshot only on request or to
   * free its journal, which ends the replay.
   */
  STALLED,

  /** The replay is over, and the node compares its hashes with those of its peers. */
  LIVE
}
