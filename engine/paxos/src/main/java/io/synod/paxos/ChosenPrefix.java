package io.synod.paxos;

import static io.synod.paxos.Invariant.COMPACTED_APPLIED;

/**
 * The chosen values of a {@link Replica}, for the code that exports them or replaces them with
 * snapshots. Only the replica's thread may use it.
 */
public final class ChosenPrefix {
  private final ReplicaState state;
  private final ReplicaStatus status;
  private final Log log;
  private final Learner learner;

  ChosenPrefix(final ReplicaState state, final ReplicaStatus status) {
    this.state = state;
    this.status = status;
    log = state.log;
    learner = state.learner;
  }

  /**
   * Reads the value of an applied instance. The view is valid until the next call to this replica.
   *
   * @return false if the value is compacted or corrupt.
   */
  public boolean export(final long instance, final ValueView view) {
    return log.export(instance, view);
  }

  /**
   * Returns the instance after which {@link #export} finds the values. After a restart, it may be
   * below {@link #compactedThrough}.
   */
  public long exportableAfter() {
    return log.exportableAfter();
  }

  /** Returns the last instance that is held only in a snapshot, or 0 if the log is complete. */
  public long compactedThrough() {
    return log.compactedThrough();
  }

  /**
   * Discards the log up to an instance. Every later start must find a durable snapshot of that
   * instance or a later one.
   *
   * @param through an instance at or below {@link ReplicaStatus#appliedThrough}.
   * @return false if the caller must retry later, because this node may still have to re-propose or
   *     retransmit those instances. A leader can learn from others that an instance is chosen
   *     before its own quorum has acknowledged it. A witness must first repair its corrupt records
   *     or install the snapshot, or it could discard a change that it has not sealed.
   */
  public boolean truncate(final long through) {
    COMPACTED_APPLIED.check(through <= status.appliedThrough(), through, status.appliedThrough());
    if (status.isRecoveringLeader()
        || (state.leader.isActive() && through > state.leader.chosenThrough())) {
      return false;
    }
    if (!status.applies() && through > log.heldThrough()) {
      return false;
    }
    log.raiseCompactedThrough(through);
    state.enterIfSealed();
    return true;
  }

  /**
   * Returns true if this node's log lacks any value that a snapshot through the given instance
   * covers.
   */
  public boolean lacks(final long through) {
    return learner.isMissing(through);
  }

  /**
   * Continues after another node's snapshot through the given instance was stored durably and, if
   * the state machine lagged, loaded. Neither the applied instance nor the promise decreases.
   *
   * @param restored the snapshot's configuration, or null if it precedes all changes.
   */
  public void installed(final long through, final Configuration restored) {
    // The snapshot may cover instances that this node is proposing or re-proposing.
    state.transitions.abandonLeadership(TransitionCause.SNAPSHOT, state.nowNs);
    if (restored != null) {
      log.seal(restored);
    }
    log.raiseCompactedThrough(through);
    learner.restored(Math.max(through, learner.appliedThrough()));
    state.enterIfSealed();
  }

  /**
   * Stops delivering chosen values until {@link #resumeApplying}, because another thread is using
   * the state machine. The node continues to vote, and chosen values wait in the store. It does not
   * campaign, because it could not reply to clients as the leader.
   *
   * @throws IllegalStateException if {@link ReplicaStatus#isRecoveringLeader} is true.
   */
  public void pauseApplying() {
    if (status.isRecoveringLeader()) {
      throw new IllegalStateException(
          "node " + state.settings.nodeId() + " cannot pause applying during leader recovery");
    }
    learner.pause(true);
  }

  /** Resumes delivery, starting with the values that were chosen during the pause. */
  public void resumeApplying() {
    learner.pause(false);
  }

  /**
   * Stops or resumes requests for chosen values. They are suspended while a snapshot that replaces
   * those values is being fetched or loaded.
   *
   * @param isSuspended true to stop them.
   */
  public void suspendFetching(final boolean isSuspended) {
    learner.suspendFetching(isSuspended);
  }
}
