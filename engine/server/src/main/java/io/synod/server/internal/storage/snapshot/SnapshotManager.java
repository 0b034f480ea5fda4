package io.synod.server.internal.storage.snapshot;

import io.synod.api.StateMachine;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.SnapshotSender;
import io.synod.server.common.StateHash;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.server.internal.storage.journal.LogSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Coordinates a node's snapshots. It keeps those that the {@link SnapshotSaver} has written or a
 * peer has sent, compacts the log that they cover, serves them to other nodes, and passes them to
 * the {@link SnapshotLoader} if the node lacks that log.
 *
 * <p>Unlike in Aeron Cluster, a snapshot does not pause the whole cluster. The state machine is
 * saved or loaded on a separate thread while the node keeps voting, and a second worker does all
 * other blocking I/O.
 */
public final class SnapshotManager implements SnapshotHandler, AutoCloseable {
  /** The name of the snapshot directory inside the data directory. */
  public static final String DIRECTORY = "snapshots";

  /** The start of the name of the worker that saves and loads the state machine. */
  public static final String STATE_WORKER = "synod-state-";

  private static final String GROWTH_WARNING =
      "has used at least half of the space for its journal, takes no snapshot by itself, and stops voting if"
          + " the space runs out: run synod snapshot take from time to time, which releases the log"
          + " before the previous snapshot, or enlarge the disk, journal.max.bytes or the heap, which"
          + " holds the journal's index";

  private final SnapshotSettings settings;
  private final StateMachine stateMachine;
  private final SnapshotTask task;
  private final ErrorLogger logger;
  private final boolean isLearner;

  private final SnapshotDirectory directory;
  private final Worker worker;
  private final Supplier<CompletableFuture<Long>> requests;

  private final LogSpace store;
  private final SnapshotListener replay;
  private final SnapshotSaver saver;
  private final SnapshotLoader loader;
  private final LogCompactor compactor;
  private final Replica replica;
  private final CommandApplier applier;
  private final SnapshotServer server;
  private final SnapshotFetcher fetcher;
  private final LogRetention retention;
  private final FetchedSnapshots fetches = new FetchedSnapshots();

  /** The directory as the node's thread last learned it from the worker. */
  private volatile Stored stored = Stored.NOTHING;

  /** When {@link #stored} was last replaced. */
  private long storedNs;

  /** The last request for a hash of the whole state, or null. */
  private CompletableFuture<StateHash> fullHash;

  private volatile boolean isOutgrowingSpace;
  private long nowNs;

  /**
   * Creates the manager and its two workers. Call {@link #restore}, start the replica, and then
   * call {@link #start}.
   *
   * @param directory a directory on which {@link SnapshotDirectory#findNewest} has been called.
   *     Nothing else may use it.
   * @param requests supplies the next request for a snapshot, or null if there is none.
   */
  public SnapshotManager(
      final SnapshotSettings settings,
      final SnapshotDirectory directory,
      final StateMachine stateMachine,
      final CommandApplier applier,
      final Replica replica,
      final LogSpace store,
      final SnapshotListener replay,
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
    this.replay = replay;
    task =
        new SnapshotTask(
            stateMachine,
            replica.prefix(),
            workers.create(STATE_WORKER + settings.nodeId()),
            settings.isStateless());
    isLearner = replica.status().applies();
    applier.restore(settings.configuration());
    saver =
        new SnapshotSaver(
            settings,
            directory,
            task,
            applier,
            replica.status(),
            store,
            replay,
            new SavedSnapshots(),
            logger);
    loader =
        new SnapshotLoader(
            settings, directory, task, applier, replica, replay, this::resumeAfter, logger);
    worker = workers.create("synod-snapshots-" + settings.nodeId());
    compactor = new LogCompactor(store, replica, worker, logger, settings, directory.kept());
    retention = new LogRetention(settings, peers);
    server = new SnapshotServer(settings, directory.disk(), peers, worker, directory::file);
    fetcher =
        new SnapshotFetcher(
            settings, directory.disk(), peers, worker, directory.incoming(), fetches);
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
      onStored(Stored.of(directory));
      if (isLearner) {
        loader.start(directory.newest());
      }
      if (task.isOnRequest()) {
        worker.execute(this::verifyOlder);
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
          loader.installWaiting();
          if (thrown == null) {
            result.complete(new StateHash(instance, hash[0], version));
          } else {
            result.completeExceptionally(thrown);
          }
        });
  }

  /** Fails the current save and all later ones at their next write. Any thread may call this. */
  public void stopSaving() {
    task.stopSaving();
  }

  /** Whether another thread is loading a snapshot into the state machine. */
  public boolean isLoading() {
    return loader.isLoading();
  }

  /** Advances the schedule after a value of {@code length} bytes has been applied. */
  public void onApplied(final long instance, final int length) {
    saver.onApplied(instance, length);
  }

  /** Exchanges snapshots with the peers of a new latest configuration from now on. */
  public void reconfigure(final Configuration latest) {
    server.reconfigure(latest);
    fetcher.reconfigure(latest);
    retention.reconfigure(latest);
  }

  /** Returns the instance of the newest snapshot, or 0. Any thread may call this. */
  public long newest() {
    return stored.newest;
  }

  /** Returns the conditions that need an operator, and empty texts. Any thread may call this. */
  public List<String> warnings() {
    return List.of(saver.warning(), isOutgrowingSpace ? GROWTH_WARNING : "");
  }

  /**
   * Holds back compaction after two instances, each of which may be {@link Long#MAX_VALUE}.
   *
   * @param forReaders counts within the same bound as the request of a peer.
   * @param forArchive counts for as long as the disk has room.
   */
  public void retainAfter(final long forReaders, final long forArchive) {
    retention.retainLocally(forReaders, forArchive);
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
    saver.tick(nowNs);
    final int work = task.doWork() + worker.doWork() + server.doWork(nowNs) + fetcher.doWork(nowNs);
    final long incoming = fetcher.advancingInstance();
    replica
        .prefix()
        .suspendFetching(
            loader.installing() != 0 || (incoming != 0 && replica.prefix().lacks(incoming)));
    return work;
  }

  /**
   * Does the work that need not run in every duty cycle.
   *
   * @param nowNs the monotonic time in nanoseconds.
   */
  public void doSlowWork(final long nowNs) {
    this.nowNs = nowNs;
    saver.tick(nowNs);
    replaceCorruptRecords();
    saver.doSlowWork(requests);
    loader.doSlowWork();
    watchGrowth();
    requestRetention();
    if (isLearner) {
      retention.report(reportedPosition(), nowNs);
    }
    final long compacted = replica.prefix().compactedThrough();
    compactor.doSlowWork(
        retention.neededAfter(compacted, nowNs),
        retention.lowestReported(compacted),
        retention.archivedThrough(),
        nowNs);
    if (wantsCopy() || compactor.needsSnapshot()) {
      fetcher.look(nowNs);
    }
  }

  public void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.JOURNAL_SIZE_BYTES, store::maxBytes);
    metrics.register(Metric.SNAPSHOT_NEEDED, () -> isOutgrowingSpace ? 1 : 0);
    saver.registerMetrics(metrics);
    compactor.registerMetrics(metrics);
    metrics.register(Metric.SNAPSHOT_INSTANCE, () -> stored.newest);
    metrics.register(Metric.SNAPSHOTS_RETAINED, () -> stored.count);
    metrics.register(Metric.OLDEST_APPLICATION_VERSION, this::oldestApplicationVersion);
    metrics.register(Metric.SNAPSHOTS_FETCHED, () -> fetches.count);
    metrics.register(Metric.SNAPSHOTS_INSTALLED, loader::installed);
    metrics.register(Metric.SNAPSHOTS_FAILED, () -> saver.failures() + fetches.failures);
    metrics.register(Metric.SNAPSHOT_FETCH_BYTES, fetcher::received);
  }

  /**
   * Saves the current state to another directory on the calling thread. No snapshot may be in
   * progress.
   */
  public void saveTo(final SnapshotDirectory target) {
    target.save(
        saver.metadata(stateMachine, replica.status().appliedThrough()),
        output -> UserCode.saveSnapshot(stateMachine, output),
        applier.systemState()::save);
  }

  @Override
  public void onFetchSnapshot(final int from, final long instance, final long position) {
    server.onFetch(from, instance, position, nowNs);
  }

  @Override
  public void onRetainLog(final int from, final long after, final boolean isFromSnapshot) {
    if (isFromSnapshot) {
      retention.onRequest(from, after, nowNs);
    } else {
      retention.onReport(from, after);
    }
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
    saver.failRequest(closed);
    Stream.of(requests.get(), fullHash)
        .filter(Objects::nonNull)
        .forEach(request -> request.completeExceptionally(closed));
  }

  /** A new member replays the log from its beginning if a journal still has that. */
  private long oldestApplicationVersion() {
    final boolean hasBeginning = store.truncatedThrough() == 0 && store.gapThrough() == 0;
    return hasBeginning || stored.newest == 0
        ? settings.configuration().agreed().applicationVersion()
        : stored.oldestVersion;
  }

  /**
   * Asks the peers for the log after a snapshot, from its transfer until this node has caught up.
   */
  private void requestRetention() {
    final long incoming = fetcher.instance();
    if (loader.installing() != 0) {
      retention.request(loader.installing(), nowNs);
    } else if (incoming != 0 && replica.prefix().lacks(incoming)) {
      retention.request(incoming, nowNs);
    } else if (loader.isCatchingUp()) {
      retention.request(replica.status().chosenThrough(), nowNs);
    }
  }

  /**
   * A node that restarts to load a snapshot is silent for too long for a request, but a report does
   * not expire.
   */
  private long reportedPosition() {
    final long incoming =
        task.isOnRequest() ? Math.max(fetcher.instance(), loader.installing()) : 0;
    return Math.max(incoming, replica.status().chosenThrough());
  }

  /**
   * Without this, a node that restarts for each snapshot would never have enough of them to compact
   * its log.
   */
  private void verifyOlder() {
    directory.verifyOlder();
    final long covered = directory.coveredThrough();
    worker.complete(() -> compactor.onCovered(covered));
  }

  /** A restart does not publish the events of the newest snapshot again, so they are synced. */
  private SnapshotMetadata admit(final Path file, final long instance) {
    return directory.admitWithEvents(file, instance, applier.events());
  }

  private void onStored(final Stored latest) {
    stored = latest;
    storedNs = nowNs;
    compactor.onNewest(latest.coveredThrough, latest.length);
    server.newest(latest.newest, latest.length);
  }

  /**
   * Lets the newest snapshot replace the corrupt records that it covers, as a restart would. They
   * delay a seal and may prevent an election. The peers may have compacted them, and without a
   * leader no newer snapshot may ever be taken. A server that has not applied those records loads
   * the snapshot, but not while it fetches a newer one, whose arrival could delete the file.
   */
  private void replaceCorruptRecords() {
    if (replica.status().firstFaulty() <= stored.newest
        && replica.status().leaderId() == Replica.NO_LEADER
        && !task.isInProgress()
        && (stored.newest <= replica.status().appliedThrough() || fetcher.isIdle())) {
      loader.install(stored.head);
    }
  }

  private void resumeAfter(final SnapshotMetadata head) {
    applier.restore(head.instance(), head.clusterTimeNs(), head.logBytes());
    applier.restore(head.configuration(settings.configuration()));
    applier.restore(head.histories());
    saver.reschedule(head.logBytes());
  }

  private boolean wantsCopy() {
    if (saver.awaitsOperator()) {
      // One request then gives every node the snapshot, as it does in Aeron Cluster.
      return isLevelWithLeader();
    }
    return isLearner ? saver.wantsCopy() : isCopyDue();
  }

  /** A node that lags must not look for a snapshot, because it would prefer that to the log. */
  private boolean isLevelWithLeader() {
    final ReplicaStatus status = replica.status();
    return replay.phase() == ReplayPhase.LIVE
        && status.leaderId() != Replica.NO_LEADER
        && status.chosenThrough() >= status.knownChosen();
  }

  private void watchGrowth() {
    final boolean isShort = saver.awaitsOperator() && store.isShortOfSpace();
    if (isShort && !isOutgrowingSpace) {
      logger.onWarning(GROWTH_WARNING);
    }
    isOutgrowingSpace = isShort;
  }

  /** Whether a witness, which takes no snapshots itself, should fetch a newer one. */
  private boolean isCopyDue() {
    final long bytes = settings.intervalBytes();
    final long ns = settings.intervalNs();
    return (bytes > 0 && compactor.bytesSinceNewest() >= bytes)
        || (ns > 0 && nowNs - storedNs >= ns)
        || (settings.hasInterval() && store.isShortOfSpace());
  }

  /**
   * A summary of the snapshots in the directory.
   *
   * @param newest the instance of the newest snapshot, or 0.
   * @param head its header, or null.
   * @param length its length in bytes.
   * @param oldestVersion the application version of the oldest snapshot, or 0.
   */
  private record Stored(
      long newest,
      SnapshotMetadata head,
      long length,
      int count,
      long coveredThrough,
      int oldestVersion) {
    static final Stored NOTHING = new Stored(0, null, 0, 0, 0, 0);

    /** Only the thread that currently owns the directory may call this. */
    static Stored of(final SnapshotDirectory directory) {
      return new Stored(
          directory.newestInstance(),
          directory.newest(),
          directory.newestLength(),
          directory.count(),
          directory.coveredThrough(),
          directory.oldestApplicationVersion());
    }
  }

  /** Keeps the snapshots that this node has saved. */
  private final class SavedSnapshots implements SnapshotSaver.Owner {
    @Override
    public long newest() {
      return stored.newest;
    }

    @Override
    public long newestLength() {
      return stored.length;
    }

    @Override
    public void onStateReleased() {
      loader.installWaiting();
    }

    @Override
    public void publish(final long instance, final Consumer<Throwable> done) {
      worker.execute(() -> admitOutgoing(instance, done), done);
    }

    @Override
    public void onRequestServed() {
      compactor.freeSpace(stored.newest);
    }

    private void admitOutgoing(final long instance, final Consumer<Throwable> done) {
      admit(directory.outgoing(), instance);
      final Stored latest = Stored.of(directory);
      worker.complete(
          () -> {
            onStored(latest);
            done.accept(null);
          });
    }
  }

  /** Decides which snapshots to fetch, and keeps or installs those that arrive. */
  private final class FetchedSnapshots implements SnapshotFetcher.Owner {
    /** The header of the last snapshot that was fetched, or null. */
    private SnapshotMetadata lastFetched;

    /** Why the last transfer failed, so that a repetition is not logged. Otherwise it is empty. */
    private String problem = "";

    private long count;
    private long failures;

    @Override
    public boolean wants(final long instance) {
      if (instance <= stored.newest || loader.installing() != 0) {
        return false;
      }
      if (!replica.prefix().lacks(instance)) {
        return compactor.needsSnapshot() || wantsCopy();
      }
      final boolean isUseful =
          compactor.needsSnapshot() ? !saver.saveToFreeSpace() : loader.acceptsOffer(nowNs);
      // While its disk is full, a node falls behind again after every installation.
      return isUseful && store.canRecordInstallation();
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
      final SnapshotMetadata head = SnapshotManager.this.admit(file, instance);
      final Stored latest = Stored.of(directory);
      worker.complete(
          () -> {
            lastFetched = head;
            // The node may have saved a snapshot during the transfer, and be due for the next.
            if (latest.newest > stored.newest) {
              saver.onCopied();
            }
            onStored(latest);
          });
    }

    @Override
    public void onFetched(final long instance) {
      store.recordChosen();
      count++;
      logger.onInfo(
          Kind.SNAPSHOT,
          "fetched the snapshot of instance {} from a peer: {}",
          instance,
          replica.prefix().lacks(instance)
              ? "it lacks log entries that the snapshot covers"
              : "it needs one to compact its journal");
      problem = "";
      if (replica.prefix().lacks(instance)) {
        loader.install(lastFetched);
      }
    }

    @Override
    public void onFetchFailed(final String reason) {
      failures++;
      if (!reason.equals(problem)) {
        problem = reason;
        logger.onWarning("could not fetch a snapshot and will retry: " + reason);
      }
    }
  }
}
