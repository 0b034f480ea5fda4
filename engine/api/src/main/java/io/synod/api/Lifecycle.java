package io.synod.api;

/**
 * Receives the events of the node that hosts a state machine. They are not in the log, so they
 * differ between nodes and must not change the replicated state. To change that state, {@linkplain
 * LocalNode#append append} a message to the log.
 *
 * <p>No call overlaps a call of the state machine, so the two may share fields without locks. There
 * is no call while a snapshot is saved or loaded. If a method other than {@link #onStart} throws,
 * the node logs it and continues, subject to {@link Declaration#stoppingOn}. A witness and tools
 * such as {@code synod journal replay} make none of these calls.
 */
public interface Lifecycle {
  /**
   * Called once, after the node has loaded its newest snapshot, if it has one, and before it
   * replays the log or answers a query. The node starts as a follower. An exception stops it. With
   * {@link SnapshotPolicy#ON_REQUEST}, a node without data first waits for its log or a snapshot.
   *
   * @param node stays valid until {@link #onStop}.
   */
  default void onStart(final LocalNode node) {}

  /**
   * Called when this node has become the leader or has ceased to be. A new leader has applied the
   * log of its predecessors, and no command that it has proposed itself. A deposed leader may learn
   * of it late, so two nodes can both believe that they lead.
   */
  default void onRoleChange(final boolean isLeader) {}

  /**
   * Called in the node's duty cycle, about once a millisecond or more often. It must not block.
   * After a series of slow calls, the node waits for as long as they took.
   *
   * @param nowNs the node's monotonic clock, in nanoseconds.
   * @return the amount of work done; 0 lets the node idle.
   */
  default int doWork(final long nowNs) {
    return 0;
  }

  /**
   * Called once when a node that has called {@link #onStart} is closed, also after a failure. The
   * node has closed its files by then, so this method may end the process.
   */
  default void onStop() {}
}
