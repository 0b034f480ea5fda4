package io.synod.server.internal.replica.group;

import io.synod.api.Durability;
import io.synod.api.LocalNode;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.TransitionCause;
import io.synod.paxos.ValueView;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.replica.health.NodeHealth;
import io.synod.server.internal.replica.membership.CapabilityCheck;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.runtime.AdminCommandQueue;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.ClusterClock;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.LifecycleInvoker;
import io.synod.server.internal.statemachine.PeerClocks;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.server.internal.statemachine.TimeSlices;
import io.synod.server.internal.statemachine.TimerService;
import io.synod.server.internal.storage.journal.LogStore;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * One Paxos group on one node: the replica, the state machine and everything between them and the
 * network. The group is single-threaded and deterministic. It reaches the outside only through its
 * {@link Environment}, so production and simulation can run the same code.
 *
 * <p>The host calls {@link #start} once. In each duty cycle it then calls {@link #doWork} and
 * flushes the network, and every {@link #SLOW_WORK_INTERVAL_NS} it calls {@link #doSlowWork}. If a
 * call throws, the host must not send another message and may only call {@link #saveState} and
 * {@link #close}.
 *
 * <p>Other threads may call only the methods that say so.
 */
public final class ReplicaGroup implements AutoCloseable {
  /** The interval between two calls of {@link #doSlowWork}. */
  public static final long SLOW_WORK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long BACKGROUND_ACTIVE_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private final AdminCommandQueue<Long> snapshotRequests = new AdminCommandQueue<>();
  private final GroupConfig config;
  private final int nodeId;
  private final boolean isDurable;
  private final boolean isLearner;
  private final SnapshotPolicy snapshotPolicy;
  private final PeerNetwork peers;

  private final LogStore store;
  private final EventSink events;
  private final CommitTracer tracer;
  private final ErrorLogger logger;
  private final Replica replica;
  private final ClientFrontend frontend;
  private final CommandApplier applier;
  private final PeerClocks peerClocks;
  private final ClusterClock clusterClock;
  private final CommandProposer proposer;
  private final TimerService timers;
  private final LifecycleInvoker lifecycle;
  private final SnapshotManager snapshots;
  private final LogReaders logReaders;
  private final ArchiveProgress archive;
  private final QueryApplier queries;
  private final HistoryStarter history;
  private final StateChecks checks;
  private final StateHashRequests hashRequests;
  private final ClusterUpkeep upkeep;
  private final CongestionWindow window;
  private final PeerEncoder encoder;
  private final PeerDecoder decoder;
  private final CapabilityCheck capabilityCheck;
  private final ReplicaMetrics replicaMetrics;
  private final CallbackWatchdog watchdog;
  private final BurstPacer pacer;
  private final TimeSlices time;
  private final NanoClock clock;
  private boolean isIsolated;
  private long cycleStartNs;
  private boolean wasIdle;
  private boolean isBackgroundDue;
  private long backgroundWorkNs;
  private boolean reachesQuorum;

  /** The ballot in which this node leads but does not serve yet, or 0. */
  private long unannouncedBallot;

  /**
   * Assembles the group and registers its metrics. Nothing is read or sent before {@link #start}.
   */
  public ReplicaGroup(
      final GroupConfig config, final StateMachine stateMachine, final Environment env) {
    this.config = config;
    nodeId = config.frontend().nodeId();
    isDurable = config.frontend().durability() == Durability.DURABLE;
    isLearner = config.frontend().self().isLearner();
    snapshotPolicy = stateMachine.declaration().snapshotPolicy();
    peers = env.peers();
    store = env.store();
    events = env.events();
    tracer = env.tracer();
    logger = env.logger();
    clock = env.clock();

    final Configuration members = config.replica().configuration();
    final Interceptor interceptor = env.interceptor();
    encoder = new PeerEncoder(config.wire(), store.incarnation(), peers);
    replica =
        new Replica(
            config.replica(),
            encoder,
            store,
            interceptor.replica(new Listener()),
            env.random(),
            tracer);
    capabilityCheck = new CapabilityCheck(nodeId, config.capabilities(), config.latest());

    frontend = new ClientFrontend(config.frontend(), env.clients(), tracer, logger::onWarning);
    applier = createApplier(stateMachine, env);
    time = applier.code().time();
    cycleStartNs = clock.nanoTime();
    backgroundWorkNs = cycleStartNs;
    watchdog = new CallbackWatchdog(config, applier.gate(), replica, frontend, logger);
    pacer = new BurstPacer(config, applier.gate(), watchdog, frontend, env.clock());
    peerClocks = new PeerClocks(members, nodeId, env.wallClock(), env.clock(), encoder);
    clusterClock =
        new ClusterClock(
            peerClocks, config.maxClockSkewNs(), applier::clusterTimeNs, logger::onWarning);
    history = new HistoryStarter(replica, store, encoder, applier, env.wallClock(), logger);
    proposer = createProposer();
    timers =
        new TimerService(
            applier.systemState().timers(), applier.timerLimit(), proposer, clusterClock);
    checks = new StateChecks(config, env, replica, encoder, applier, proposer);
    lifecycle = createLifecycle();
    snapshots = createSnapshotManager(stateMachine, env);
    logReaders = new LogReaders(replica);
    archive = new ArchiveProgress(env.wallClock());
    queries = createQueries(env);
    hashRequests =
        new StateHashRequests(
            config.frontend().self(), replica.status(), applier, snapshots, env.metrics());
    upkeep =
        new ClusterUpkeep(
            config, env, replica, encoder, peerClocks, frontend, applier, snapshots, checks);
    decoder = createDecoder();
    window = new CongestionWindow(config.replica(), replica.status());
    frontend.start(
        applier, proposer, window, queries, clusterClock, snapshots::isSnapshotInProgress);
    replicaMetrics =
        new ReplicaMetrics(
            env.metrics(),
            replica.status(),
            checks.replay::isLive,
            () -> replica.status().appliedThrough() + queries.answered());
    registerMetrics(env.metrics());
  }

  /**
   * Makes the history id a part of the fingerprint, so that the messages of another history are
   * dropped.
   *
   * @param id 0 keeps the group without links and elections until the next call. It must precede
   *     {@link #start}.
   */
  public void enterHistory(final long id) {
    isIsolated = id == 0;
    applier.foundingId(id);
    encoder.fingerprint(config.wire().fingerprint() ^ Long.hashCode(id));
    decoder.fingerprint(config.wire().fingerprint() ^ Long.hashCode(id));
  }

  /** Recovers the replica from the store, and starts to load the newest snapshot. */
  public void start(final long nowNs) {
    replica.sealCheck(capabilityCheck::checkFormat);
    final long restoredThrough = snapshots.restore();
    replica.start(nowNs, restoredThrough, applier.configuration());
    upkeep.membership.start(config.latest(), nowNs);
    onReconfigured();
    selectPeers(nowNs);
    queries.start();
    history.start();
    frontend.isCatchingUp(upkeep.membership.isCatchingUp());
    final int version = replica.status().confirmedConfiguration().agreed().applicationVersion();
    if (isLearner && version > applier.supportedVersions().max()) {
      // The node would otherwise stop only after it has replayed the log up to the activation.
      applier.supportedVersions().check(version, "the log");
    }
    snapshots.start();
    checks.hashes.startInterval(nowNs);
    upkeep.health.start(nowNs);
  }

  /**
   * Runs one duty cycle. Each step does a bounded amount of work.
   *
   * @param nowNs the time of {@link Environment#clock}.
   * @return the amount of work done; 0 if the host may idle.
   * @throws DivergenceException if this node's state contradicts a hash that the log records.
   */
  public int doWork(final long nowNs) {
    beginCycle(nowNs);
    int work = peers.poll(decoder);
    work += readClients(nowNs);
    work += propose(nowNs);
    work += requestSync();
    work += runPaxos(nowNs);
    work += answerQueries();
    work += frontend.doWork();
    if (isBackgroundDue) {
      work += doBackgroundWork(nowNs);
    }
    window.doWork(nowNs);
    wasIdle = work == 0;
    return work;
  }

  /**
   * Does the work that is not on the path of a command.
   *
   * @throws DivergenceException if this node's state differs from the majority's.
   */
  public void doSlowWork(final long nowNs) {
    replicaMetrics.doSlowWork(nowNs);
    clusterClock.isConfirmed(isLatestConfirmed());
    clusterClock.doWork();
    reachesQuorum = peerClocks.reachesQuorum();
    replica.reachesQuorum(reachesQuorum);
    upkeep.observe(nowNs);
    checks.hashes.doSlowWork(nowNs);
    if (!snapshots.isSnapshotInProgress()) {
      history.doWork();
    }
    checks.compareStates(nowNs, snapshots.isSnapshotInProgress());
    hashRequests.doSlowWork();
    archive.doSlowWork(replica.status().chosenThrough());
    snapshots.retainAfter(logReaders.neededAfter(), logReaders.neededByArchive(archivedThrough()));
    snapshots.doSlowWork(nowNs);
    logReaders.doSlowWork();
    upkeep.act(nowNs);
    frontend.isCatchingUp(upkeep.membership.isCatchingUp());
    frontend.isStateBusy(isStateBusy());
    store.doSlowWork(nowNs);
    isBackgroundDue = true;
  }

  /** Requests a snapshot, and completes with its instance. Any thread may call this. */
  public CompletableFuture<Long> takeSnapshot() {
    return snapshotRequests.submit();
  }

  /** Requests the running hash of the replicated state. Any thread may call this. */
  public CompletableFuture<StateHash> stateHash() {
    return hashRequests.running.submit();
  }

  /**
   * Requests a hash of the whole state, during which nothing is applied. Any thread may call this.
   */
  public CompletableFuture<StateHash> fullStateHash() {
    return hashRequests.full.submit();
  }

  /**
   * Lets a long burst wait for its readers and the feed. The host's clock must advance during a
   * callback.
   */
  public void paceBursts(final IdleStrategy idleStrategy) {
    applier.gate().backPressure(() -> pacer.awaitReaders(idleStrategy));
    events.backPressure(() -> applier.gate().lendDuring(idleStrategy));
  }

  /** The watchdog, which the host must run on another thread. */
  public CallbackWatchdog watchdog() {
    return watchdog;
  }

  /**
   * Requests a leadership transfer, and completes with the new leader. Any thread may call this.
   *
   * @param successor the id of a server, or {@link TransferCoordinator#ANY}.
   */
  public CompletableFuture<Integer> transferLeadership(final int successor) {
    return upkeep.transfer.request(successor);
  }

  /** Requests the latest configuration and the status of its members. Any thread may call this. */
  public CompletableFuture<Membership> listMembers() {
    return upkeep.changes.list();
  }

  /**
   * Requests a configuration change. Any thread may call this.
   *
   * @return completes after the change has settled, or fails with a {@link
   *     io.synod.server.common.MembershipChangeException}.
   */
  public CompletableFuture<Membership> changeMembership(final ChangeRequest request) {
    return upkeep.changes.submit(request);
  }

  /** The node's health as of the last {@link #doSlowWork}. Any thread may call this. */
  public NodeHealth health() {
    return upkeep.health;
  }

  /** The clock problems that this node sees. Any thread may call this. */
  public List<String> clockWarnings() {
    return clusterClock.warnings();
  }

  /**
   * The warnings about the service and its snapshots, and empty texts. Any thread may call this.
   */
  public List<String> serviceWarnings() {
    return Stream.concat(
            snapshots.warnings().stream(),
            Stream.of(
                lifecycle.warning(), upkeep.transferRule.warning(), applier.timerLimit().warning()))
        .toList();
  }

  /** Any thread may call this. */
  public SnapshotPolicy snapshotPolicy() {
    return snapshotPolicy;
  }

  /** The instance of the newest snapshot, or 0. Any thread may call this. */
  public long newestSnapshot() {
    return snapshots.newest();
  }

  /** Asks the cluster to record a hash that covers the log so far, before a planned stop. */
  public void prepareToStop() {
    checks.hashes.prepareToStop();
  }

  /** After {@link #prepareToStop}, returns true while that hash can still be expected. */
  public boolean awaitsLastHash() {
    return checks.hashes.awaitsLastRecord();
  }

  /** Returns true if this node would transfer its leadership to a much faster one. */
  public boolean isSlow() {
    return upkeep.transferRule.isSlow();
  }

  public ReplayPhase replayPhase() {
    return checks.replay.phase();
  }

  /** Aborts the saves of a node that is stopping. Any thread may call this. */
  public void stopSaving() {
    snapshots.stopSaving();
  }

  /** A number that changes while a snapshot is saved or loaded. Any thread may call this. */
  public long snapshotProgress() {
    return snapshots.progress();
  }

  public LogReaders logReaders() {
    return logReaders;
  }

  public ArchiveProgress archive() {
    return archive;
  }

  public MembershipWatch membership() {
    return upkeep.membership;
  }

  /** Returns the node as its state machine sees it. */
  public LocalNode localNode() {
    return lifecycle;
  }

  public Replica replica() {
    return replica;
  }

  public CommandApplier applier() {
    return applier;
  }

  public CommandProposer proposer() {
    return proposer;
  }

  public ClientFrontend frontend() {
    return frontend;
  }

  /** Returns a number that changes if the node stores or applies a value, or answers a query. */
  public long progress() {
    return replica.status().tail() + replica.status().appliedThrough() + queries.answered();
  }

  /** Whether a worker is saving or loading the state machine. */
  public boolean isSnapshotInProgress() {
    return snapshots.isSnapshotInProgress();
  }

  /** The number of the last event that the state machine has published. */
  public long publishedEvents() {
    return applier.systemState().published();
  }

  /** Saves the current state on the calling thread. No snapshot may be in progress. */
  public void saveState(final SnapshotDirectory directory) {
    snapshots.saveTo(directory);
  }

  /** Fails the pending requests and stops the workers. The host closes the {@link #frontend}. */
  @Override
  public void close() {
    hashRequests.refuseAll("is closed");
    CloseHelper.closeAll(upkeep.transfer::close, upkeep.changes::close, snapshots);
  }

  /**
   * Tells the state machine that the node has ended. The host calls this after all else is closed.
   */
  public void stopStateMachine() {
    if (snapshotPolicy == SnapshotPolicy.ON_REQUEST && checks.replay.origin().snapshot() > 0) {
      // A load starts such a service, and the node may have ended right after it.
      lifecycle.ensureStarted();
    }
    lifecycle.stop();
  }

  private void beginCycle(final long nowNs) {
    final int leaderId = replica.status().leaderId();
    final boolean isElecting =
        leaderId == Replica.NO_LEADER || !reachesQuorum || upkeep.transfer.isUnderWay();
    upkeep.slowness.onCycle(nowNs - cycleStartNs);
    time.onCycle(nowNs - cycleStartNs, wasIdle, isElecting);
    cycleStartNs = nowNs;
    frontend.tick(nowNs, leaderId);
    tracer.onPoll(nowNs, proposer.isEmpty());
  }

  /** The leader's own entries precede those of its clients, which therefore cannot starve them. */
  private int readClients(final long nowNs) {
    checks.hashes.doWork();
    final int work =
        snapshots.isSnapshotInProgress()
            ? 0
            : lifecycle.doWork(replica.status().appliedThrough(), nowNs);
    return work + frontend.poll();
  }

  private int propose(final long nowNs) {
    timers.doWork();
    return window.isBatchDue(nowNs) ? proposer.propose() : 0;
  }

  private int requestSync() {
    if (isDurable) {
      // Send the proposals before the fsync thread can take this core.
      peers.flush();
    }
    return store.doWork();
  }

  private int runPaxos(final long nowNs) {
    final int work = isIsolated ? 0 : replica.doWork(nowNs);
    checks.minority.doWork();
    checks.replay.doWork(nowNs);
    announceLeadership();
    return work;
  }

  private int answerQueries() {
    if (queries.hasWaiting()) {
      // The next read round then travels while the queries of the last one are answered.
      peers.flush();
    }
    return queries.doWork();
  }

  /** Runs after each slow tick, and in every duty cycle for a while after it has found work. */
  private int doBackgroundWork(final long nowNs) {
    selectPeers(nowNs);
    final int work =
        upkeep.changes.doWork(nowNs)
            + snapshots.doWork(nowNs)
            + peers.doWork(nowNs)
            + logReaders.doWork();
    if (work > 0) {
      backgroundWorkNs = nowNs;
    }
    isBackgroundDue = nowNs - backgroundWorkNs < BACKGROUND_ACTIVE_NS;
    return work;
  }

  private void onReconfigured() {
    isBackgroundDue = true;
    final Configuration latest = replica.status().latestConfiguration();
    capabilityCheck.checkFormat(replica.status().confirmedConfiguration());
    capabilityCheck.checkEffective(replica.status().configuration());
    decoder.agreedDurability(replica.status().configuration().agreed().durability());
    frontend.onAgreedSettings(replica.status().configuration().agreed());
    encoder.reconfigure(latest);
    decoder.reconfigure(latest);
    // Clients never return to an earlier configuration, so they must not hear a false one.
    frontend.reconfigure(replica.status().confirmedConfiguration());
    clusterClock.reconfigure(latest);
    clusterClock.isConfirmed(isLatestConfirmed());
    snapshots.reconfigure(latest);
    checks.divergence.reconfigure(latest);

    upkeep.reconfigure(latest);
  }

  /** Clients and the state machine learn that this node leads only after its replay has ended. */
  private void announceLeadership() {
    if (unannouncedBallot != 0 && checks.replay.isLive()) {
      timers.onLeading();
      lifecycle.onLeading(unannouncedBallot, replica.status().proposedThrough());
      frontend.onLeading(unannouncedBallot);
      unannouncedBallot = 0;
    }
  }

  private void selectPeers(final long nowNs) {
    if (!isIsolated) {
      upkeep.peerSelection.doWork(nowNs);
    }
  }

  private void onClockProbe(
      final int from, final boolean isReply, final long originNs, final long wallNs) {
    checks.divergence.onHeard(from);
    upkeep.onClockProbe(from, isReply, originNs);
    peerClocks.onClockProbe(from, isReply, originNs, wallNs);
  }

  /** An archiver never reads from a witness, which therefore keeps no log for it. */
  private long archivedThrough() {
    return isLearner ? archive.archivedThrough() : ArchiveProgress.NONE;
  }

  private boolean isLatestConfirmed() {
    return replica.status().latestConfiguration().number()
        == replica.status().confirmedConfiguration().number();
  }

  private boolean isStateBusy() {
    return snapshots.isSnapshotInProgress() || checks.holdsQueries();
  }

  private SnapshotManager createSnapshotManager(
      final StateMachine stateMachine, final Environment env) {
    return new SnapshotManager(
        config.snapshots(),
        env.snapshots(),
        stateMachine,
        applier,
        replica,
        store,
        checks.replay,
        encoder,
        env.workers(),
        snapshotRequests::poll,
        logger);
  }

  private CommandApplier createApplier(final StateMachine stateMachine, final Environment env) {
    final Interceptor interceptor = env.interceptor();
    final CommandApplier created =
        new CommandApplier(
            stateMachine,
            interceptor.replies(frontend.replies()),
            interceptor.pushes(frontend.pushes()),
            events);
    created.warnings(logger::onWarning);
    created.timerLimit().logger(logger::onWarning);
    created
        .code()
        .failureListener(interceptor.failures(new CallbackFailures(clock, logger, env.metrics())));
    created.code().time().clock(interceptor.stopwatch(clock));
    return created;
  }

  private LifecycleInvoker createLifecycle() {
    final LifecycleInvoker created =
        new LifecycleInvoker(
            applier.code(),
            nodeId,
            isLearner,
            () ->
                Math.min(
                    config.frontend().maxCommandLength(),
                    replica.status().configuration().agreed().maxCommandLength()),
            proposer::appendLeaderMessage);
    if (!config.isRoleDependent()) {
      created.dissentListener(value -> checks.minority.onOwnDissent(value, applier.instance()));
    }
    return created;
  }

  private CommandProposer createProposer() {
    // Every node holds values of the first configuration's length, whatever its own mtu is.
    final int maxLength = config.replica().configuration().agreed().maxValueLength();
    return new CommandProposer(
        replica,
        // Without a time, every batch waits.
        () -> history.isOwed() ? ClusterClock.UNKNOWN : clusterClock.nanoTime(),
        config.batchLength(),
        maxLength,
        config.frontend().maxCommandLength());
  }

  private QueryApplier createQueries(final Environment env) {
    return new QueryApplier(
        env.interceptor().answers(frontend.answers()),
        applier,
        replica,
        env.clock(),
        this::isStateBusy,
        config.frontend().maxCommandLength());
  }

  private PeerDecoder createDecoder() {
    final PeerDecoder created =
        new PeerDecoder(
            config.wire(),
            replica.inbox(),
            snapshots,
            checks.hashes,
            this::onClockProbe,
            peers.decoderListener());
    created.dissentHandler(checks.minority);
    created.unsafePromiseHandler(history::onUnsafePromise);
    upkeep.listenTo(created);
    return created;
  }

  private void registerMetrics(final Metrics metrics) {
    frontend.counts().registerMetrics(metrics);
    metrics.register(Metric.CLIENT_CONNECTIONS, frontend::admittedCount);
    snapshots.registerMetrics(metrics);
    archive.registerMetrics(metrics);
    checks.registerMetrics(metrics);
    upkeep.registerMetrics(metrics);
    ServiceMetrics.register(metrics, config.frontend(), proposer, applier, queries);
  }

  private final class Listener implements ReplicaListener {
    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {
      // Proposals and votes must not wait for the state machine.
      peers.flush();
      tracer.onApplying(instance);
      lifecycle.update(instance - 1);
      history.onApplying(instance);
      final long commands = applier.commands();
      applier.apply(instance, value.buffer(), value.offset(), value.length());
      tracer.onApplied();
      checks.replay.onApplied();
      if (applier.checkpoints().newest().instance() == instance) {
        checks.hashes.onCheckpoint(clock.nanoTime());
      }
      snapshots.onApplied(instance, value.length());
      final long elapsedNs = time.log().endCall();
      if (applier.commands() > commands) {
        proposer.onApplied(value.length(), elapsedNs);
      }
    }

    @Override
    public boolean hasTimeAfter(final int delivered) {
      if (events.hasRoom()) {
        if (delivered == 0) {
          time.log().begin();
          time.log().beginCall();
        }
        return time.log().mayCall();
      }
      upkeep.slowness.onHeldUp(delivered);
      return false;
    }

    @Override
    public void onSnapshotNeeded(final int node) {
      snapshots.onNeeded(node);
    }

    @Override
    public void onReconfigured() {
      ReplicaGroup.this.onReconfigured();
    }

    @Override
    public void onLeading(final long ballot) {
      tracer.onRole(true);
      window.reset();
      checks.hashes.onLeading();
      unannouncedBallot = ballot;
      announceLeadership();
      upkeep.roles.onLeading(ballot);
    }

    @Override
    public void onCampaign(final long ballot, final TransitionCause cause) {
      history.onCampaign();
      upkeep.roles.onCampaign(ballot, cause);
    }

    @Override
    public void onStepDown(
        final long ballot, final boolean wasLeader, final TransitionCause cause) {
      upkeep.roles.onStepDown(ballot, wasLeader, cause);
    }

    @Override
    public void onFollowing(final int leader, final long ballot) {
      // Unproposed commands must not be proposed in a later leadership, where they would follow a
      // gap.
      proposer.drop();
      unannouncedBallot = 0;
      timers.onFollowing();
      lifecycle.onFollowing();
      tracer.onRole(false);
      frontend.onFollowing();
      upkeep.roles.onFollowing(leader, ballot);
    }
  }
}
