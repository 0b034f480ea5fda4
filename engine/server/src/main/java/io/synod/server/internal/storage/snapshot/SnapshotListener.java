package io.synod.server.internal.storage.snapshot;

import io.synod.server.internal.statemachine.ReplayPhase;

/** Connects the snapshots of a node with the check of its replay. */
public interface SnapshotListener {
  /** Returns the phase, which decides whether the state may be saved or replaced. */
  ReplayPhase phase();

  /** Whether the node has started with a build with which it has not served its state yet. */
  boolean runsChangedCode();

  /** Whether the node's answers may be wrong, so that its state must not reach other nodes. */
  boolean isStateSuspect();

  /** Called before the state is saved. */
  void onSaving();

  /** Called after a snapshot has replaced the state, and before any later instance is applied. */
  void onLoaded(long instance);
}
