package io.synod.server.internal.replica.group;

import io.synod.paxos.DivergenceDetector;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.StateOrigin;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.EntryHandler;
import io.synod.server.internal.statemachine.MalformedBatchException;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.server.internal.storage.snapshot.SnapshotListener;
import java.util.concurrent.TimeUnit;

/**
 * Moves a node through the {@link ReplayPhase}s, so that nothing of a rebuilt state leaves the node
 * or reaches its disk before the recorded hashes have confirmed it.
 *
 * <p>The node's own log may end before the last recorded hash. The node therefore counts as caught
 * up only after it has applied a read index, as for a linearizable read. If no record covers its
 * state by then, it waits for one more.
 */
final class ReplayGuard implements SnapshotListener {
  private static final long NO_ROUND = Long.MAX_VALUE;

  /** The node takes its next read index after its journal has room again. */
  private static final long AWAITING_SPACE = NO_ROUND - 1;

  /**
   * A longer time between two duty cycles is a pause of this node, and says nothing about others.
   */
  private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Replica replica;
  private final VoteStore store;
  private final CommandApplier applier;
  private final DivergenceDetector detector;
  private final DeployedCode code;
  private final MinorityCheck minority;
  private final boolean asksForCheckpoints;
  private final long electionTimeoutNs;
  private final long stallNs;
  private ReplayPhase phase;
  private StateOrigin origin;
  private long round = NO_ROUND;
  private long confirmedEvents;
  private long caughtUpAt;

  /** The time since the last instance was applied. */
  private long idleNs;

  /** The time for which the node has waited for the hashes of its peers. */
  private long waitedNs;

  /** The value that {@link #waitedNs} must reach because a live peer lags, or 0. */
  private long laggardWaitNs;

  private long lastNs;
  private boolean hasSavedUnconfirmed;

  ReplayGuard(
      final Replica replica,
      final VoteStore store,
      final CommandApplier applier,
      final DivergenceDetector detector,
      final DeployedCode code,
      final MinorityCheck minority,
      final GroupConfig config) {
    this.detector = detector;
    this.code = code;
    this.minority = minority;
    asksForCheckpoints = config.stateHashIntervalNs() > 0;
    this.replica = replica;
    this.store = store;
    this.applier = applier;
    electionTimeoutNs = config.replica().electionTimeoutNs();
    stallNs = ReplicaTimeouts.failoverNs(electionTimeoutNs);
    origin = new StateOrigin(0, code.build(), true);
    phase = replica.status().applies() ? ReplayPhase.REPLAYING : ReplayPhase.LIVE;
    applier.events().holdAfter(0);
  }

  @Override
  public ReplayPhase phase() {
    return phase;
  }

  boolean isLive() {
    return phase == ReplayPhase.LIVE;
  }

  @Override
  public boolean runsChangedCode() {
    return code.isChanged();
  }

  @Override
  public boolean isStateSuspect() {
    return minority.isStateSuspect();
  }

  /** Whether the node has neither served nor saved a state that may be wrong. */
  boolean canBeUndone() {
    return !isLive() && !hasSavedUnconfirmed;
  }

  /** Whether queries must wait. The initial state, as of a new cluster, needs no check. */
  boolean holdsQueries() {
    return !phase.isTrusted() && lastChange() > 0;
  }

  StateOrigin origin() {
    return origin;
  }

  /**
   * Returns the instance that a checkpoint must reach to cover the state. A load is a change too.
   */
  long lastChange() {
    return phase == ReplayPhase.CONFIRMING
        ? caughtUpAt + 1
        : Math.max(applier.lastCallInstance(), origin.snapshot());
  }

  /**
   * A snapshot makes an unconfirmed state permanent, so a later mismatch needs a safety stop. Its
   * events must be stored too, because a start from the snapshot does not publish them again.
   */
  @Override
  public void onSaving() {
    if (!isLive() && !isConfirmed()) {
      hasSavedUnconfirmed = true;
      confirmedEvents = applier.systemState().published();
      releaseConfirmedEvents();
    }
  }

  @Override
  public void onLoaded(final long instance) {
    origin = new StateOrigin(instance, origin.build(), true);
    minority.onOwnDissent(0, instance);
    round = NO_ROUND;
    applier.events().discardHeld();
    confirmedEvents = applier.systemState().published();
    continueReplay();
  }

  /** Called after each instance that the node has applied. */
  void onApplied() {
    idleNs = 0;
    if (!phase.hasCaughtUp()) {
      if (phase != ReplayPhase.REPLAYING) {
        // The cluster may have chosen much more during the stall.
        round = NO_ROUND;
      }
      continueReplay();
    }
  }

  /**
   * Prolongs the wait for a live peer, which may be the only one that kept running. Changed code
   * waits for as long as that peer may need to save a snapshot.
   */
  void onLivePeerLagging() {
    laggardWaitNs =
        runsChangedCode()
            ? Math.min(waitedNs, ReplicaTimeouts.MAX_LAGGARD_WAIT_NS) + stallNs
            : stallNs;
  }

  void doWork(final long nowNs) {
    if (isLive() || replica.status().isApplyingPaused() || !applier.events().hasRoom()) {
      return;
    }
    if (round == NO_ROUND || (round == AWAITING_SPACE && replica.status().hasCapacity())) {
      round = replica.reads().join();
      lastNs = nowNs;
    }
    final long stepNs = Math.min(nowNs - lastNs, MAX_STEP_NS);
    lastNs = nowNs;
    idleNs += stepNs;
    if (phase == ReplayPhase.CONFIRMING) {
      awaitConfirmation(stepNs);
    } else if (replica.reads().readable() >= round) {
      onCaughtUp();
    }
    if (idleNs >= stallNs && (phase == ReplayPhase.REPLAYING || lacksCheckpoint())) {
      stall();
    }
  }

  /** The node needs a new read index, because it may fall far behind before it can go on. */
  private void stall() {
    compareWithVotes();
    releaseConfirmedEvents();
    round = NO_ROUND;
    phase =
        isConfirmed() || !expectsHashes() ? ReplayPhase.STALLED : ReplayPhase.STALLED_UNCONFIRMED;
  }

  /** A checkpoint in the log shows that a peer asks for hashes, even if this node does not. */
  private boolean expectsHashes() {
    return asksForCheckpoints || applier.checkpoints().newest().instance() > 0;
  }

  /** Whether a recorded hash covers every call of the state machine since the last load. */
  private boolean isConfirmed() {
    return applier.lastCallInstance()
        <= Math.max(applier.checkpoints().matchedThrough(), origin.snapshot());
  }

  /**
   * Whether a confirming node has yet to reach a current checkpoint. The silence of its peers means
   * nothing until then, because the node may be partitioned, or lag so far that they have forgotten
   * their hashes.
   */
  private boolean lacksCheckpoint() {
    final ReplicaStatus status = replica.status();
    return phase == ReplayPhase.CONFIRMING
        && (status.leaderId() == Replica.NO_LEADER
            || status.appliedThrough() < status.knownChosen()
            || applier.checkpoints().newest().instance() <= caughtUpAt);
  }

  /**
   * A stalled node whose journal has no room for a checkpoint stays stalled, so that it can save.
   */
  private void onCaughtUp() {
    if (!expectsHashes() || applier.checkpoints().matchedThrough() >= lastChange()) {
      endReplay();
    } else if (phase == ReplayPhase.REPLAYING || replica.status().hasCapacity()) {
      phase = ReplayPhase.CONFIRMING;
      caughtUpAt = replica.status().appliedThrough();
      waitedNs = 0;
      laggardWaitNs = 0;
      idleNs = 0;
      awaitConfirmation(0);
    } else {
      round = AWAITING_SPACE;
    }
  }

  /** No record can come while half of the servers are down, so the wait has a limit. */
  private void awaitConfirmation(final long stepNs) {
    if (!lacksCheckpoint()) {
      waitedNs += stepNs;
    }
    if (applier.checkpoints().matchedThrough() > caughtUpAt
        || isSupportedLeader()
        || (waitedNs >= Math.max(usualWaitNs(), laggardWaitNs) && !detector.isInDispute())) {
      endReplay();
    }
  }

  /** A leader cannot wait for a record, because it appends one only after its replay has ended. */
  private boolean isSupportedLeader() {
    return replica.status().isLeader()
        && (isConfirmed() || detector.supportedThrough() > caughtUpAt);
  }

  /** All clients wait for a leader, so it waits long only if its code is new. */
  private long usualWaitNs() {
    return replica.status().isLeader() && !runsChangedCode() ? electionTimeoutNs : stallNs;
  }

  private void continueReplay() {
    phase = ReplayPhase.REPLAYING;
    idleNs = 0;
    releaseConfirmedEvents();
  }

  private void endReplay() {
    phase = ReplayPhase.LIVE;
    origin = new StateOrigin(origin.snapshot(), origin.build());
    applier.events().holdAfter(Long.MAX_VALUE);
    hasSavedUnconfirmed = false;
    code.onLive();
  }

  private void releaseConfirmedEvents() {
    confirmedEvents = Math.max(confirmedEvents, applier.checkpoints().matchedEvents());
    applier.events().holdAfter(confirmedEvents);
  }

  /** After a crash of an idle cluster, the last recorded hash is only a vote in each journal. */
  private void compareWithVotes() {
    final BatchReader reader = new BatchReader();
    final EntryHandler handler = applier.checkpoints().voteHandler();
    final ValueView vote = new ValueView();
    for (long instance = replica.status().appliedThrough() + 1;
        instance <= replica.status().tail() && store.read(instance, vote) > VoteStore.NOT_HELD;
        instance++) {
      try {
        reader.read(instance, vote.buffer(), vote.offset(), vote.length(), handler);
      } catch (final MalformedBatchException ignored) {
        // The vote is not a batch, but a no-op or a change, for example.
      }
    }
  }
}
