package io.synod.server.internal.statemachine;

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
   * The replay cannot go on, usually because there is no leader. A recorded hash covers all that
   * the node has replayed, so it answers stale queries and saves a snapshot on request.
   */
  STALLED,

  /**
   * The replay cannot go on, and only the peers may have a hash of its last commands. The node
   * keeps its state to itself, except that unchanged code may save it to free a full journal.
   */
  STALLED_UNCONFIRMED,

  /**
   * The node has caught up, but no recorded hash covers the end of its replay. It still keeps its
   * state to itself, and compares it with the states of its peers at a new checkpoint. If it leads,
   * it admits no client yet.
   */
  CONFIRMING,

  /** The replay is over, and the node serves and saves its state. */
  LIVE;

  /** Whether the state may answer queries. */
  public boolean isTrusted() {
    return this == STALLED || this == LIVE;
  }

  /** Whether snapshots must wait for a check that is under way. */
  public boolean isChecking() {
    return this == REPLAYING || this == CONFIRMING;
  }

  /** Whether the node has caught up, and so compares its hashes with those of its peers. */
  public boolean hasCaughtUp() {
    return this == CONFIRMING || this == LIVE;
  }
}
