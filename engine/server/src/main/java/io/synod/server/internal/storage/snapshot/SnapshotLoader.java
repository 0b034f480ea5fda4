package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.common.RestartRequiredException;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SystemState;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Replaces the state with a snapshot. A service's snapshot may be faulty, so a node loads one only
 * at its start, or if no peer supplies the log that it lacks.
 */
final class SnapshotLoader {
  /** A live node asks its peers for the log during this many retry intervals after an offer. */
  private static final int LOG_SEARCH_RETRIES = 4;

  /**
   * Where the node's state comes from.
   *
   * <pre>
   * at the start:     APPLYING -> LOADING -> APPLYING
   * an installation:  APPLYING -> LOADING -> CATCHING_UP -> APPLYING
   * </pre>
   *
   * <p>An installation skips LOADING on a witness, or if the state already covers the snapshot.
   */
  private enum State {
    /** The node applies the log. */
    APPLYING,
    /** Another thread is loading a snapshot into the state machine. */
    LOADING,
    /** The node has installed a peer's snapshot, and still lacks a part of the log after it. */
    CATCHING_UP
  }

  private final SnapshotSettings settings;
  private final SnapshotDirectory directory;
  private final SnapshotTask task;
  private final CommandApplier applier;
  private final Replica replica;
  private final SnapshotListener replay;
  private final Consumer<SnapshotMetadata> resume;
  private final ErrorLogger logger;
  private State state = State.APPLYING;

  /** The header of the snapshot that is being installed or waits for that, or null. */
  private SnapshotMetadata toInstall;

  /** The instance through which the node held the log at the last offer of a snapshot. */
  private long stuckAt = -1;

  private long stuckSinceNs;
  private long installed;

  /** Creates a loader, which calls {@code resume} after it has loaded a peer's snapshot. */
  SnapshotLoader(
      final SnapshotSettings settings,
      final SnapshotDirectory directory,
      final SnapshotTask task,
      final CommandApplier applier,
      final Replica replica,
      final SnapshotListener replay,
      final Consumer<SnapshotMetadata> resume,
      final ErrorLogger logger) {
    this.settings = settings;
    this.directory = directory;
    this.task = task;
    this.applier = applier;
    this.replica = replica;
    this.replay = replay;
    this.resume = resume;
    this.logger = logger;
  }

  /** Starts to load the snapshot from which the node restarts. */
  void start(final SnapshotMetadata head) {
    load(head, this::installWaiting);
  }

  boolean isLoading() {
    return state == State.LOADING;
  }

  boolean isCatchingUp() {
    return state == State.CATCHING_UP;
  }

  /** Returns the instance of the snapshot that is being installed or waits for that, or 0. */
  long installing() {
    return toInstall == null ? 0 : toInstall.instance();
  }

  long installed() {
    return installed;
  }

  void doSlowWork() {
    if (isCatchingUp() && replica.status().chosenThrough() >= replica.status().knownChosen()) {
      state = State.APPLYING;
    }
  }

  /**
   * Decides about an offered snapshot that covers instances which this node lacks. An offer shows
   * only that one peer has compacted them. A node with a live state therefore declines until it has
   * had the time to ask the others. So does one that has just installed a snapshot, whose source
   * has the log after it.
   */
  boolean acceptsOffer(final long nowNs) {
    final ReplicaStatus status = replica.status();
    if (!status.applies() || (!replay.phase().hasCaughtUp() && !isCatchingUp())) {
      return true;
    }
    final long position = Math.min(status.chosenThrough(), status.firstFaulty() - 1);
    if (position != stuckAt) {
      stuckAt = position;
      stuckSinceNs = nowNs;
    }
    return nowNs - stuckSinceNs >= LOG_SEARCH_RETRIES * settings.retryNs();
  }

  /**
   * Lets a stored snapshot replace the log that it covers, as soon as the state machine is free.
   */
  void install(final SnapshotMetadata head) {
    toInstall = head;
    if (task.isInProgress()) {
      // The state that is being saved or loaded is older than this snapshot.
      task.abandon();
    } else {
      installWaiting();
    }
  }

  /**
   * Installs a snapshot, if one is waiting. No save or load may be in progress.
   *
   * @throws RestartRequiredException if only an unused state machine may load it.
   */
  void installWaiting() {
    final SnapshotMetadata head = toInstall;
    if (head == null) {
      return;
    }
    replica.stepDown();
    if (replica.status().applies() && head.instance() > replica.status().appliedThrough()) {
      if (task.isOnRequest() && isStateMachineUsed()) {
        throw new RestartRequiredException(head.instance());
      }
      load(
          head,
          () -> {
            resume.accept(head);
            onInstalled(head);
          });
    } else {
      onInstalled(head);
    }
  }

  private boolean isStateMachineUsed() {
    return replica.status().appliedThrough() > 0 || applier.gate().calls() > 0;
  }

  private void onInstalled(final SnapshotMetadata head) {
    toInstall = null;
    installed++;
    state = State.CATCHING_UP;
    replica.prefix().installed(head.instance(), head.change());
  }

  /**
   * Starts to load a snapshot. The file is opened immediately, because a newer snapshot may arrive
   * and cause its deletion before the worker reads it.
   */
  private void load(final SnapshotMetadata head, final Runnable next) {
    checkUsable(head);
    final long instance = head.instance();
    final SnapshotReader snapshot =
        SnapshotReader.open(directory.disk(), directory.file(instance), settings.clusterId());
    final SystemState systemState = new SystemState();
    logger.onInfo(Kind.RECOVERY, "is loading the snapshot of instance {}", instance);
    state = State.LOADING;
    task.submit(
        machine -> {
          try (snapshot) {
            snapshot.loadInto(machine, systemState, task::onProgress);
          }
        },
        thrown -> {
          onLoaded(instance, systemState, thrown);
          next.run();
        });
  }

  private void onLoaded(
      final long instance, final SystemState systemState, final Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    if (thrown != null) {
      throw new SnapshotException(
          "the snapshot of instance "
              + instance
              + " cannot be loaded: "
              + (thrown instanceof SnapshotException ? thrown.getMessage() : thrown)
              + ". Restart no other node. Run synod snapshot verify with the former or the corrected"
              + " code, and see \"Repair a faulty snapshot\" in the operations guide",
          thrown);
    }
    applier.systemState().replaceBy(systemState);
    state = State.APPLYING;
    replay.onLoaded(instance);
    logger.onInfo(Kind.RECOVERY, "loaded the snapshot of instance {}", instance);
  }

  private void checkUsable(final SnapshotMetadata head) {
    final Path file = directory.file(head.instance());
    if (!head.isUsableBy(settings.application())) {
      throw new SnapshotException(
          String.format(
              Locale.ROOT,
              "the snapshot %s belongs to application %s, but this node runs %s: run %2$s, or remove"
                  + " the file if it was copied here",
              file,
              head.application(),
              settings.application()));
    }
    applier.supportedVersions().check(head.applicationVersion(), "the snapshot " + file);
  }
}
