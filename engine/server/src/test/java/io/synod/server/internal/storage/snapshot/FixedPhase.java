package io.synod.server.internal.storage.snapshot;

import io.synod.server.internal.statemachine.ReplayPhase;
import org.agrona.DirectBuffer;

/** Reports the phase that a test has set. */
final class FixedPhase implements SnapshotListener {
  ReplayPhase phase = ReplayPhase.LIVE;
  boolean runsChangedCode;

  @Override
  public ReplayPhase phase() {
    return phase;
  }

  @Override
  public boolean runsChangedCode() {
    return runsChangedCode;
  }

  @Override
  public boolean isStateSuspect() {
    return false;
  }

  @Override
  public void onSaving() {}

  @Override
  public void onLoaded(final long instance) {}

  /**
   * Offers a snapshot of node 2 as if to a node that has just started, which accepts it at once.
   */
  void offer(final SnapshotManager snapshots, final long instance, final DirectBuffer file) {
    phase = ReplayPhase.REPLAYING;
    snapshots.onSnapshotChunk(2, instance, 0, file.capacity(), file, 0, 0);
    phase = ReplayPhase.LIVE;
  }
}
