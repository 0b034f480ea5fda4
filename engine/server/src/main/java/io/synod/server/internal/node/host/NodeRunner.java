package io.synod.server.internal.node.host;

import io.synod.api.StateMachine;
import io.synod.net.protocol.Service;
import io.synod.net.tls.Identity;
import io.synod.server.common.Membership;
import io.synod.server.common.RestartRequiredException;
import io.synod.server.common.StateHash;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.OverruledSettings;
import io.synod.server.internal.config.WarmUpMode;
import io.synod.server.internal.latency.LatencyInterval;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.SlowCommit;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.node.export.ExportServer;
import io.synod.server.internal.node.startup.ConfigurationSearch;
import io.synod.server.internal.node.startup.EndpointCheck;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.node.startup.JvmCheck;
import io.synod.server.internal.node.startup.MemberService;
import io.synod.server.internal.node.startup.MemoryBudget;
import io.synod.server.internal.node.startup.NodeEntry;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.replica.health.HostState;
import io.synod.server.internal.replica.health.Liveness;
import io.synod.server.internal.replica.health.NodeWarnings;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.replica.membership.Memberships;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLibraries;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.statemachine.SupportedVersions;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import net.openhft.affinity.Affinity;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * Starts and stops a node: its agent, the agent's thread and the admin server. {@code SynodNode} is
 * the public view of this class and documents its methods.
 */
public final class NodeRunner implements AutoCloseable, AdminSource {

  private static final String RECOVERING = "is recovering its journal";
  private static final long EXIT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long startedMs = System.currentTimeMillis();
  private final NodeConfig config;
  private final Map<String, String> settings;
  private final NodeAgent agent;
  private final NodeLogger logger;
  private final ThreadSupervisor threads = ThreadSupervisor.current();

  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Fails when the node ends, so that no request waits forever. */
  private final CompletableFuture<Object> endedFailure =
      ended.handle(
          (nothing, reason) -> {
            throw new IllegalStateException("the node has ended");
          });

  /** Null if the node runs on the caller's thread. */
  private ThreadWorker thread;

  private Listener listener;
  private AdminService adminServer;
  private NodeWarnings warnings;

  private ConfigurationSearch search;
  private ControlServer control;
  private ExportServer exportServer;
  private volatile boolean hasLeft;

  private volatile boolean isRunning = true;
  private volatile Throwable failure;

  private NodeRunner(
      final NodeConfig validated,
      final StateMachine stateMachine,
      final BiFunction<JournalSettings, RecoveryProgress, Journal> journals,
      final NodeLogger logger) {
    this.logger = logger;
    try {
      final NodeConfig named = enter(withDefaultsOf(stateMachine, withAvailableHttp(validated)));
      logger.identify(named.nodeId());
      NativeLibraries.load();
      config = named.withIndexableJournalBytes(new MemoryBudget(named, stateMachine).check());
      settings = config.asText();
      // The ports are checked before anything is written, so a failed start can be repeated.
      EndpointCheck.check(config, logger);
      NodeListener.followRevocations(config, () -> config.latestConfiguration().agreed().revoked());
      openPort(config).identify(config.nodeId(), config.clusterId());
      agent = new NodeAgent(config, stateMachine, journals, listener, logger, this::warmUp);
      listen(config, RECOVERING);
      logStart();
      NodeWarnings.atStart(PackageSettings.health(config)).forEach(logger::onWarning);
      OverruledSettings.find(config, config.latestConfiguration()).forEach(logger::onWarning);
    } catch (final Throwable e) {
      CloseHelper.quietCloseAll(adminServer, listener, logger);
      throw e;
    }
  }

  /**
   * Runs the checks of a start that concern the application, the memory, the UDP ports and the
   * core. It writes nothing.
   *
   * @throws IllegalArgumentException if the settings do not suit the state machine or the JVM.
   * @throws IllegalStateException if a port or the core is not available.
   */
  static void checkStart(
      final NodeConfig validated, final StateMachine stateMachine, final NodeLogger logger) {
    final NodeConfig config = withDefaultsOf(stateMachine, validated);
    new MemoryBudget(config, stateMachine).check();
    NodeListener.checkCertificate(config);
    EndpointCheck.check(config, logger);
    if (config.cpu() >= 0) {
      final BitSet allowedCores = Affinity.getAffinity();
      pin(config);
      Affinity.setAffinity(allowedCores);
    }
  }

  /** Logs the warnings about the JVM. They would only be noise for the nodes of a test. */
  public NodeRunner checkJvm() {
    JvmCheck.warnings().forEach(logger::onWarning);
    return this;
  }

  /** Finds the node's place in its cluster. A joining node answers probes while it waits. */
  private NodeConfig enter(final NodeConfig settings) {
    if (settings.isJoining() && !StoredMembership.exists(settings.dataDirectory())) {
      openPort(settings);
      listen(settings, "waits to join the cluster");
    }
    return NodeEntry.resolve(
        settings,
        text -> {
          logger.onEvent(
              NodeEvent.Level.WARN,
              NodeEvent.Kind.START,
              "the node at {} {}",
              settings.address(),
              text);
          listen(settings, text);
        });
  }

  private Listener openPort(final NodeConfig settings) {
    if (listener == null) {
      listener = NodeListener.open(settings, logger);
    }
    return listener;
  }

  /** Starts the HTTP server unless it runs, and sets why the starting node is not ready. */
  private void listen(final NodeConfig settings, final String notReadyReason) {
    if (!settings.hasHttp()) {
      return;
    }
    if (adminServer == null) {
      // Before the first start, a fault is a mistake in the settings, and no vote is at stake.
      adminServer =
          new NodeHttp(settings, !StoredMembership.exists(settings.dataDirectory()), logger);
    }
    adminServer.notReady(notReadyReason);
  }

  private void warmUp() {
    if (config.warmUp() == WarmUpMode.OFF) {
      return;
    }
    final WarmUpProvider provider = WarmUpProvider.find().orElse(null);
    if (provider == null) {
      logger.onWarning(
          "synod-warmup is not on the class path, so this node starts as with warm.up=off and its"
              + " first commits are slower; add the dependency io.synod:synod-warmup, or set warm.up=off");
      return;
    }
    provider.run(config, logger, () -> !isRunning, progress -> listen(config, progress));
    listen(config, RECOVERING);
  }

  private void logStart() {
    final String cause;
    if (StoredMembership.exists(config.dataDirectory())) {
      cause = "is restarting in";
    } else if (config.bootstrap()) {
      cause = "is bootstrapping";
    } else {
      cause = config.isJoining() ? "is joining" : "is starting without data in";
    }
    logger.onInfo(
        NodeEvent.Kind.START,
        "{} cluster {}: address={} application={} data.dir={}",
        cause,
        config.clusterId(),
        config.self().endpoint(),
        config.applicationName(),
        config.dataDirectory());
  }

  /** Checks the admin settings, or turns HTTP off if the module that serves it cannot run. */
  private NodeConfig withAvailableHttp(final NodeConfig config) {
    final AdminProvider provider = AdminProvider.find().orElse(null);
    if (!config.hasHttp()) {
      return config;
    }
    if (provider != null) {
      if (!provider.checkLibraries(logger::onWarning)) {
        return config.withoutHttp();
      }
      // Before the first start, a fault here is a mistake in the settings.
      if (!StoredMembership.exists(config.dataDirectory())) {
        provider.check(config);
      }
      return config;
    }
    logger.onWarning(
        "synod-admin is not on the class path, so this node runs as with http.port=off: it has no"
            + " admin API or metrics; add the dependency"
            + " io.synod:synod-admin, or set http.port=off");
    return config.withoutHttp();
  }

  /**
   * Takes the application's name, its version and its snapshot interval from the state machine,
   * unless they are set.
   */
  private static NodeConfig withDefaultsOf(final StateMachine machine, final NodeConfig validated) {
    final SupportedVersions versions = SupportedVersions.of(machine);
    final NodeConfig config =
        validated
            .withDefaultsOf(machine.declaration().snapshotPolicy())
            .withDefaultApplicationName(NodeConfig.applicationNameOf(machine.getClass()))
            .withDefaultApplicationVersion(versions.max());
    if (config.bootstrap() && config.hasIdentity() && config.self().member().isLearner()) {
      final int version = config.configuration().agreed().applicationVersion();
      if (!versions.contains(version)) {
        throw new IllegalArgumentException(
            "application.version="
                + version
                + ", but the state machine supports only "
                + versions
                + ": correct the setting, or remove it");
      }
    }
    return config;
  }

  public static NodeRunner launch(final NodeConfig config, final StateMachine stateMachine) {
    return supervised(
        () ->
            startOnOwnThread(new NodeRunner(config, stateMachine, Journal::new, new NodeLogger())));
  }

  private static NodeRunner supervised(final Supplier<NodeRunner> start) {
    if (Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException(
          "the node was not started, because the calling thread is interrupted: clear its"
              + " interrupt status first");
    }
    NodeLibraries.check();
    try {
      return ThreadSupervisor.supervise(start);
    } catch (final LinkageError e) {
      throw NodeLibraries.explain(e);
    }
  }

  private static NodeRunner startOnOwnThread(final NodeRunner node) {
    node.thread = new ThreadWorker("synod-" + node.config.nodeId(), false, UserCode.STACK_LENGTH);
    node.thread.start(node::run);
    try {
      node.started.get();
      node.startServices();
      return node;
    } catch (final ExecutionException e) {
      node.close();
      throw rethrown(e.getCause());
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      node.close();
      throw new IllegalStateException("interrupted while starting node " + node.config.nodeId(), e);
    } catch (final Throwable e) {
      node.close();
      throw e;
    }
  }

  public static NodeRunner launchOnCallerThread(
      final NodeConfig config,
      final StateMachine stateMachine,
      final BiFunction<JournalSettings, RecoveryProgress, Journal> journals) {
    return launchOnCallerThread(config, stateMachine, journals, NodeLogger::new);
  }

  /** The node closes the log, even if it cannot start. */
  static NodeRunner launchOnCallerThread(
      final NodeConfig config,
      final StateMachine stateMachine,
      final BiFunction<JournalSettings, RecoveryProgress, Journal> journals,
      final Supplier<NodeLogger> logger) {
    return supervised(
        () -> startOnCallerThread(new NodeRunner(config, stateMachine, journals, logger.get())));
  }

  private static NodeRunner startOnCallerThread(final NodeRunner node) {
    try {
      node.agent.onStart();
    } catch (final Throwable e) {
      // The agent has closed itself.
      CloseHelper.quietCloseAll(node.adminServer, node.logger);
      throw e;
    }
    try {
      node.startServices();
    } catch (final Throwable e) {
      node.close();
      throw e;
    }
    return node;
  }

  public int doWork() {
    if (thread != null) {
      throw new IllegalStateException(
          "node "
              + config.nodeId()
              + " has a thread of its own: call doWork() only after launchOnCallerThread()");
    }
    if (hasLeft) {
      return 0;
    }
    final ThreadSupervisor previous = ThreadSupervisor.swap(threads);
    // Aeron and Chronicle refuse to work on an interrupted thread.
    final boolean wasInterrupted = Thread.interrupted();
    try {
      return doCycle();
    } finally {
      ThreadSupervisor.swap(previous);
      restoreInterrupt(wasInterrupted);
    }
  }

  private static void restoreInterrupt(final boolean wasInterrupted) {
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private int doCycle() {
    try {
      final int work = agent.doWork();
      if (agent.hasLeft()) {
        hasLeft = true;
        close();
      }
      return work;
    } catch (final Throwable e) {
      if (failure == null) {
        onFailure(e);
        logger.flush();
      }
      throw e;
    }
  }

  /** Returns the settings with the identity that the node has taken. */
  public NodeConfig config() {
    return config;
  }

  /** Says that the node has ended because it was removed, or returns an empty string. */
  public String removal() {
    return hasLeft ? NodeEntry.describeRemoval(config) : "";
  }

  MembershipWatch watch() {
    return agent.group().membership();
  }

  /** Returns the log, which is closed with the node. */
  public NodeLogger log() {
    return logger;
  }

  public CompletableFuture<Void> terminationFuture() {
    return ended;
  }

  public long metric(final String name, final long otherwise) {
    return agent.counters().value(name, otherwise);
  }

  @Override
  public Map<String, String> settings() {
    return settings;
  }

  @Override
  public Map<String, Long> metrics() {
    final Map<String, Long> values = agent.counters().values();
    if (isStale() || failure != null) {
      values.replace(Metric.IS_LEADER.key(), 0L);
      values.replace(Metric.CAN_TAKE_OVER.key(), 0L);
      values.replace(Metric.LEADER_ID.key(), (long) AdminSource.ANY);
    }
    return values;
  }

  @Override
  public boolean isStale() {
    return HostState.isStale(agent.stalledNs());
  }

  @Override
  public Map<String, String> applicationMetricHelp() {
    return agent.applicationMetricHelp();
  }

  @Override
  public LatencyStats latency(final long afterEvent) {
    return agent.latency().stats(afterEvent);
  }

  @Override
  public List<SlowCommit> slowCommits(final long after) {
    return agent.latency().slowCommits(after);
  }

  @Override
  public void readLatencies(final BiConsumer<Stage, Histogram> reader) {
    agent.latency().histograms().read(reader);
  }

  @Override
  public List<LatencyInterval> recentLatency(final long afterMs) {
    return agent.latency().histograms().recent(afterMs);
  }

  @Override
  public List<String> warnings() {
    final List<String> links = agent.peers().warnings();
    final boolean hasHistory = agent.founding().historyId() != Founding.NO_HISTORY;
    return warnings.list(hostState(), hasHistory, links, agent.peers()::reportsDown);
  }

  @Override
  public String failure() {
    return failure == null ? "" : describe(failure);
  }

  @Override
  public String notReadyReason() {
    return agent.founding().historyId() == Founding.NO_HISTORY && failure == null
        ? agent.founding().obstacle()
        : agent.group().health().readiness().notReadyReason(hostState());
  }

  @Override
  public String notLiveReason() {
    return Liveness.notLiveReason(hostState());
  }

  private HostState hostState() {
    return new HostState(phase(), failure, agent.stalledNs(), agent.latency().stallCause());
  }

  private HostState.Phase phase() {
    if (hasLeft) {
      return HostState.Phase.REMOVED;
    }
    if (!isRunning) {
      return HostState.Phase.STOPPING;
    }
    return agent.hasDiverged() ? HostState.Phase.DIVERGED : HostState.Phase.RUNNING;
  }

  @Override
  public List<NodeEvent> events(final long after) {
    return logger.events(after);
  }

  @Override
  public long startedMs() {
    return startedMs;
  }

  @Override
  public CompletableFuture<StateHash> stateHash() {
    return unlessEnded(agent.group().stateHash());
  }

  @Override
  public CompletableFuture<StateHash> fullStateHash() {
    return unlessEnded(agent.group().fullStateHash());
  }

  @Override
  public CompletableFuture<Long> takeSnapshot() {
    return unlessEnded(agent.group().takeSnapshot());
  }

  @Override
  public CompletableFuture<Integer> transferLeadership(final int transferee) {
    return unlessEnded(agent.group().transferLeadership(transferee));
  }

  @Override
  public boolean isUnlisted(final Identity party) {
    // A removed node still reports its own status until it ends.
    return MemberService.isUnlisted(party, watch().view(), config)
        && !party.name().equals(config.tls().own().name());
  }

  @Override
  public Membership knownMembership() {
    // A node that has failed or stalled while it led must not present itself as the leader.
    final int leaderId =
        failure == null && !isStale() ? agent.group().health().role().leaderId() : AdminSource.ANY;
    return Memberships.of(agent.group().membership().view().latest(), leaderId);
  }

  @Override
  public CompletableFuture<Membership> membership() {
    return unlessEnded(agent.group().listMembers());
  }

  @Override
  public CompletableFuture<Membership> changeMembership(final ChangeRequest request) {
    return unlessEnded(agent.group().changeMembership(request));
  }

  @Override
  public void close() {
    final boolean wasInterrupted = Thread.interrupted();
    try (logger) {
      CloseHelper.closeAll(control, exportServer, search, adminServer);
      final boolean wasRunning = isRunning;
      isRunning = false;
      if (thread != null) {
        agent.abortSaveOnOwnThread();
        awaitThread();
      } else if (wasRunning) {
        logStop();
        CloseHelper.closeAll(agent::onClose, agent::stopStateMachine);
        ended.complete(null);
      }
    } finally {
      // The agent closes the listener, unless the start has failed before the agent's.
      CloseHelper.quietClose(listener);
      restoreInterrupt(wasInterrupted);
    }
  }

  private void onFailure(final Throwable cause) {
    failure = cause;
    if (cause instanceof RestartRequiredException) {
      logger.onWarning("is stopping: " + cause.getMessage());
    } else {
      logger.onError("has failed and is stopping; it does not vote until it is restarted", cause);
    }
  }

  /**
   * The thread must end by itself, so that it can close the journal. If it exits the JVM instead,
   * it waits for the shutdown hooks, one of which may be waiting for this method.
   */
  private void awaitThread() {
    boolean hasEnded = false;
    while (!hasEnded) {
      hasEnded = thread.join(EXIT_CHECK_NS) || thread.isExitingJvm();
    }
  }

  private void logStop() {
    if (hasLeft) {
      logger.onInfo(NodeEvent.Kind.MEMBERSHIP, "{}", removal());
    } else if (failure == null) {
      logger.onInfo(NodeEvent.Kind.START, "is shutting down on request");
    }
  }

  @SuppressWarnings("unchecked") // It only ever fails.
  private <T> CompletableFuture<T> unlessEnded(final CompletableFuture<T> result) {
    return result.applyToEither((CompletableFuture<T>) endedFailure, Function.identity());
  }

  private void run() {
    try {
      start();
    } catch (final Throwable e) {
      ended.completeExceptionally(e);
      started.completeExceptionally(e);
      return;
    }
    started.complete(null);
    try {
      runUntilStopped();
    } catch (final Throwable e) {
      onFailure(e);
    } finally {
      end();
    }
  }

  private void runUntilStopped() {
    final IdleStrategy idle = agent.startIdling();
    while (isRunning && !agent.hasLeft()) {
      idle.idle(agent.doWork());
    }
    hasLeft = agent.hasLeft();
    logStop();
    if (!hasLeft) {
      agent.recordLastHash();
    }
    agent.resign();
  }

  /** Completes {@link #ended} even if the heap has no room for a line of the log. */
  private void end() {
    Throwable failed = failure;
    // The log is flushed once more, because the process may exit as soon as the node has ended.
    try {
      // A service may exit the JVM when it is stopped.
      CloseHelper.closeAll(agent::onClose, logger::flush, agent::stopStateMachine, logger::flush);
    } catch (final Throwable e) {
      if (failed == null) {
        failed = e;
      }
      logger.onError("did not close cleanly", e);
      logger.flush();
    } finally {
      if (failed == null) {
        ended.complete(null);
      } else {
        ended.completeExceptionally(failed);
      }
    }
  }

  private void start() {
    // The core is checked before anything is written, so a failed start can be repeated.
    final BitSet allowedCores = config.cpu() < 0 ? null : Affinity.getAffinity();
    if (allowedCores == null || !tryPin()) {
      agent.onStart();
      return;
    }
    // New threads inherit the affinity, and the journal and the driver must not share this core.
    Affinity.setAffinity(allowedCores);
    agent.onStart();
    Affinity.setAffinity(config.cpu());
  }

  /** A node that has run before starts unpinned if the host has lost its core. */
  private boolean tryPin() {
    try {
      pin(config);
      return true;
    } catch (final IllegalStateException e) {
      if (!StoredMembership.exists(config.dataDirectory())) {
        throw e;
      }
      logger.onWarning("runs unpinned: " + e.getMessage());
      return false;
    }
  }

  private static void pin(final NodeConfig config) {
    final int cpu = config.cpu();
    if (cpu < 0) {
      return;
    }
    RuntimeException reason = null;
    try {
      Affinity.setAffinity(cpu);
    } catch (final RuntimeException e) {
      reason = e;
    }
    if (Affinity.getAffinity().cardinality() != 1 || !Affinity.getAffinity().get(cpu)) {
      throw new IllegalStateException(
          "cannot pin node "
              + config.nodeId()
              + " to cpu="
              + cpu
              + " (cores are counted from 0, and this process may use "
              + Runtime.getRuntime().availableProcessors()
              + "); choose another core, or set cpu=-1",
          reason);
    }
  }

  private void startServices() {
    NodeListener.followRevocations(config, () -> watch().view().revoked());
    search =
        new ConfigurationSearch(config, agent.founding(), agent.group(), ended::isDone, logger);
    warnings =
        new NodeWarnings(
            PackageSettings.health(config),
            agent.group().health(),
            watch(),
            metric -> metric(metric.key(), 0),
            List.of(
                () -> List.of(adminServer == null ? "" : adminServer.warning()),
                () -> List.of(listener.certificateWarning()),
                () -> List.of(agent.feed().problem()),
                () -> List.of(agent.journal().queueViewWarning()),
                agent.archiveProgress()::warnings,
                agent.group()::clockWarnings,
                agent.group()::serviceWarnings,
                search::warnings));
    final MemberService service =
        new MemberService(
            config, agent.founding(), watch(), agent.peers(), () -> notReadyReason().isEmpty());
    control = new ControlServer(service, logger);
    exportServer =
        new ExportServer(
            agent.group(),
            config.dataDirectory().resolve(SnapshotManager.DIRECTORY),
            service::describe,
            agent.feed().admission()::refusal,
            agent.archiveProgress(),
            logger);
    listener.serve(Service.EXPORT, exportServer::accept);
    listener.serve(Service.MEMBER, control::accept);
    if (config.hasHttp()) {
      adminServer.serve(this);
    }
  }

  private static String describe(final Throwable failure) {
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  private static RuntimeException rethrown(final Throwable cause) {
    if (cause instanceof Error e) {
      throw e;
    }
    return cause instanceof RuntimeException e ? e : new IllegalStateException(cause);
  }
}
