package io.synod.server.internal.node.host;

import com.sun.management.ThreadMXBean;
import io.aeron.exceptions.AeronException;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.common.StateDivergedException;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.clients.listener.TcpClients;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.export.ProgressFile;
import io.synod.server.internal.node.startup.CertificateSigner;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.node.startup.MemberService;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.peers.transport.AeronRuntime;
import io.synod.server.internal.peers.transport.MemberAccess;
import io.synod.server.internal.peers.transport.PeerTransport;
import io.synod.server.internal.peers.transport.TransportSettings;
import io.synod.server.internal.replica.group.CallbackWatchdog;
import io.synod.server.internal.replica.group.DivergenceException;
import io.synod.server.internal.replica.group.Environment;
import io.synod.server.internal.replica.group.Interceptor;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.group.TransferCoordinator;
import io.synod.server.internal.replica.health.Handicap;
import io.synod.server.internal.replica.membership.ConfigurationDiff;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.runtime.AutoIdleStrategy;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.runtime.metrics.CountersFile;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.ApplicationMetrics;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.server.internal.storage.datadir.Ballast;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotDisk;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Hosts a {@link ReplicaGroup} on Aeron, files and threads. One thread starts the agent, calls
 * {@link #doWork} repeatedly and closes it. Other threads may call only the methods that say so.
 *
 * <p>An exception in a duty cycle stops the node before it sends another vote.
 */
public final class NodeAgent implements Agent {
  private static final int MIN_CYCLES_AFTER_RESIGNING = 64;
  private static final long VOTE_AFTER_RESIGNING_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LAST_HASH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
  private static final String COUNTERS_FILE_NAME = "counters.dat";

  private final NodeConfig config;
  private final StateMachine stateMachine;
  private final BiFunction<JournalSettings, RecoveryProgress, Journal> journals;
  private final Listener listener;
  private final NodeLogger logger;
  private final Runnable warmUp;
  private final SafetyStop safetyStop;
  private final NodeLatency latency;
  private final ApplicationMetrics applicationMetrics;
  private final int build;
  private final ThreadSupervisor threads = ThreadSupervisor.current();

  private Journal journal;
  private Founding founding;
  private CountersFile countersFile;
  private Metrics metrics;
  private NodeFeed feed;
  private AeronRuntime runtime;
  private PeerTransport peers;
  private TcpClients tcpClients;
  private ReplicaGroup group;
  private StorageCheck storage;
  private ProgressFile archiveProgress;

  private final ThreadMXBean allocation = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  /** Null unless the state machine must be saved and loaded on the node's thread. */
  private StandInWorker stateWorker;

  /** Null if the node runs on the caller's thread. */
  private IdleStrategy ownIdle;

  /** The thread that last ran the duty cycle. */
  private Thread thread;

  private Configuration effective;
  private Configuration latest;
  private boolean isStarted;
  private boolean isFailed;
  private boolean isRemoved;
  private boolean hasWorked;
  private boolean awaitsSync;
  private long nowNs;
  private long slowWorkNs;
  private long longestCycleNs;
  private long busyNs;
  private volatile long progressNs;
  private volatile long callbackNs;
  private volatile boolean hasDiverged;
  private volatile Throwable watchFailure;

  /**
   * Creates an agent that opens nothing before {@link #onStart}.
   *
   * @param journals opens the journal.
   * @param listener is closed with the agent.
   * @param warmUp runs after the data directory has been locked and accepted, so that a start that
   *     must fail does so at once.
   */
  public NodeAgent(
      final NodeConfig config,
      final StateMachine stateMachine,
      final BiFunction<JournalSettings, RecoveryProgress, Journal> journals,
      final Listener listener,
      final NodeLogger logger,
      final Runnable warmUp) {
    this.listener = listener;
    this.warmUp = warmUp;
    this.config = config;
    this.journals = journals;
    this.stateMachine = stateMachine;
    build = ServiceBuild.of(stateMachine);
    applicationMetrics = ApplicationMetrics.of(stateMachine);
    this.logger = logger;
    safetyStop = new SafetyStop(config.dataDirectory());
    latency = new NodeLatency(config, logger);
  }

  @Override
  public String roleName() {
    return "synod-" + config.nodeId();
  }

  /** Opens the files and the streams, and recovers. If that fails, nothing stays open. */
  @Override
  public void onStart() {
    try {
      thread = Thread.currentThread();
      final long startNs = System.nanoTime();
      safetyStop.check();
      final JournalSettings journalSettings = PackageSettings.journal(config);
      final Ballast ballast = new Ballast(config.dataDirectory(), journalSettings.maxValueLength());
      ballast.release();
      journal = journals.apply(journalSettings, this::onRecovering);
      safetyStop.reserve();
      founding = new Founding(config.nodeId(), journal.origin(), new SecureRandom().nextLong() | 1);
      countersFile = openCounters();
      metrics = new Metrics(countersFile);
      // These three steps may take a long time. Aeron must be served once it is launched.
      warmUp.run();
      feed = new NodeFeed(config, listener, journal.history().orElseThrow(), logger);
      final SnapshotDirectory snapshots = openSnapshots();
      final TransportSettings transport = PackageSettings.transport(config);
      runtime = AeronRuntime.launch(transport, logger);
      peers = new PeerTransport(runtime, new NodeAccess(), logger);
      tcpClients = new TcpClients(feed.admission()::refusal, listener::cannotForwardTo);
      group =
          new ReplicaGroup(
              PackageSettings.group(
                  config,
                  transport.wireConfig(),
                  NodeListener.clientRoom(config, listener.limits())),
              stateMachine,
              environment(snapshots));

      archiveProgress =
          new ProgressFile(
              config.dataDirectory(),
              group.archive(),
              config.get(NodeSettings.ARCHIVE_MAX_LAG_MS),
              logger);
      enterHistory();
      group.start(System.nanoTime());
      if (!founding.origin().equals(journal.origin())) {
        // The other founders must never learn a disk id that a crash could lose.
        journal.recordFounders(founding.origin());
      }
      recordFounders();
      journal.prepareSeal();
      ballast.restore(config.diskReserveBytes());
      startStorageCheck();
      registerMetrics();
      nowNs = System.nanoTime();
      slowWorkNs = nowNs;
      progressNs = nowNs;
      callbackNs = nowNs;
      // The watchdog may need this thread's core to give the engine back.
      group.applier().gate().idleStrategy(YieldingIdleStrategy.INSTANCE);
      group.paceBursts(new BackoffIdleStrategy());
      latency.start(group, journal, new Watch());
      logRecovery(startNs);
      metrics.publish();
      listener.serve(Service.SESSION, tcpClients::add);
      isStarted = true;
    } catch (final Throwable e) {
      onFailure(e);
      onClose();
      throw e;
    }
  }

  @Override
  public int doWork() {
    final int work = doGuardedCycle();
    if (stateWorker != null && stateWorker.hasTask()) {
      stateWorker.runTask(this::doGuardedCycle, new BackoffIdleStrategy());
    }
    return work;
  }

  private int doGuardedCycle() {
    if (isFailed) {
      throw new IllegalStateException("node " + config.nodeId() + " has already failed: close it");
    }
    boolean isDone = false;
    try {
      final int work = doCycle();
      isDone = true;
      return work;
    } catch (final AeronException e) {
      throw runtime.explained(e);
    } catch (final DivergenceException e) {
      throw e.isInReplay() ? refuseReplay(e) : stopForDivergence(e);
    } catch (final RuntimeException | Error e) {
      onFailure(e);
      throw e;
    } finally {
      isFailed = !isDone;
      if (isFailed) {
        abortSaveOnOwnThread();
      }
    }
  }

  /**
   * Keeps running before a planned stop until the log has a hash of all that this node has stored,
   * so that the next start can check its whole replay. Followers wait too, because the leader needs
   * their hashes and votes if all nodes stop together.
   */
  void recordLastHash() {
    group.prepareToStop();
    final IdleStrategy idle = config.idleStrategy().create();
    final long deadlineNs = System.nanoTime() + LAST_HASH_TIMEOUT_NS;
    while (group.awaitsLastHash() && nowNs - deadlineNs < 0) {
      idle.idle(doWork());
    }
  }

  /**
   * Transfers leadership before a planned stop, so that clients wait for a redirect instead of an
   * election. Does nothing on a follower, and takes no longer than an election would.
   */
  public void resign() {
    if (isFailed || !group.replica().status().isLeader()) {
      return;
    }
    final boolean hasClients = group.frontend().admittedCount() > 0;
    final CompletableFuture<Integer> transfer = group.transferLeadership(TransferCoordinator.ANY);
    final IdleStrategy idle = config.idleStrategy().create();
    final long deadlineNs = nowNs + TimeUnit.MILLISECONDS.toNanos(2 * config.electionTimeoutMs());
    while (!transfer.isDone() && nowNs - deadlineNs < 0) {
      idle.idle(doWork());
    }
    // Keep running to redirect the clients and to vote for the successor. The third node may still
    // be busy with its promise, and ending a process loads the host and its disk.
    final long endNs = nowNs + (hasClients ? VOTE_AFTER_RESIGNING_NS : 0);
    int cycles = 0;
    while (cycles++ < MIN_CYCLES_AFTER_RESIGNING || nowNs - endNs < 0) {
      idle.idle(doWork());
    }
  }

  @Override
  public void onClose() {
    if (ownIdle instanceof AutoIdleStrategy auto) {
      auto.close();
    }
    if (isStarted) {
      metrics.publish();
    }

    // Stopping the group's workers can take long, so the streams close first. A worker deletes
    // segments, so the journal closes afterwards.
    CloseHelper.closeAll(
        listener,
        storage,
        archiveProgress,
        latency,
        feed,
        group == null ? null : group.frontend(),
        tcpClients,
        peers,
        runtime,
        group,
        this::closeJournal,
        safetyStop,
        countersFile);
  }

  /** Call this after {@link #onClose} and as late as possible, because it may end the process. */
  void stopStateMachine() {
    if (group != null) {
      group.stopStateMachine();
    }
  }

  /**
   * The node's thread cannot stop while it saves. Any thread may call this after {@link #onStart}.
   */
  void abortSaveOnOwnThread() {
    if (stateWorker != null && group != null) {
      group.stopSaving();
    }
  }

  /** Returns true if the cluster has removed this node, and the node should now be closed. */
  boolean hasLeft() {
    return group.membership().mayEnd();
  }

  /**
   * Returns for how long the node's thread has begun neither a duty cycle nor a callback. Any
   * thread may call this.
   */
  long stalledNs() {
    return System.nanoTime() - Math.max(progressNs, callbackNs);
  }

  /** Whether the node has diverged. Any thread may call this, even while the evidence is saved. */
  boolean hasDiverged() {
    return hasDiverged;
  }

  /** The group, for the methods that any thread may call. Null before {@link #onStart}. */
  public ReplicaGroup group() {
    return group;
  }

  /** The founding of the history. Any thread may call this after {@link #onStart}. */
  Founding founding() {
    return founding;
  }

  /** The published metrics. Any thread may call this. */
  public CountersFile counters() {
    return countersFile;
  }

  /** The help texts of the state machine's metrics by name. Any thread may call this. */
  public Map<String, String> applicationMetricHelp() {
    return applicationMetrics.help();
  }

  /** The latency tracing. Any thread may call its methods that say so. */
  NodeLatency latency() {
    return latency;
  }

  /** The journal, for the methods that any thread may call. */
  Journal journal() {
    return journal;
  }

  /** The transport, for the methods that any thread may call. */
  PeerTransport peers() {
    return peers;
  }

  ProgressFile archiveProgress() {
    return archiveProgress;
  }

  public NodeFeed feed() {
    return feed;
  }

  private int doCycle() {
    final long startNs = System.nanoTime();
    longestCycleNs = Math.max(longestCycleNs, startNs - nowNs);
    if (hasWorked) {
      busyNs += startNs - nowNs;
    }
    latency.onCycle(startNs);
    nowNs = startNs;
    int work = runtime.doWork(startNs, peers.takeUnflushed());
    if (isIdle()) {
      return work;
    }
    // A sync that ends during the cycle may be too late for it, so this is read first.
    awaitsSync = journal.isSyncing();
    work += group.doWork(startNs);
    if (peers.takeUnflushed() || work > 0) {
      runtime.send();
    }
    if (startNs - slowWorkNs >= ReplicaGroup.SLOW_WORK_INTERVAL_NS) {
      slowWorkNs = startNs;
      doSlowWork();
    }
    hasWorked = work > 0;
    return work;
  }

  /**
   * Whether the cycle may skip the group. A shorter cycle notices the next datagram sooner. Timers
   * and the results of workers then wait for the driver's next full cycle, at most half a
   * millisecond.
   */
  private boolean isIdle() {
    return !hasWorked && runtime.isQuiet() && !awaitsSync && !group.frontend().isServing();
  }

  private void doSlowWork() {
    if (watchFailure != null) {
      LangUtil.rethrowUnchecked(watchFailure);
    }
    threads.check();
    thread = Thread.currentThread();
    progressNs = nowNs;
    recordFounders();
    group.doSlowWork(nowNs);
    group.health().onStorageFault(storage.fault());
    group.health().set(Handicap.CERTIFICATE_REFUSED, listener.isCertificateRefused());
    // A removal that only a peer has reported may be false, so the next start asks again.
    if (!isRemoved
        && group.membership().isReleased()
        && group.replica().status().configuration().hasRemoved(config.nodeId())) {
      isRemoved = true;
      journal.markRemoved();
    }
    feed.reconfigure(group.replica().status().confirmedConfiguration());
    feed.doWork(group);
    followConfigurations();
    latency.doSlowWork(nowNs);
  }

  private void recordFounders() {
    if (founding.toRecord() != null) {
      journal.recordFounders(founding.toRecord());
      founding.onRecorded();
      enterHistory();
    }
  }

  private void enterHistory() {
    group.enterHistory(founding.historyId());
    listener.enterHistory(founding.historyId());
  }

  /** The effective configuration lists the members, and the latest one the revoked certificates. */
  @SuppressWarnings("ReferenceEquality") // Comparing the contents would allocate.
  private void followConfigurations() {
    if (effective != group.replica().status().configuration()
        || latest != group.membership().view().latest()) {
      effective = group.replica().status().configuration();
      latest = group.membership().view().latest();
      listener.forwardTo(NodeListener.members(config, effective));
      tcpClients.checkCertificates();
    }
  }

  private void startStorageCheck() {
    final Map<String, LongSupplier> threads = new TreeMap<>(runtime.threadPings());
    threads.put("allocates journal segments", journal::pingPreallocator);
    storage =
        new StorageCheck(
            config.dataDirectory(),
            runtime.aeron().context().cncFile().toPath(),
            Disk.SYSTEM,
            journal::pendingSyncNs,
            threads,
            SystemNanoClock.INSTANCE);
    storage.start(archiveProgress::save);
  }

  private void logRecovery(final long startNs) {
    logger.onInfo(
        Kind.RECOVERY,
        "started in {} ms: the recovered log is chosen through instance {} and ends"
            + " at {}; configuration {}: {}; the service is build {}",
        TimeUnit.NANOSECONDS.toMillis(nowNs - startNs),
        group.replica().status().chosenThrough(),
        group.replica().status().tail(),
        group.replica().status().configuration().number(),
        new ConfigurationDiff(null, group.replica().status().configuration()),
        HexFormat.of().toHexDigits(build));
  }

  /** Serves Aeron while a long journal is read, because Aeron closes an inactive client. */
  private void onRecovering(final long readBytes, final long totalBytes) {
    runtime.doWork(System.nanoTime(), false);
  }

  private void onFailure(final Throwable failure) {
    safetyStop.onFailure(failure, journal != null && journal.hasFsyncFailed());
  }

  /**
   * No file holds the wrong state, so nothing is persisted, and other code can simply be started.
   */
  private StateDivergedException refuseReplay(final DivergenceException cause) {
    return new StateDivergedException(
        cause.getMessage()
            + ". This node has not saved the replayed state. If you have changed the code, start the former"
            + " build again. Otherwise restart no other node, and run: "
            + replayCommand());
  }

  private String replayCommand() {
    return "synod journal replay " + config.dataDirectory() + " --from-beginning";
  }

  /**
   * Persists the stop, because the node's snapshots may hold the wrong state, and saves evidence.
   */
  private StateDivergedException stopForDivergence(final DivergenceException cause) {
    hasDiverged = true;
    final Path evidence = config.dataDirectory().resolve("evidence-" + cause.instance());
    // Saving the state can take long, and the process may be killed meanwhile.
    safetyStop.record(
        SafetyStop.Reason.DIVERGENCE, cause.getMessage() + ". The evidence is in " + evidence);
    String outcome = "Read " + evidence.resolve("report.txt");
    try {
      Directories.createForOwner(evidence);
      Files.writeString(evidence.resolve("report.txt"), divergenceReport(cause));
      group.saveState(new SnapshotDirectory(evidence, config.clusterId(), 1));
    } catch (final IOException | RuntimeException e) {
      outcome = "The evidence could not be saved: " + e;
    }
    final StateDivergedException failure =
        new StateDivergedException(cause.getMessage() + ". " + outcome);
    onFailure(failure);
    return failure;
  }

  private String divergenceReport(final DivergenceException cause) {
    return String.format(
        Locale.ROOT,
        """
        %s
        node=%d appliedThrough=%d agreedThrough=%d
        The snapshot beside this file is the node's state when it stopped. Replicas share their bugs, so
        this node may be the one that is right. Keep its files, restart no other node, and run:

          %s --to %d

        The correct side has the system hash or the machine hash that this replay prints, provided
        that it starts before the suspected snapshot. If not, replay the archive or another node's files.
        Continue with "A replica diverged" in the recovery runbook.
        """,
        cause.getMessage(),
        config.nodeId(),
        group.replica().status().appliedThrough(),
        cause.agreedThrough(),
        replayCommand(),
        cause.instance());
  }

  /** Closing syncs the journal, which can fail like any other fsync. */
  private void closeJournal() {
    try {
      CloseHelper.close(journal);
    } catch (final RuntimeException e) {
      onFailure(e);
      throw e;
    }
  }

  private CountersFile openCounters() {
    try {
      return CountersFile.create(config.dataDirectory().resolve(COUNTERS_FILE_NAME));
    } catch (final UncheckedIOException e) {
      logger.onWarning(
          e.getMessage()
              + " ("
              + e.getCause()
              + "), so only the admin API has the metrics: repair or delete the file before the next start");
      return CountersFile.inMemory();
    }
  }

  private SnapshotDirectory openSnapshots() {
    final SnapshotDirectory directory =
        new SnapshotDirectory(
            config.dataDirectory().resolve(SnapshotManager.DIRECTORY),
            config.clusterId(),
            config.keptSnapshots(),
            SnapshotDisk.withHistory(SnapshotDisk.SYSTEM, journal.history().orElseThrow()));
    directory.findNewest(logger::onWarning);
    return directory;
  }

  private Environment environment(final SnapshotDirectory snapshots) {
    return new Environment(
        SystemNanoClock.INSTANCE,
        config.wallClock(),
        new Random(journal.incarnation() * 31 + config.nodeId()),
        peers,
        config.tls() == null ? null : new CertificateSigner(config.tls(), founding::historyId),
        tcpClients,
        journal,
        snapshots,
        this::createWorker,
        feed.events(),
        new BuildFile(config.dataDirectory(), build, logger::onWarning),
        metrics,
        latency.tracer(),
        logger,
        Interceptor.NONE);
  }

  private Worker createWorker(final String name) {
    if (name.startsWith(SnapshotManager.STATE_WORKER)
        && stateMachine.declaration().snapshotPolicy() == SnapshotPolicy.ON_REQUEST) {
      stateWorker = new StandInWorker(name);
      return stateWorker;
    }
    return ThreadWorker.startedForTasks(name, UserCode.STACK_LENGTH);
  }

  /**
   * Returns the idle strategy for the node's own thread. The agent reports its state as a metric.
   */
  IdleStrategy startIdling() {
    ownIdle = config.idleStrategy().create();
    return config.idleStrategy() == IdleStrategyType.SLEEP
        ? new SleepWhenQuiet(
            ownIdle,
            new SleepingIdleStrategy(SleepWhenQuiet.SLEEP_NS),
            group::progress,
            SystemNanoClock.INSTANCE)
        : ownIdle;
  }

  private boolean isSpinning() {
    return ownIdle instanceof AutoIdleStrategy auto
        ? auto.isSpinning()
        : ownIdle instanceof BusySpinIdleStrategy;
  }

  private void registerMetrics() {
    peers.counts().registerMetrics(metrics);
    runtime.registerMetrics(metrics);
    listener.registerMetrics(metrics);
    feed.registerMetrics(metrics);
    latency.registerMetrics(metrics);
    metrics.register(Metric.IS_SPINNING, () -> isSpinning() ? 1 : 0);
    metrics.register(Metric.DUTY_CYCLE_MAX_NANOSECONDS, () -> longestCycleNs);
    metrics.register(Metric.DUTY_CYCLE_BUSY_NANOSECONDS, () -> busyNs);
    // Only the node's thread publishes the metrics.
    metrics.register(Metric.DUTY_CYCLE_ALLOCATED_BYTES, allocation::getCurrentThreadAllocatedBytes);
    metrics.register(Metric.JOURNAL_COMPACTED_INSTANCE, journal::truncatedThrough);
    metrics.register(Metric.JOURNAL_WRITTEN_BYTES, journal::appendedBytes);
    metrics.register(Metric.JOURNAL_SEGMENTS, journal::segments);
    metrics.register(Metric.JOURNAL_RECYCLED_SEGMENTS, journal::recycledSegments);
    metrics.register(Metric.LOG_EVENTS_DROPPED, logger::dropped);
    metrics.register(Metric.DISK_FREE_BYTES, journal::freeBytes);
    if (config.self().member().isLearner()) {
      applicationMetrics.registerWith(metrics);
    }
  }

  /** Runs the watchdog on another thread. If that fails, the node stops after the callback. */
  private final class Watch implements Runnable, CallbackWatchdog.Host {
    @Override
    public void run() {
      try {
        if (watchFailure == null) {
          final long timeNs = System.nanoTime();
          group.watchdog().check(timeNs, timeNs - progressNs, this);
        }

      } catch (final RuntimeException | Error e) {
        watchFailure = e;
      }
    }

    @Override
    public void serveTransport(final long nowNs) {
      runtime.doWork(nowNs, peers.takeUnflushed());
    }

    @Override
    public void onNewCallback(final long nowNs) {
      callbackNs = nowNs;
    }

    @Override
    public StackTraceElement[] stackTrace() {
      return thread.getStackTrace();
    }
  }

  private final class NodeAccess implements MemberAccess {
    @Override
    public SocketStream connect(final Endpoint address) {
      return listener.connect(address, Service.MEMBER);
    }

    /** The peer carries the address that the settings impose, which hides the recorded one. */
    @Override
    public boolean isCertificateOf(final Member peer, final Identity identity) {
      final MembershipWatch.View view = group == null ? null : group.membership().view();
      final List<Member> recorded =
          (view == null ? config.latestConfiguration() : view.latest()).peers();
      final int index = Configuration.indexOf(recorded, peer.id());
      return !config.tls().revocations().isRevoked(identity)
          && MemberService.names(identity, index < 0 ? peer : recorded.get(index), config);
    }
  }
}
