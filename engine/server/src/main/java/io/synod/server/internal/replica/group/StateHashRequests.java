package io.synod.server.internal.replica.group;

import io.synod.paxos.Member;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.common.StateHash;
import io.synod.server.internal.runtime.AdminCommandQueue;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.util.concurrent.CompletableFuture;

/** Answers the requests for the hash of this node's state, which any thread may submit. */
final class StateHashRequests {
  final AdminCommandQueue<StateHash> running = new AdminCommandQueue<>();
  final AdminCommandQueue<StateHash> full = new AdminCommandQueue<>();
  private final Member self;
  private final ReplicaStatus replica;
  private final CommandApplier applier;
  private final SnapshotManager snapshots;
  private final Metrics metrics;

  StateHashRequests(
      final Member self,
      final ReplicaStatus replica,
      final CommandApplier applier,
      final SnapshotManager snapshots,
      final Metrics metrics) {
    this.self = self;
    this.replica = replica;
    this.applier = applier;
    this.snapshots = snapshots;
    this.metrics = metrics;
  }

  void doSlowWork() {
    if (!self.isLearner()) {
      refuseAll("is a witness and has no state machine");
    } else if (!snapshots.isSnapshotInProgress()) {
      final CompletableFuture<StateHash> ofRunning = running.poll();
      if (ofRunning != null) {
        metrics.publish();
        ofRunning.complete(
            new StateHash(
                replica.appliedThrough(), applier.stateHash(), applier.supportedVersions().max()));
      }
      final CompletableFuture<StateHash> ofFull = replica.isRecoveringLeader() ? null : full.poll();
      if (ofFull != null) {
        metrics.publish();
        snapshots.hashFully(ofFull);
      }
    }
  }

  void refuseAll(final String reason) {
    refuse(running.poll(), reason);
    refuse(full.poll(), reason);
  }

  private void refuse(final CompletableFuture<StateHash> request, final String reason) {
    if (request != null) {
      request.completeExceptionally(new IllegalStateException("node " + self.id() + " " + reason));
    }
  }
}
