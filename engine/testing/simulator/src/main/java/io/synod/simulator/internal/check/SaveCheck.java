package io.synod.simulator.internal.check;

import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedNode;

/** Checks when one incarnation of a node saves its state, by following the node's log. */
public final class SaveCheck {
  /** A node that lags by more instances may postpone a save. */
  private static final long MAX_LAG = 1024;

  private final SimulatedNode node;
  private final ReplicaGroup group;
  private boolean isRetryDue;

  /** The node's newest snapshot when it abandoned a save. A newer one replaces the retry. */
  private long newestBefore;

  public SaveCheck(final SimulatedNode node, final ReplicaGroup group) {
    this.node = node;
    this.group = group;
  }

  /** A leader's save pauses the clients, so it must be the last resort. */
  public void onSaving() {
    isRetryDue = false;
    if (group.replica().status().isLeader() && hasOtherLearner() && !node.disk().isShortOfSpace()) {
      throw new SimulationFailure(
          "a leader saved its state although it has a follower and space: node=" + node.id());
    }
  }

  public void onAbandoned() {
    isRetryDue = true;
    newestBefore = group.newestSnapshot();
  }

  /** An abandoned save must start again as soon as the node follows a leader. */
  public void afterSlowWork() {
    final ReplicaStatus status = group.replica().status();
    isRetryDue &=
        !status.isLeader()
            && group.newestSnapshot() == newestBefore
            && status.appliedThrough() > newestBefore;
    if (isRetryDue
        && status.leaderId() != Replica.NO_LEADER
        && !status.isRecoveringLeader()
        && !group.isSnapshotInProgress()
        && group.replayPhase() == ReplayPhase.LIVE
        && status.knownChosen() - status.appliedThrough() <= MAX_LAG) {
      throw new SimulationFailure("an abandoned save was not retried: node=" + node.id());
    }
  }

  private boolean hasOtherLearner() {
    return group.applier().configuration().members().stream()
        .anyMatch(member -> member.isLearner() && member.id() != node.id());
  }
}
