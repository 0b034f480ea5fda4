package io.synod.server.internal.replica.group;

import io.synod.paxos.DivergenceDetector;
import io.synod.paxos.Replica;
import io.synod.paxos.StateOrigin;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.replica.rsm.BatchReader;
import io.synod.server.internal.replica.rsm.CommandApplier;
import io.synod.server.internal.replica.rsm.EntryHandler;
import io.synod.server.internal.replica.rsm.MalformedBatchException;
import io.synod.server.internal.replica.rsm.ReplayPhase;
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
  private static final long MIN_STALL_NS = TimeUnit.SECONDS.toNanos(2);
  private static final int STALL_ELECTION_TIMEOUTS = 5;

  /**
   * A longer time between two duty cycles is a pause of this node, and says nothing about others.
   */
  private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Replica replica;
  private final VoteStore store;
  private final CommandApplier applier;
  private final DivergenceDetector detector;
  private final boolean asksForCheckpoints;
  private final long stallNs;
  private ReplayPhase phase;
  private StateOrigin origin;
  private long round = NO_ROUND;
  private long confirmedEvents;
  private long caughtUpAt;

  /** The time since the last instance was applied. */
  private long idleNs;

  /** The time for which the node has been confirming and level with its peers. */
  private long waitedNs;

  private long lastNs;

  ReplayGuard(
      final Replica replica,
      final VoteStore store,
      final CommandApplier applier,
      final DivergenceDetector detector,
      final int build,
      final GroupConfig config) {
    this.detector = detector;
    asksForCheckpoints = config.stateHashIntervalNs() > 0;
    this.replica = replica;
    this.store = store;
    this.applier = applier;
    stallNs =
        Math.max(MIN_STALL_NS, STALL_ELECTION_TIMEOUTS * config.replica().electionTimeoutNs());
    origin = new StateOrigin(0, build, true);
    phase = replica.status().applies() ? ReplayPhase.REPLAYING : ReplayPhase.LIVE;
    applier.events().holdAfter(0);
  }

  @Override
  public ReplayPhase phase() {
    return phase;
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

  /** A snapshot of an unconfirmed state is permanent, so other code can no longer undo it. */
  @Override
  public void onSaving() {
    if (!isConfirmed()) {
      endReplay();
    }
  }

  @Override
  public void onLoaded(final long instance) {
    origin = new StateOrigin(instance, origin.build(), true);
    round = NO_ROUND;
    applier.events().discardHeld();
    confirmedEvents = applier.systemState().published();
    continueReplay();
  }

  /** Called after each instance that the node has applied. */
  void onApplied() {
    idleNs = 0;
    if (!phase.hasCaughtUp()) {
      continueReplay();
    }
  }

  void doWork(final long nowNs) {
    if (phase == ReplayPhase.LIVE || replica.status().isApplyingPaused()) {
      return;
    }
    if (round == NO_ROUND) {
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
    if (idleNs >= stallNs && (phase == ReplayPhase.REPLAYING || isBehindPeers())) {
      stall();
    }
  }

  /** The node needs a new read index, because it may fall far behind before it can go on. */
  private void stall() {
    compareWithVotes();
    releaseConfirmedEvents();
    round = NO_ROUND;
    phase =
        isConfirmed() || !asksForCheckpoints
            ? ReplayPhase.STALLED
            : ReplayPhase.STALLED_UNCONFIRMED;
  }

  /** Whether a recorded hash covers every call of the state machine since the last load. */
  private boolean isConfirmed() {
    return applier.lastCallInstance()
        <= Math.max(applier.checkpoints().matchedThrough(), origin.snapshot());
  }

  /**
   * A long replay ends far behind the others, which have forgotten their hashes of its checkpoints.
   * Their silence means nothing until this node has applied the backlog.
   */
  private boolean isBehindPeers() {
    return phase == ReplayPhase.CONFIRMING
        && replica.status().appliedThrough() < replica.status().knownChosen();
  }

  private void onCaughtUp() {
    if (asksForCheckpoints && applier.checkpoints().matchedThrough() < lastChange()) {
      phase = ReplayPhase.CONFIRMING;
      caughtUpAt = replica.status().appliedThrough();
      waitedNs = 0;
      idleNs = 0;
      awaitConfirmation(0);
    } else {
      endReplay();
    }
  }

  /**
   * A leader answers clients, so it cannot keep its state to itself. No record can come while half
   * of the servers are down, so only a dispute prolongs the wait of another node.
   */
  private void awaitConfirmation(final long stepNs) {
    if (!isBehindPeers()) {
      waitedNs += stepNs;
    }
    if (replica.status().isLeader()
        || applier.checkpoints().matchedThrough() > caughtUpAt
        || (waitedNs >= stallNs && !detector.isInDispute())) {
      endReplay();
    }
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
