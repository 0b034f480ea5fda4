package io.synod.server.internal.storage.snapshot;

import io.synod.api.StateMachine;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.SnapshotSender;
import io.synod.server.common.StateHash;
import io.synod.server.internal.node.runtime.ErrorLogger;
import io.synod.server.internal.node.runtime.NodeEvent.Kind;
import io.synod.server.internal.node.runtime.Worker;
import io.synod.server.internal.observe.metrics.Metric;
import io.synod.server.internal.observe.metrics.Metrics;
import io.synod.server.internal.replica.rsm.CommandApplier;
import io.synod.server.internal.replica.rsm.SystemState;
import io.synod.server.internal.storage.journal.LogSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

/**
 * Coordinates a node's snapshots. It takes them on schedule or on request, compacts the log that
 * they cover, serves them to other nodes, and fetches and installs those of other nodes.
 *
 * <p>Unlike in Aeron Cluster, a snapshot does not pause the whole cluster. The state machine is
 * saved or loaded on a separate thread while the node keeps voting, and a second worker does all
 * other blocking I/O. A leader normally takes no snapshot if another node has a state machine. In
 * its turn it fetches one from a peer instead, as a witness always does. {@link LoadCheck}
 * describes how snapshots are tested.
 */
public final class SnapshotManager implements SnapshotHandler, AutoCloseable {
  /** The name of the snapshot directory inside the data directory. */
  public static final String DIRECTORY = "snapshots";

  /** A node that lags by more instances, as during a replay, postpones its snapshot. */
  private static final long MAX_LAG = 4096;

  private final SnapshotSettings settings;
  private final StateMachine stateMachine;
  private final SnapshotTask task;
  private final ErrorLogger logger;
  private final boolean isLearner;

  private final SnapshotDirectory directory;
  private final SnapshotSchedule schedule;
  private final Worker worker;
  private final Supplier<CompletableFuture<Long>> requests;

  private final LogSpace store;
  private final LoadCheck loadCheck;
  private final LogCompactor compactor;
  private final Replica replica;
  private final CommandApplier applier;
  private final SnapshotServer server;
  private final SnapshotFetcher fetcher;
  private final LogRetention retention;

  /** The applied configuration by which the turns are divided. */
  private Configuration scheduled;

  /** Whether no other member of that configuration has a state machine. */
  private boolean isAlone;

  private CompletableFuture<Long> waiting;

  /** The last request for a hash of the whole state, or null. */
  private CompletableFuture<StateHash> fullHash;

  /** Whether this node's turn has come, and it has not saved a snapshot since. */
  private boolean isDue;

  private boolean isUnloadable;
  private boolean isSaving;
  private boolean isLoading;
  private long saveStartNs;

  /** How long the last save took, or 0 if it did not complete. */
  private long lastSaveNs;

  /** The header of the last snapshot that was fetched, or null. */
  private SnapshotMetadata lastFetched;

  /** The header of the snapshot that is being installed or waits for that, or null. */
  private SnapshotMetadata toInstall;

  /** The header of the newest snapshot, or null. */
  private SnapshotMetadata newestHead;

  /** Whether this node has installed a snapshot and still lacks the log after it. */
  private boolean isCatchingUp;

  private boolean wantsCopy;
  private String fetchProblem = "";
  private volatile long newest;
  private long readerNeedsAfter = LogRetention.NONE;
  private long archivedThrough = LogRetention.NONE;
  private int count;
  private long newestNs;
  private long taken;
  private long fetched;
  private long installed;
  private long failed;
  private long longestSaveNs;
  private long nowNs;

  /**
   * Creates the manager and its two workers. Call {@link #restore}, start the replica, and then
   * call {@link #start}.
   *
   * @param directory a directory on which {@link SnapshotDirectory#findNewest} has been called.
   *     Nothing else may use it.
   * @param isAbsent tells by id whether a peer must not be relied on to load snapshots back.
   * @param requests supplies the next request for a snapshot, or null if there is none.
   */
  public SnapshotManager(
      final SnapshotSettings settings,
      final SnapshotDirectory directory,
      final StateMachine stateMachine,
      final CommandApplier applier,
      final Replica replica,
      final LogSpace store,
      final IntPredicate isAbsent,
      final SnapshotSender peers,
      final Worker.Factory workers,
      final Supplier<CompletableFuture<Long>> requests,
      final ErrorLogger logger) {
    this.settings = settings;
    this.directory = directory;
    this.requests = requests;
    this.logger = logger;
    this.stateMachine = stateMachine;
    this.applier = applier;
    this.replica = replica;
    this.store = store;
    loadCheck = new LoadCheck(settings, replica.status(), peers, isAbsent);
    task =
        new SnapshotTask(
            stateMachine, replica.prefix(), workers.create("synod-state-" + settings.nodeId()));
    isLearner = replica.status().applies();
    schedule = new SnapshotSchedule(settings.intervalBytes(), settings.intervalNs(), 1, 0);
    applier.restore(settings.configuration());
    reschedule(0);
    worker = workers.create("synod-snapshots-" + settings.nodeId());
    compactor =
        new LogCompactor(store, replica, worker, logger, settings.retryNs(), directory.kept());
    retention = new LogRetention(settings, peers);
    server = new SnapshotServer(settings, directory.disk(), peers, worker, directory::file);
    fetcher =
        new SnapshotFetcher(
            settings,
            directory.disk(),
            peers,
            worker,
            directory.incoming(),
            new FetchedSnapshots());
  }

  /**
   * Returns the instance of the newest snapshot, after which applying resumes; 0 if there is none.
   * The applier then has the configuration of that instance.
   */
  public long restore() {
    if (directory.newestInstance() == 0) {
      return 0;
    }
    resumeAfter(directory.newest());
    return directory.newestInstance();
  }

  /** Starts to load the newest snapshot into the state machine. The replica must have started. */
  public void start() {
    if (directory.newestInstance() > 0) {
      onNewest(stored());
      if (isLearner) {
        load(directory.newest(), head -> installWaiting());
      }
    }
  }

  /**
   * Whether another thread is saving or loading the state machine. If so, the node's thread must
   * not touch it.
   */
  public boolean isSnapshotInProgress() {
    return task.isInProgress();
  }

  /** Returns a number that changes during a save or a load. Any thread may call this. */
  public long progress() {
    return task.steps();
  }

  /**
   * Whether the state machine has failed to load its own snapshot. The node then only votes until
   * it is restarted, and {@link #isSnapshotInProgress} stays true.
   */
  public boolean isUnloadable() {
    return isUnloadable;
  }

  /**
   * Computes {@link CommandApplier#fullStateHash} on the other thread. No snapshot may be in
   * progress, and the node must not be taking over as leader.
   */
  public void hashFully(final CompletableFuture<StateHash> result) {
    final long instance = replica.status().appliedThrough();
    final int version = applier.supportedVersions().max();
    final long[] hash = new long[1];
    fullHash = result;
    task.submit(
        machine -> hash[0] = applier.fullStateHash(task::onProgress),
        thrown -> {
          installWaiting();
          if (thrown == null) {
            result.complete(new StateHash(instance, hash[0], version));
          } else {
            result.completeExceptionally(thrown);
          }
        });
  }

  /** Whether another thread is loading a snapshot into the state machine. */
  public boolean isLoading() {
    return isLoading;
  }

  /** Advances the schedule after a value of {@code length} bytes has been applied. */
  public void onApplied(final long instance, final int length) {
    final boolean isOwnTurn = schedule.onApplied(length, applier.clusterTimeNs());
    if (applier.configuration().number() != scheduled.number()) {
      reschedule(schedule.logBytes());
    }
    if (isOwnTurn) {
      onTurn(instance);
    }
  }

  /** Exchanges snapshots with the peers of a new latest configuration from now on. */
  public void reconfigure(final Configuration latest) {
    server.reconfigure(latest);
    fetcher.reconfigure(latest);
    retention.reconfigure(latest);
  }

  /** Returns the instance of the newest snapshot, or 0. Any thread may call this. */
  public long newest() {
    return newest;
  }

  /** Returns the newest instance whose snapshot some node has loaded. Any thread may call this. */
  public long loadedThrough() {
    return loadCheck.loadedThrough();
  }

  /**
   * Holds back compaction after two instances, each of which may be {@link Long#MAX_VALUE}.
   *
   * @param forReaders counts within the same bound as the request of a peer.
   * @param forArchive counts for as long as the disk has room.
   */
  public void retainAfter(final long forReaders, final long forArchive) {
    readerNeedsAfter = forReaders;
    archivedThrough = forArchive;
  }

  /** Offers the newest snapshot to a node that has asked for compacted instances. */
  public void onNeeded(final int node) {
    server.offer(node);
  }

  /**
   * Runs one duty cycle and returns the amount of work done.
   *
   * @param nowNs the monotonic time in nanoseconds.
   */
  public int doWork(final long nowNs) {
    this.nowNs = nowNs;
    final int work = task.doWork() + worker.doWork() + server.doWork(nowNs) + fetcher.doWork(nowNs);
    final long incoming = fetcher.advancingInstance();
    replica
        .prefix()
        .suspendFetching(toInstall != null || (incoming != 0 && replica.prefix().lacks(incoming)));
    return work;
  }

  /**
   * Does the work that need not run in every duty cycle.
   *
   * @param nowNs the monotonic time in nanoseconds.
   */
  public void doSlowWork(final long nowNs) {
    this.nowNs = nowNs;
    // An operator needs a snapshot most after the quorum is lost, when no election can succeed.
    final boolean mustFinish = waiting != null && !replica.status().canWinElection();
    if (isSaving && !mustFinish && mayHaveToLead()) {
      // This node may have to become the leader, so the snapshot must not delay the election.
      task.abandon();
    }
    replaceCorruptRecords();
    pollRequests();
    takeIfDue();
    requestRetention();
    loadCheck.doSlowWork(nowNs);
    compactor.doSlowWork(
        Math.min(retention.neededAfter(nowNs), readerNeedsAfter),
        archivedThrough,
        loadCheck.loadedThrough(),
        nowNs);
    if (!isLearner && isCopyDue()) {
      wantsCopy = true;
    }
    if (wantsCopy || compactor.needsSnapshot()) {
      fetcher.look(nowNs);
    }
  }

  public void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.JOURNAL_SIZE_BYTES, store::maxBytes);
    metrics.register(
        Metric.JOURNAL_IS_HELD_BACK, () -> compactor.isHeldBack(loadCheck.loadedThrough()) ? 1 : 0);
    metrics.register(Metric.ARCHIVE_ROOM_BYTES, compactor::archiveRoom);
    metrics.register(Metric.SNAPSHOT_LOADED_INSTANCE, loadCheck::loadedThrough);
    metrics.register(Metric.SNAPSHOT_UNLOADABLE, () -> isUnloadable ? 1 : 0);
    metrics.register(Metric.SNAPSHOT_INSTANCE, () -> newest);
    metrics.register(Metric.SNAPSHOTS_RETAINED, () -> count);
    metrics.register(Metric.SNAPSHOTS_TAKEN, () -> taken);
    metrics.register(Metric.SNAPSHOTS_FETCHED, () -> fetched);
    metrics.register(Metric.SNAPSHOTS_INSTALLED, () -> installed);
    metrics.register(Metric.SNAPSHOTS_FAILED, () -> failed);
    metrics.register(Metric.SNAPSHOT_FETCH_BYTES, fetcher::received);
    metrics.register(Metric.SNAPSHOT_SAVE_MAX_NANOSECONDS, () -> longestSaveNs);
  }

  /**
   * Saves the current state to another directory on the calling thread. No snapshot may be in
   * progress.
   */
  public void saveTo(final SnapshotDirectory target) {
    target.save(
        metadata(stateMachine, replica.status().appliedThrough(), applier.clusterTimeNs(), 0),
        stateMachine::saveSnapshot,
        applier.systemState()::save);
  }

  @Override
  public void onFetchSnapshot(final int from, final long instance, final long position) {
    server.onFetch(from, instance, position, nowNs);
  }

  @Override
  public void onRetainLog(final int from, final long after) {
    retention.onRequest(from, after, nowNs);
  }

  @Override
  public void onSnapshotLoaded(final int from, final long instance) {
    loadCheck.onReported(instance, nowNs);
  }

  @Override
  public void onSnapshotChunk(
      final int from,
      final long instance,
      final long position,
      final long total,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    fetcher.onChunk(from, instance, position, total, buffer, offset, length, nowNs);
  }

  @Override
  public void close() {
    CloseHelper.closeAll(task, worker, fetcher, server);
    final IllegalStateException closed = new IllegalStateException("the node is closed");
    Stream.of(requests.get(), waiting, fullHash)
        .filter(Objects::nonNull)
        .forEach(request -> request.completeExceptionally(closed));
  }

  /**
   * Asks the peers for the log after a snapshot, from its transfer until this node has caught up.
   */
  private void requestRetention() {
    isCatchingUp &= replica.status().chosenThrough() < replica.status().knownChosen();
    final long incoming = fetcher.instance();
    if (toInstall != null) {
      retention.request(toInstall.instance(), nowNs);
    } else if (incoming != 0 && replica.prefix().lacks(incoming)) {
      retention.request(incoming, nowNs);
    } else if (isCatchingUp) {
      retention.request(replica.status().chosenThrough(), nowNs);
    }
  }

  private void onTurn(final long instance) {
    isDue |= !isSaving && instance > newest;
    takeIfDue();
  }

  private void takeIfDue() {
    final ReplicaStatus status = replica.status();
    if (!isDue || isSaving || task.isInProgress() || status.isRecoveringLeader()) {
      return;
    }
    if (status.appliedThrough() <= newest) {
      isDue = false;
    } else if (status.isLeader() && !isAlone && !(wantsCopy && store.isShortOfSpace())) {
      // A leader that gets no copy lets its log grow, and pauses its clients only as a last resort.
      isDue = false;
      wantsCopy = true;
    } else if (!mayHaveToLead() && (hasCaughtUp() || store.isShortOfSpace())) {
      wantsCopy = false;
      take(status.appliedThrough(), schedule.trigger());
    }
  }

  /**
   * After a save, the node applies the log for at least as long. If saves outlast the interval, it
   * would otherwise save all the time and never be ready.
   */
  private boolean hasCaughtUp() {
    return replica.status().knownChosen() - replica.status().appliedThrough() <= MAX_LAG
        && (lastSaveNs == 0 || nowNs - saveStartNs >= 2 * lastSaveNs);
  }

  private boolean mayHaveToLead() {
    return replica.status().leaderId() == Replica.NO_LEADER && replica.status().hasCapacity();
  }

  /** Starts to save the state. Nothing is applied until the save has ended. */
  private void take(final long instance, final String cause) {
    logger.onInfo(Kind.SNAPSHOT, "is taking a snapshot at instance {} {}", instance, cause);
    saveStartNs = nowNs;
    lastSaveNs = 0;
    final long clusterTimeNs = applier.clusterTimeNs();
    final long logBytes = schedule.logBytes();
    // Clients wait for the leader's snapshot, so it runs at full speed.
    final boolean isThrottled = !replica.status().isLeader();
    final boolean loadsBack = mustLoadBack();
    isSaving = true;
    isDue = false;
    task.submit(
        machine -> {
          save(metadata(machine, instance, clusterTimeNs, logBytes), isThrottled);
          if (loadsBack) {
            verifyOutgoing();
          }
        },
        thrown -> {
          longestSaveNs = Math.max(longestSaveNs, nowNs - saveStartNs);
          onWritten(instance, loadsBack, thrown);
        });
  }

  /** A follower also steps in if its journal fills up and no load is reported between its turns. */
  private boolean mustLoadBack() {
    final boolean isHeldBack =
        loadCheck.loadedThrough() <= newest
            && store.isShortOfSpace()
            && !replica.status().isLeader();
    return waiting != null || isHeldBack || loadCheck.isOwnDuty();
  }

  /**
   * The system state and the applied configuration change only when a value is applied, so they are
   * frozen with the state machine.
   */
  private void save(final SnapshotMetadata head, final boolean isThrottled) {
    directory.write(
        head,
        output -> stateMachine.saveSnapshot(task.paced(output, isThrottled)),
        output -> applier.systemState().save(task.paced(output, isThrottled)));
  }

  private SnapshotMetadata metadata(
      final StateMachine machine,
      final long instance,
      final long clusterTimeNs,
      final long logBytes) {
    final Configuration applied = applier.configuration();
    return new SnapshotMetadata(
        settings.clusterId(),
        applied.instance() == 0 ? null : applied,
        instance,
        clusterTimeNs,
        logBytes,
        CommandApplier.stateHash(machine.stateHash(), applier.systemHash()),
        applier.supportedVersions().max(),
        settings.application(),
        applier.applicationVersion(),
        applied.agreed().formatVersion());
  }

  private void onWritten(final long instance, final boolean loadsBack, final Throwable thrown) {
    // Read the flag first, because installing a snapshot starts a new task and resets it.
    final boolean isAbandoned = task.isAbandoned();
    if (thrown == null && loadsBack && !isAbandoned && !loadCheck.hasPeerFailed()) {
      task.submit(machine -> loadBack(), failure -> onLoadedBack(instance, failure));
      return;
    }
    installWaiting();
    if (thrown == null) {
      worker.execute(() -> admitOwn(instance, false));
    } else {
      onFailed(thrown, isAbandoned);
    }
  }

  /** A corrupt file must be found before it replaces the state. */
  private void verifyOutgoing() {
    try (SnapshotReader file =
        SnapshotReader.open(directory.disk(), directory.outgoing(), settings.clusterId())) {
      file.readAll(position -> task.onProgress());
    }
  }

  private void loadBack() {
    load(
        new SystemState(),
        SnapshotReader.open(directory.disk(), directory.outgoing(), settings.clusterId()));
  }

  /**
   * After a failure a follower keeps voting. If it stopped, the next follower would take over its
   * duty and stop as well. A leader is useless without its state, so it does stop.
   */
  private void onLoadedBack(final long instance, final Throwable thrown) {
    if (thrown == null) {
      installWaiting();
      worker.execute(() -> admitOwn(instance, true));
      return;
    }
    final SnapshotException reason =
        new SnapshotException(
            "the state machine cannot load the snapshot that it has just saved, so the log is kept;"
                + " correct saveSnapshot or loadSnapshot, and restart the node: instance="
                + instance
                + " reason="
                + thrown,
            thrown);
    endFailedSave(reason);
    if (replica.status().isLeader()) {
      throw reason;
    }
    isUnloadable = true;
    task.quarantine();
    loadCheck.onFailed(nowNs);
    logger.onError("has lost its state, and only votes from now on", reason);
  }

  private void admitOwn(final long instance, final boolean isLoaded) {
    try {
      admit(directory.outgoing(), instance, isLoaded);
      final Stored stored = stored();
      worker.complete(
          () -> {
            if (isLoaded) {
              loadCheck.onLoaded(instance, nowNs);
            }
            onSaved(stored);
          });
    } catch (final RuntimeException | Error e) {
      // Report every failure, or the save would stay in progress forever.
      worker.complete(() -> onFailed(e, false));
    }
  }

  /** A restart does not publish the events of the newest snapshot again, so they are synced. */
  private SnapshotMetadata admit(final Path file, final long instance, final boolean isLoaded) {
    applier.events().sync();
    directory.pin(isLoaded ? instance : loadCheck.loadedThrough());
    return directory.admit(file, instance);
  }

  private void onSaved(final Stored stored) {
    isSaving = false;
    taken++;
    lastSaveNs = nowNs - saveStartNs;
    logger.onInfo(
        Kind.SNAPSHOT,
        "saved the snapshot of instance {} ({} bytes) in {} ms",
        stored.newest,
        stored.bytes,
        TimeUnit.NANOSECONDS.toMillis(lastSaveNs));
    onNewest(stored);
    if (waiting != null) {
      compactor.freeSpace(newest);
      waiting.complete(stored.newest);
      waiting = null;
    }
  }

  private void onFailed(final Throwable thrown, final boolean isAbandoned) {
    final SnapshotException reason =
        thrown instanceof SnapshotException known
            ? known
            : new SnapshotException("the state cannot be saved: " + thrown, thrown);
    if (isAbandoned) {
      isDue = true;
      logger.onWarning(
          "a snapshot was abandoned because the node may have to lead or must load a newer"
              + " snapshot; it will be taken again");
    } else {
      logger.onError("could not take a snapshot and will retry at its next scheduled one", reason);
    }
    endFailedSave(reason);
  }

  private void endFailedSave(final SnapshotException reason) {
    isSaving = false;
    failed++;
    if (waiting != null) {
      waiting.completeExceptionally(reason);
      waiting = null;
    }
  }

  private void onNewest(final Stored stored) {
    newest = stored.newest;
    newestHead = stored.head;
    count = stored.count;
    newestNs = nowNs;
    compactor.onNewest(stored.coveredThrough, stored.bytes);
    server.newest(stored.newest, stored.bytes);
  }

  /** Installs a snapshot, if one is waiting. No save or load may be in progress. */
  private void installWaiting() {
    if (toInstall == null) {
      return;
    }
    final long instance = toInstall.instance();
    replica.stepDown();
    if (isLearner && instance > replica.status().appliedThrough()) {
      load(
          toInstall,
          head -> {
            resumeAfter(head);
            installed(head);
          });
    } else {
      installed(toInstall);
    }
  }

  private void installed(final SnapshotMetadata head) {
    toInstall = null;
    installed++;
    isCatchingUp = true;
    replica.prefix().installed(head.instance(), head.change());
  }

  /**
   * Lets the newest snapshot replace the corrupt records that it covers, as a restart would. They
   * delay a seal and may prevent an election. The peers may have compacted them, and without a
   * leader no newer snapshot may ever be taken. A server that has not applied those records loads
   * the snapshot, but not while it fetches a newer one, whose arrival could delete the file.
   */
  private void replaceCorruptRecords() {
    if (replica.status().firstFaulty() <= newest
        && replica.status().leaderId() == Replica.NO_LEADER
        && !task.isInProgress()
        && (newest <= replica.status().appliedThrough() || fetcher.isIdle())) {
      toInstall = newestHead;
      installWaiting();
    }
  }

  private void resumeAfter(final SnapshotMetadata head) {
    applier.restore(head.clusterTimeNs());
    applier.restore(head.configuration(settings.configuration()));
    reschedule(head.logBytes());
  }

  /** Gives one turn to each learner of the applied configuration. Any other node has none. */
  private void reschedule(final long logBytes) {
    scheduled = applier.configuration();
    final List<Member> learners = scheduled.members().stream().filter(Member::isLearner).toList();
    final int index = Configuration.indexOf(learners, settings.nodeId());
    isAlone = learners.size() == 1 && index == 0;
    schedule.divide(Math.max(1, learners.size()), index < 0 ? Integer.MAX_VALUE : index);
    schedule.start(logBytes, applier.clusterTimeNs());
  }

  /**
   * Adopts the system state that was loaded with the state machine, or rethrows the load's failure.
   */
  private void onLoaded(final SystemState systemState, final Throwable thrown) {
    if (thrown != null) {
      LangUtil.rethrowUnchecked(thrown);
    }
    applier.systemState().replaceBy(systemState);
  }

  /**
   * Starts to load a snapshot. The file is opened immediately, because a newer snapshot may arrive
   * and cause its deletion before the worker reads it.
   */
  private void load(final SnapshotMetadata head, final Consumer<SnapshotMetadata> loaded) {
    checkUsable(head);
    final long instance = head.instance();
    final SnapshotReader snapshot =
        SnapshotReader.open(directory.disk(), directory.file(instance), settings.clusterId());
    final SystemState systemState = new SystemState();
    logger.onInfo(Kind.RECOVERY, "is loading the snapshot of instance {}", instance);
    isLoading = true;
    task.submit(
        machine -> load(systemState, snapshot),
        thrown -> {
          onLoaded(systemState, thrown);
          isLoading = false;
          loadCheck.onLoaded(instance, nowNs);
          logger.onInfo(Kind.RECOVERY, "loaded the snapshot of instance {}", instance);
          loaded.accept(snapshot.head());
        });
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

  private void load(final SystemState systemState, final SnapshotReader snapshot) {
    try (snapshot) {
      snapshot.loadInto(stateMachine, systemState, task::onProgress);
    }
  }

  private void pollRequests() {
    final boolean isBusy = !isUnloadable && (isSaving || task.isInProgress() || waiting != null);
    final CompletableFuture<Long> request = isBusy ? null : requests.get();
    if (request == null) {
      return;
    }
    if (!isLearner) {
      refuse(request, "is a witness and has no state machine; ask a follower that has one");
    } else if (isUnloadable) {
      refuse(request, "could not load its last snapshot; its log gives the reason");
    } else if (replica.status().isLeader() && !isAlone) {
      refuse(request, "is the leader and must not pause; ask a follower");
    } else if (replica.status().isRecoveringLeader()) {
      refuse(request, "is taking over as leader; try again");
    } else if (replica.status().appliedThrough() < newest
        || (replica.status().appliedThrough() == newest && loadCheck.loadedThrough() >= newest)) {
      compactor.freeSpace(newest);
      request.complete(newest);
    } else if (loadCheck.hasPeerFailed()) {
      refuse(
          request,
          "takes no snapshot on request, because another node could not load its own; synod status names that node");
    } else {
      waiting = request;
      take(replica.status().appliedThrough(), "on request");
    }
  }

  private void refuse(final CompletableFuture<Long> request, final String reason) {
    request.completeExceptionally(
        new IllegalStateException("node " + settings.nodeId() + " " + reason));
  }

  /** Whether a witness, which takes no snapshots itself, should fetch a newer one. */
  private boolean isCopyDue() {
    final long bytes = settings.intervalBytes();

    final long ns = settings.intervalNs();
    return (bytes > 0 && compactor.bytesSinceNewest() >= bytes)
        || (ns > 0 && nowNs - newestNs >= ns);
  }

  /** Summarizes the directory. Only the thread that currently owns the directory may call this. */
  private Stored stored() {
    return new Stored(
        directory.newestInstance(),
        directory.newest(),
        directory.newestLength(),
        directory.count(),
        directory.coveredThrough());
  }

  private record Stored(
      long newest, SnapshotMetadata head, long bytes, int count, long coveredThrough) {}

  private final class FetchedSnapshots implements SnapshotFetcher.Owner {
    @Override
    public boolean wants(final long instance) {
      return instance > newest
          && toInstall == null
          && (wantsCopy || compactor.needsSnapshot() || replica.prefix().lacks(instance));
    }

    @Override
    public int leaderId() {
      return replica.status().leaderId();
    }

    @Override
    public SnapshotPart intactPart(final Path file) {
      return SnapshotReader.intactPart(directory.disk(), file, settings.clusterId());
    }

    @Override
    public void admit(final Path file, final long instance) {
      final SnapshotMetadata head = SnapshotManager.this.admit(file, instance, false);
      final Stored stored = stored();
      worker.complete(
          () -> {
            lastFetched = head;
            // The node may have saved a snapshot during the transfer, and be due for the next.
            isDue &= stored.newest <= newest;
            onNewest(stored);
          });
    }

    @Override
    public void onFetched(final long instance) {
      fetched++;
      logger.onInfo(
          Kind.SNAPSHOT,
          "fetched the snapshot of instance {} from a peer: {}",
          instance,
          replica.prefix().lacks(instance)
              ? "it lacks log entries that the snapshot covers"
              : "it needs one to compact its journal");
      fetchProblem = "";
      wantsCopy = false;
      if (replica.prefix().lacks(instance)) {
        toInstall = lastFetched;
        if (task.isInProgress()) {
          // The state that is being saved or loaded is older than the fetched snapshot.
          task.abandon();
        } else {
          installWaiting();
        }
      }
    }

    @Override
    public void onFetchFailed(final String reason) {
      failed++;
      if (!reason.equals(fetchProblem)) {
        fetchProblem = reason;
        logger.onWarning("could not fetch a snapshot and will retry: " + reason);
      }
    }
  }
}
