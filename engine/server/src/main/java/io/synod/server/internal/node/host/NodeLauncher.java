package io.synod.server.internal.node.host;

import io.synod.api.StateMachine;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.config.DataVolume;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.OverruledSettings;
import io.synod.server.internal.config.WarmUpMode;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.startup.EndpointCheck;
import io.synod.server.internal.node.startup.MemoryBudget;
import io.synod.server.internal.node.startup.NodeEntry;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.replica.health.NodeWarnings;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLibraries;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.statemachine.SupportedVersions;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Starts a node. It checks the settings, finds the node's place in its cluster and opens its ports.
 * It then starts the agent in a {@link NodeLoop}, and finally the {@link NodeServices}. If a step
 * fails, it closes what the earlier ones have opened.
 */
public final class NodeLauncher {
  private static final String RECOVERING = "is recovering its journal";

  private final long startedMs = System.currentTimeMillis();
  private final NodeLogger logger;
  private final NodeServices services;
  private final NodeConfig config;
  private final NodeAgent agent;

  /** Set before the agent starts, so that closing the node can cancel the warm-up. */
  private NodeLoop loop;

  private NodeLauncher(
      final NodeConfig validated,
      final StateMachine stateMachine,
      final BiFunction<JournalSettings, RecoveryProgress, Journal> journals,
      final NodeLogger logger) {
    this.logger = logger;
    services = new NodeServices(logger);
    try {
      final NodeConfig named = enter(withDefaultsOf(stateMachine, withAvailableHttp(validated)));
      logger.identify(named.nodeId());
      NativeLibraries.load();
      config = named.withIndexableJournalBytes(new MemoryBudget(named, stateMachine).check());
      // The ports are checked before anything is written, so a failed start can be repeated.
      EndpointCheck.check(config, logger);
      NodeListener.followRevocations(config, () -> config.latestConfiguration().agreed().revoked());
      final Listener listener = services.openPort(config);
      listener.identify(config.nodeId(), config.clusterId());
      agent = new NodeAgent(config, stateMachine, journals, listener, logger, this::warmUp);
      services.reportNotReady(config, RECOVERING);
      logStart();
      warnOfVolume();
      NodeWarnings.atStart(PackageSettings.health(config)).forEach(logger::onWarning);
      OverruledSettings.find(config, config.latestConfiguration()).forEach(logger::onWarning);
    } catch (final Throwable e) {
      CloseHelper.quietCloseAll(services, services::closePort, logger);
      throw e;
    }
  }

  /** Starts a node on a new thread, and returns after it has recovered its journal. */
  public static NodeRunner launch(final NodeConfig config, final StateMachine stateMachine) {
    return supervised(
        () ->
            new NodeLauncher(config, stateMachine, Journal::new, new NodeLogger())
                .startOnOwnThread());
  }

  /** Starts a node whose duty cycle the caller runs with {@link NodeRunner#doWork}. */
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
        () -> new NodeLauncher(config, stateMachine, journals, logger.get()).startOnCallerThread());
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
    CorePinning.check(config);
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

  private NodeRunner startOnOwnThread() {
    final OwnThreadLoop ownLoop = new OwnThreadLoop(config, agent, services, logger);
    loop = ownLoop;
    ownLoop.start();
    try {
      ownLoop.awaitStart();
      return serve();
    } catch (final Throwable e) {
      loop.close();
      throw e;
    }
  }

  private NodeRunner startOnCallerThread() {
    loop = new CallerThreadLoop(config, agent, services, logger);
    try {
      agent.onStart();
    } catch (final Throwable e) {
      // The agent has closed itself and the port.
      CloseHelper.quietCloseAll(services, logger);
      throw e;
    }
    try {
      return serve();
    } catch (final Throwable e) {
      loop.close();
      throw e;
    }
  }

  private NodeRunner serve() {
    final NodeRunner node = new NodeRunner(config, agent, loop, services, logger, startedMs);
    services.start(config, agent, node, loop.ended::isDone);
    return node;
  }

  /** Finds the node's place in its cluster. A joining node answers probes while it waits. */
  private NodeConfig enter(final NodeConfig settings) {
    if (settings.isJoining() && !StoredMembership.exists(settings.dataDirectory())) {
      services.openPort(settings);
      services.reportNotReady(settings, "waits to join the cluster");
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
          services.reportNotReady(settings, text);
        });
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
    provider.run(
        config,
        logger,
        () -> !loop.isRunning(),
        progress -> services.reportNotReady(config, progress));
    services.reportNotReady(config, RECOVERING);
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

  private void warnOfVolume() {
    final DataVolume volume = DataVolume.of(config.dataDirectory());
    Stream.of(volume.sizeProblem(config), volume.typeProblem())
        .filter(problem -> !problem.isEmpty())
        .forEach(problem -> logger.onWarning("has an unsuitable disk; " + problem));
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
   * Takes the application's name, its version and its snapshot interval from the state machine, and
   * its budgets from the volume, unless they are set.
   */
  private static NodeConfig withDefaultsOf(final StateMachine machine, final NodeConfig validated) {
    final SupportedVersions versions = SupportedVersions.of(machine);
    final DataVolume volume = DataVolume.of(validated.dataDirectory());
    final NodeConfig config =
        volume
            .fit(validated)
            .withDefaultsOf(machine.declaration().snapshotPolicy())
            .withDefaultApplicationName(NodeConfig.applicationNameOf(machine.getClass()))
            .withDefaultApplicationVersion(versions.max());
    volume.checkNewNode(config);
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
}
