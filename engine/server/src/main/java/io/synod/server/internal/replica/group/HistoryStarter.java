package io.synod.server.internal.replica.group;

import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.storage.journal.LogStore;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochNanoClock;

/**
 * Begins a new history after an election that may have lost commands.
 *
 * <p>A node that was recovered unsafely <em>owes</em> a history, and its promises say so. A
 * candidate that receives such a promise owes one too. If it is elected, its first batch starts the
 * history. Only the events of the instances that its election found to be chosen are safe, because
 * a re-proposed value may have been replaced by one that is now lost.
 *
 * <p>Until that batch is applied, the leader is {@linkplain Replica#isProvisional provisional}. Any
 * node therefore owes nothing more once a linearizable read succeeds: either the history has
 * started, or a leader that needed no unsafe promise has given the node every chosen value.
 */
final class HistoryStarter {
  private static final long UNKNOWN = -1;

  private final Replica replica;
  private final ReplicaStatus status;
  private final LogStore store;
  private final PeerEncoder encoder;
  private final CommandApplier applier;
  private final EpochNanoClock wallClock;
  private final ErrorLogger logger;
  private boolean isOwed;
  private long round;
  private long salt;
  private long proposedBallot;
  private long lastSafeEvent = UNKNOWN;

  HistoryStarter(
      final Replica replica,
      final LogStore store,
      final PeerEncoder encoder,
      final CommandApplier applier,
      final EpochNanoClock wallClock,
      final ErrorLogger logger) {
    this.replica = replica;
    status = replica.status();
    this.store = store;
    this.encoder = encoder;
    this.applier = applier;
    this.wallClock = wallClock;
    this.logger = logger;
  }

  void start() {
    if (store.isUnsafelyRecovered()) {
      owe(true);
    }
  }

  /** Returns true while this node must propose no other batch. */
  boolean isOwed() {
    return isOwed;
  }

  /** Each configuration has a new leader role, which must be told again. */
  void onCampaign() {
    replica.isProvisional(isOwed);
  }

  void onUnsafePromise() {
    if (status.isRecoveringLeader()) {
      owe(true);
    }
  }

  /** Notes the last safe event if the instance is the first that this leader has re-proposed. */
  void onApplying(final long instance) {
    if (isOwed && lastSafeEvent == UNKNOWN && instance >= status.firstInstanceOfBallot()) {
      lastSafeEvent = applier.systemState().published();
    }
  }

  /** Must not be called while a snapshot is being loaded. */
  void doWork() {
    if (!isOwed) {
      return;
    }
    if (round == 0) {
      round = replica.reads().join();
    }
    if (salt != 0 && applier.histories().salt() == salt) {
      logger.onWarning(
          "was elected after an unsafe recovery, so the event feed begins a new history: historyId="
              + applier.histories().currentId()
              + " lastSafeEvent="
              + lastSafeEvent
              + "; subscribers must discard what they have derived from later events");
      settle();
    } else if (replica.reads().readable() >= round) {
      settle();
    } else if (status.isLeader()
        && proposedBallot != status.ballot()
        && status.appliedThrough() >= status.firstInstanceOfBallot() - 1) {
      propose();
    }
  }

  private void propose() {
    onApplying(status.firstInstanceOfBallot());
    if (salt == 0) {
      // The ballot alone could repeat if the same copy of a disk were recovered twice.
      salt = ((31 * status.ballot() + wallClock.nanoTime()) & Long.MAX_VALUE) | 1;
    }
    final DirectBuffer batch = BatchBuilder.startOfHistory(salt, lastSafeEvent);
    if (replica.propose(batch, 0, batch.capacity()) > 0) {
      proposedBallot = status.ballot();
    }
  }

  private void settle() {
    owe(false);
    store.onLossSettled();
    round = 0;
    salt = 0;
    proposedBallot = 0;
    lastSafeEvent = UNKNOWN;
  }

  private void owe(final boolean value) {
    isOwed = value;
    encoder.hasUnsafePromises(value);
    replica.isProvisional(value);
  }
}
