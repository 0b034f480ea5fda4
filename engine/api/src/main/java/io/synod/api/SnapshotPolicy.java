package io.synod.api;

/** When a node may save and load the snapshots of a state machine. */
public enum SnapshotPolicy {
  /**
   * A node saves whenever it needs to compact its log or to supply a backup. It may load a snapshot
   * into a state machine that is in use, and does both on a thread of its own.
   */
  AUTOMATIC,

  /**
   * The contract of Aeron Cluster, for a state machine whose snapshot may be missing or untested.
   *
   * <ul>
   *   <li>A node saves only if an operator asks for it or sets an interval. Backups, restores and
   *       new members use the log instead.
   *   <li>A snapshot is loaded only into an unused state machine. A node that needs a peer's
   *       snapshot later stores it and ends, and must be started again.
   *   <li>Snapshots are saved and loaded on the thread that applies the commands.
   * </ul>
   */
  ON_REQUEST
}
