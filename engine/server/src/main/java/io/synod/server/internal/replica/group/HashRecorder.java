package io.synod.server.internal.replica.group;

import io.synod.paxos.DivergenceDetector;
import io.synod.paxos.DivergenceDetector.Agreement;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.StateHashHandler;
import io.synod.paxos.StateHashSender;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.statemachine.Checkpoint;
import io.synod.server.internal.statemachine.Checkpoints;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.ReplayPhase;

/**
 * Gets the hashes of the state into the log, in three steps:
 *
 * <ol>
 *   <li>A learner whose state has changed since the last checkpoint asks for another, after an
 *       interval, at the end of a replay, or before it stops. The leader appends one.
 *   <li>Each learner that has caught up passes its hashes at that checkpoint to the {@link
 *       DivergenceDetector}.
 *   <li>The leader appends its hashes after its replay has ended and a majority has reported the
 *       same. A leader whose state is wrong therefore records nothing that could stop the others.
 * </ol>
 *
 * <p>Neither entry calls the state machine, so the log of an idle cluster does not grow.
 */
final class HashRecorder implements StateHashHandler {
  private static final long NOT_STOPPING = Long.MAX_VALUE;

  /** A live node reports this instance to a replay whose checkpoint it has yet to apply. */
  private static final long NO_HASH_YET = 0;

  /** The state of the leader's next checkpoint. */
  private enum Next {
    /** No learner has asked for it. */
    UNWANTED,
    /** It waits for room in a batch. */
    WANTED,
    /** It has been appended, and satisfies every request until it is applied. */
    IN_FLIGHT
  }

  private final ReplicaStatus status;
  private final CommandApplier applier;
  private final Checkpoints checkpoints;
  private final CommandProposer proposer;
  private final DivergenceDetector detector;
  private final ReplayGuard replay;
  private final StateHashSender peers;
  private final long intervalNs;
  private Next next = Next.UNWANTED;
  private long intervalEndNs;
  private long retryNs;
  private long resentNs;

  /** The newest checkpoint whose hashes this leader has appended. */
  private long appendedThrough;

  /** Whether a hash has arrived since the leader last looked for an agreement. */
  private boolean hasNews;

  /** The end of the log when the node began to stop. */
  private long stopAfter = NOT_STOPPING;

  /**
   * Creates the recorder. With an interval of 0, this node asks for a checkpoint only to confirm a
   * replay.
   */
  HashRecorder(
      final ReplicaStatus status,
      final CommandApplier applier,
      final CommandProposer proposer,
      final DivergenceDetector detector,
      final ReplayGuard replay,
      final StateHashSender peers,
      final long intervalNs) {
    this.status = status;
    this.applier = applier;
    this.proposer = proposer;
    this.detector = detector;
    this.replay = replay;
    this.peers = peers;
    this.intervalNs = intervalNs;
    checkpoints = applier.checkpoints();
  }

  /** Starts the time after which a change of the state needs a checkpoint. */
  void startInterval(final long nowNs) {
    intervalEndNs = nowNs + intervalNs;
    retryNs = nowNs;
  }

  @Override
  public void onStateHash(
      final int from,
      final long instance,
      final long systemHash,
      final long machineHash,
      final int hashVersion,
      final long snapshot,
      final int build,
      final boolean isFromReplay) {
    if (instance == NO_HASH_YET) {
      replay.onLivePeerLagging();
      return;
    }
    if (isFromReplay && replay.isLive() && status.appliedThrough() < instance) {
      peers.stateHash(from, NO_HASH_YET, 0, 0, applier.supportedVersions().max(), replay.origin());
    }
    detector.onStateHash(
        from, instance, systemHash, machineHash, hashVersion, snapshot, build, isFromReplay);
    hasNews = true;
  }

  @Override
  public void onRequestCheckpoint(final int from, final long after) {
    if (next == Next.UNWANTED && checkpoints.newest().instance() <= after) {
      next = Next.WANTED;
    }
  }

  /** Forgets the entries of an earlier leadership, which may have been lost. */
  void onLeading() {
    next = Next.UNWANTED;
    appendedThrough = 0;
    hasNews = true;
  }

  /** Called after the node has applied a checkpoint. */
  void onCheckpoint(final long nowNs) {
    next = Next.UNWANTED;
    startInterval(nowNs);
    report();
  }

  /** Appends the leader's entries. Call this before clients can fill the batch. */
  void doWork() {
    if ((next == Next.WANTED || hasNews) && status.isLeader()) {
      if (next == Next.WANTED && proposer.appendCheckpoint()) {
        next = Next.IN_FLIGHT;
      }
      if (replay.isLive()) {
        hasNews = !recordAgreement();
      }
    }
  }

  void doSlowWork(final long nowNs) {
    // A peer that has just reconnected must be able to answer before the replay's wait ends.
    if (replay.phase() == ReplayPhase.CONFIRMING
        && Math.abs(nowNs - resentNs) >= ReplicaTimeouts.CHECKPOINT_RETRY_NS) {
      resentNs = nowNs;
      detector.resend();
    }
    if (checkpoints.newest().instance() >= lastChange()) {
      startInterval(nowNs);
    } else if (isRequestDue(nowNs) && canRequest()) {
      retryNs = nowNs + ReplicaTimeouts.CHECKPOINT_RETRY_NS;
      if (status.isLeader()) {
        onRequestCheckpoint(status.leaderId(), status.appliedThrough());
      } else {
        peers.requestCheckpoint(status.leaderId(), status.appliedThrough());
      }
    }
  }

  /** Asks at once for a checkpoint that covers the log so far. */
  void prepareToStop() {
    stopAfter = status.tail();
  }

  /** After {@link #prepareToStop}, returns true while the last record can still be expected. */
  boolean awaitsLastRecord() {
    return canRequest()
        && (status.appliedThrough() < stopAfter || checkpoints.matchedThrough() < lastChange());
  }

  private boolean isRequestDue(final long nowNs) {
    final boolean isUrgent = stopAfter != NOT_STOPPING || replay.phase() == ReplayPhase.CONFIRMING;
    return nowNs - retryNs >= 0 && (isUrgent || nowNs - intervalEndNs >= 0);
  }

  private boolean canRequest() {
    return (intervalNs > 0 || replay.phase() == ReplayPhase.CONFIRMING)
        && replay.phase().hasCaughtUp()
        && status.leaderId() != Replica.NO_LEADER
        && !status.isApplyingPaused();
  }

  private long lastChange() {
    return Math.min(stopAfter, replay.lastChange());
  }

  /** Old checkpoints are not reported, because they could outvote a correct node. */
  private void report() {
    final Checkpoint newest = checkpoints.newest();
    if (replay.phase().hasCaughtUp()) {
      detector.record(
          newest.instance(),
          newest.systemHash(),
          newest.machineHash(),
          applier.configuration(),
          replay.origin());
      hasNews = true;
    }
  }

  /** Appends the newest agreement that is not recorded, and returns false on back pressure. */
  private boolean recordAgreement() {
    final long recorded = Math.max(appendedThrough, checkpoints.matchedThrough());
    for (int age = 0;
        age < Checkpoints.RECORDABLE && checkpoints.recent(age).instance() > recorded;
        age++) {
      final Checkpoint checkpoint = checkpoints.recent(age);
      final Agreement agreement = detector.agreementAt(checkpoint.instance());
      if (agreement != Agreement.NONE) {
        return append(checkpoint, agreement);
      }
    }
    return true;
  }

  private boolean append(final Checkpoint checkpoint, final Agreement agreement) {
    final int hashVersion =
        agreement == Agreement.BOTH_HASHES ? applier.supportedVersions().max() : 0;
    if (!proposer.appendHash(checkpoint, hashVersion, replay.origin())) {
      return false;
    }
    appendedThrough = checkpoint.instance();
    return true;
  }
}
