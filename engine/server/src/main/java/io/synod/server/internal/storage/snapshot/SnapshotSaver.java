package io.synod.server.internal.storage.snapshot;

import io.synod.api.StateMachine;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.server.internal.storage.journal.LogSpace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Saves the state in this node's turn or on request. A save pauses the state machine, so a leader
 * normally copies the snapshot of a follower instead.
 */
final class SnapshotSaver {
  /** A node that lags by more instances postpones its snapshot. */
  private static final long MAX_LAG = 4096;

  /** Turns for lack of space are at least this fraction of the journal's length apart. */
  private static final int MIN_GROWTH_DIVISOR = 16;

  /**
   * The stages of a turn.
   *
   * <pre>
   * IDLE -> DUE ------------------> SAVING -> IDLE
   *          |                        ^
   *          +-> COPYING -> OVERDUE --+
   * </pre>
   *
   * <p>A newer snapshot from a peer ends every state but SAVING. An OVERDUE leader that has space
   * returns to COPYING, and a node that no longer leads saves from either state. A request starts a
   * save without a turn. An abandoned save returns to DUE.
   */
  private enum State {
    /** The node waits for its next turn. */
    IDLE,
    /** Its turn has come, and it saves as soon as it can afford the pause. */
    DUE,
    /** Its turn has come while it leads, so it looks for a snapshot to copy. */
    COPYING,
    /** Another turn has come without a copy. A leader that is short of space now saves. */
    OVERDUE,
    /** The state is being written, or the file is being synced and verified. */
    SAVING
  }

  /** The component that keeps the snapshots. */
  interface Owner {
    /** Returns the instance of the newest snapshot, or 0. */
    long newest();

    /** Returns the length of that snapshot in bytes. */
    long newestLength();

    /** Called after the state machine has returned to the node's thread. */
    void onStateReleased();

    /** Publishes the written file in the background, and reports the failure or null. */
    void publish(long instance, Consumer<Throwable> done);

    /** Called after the newest snapshot has satisfied an operator's request. */
    void onRequestServed();
  }

  private final SnapshotSettings settings;
  private final SnapshotDirectory directory;
  private final SnapshotTask task;
  private final CommandApplier applier;
  private final ReplicaStatus status;
  private final LogSpace store;
  private final SnapshotListener replay;
  private final Owner owner;
  private final ErrorLogger logger;
  private final SnapshotSchedule schedule;
  private State state = State.IDLE;

  /** The applied configuration by which the turns are divided. */
  private Configuration scheduled;

  /** Whether no other member of that configuration has a state machine. */
  private boolean isAlone;

  /** The request that the current save answers, or null. */
  private CompletableFuture<Long> waiting;

  /** The last attempt to free a full journal, and the applied instance at that time. */
  private CompletableFuture<Long> rescue;

  private long rescuedAt = -1;

  /** The length of the log at the last turn, save or copy. */
  private long logBytesAtTurn;

  /** What has caused the current turn, for the log. */
  private String trigger = "";

  private long nowNs;
  private long saveStartNs;

  /** How long the last save took, or 0 if it did not complete. */
  private long lastSaveNs;

  private long longestSaveNs;
  private long taken;
  private long failures;

  /** Describes the last failure until the node has a newer snapshot. Otherwise it is empty. */
  private volatile String warning = "";

  SnapshotSaver(
      final SnapshotSettings settings,
      final SnapshotDirectory directory,
      final SnapshotTask task,
      final CommandApplier applier,
      final ReplicaStatus status,
      final LogSpace store,
      final SnapshotListener replay,
      final Owner owner,
      final ErrorLogger logger) {
    this.settings = settings;
    this.directory = directory;
    this.task = task;
    this.applier = applier;
    this.status = status;
    this.store = store;
    this.replay = replay;
    this.owner = owner;
    this.logger = logger;
    schedule = new SnapshotSchedule(settings.intervalBytes(), settings.intervalNs(), 1, 0);
    reschedule(0);
  }

  /** Gives one turn to each learner of the applied configuration. Any other node has none. */
  void reschedule(final long logBytes) {
    scheduled = applier.configuration();
    final List<Member> learners = scheduled.members().stream().filter(Member::isLearner).toList();
    final int index = Configuration.indexOf(learners, settings.nodeId());
    isAlone = learners.size() == 1 && index == 0;
    schedule.divide(Math.max(1, learners.size()), index < 0 ? Integer.MAX_VALUE : index);
    schedule.start(logBytes, applier.clusterTimeNs());
    logBytesAtTurn = logBytes;
  }

  void tick(final long nowNs) {
    this.nowNs = nowNs;
  }

  /** Advances the schedule after a value of {@code length} bytes has been applied. */
  void onApplied(final long instance, final int length) {
    final boolean isOwnTurn = schedule.onApplied(length, applier.clusterTimeNs());
    if (applier.configuration().number() != scheduled.number()) {
      reschedule(schedule.logBytes());
    }
    if (isOwnTurn && state != State.SAVING && instance > owner.newest()) {
      beginTurn(schedule.trigger());
      takeIfDue();
    }
  }

  /** Ends the turn, because a newer snapshot has arrived from a peer. */
  void onCopied() {
    warning = "";
    logBytesAtTurn = schedule.logBytes();
    if (state != State.SAVING) {
      state = State.IDLE;
    }
  }

  /**
   * Whether the node wants a peer's snapshot instead of taking its own. A long replay needs one too
   * if space is short, because it may not save.
   */
  boolean wantsCopy() {
    if (replay.phase() != ReplayPhase.LIVE) {
      return state != State.IDLE && store.isShortOfSpace();
    }
    return status.isLeader() && (state == State.COPYING || state == State.OVERDUE);
  }

  /** Starts or abandons a save. {@code requests} supplies the next request, or null. */
  void doSlowWork(final Supplier<CompletableFuture<Long>> requests) {
    // An operator needs a snapshot most after the quorum is lost, when no election can succeed.
    final boolean mustFinish = waiting != null && !status.canWinElection();
    if (state == State.SAVING && !mustFinish && mayHaveToLead()) {
      // This node may have to become the leader, so the snapshot must not delay the election.
      task.abandon();
    }
    final CompletableFuture<Long> request = isBusy() ? null : requests.get();
    if (request != null) {
      serve(request, "on request");
    }
    if (state != State.SAVING && needsExtraTurn()) {
      beginTurn("because its journal is short of space");
    }
    takeIfDue();
  }

  /**
   * Frees a full journal as an operator's request would, so that a live state need not be replaced
   * with a peer's snapshot. Returns false if that cannot help, or has failed.
   */
  boolean saveToFreeSpace() {
    if (!status.applies() || replay.phase() != ReplayPhase.LIVE || awaitsOperator()) {
      return false;
    }
    if (isBusy()) {
      return true;
    }
    if (status.appliedThrough() < status.tail()) {
      return false;
    }
    if (rescuedAt != status.appliedThrough() || !rescue.isCompletedExceptionally()) {
      rescuedAt = status.appliedThrough();
      rescue = new CompletableFuture<>();
      serve(rescue, "because its journal is full");
    }
    return !rescue.isCompletedExceptionally();
  }

  /** Whether only an operator's request may cause a save. */
  boolean awaitsOperator() {
    return task.isOnRequest() && !settings.hasInterval();
  }

  /** Any thread may call this. */
  String warning() {
    return warning;
  }

  long failures() {
    return failures;
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.SNAPSHOTS_TAKEN, () -> taken);
    metrics.register(Metric.SNAPSHOT_SAVE_FAILING, () -> warning.isEmpty() ? 0 : 1);
    metrics.register(Metric.SNAPSHOT_SAVE_MAX_NANOSECONDS, () -> longestSaveNs);
  }

  /** Fails the request that waits for the current save, if there is one. */
  void failRequest(final RuntimeException reason) {
    if (waiting != null) {
      waiting.completeExceptionally(reason);
      waiting = null;
    }
  }

  /** Describes the current state. The calling thread must own the state machine. */
  SnapshotMetadata metadata(final StateMachine machine, final long instance) {
    return SnapshotMetadata.of(
        settings.clusterId(), settings.application(), instance, machine, applier);
  }

  private void beginTurn(final String cause) {
    state = wantsCopy() ? State.OVERDUE : State.DUE;
    trigger = cause;
    logBytesAtTurn = schedule.logBytes();
  }

  /**
   * Whether the space may run out before the regular turns let the node compact its journal, which
   * takes two snapshots. A snapshot is not worth its space if it is longer than the log that it
   * releases.
   */
  private boolean needsExtraTurn() {
    final long growth = schedule.logBytes() - logBytesAtTurn;
    return settings.hasInterval()
        && growth > Math.max(owner.newestLength(), store.maxBytes() / MIN_GROWTH_DIVISOR)
        && growth > store.spareBytes() / 2
        && store.isShortOfSpace();
  }

  private boolean isBusy() {
    return state == State.SAVING || task.isInProgress() || replay.phase().isChecking();
  }

  private void serve(final CompletableFuture<Long> request, final String cause) {
    if (!status.applies()) {
      refuse(request, "is a witness and has no state machine; ask a follower that has one");
    } else if (status.isLeader() && !isAlone) {
      refuse(request, "is the leader and must not pause; ask a follower");
    } else if (status.isRecoveringLeader()) {
      refuse(request, "is taking over as leader; try again");
    } else if (replay.isStateSuspect()) {
      refuse(
          request,
          "has a service whose answers differ from other nodes'; ask a follower that is ready");
    } else if (status.appliedThrough() <= owner.newest()) {
      complete(request);
    } else if (!replay.phase().isTrusted() && !maySaveUnconfirmed()) {
      refuse(request, "has replayed commands that no recorded hash confirms; " + wayToConfirm());
    } else {
      waiting = request;
      take(cause);
    }
  }

  private String wayToConfirm() {
    return status.hasCapacity()
        ? "start a majority of the nodes, or run synod restore --from on this node's data directory"
        : "its build may have changed, so start the former build, or make room for another segment"
            + " on each full node: free some space, lower disk.reserve.bytes or raise"
            + " journal.max.bytes";
  }

  private void refuse(final CompletableFuture<Long> request, final String reason) {
    request.completeExceptionally(
        new IllegalStateException("node " + settings.nodeId() + " " + reason));
  }

  private void complete(final CompletableFuture<Long> request) {
    owner.onRequestServed();
    request.complete(owner.newest());
  }

  private void takeIfDue() {
    if (state == State.IDLE || isBusy() || status.isRecoveringLeader()) {
      return;
    }
    if (status.appliedThrough() <= owner.newest()) {
      state = State.IDLE;
    } else if (status.isLeader()
        && !isAlone
        && !(state == State.OVERDUE && store.isShortOfSpace())) {
      // A leader that gets no copy lets its log grow, and pauses its clients only as a last resort.
      state = State.COPYING;
    } else if (maySave()) {
      take(trigger);
    }
  }

  private boolean maySave() {
    return (replay.phase() == ReplayPhase.LIVE || mustFreeJournal())
        && !replay.isStateSuspect()
        && !mayHaveToLead()
        && (hasCaughtUp() || store.isShortOfSpace());
  }

  /**
   * After a save, the node applies the log for at least as long. If saves outlast the interval, it
   * would otherwise save all the time and never be ready.
   */
  private boolean hasCaughtUp() {
    return status.knownChosen() - status.appliedThrough() <= MAX_LAG
        && (lastSaveNs == 0 || nowNs - saveStartNs >= 2 * lastSaveNs);
  }

  /**
   * If the cluster goes on without it, a node with an unconfirmed state waits for the snapshot of a
   * peer.
   */
  private boolean mustFreeJournal() {
    final boolean isLeftBehind =
        status.leaderId() != Replica.NO_LEADER && status.appliedThrough() < status.knownChosen();
    return replay.phase().isTrusted()
        ? !status.hasCapacity()
        : maySaveUnconfirmed() && !isLeftBehind;
  }

  /**
   * A full journal cannot receive the hash that would confirm the state. Changed code must not save
   * even then, because the former code could not undo that.
   */
  private boolean maySaveUnconfirmed() {
    return !status.hasCapacity() && !replay.runsChangedCode();
  }

  private boolean mayHaveToLead() {
    return status.leaderId() == Replica.NO_LEADER && status.hasCapacity();
  }

  /** Starts to save the state. Nothing is applied until it has been written. */
  private void take(final String cause) {
    final long instance = status.appliedThrough();
    logger.onInfo(Kind.SNAPSHOT, "is taking a snapshot at instance {} {}", instance, cause);
    replay.onSaving();
    state = State.SAVING;
    logBytesAtTurn = schedule.logBytes();
    saveStartNs = nowNs;
    lastSaveNs = 0;
    // Clients wait for the leader's snapshot, so it runs at full speed.
    final boolean isThrottled = !status.isLeader();
    store.recordChosen();
    task.submit(
        machine -> write(machine, instance, isThrottled), thrown -> onWritten(instance, thrown));
  }

  /** The applier changes only when a value is applied, so it is frozen with the state machine. */
  private void write(final StateMachine machine, final long instance, final boolean isThrottled) {
    directory.write(
        metadata(machine, instance),
        isThrottled,
        output -> UserCode.saveSnapshot(machine, task.paced(output, isThrottled)),
        output -> applier.systemState().save(task.paced(output, isThrottled)));
  }

  private void onWritten(final long instance, final Throwable thrown) {
    longestSaveNs = Math.max(longestSaveNs, nowNs - saveStartNs);
    if (thrown == null) {
      owner.publish(instance, this::onPublished);
    } else {
      onFailed(thrown, task.isAbandoned());
    }
    owner.onStateReleased();
  }

  private void onPublished(final Throwable thrown) {
    if (thrown != null) {
      onFailed(thrown, false);
      return;
    }
    state = State.IDLE;
    warning = "";
    taken++;
    lastSaveNs = nowNs - saveStartNs;
    logger.onInfo(
        Kind.SNAPSHOT,
        "saved the snapshot of instance {} ({} bytes) in {} ms",
        owner.newest(),
        owner.newestLength(),
        TimeUnit.NANOSECONDS.toMillis(lastSaveNs));
    if (waiting != null) {
      complete(waiting);
      waiting = null;
    }
  }

  private void onFailed(final Throwable thrown, final boolean isAbandoned) {
    final SnapshotException reason =
        thrown instanceof SnapshotException known
            ? known
            : new SnapshotException("the state cannot be saved: " + thrown, thrown);
    if (isAbandoned) {
      logger.onWarning(
          "a snapshot was abandoned because the node may have to lead or must load a newer"
              + " snapshot; it will be taken again");
    } else {
      warning = "could not take its last snapshot: " + reason.getMessage();
      logger.onError("could not take a snapshot, and keeps its log until one succeeds", reason);
    }
    state = isAbandoned ? State.DUE : State.IDLE;
    failures++;
    failRequest(reason);
  }
}
