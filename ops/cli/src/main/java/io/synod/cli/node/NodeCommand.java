package io.synod.cli.node;

import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.JvmSetup;
import io.synod.cli.LoggingOptions;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.server.NodeApplication;
import io.synod.server.SynodNode;
import io.synod.server.common.NodeRemovedException;
import io.synod.server.common.RestartRequiredException;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.host.NodeLauncher;
import io.synod.server.internal.node.host.NodeRunner;
import io.synod.server.internal.node.host.Standby;
import io.synod.server.internal.peers.transport.TransportException;
import io.synod.server.internal.replica.health.Liveness;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod node}: runs one node as a process. Its log goes to standard error. */
@Command(
    name = "node",
    description = {
      "Runs one node until SIGTERM or Ctrl-C, or until the cluster has removed it.",
      "A new node of a running cluster needs no CONFIG, but --join, --address and --data-dir."
          + " The same command line restarts it.",
      "With --application and no CONFIG, it runs a trial: a cluster of one node on "
          + NodeCommand.TRIAL_ADDRESS
          + " with cluster.id=1, whose data is deleted when it stops.",
      "Without --application, it runs the application that application.name names, or"
          + " the only one on --class-path. A source checkout defaults to the exchange.",
      "conf/node.properties in the release archive (ops/node.properties in a checkout) describes"
          + " every setting."
    })
public class NodeCommand implements Callable<Integer> {
  static final String TRIAL_ADDRESS = "127.0.0.1:20000";

  private static final int FAILED = 1;

  @Spec private CommandSpec spec;

  @Mixin private SettingsOptions settings;

  @Mixin private ApplicationOptions applications;

  @Mixin private LoggingOptions logs;

  @Option(
      names = "--join",
      paramLabel = "SEED[,SEED]",
      description =
          "Joins the cluster of these members (HOST:PORT), after synod members add or replace"
              + " has listed --address.")
  private String seeds;

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "This node's advertised host and first port.")
  private String address;

  @Option(names = "--data-dir", paramLabel = "DIR", description = "This node's data directory.")
  private String dataDirectory;

  @Option(
      names = "--supervised",
      description =
          "For systemd and containers, whose command line never changes. A node without data waits"
              + " for synod bootstrap, or for synod members replace or add if the cluster exists.")
  private boolean isSupervised;

  @Option(
      names = "--stay-if-removed",
      description =
          "Keeps the process of a removed node alive and not ready, for a supervisor that would"
              + " restart it.")
  private boolean staysIfRemoved;

  @Override
  public Integer call() throws Exception {
    logs.apply(System.getenv());
    return logs.reportingErrors(this::start);
  }

  private int start() throws Exception {
    final Map<String, String> options = new HashMap<>();
    options.put(NodeSettings.JOIN.name(), seeds);
    options.put(NodeSettings.ADDRESS.name(), address);
    options.put(NodeSettings.DATA_DIR.name(), dataDirectory);
    options.values().removeIf(Objects::isNull);
    final boolean isTrial =
        applications.isSelected() && options.isEmpty() && !isSupervised && settings.namesNoNode();
    return Termination.guard(() -> isTrial ? startTrial() : start(settings.builder(options)));
  }

  private int startTrial() throws Exception {
    final Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    try (OwnedDirectory directory = OwnedDirectory.temporary(parent, "trial")) {
      spec.commandLine()
          .getErr()
          .println(
              "synod: there is no CONFIG, so this is a trial: one node on "
                  + TRIAL_ADDRESS
                  + " with cluster.id=1. Its data is deleted when it stops.");
      return start(
          settings.builder(
              Map.of(
                  NodeSettings.CLUSTER_ID.name(), "1",
                  NodeSettings.NODE_ID.name(), "1",
                  NodeSettings.MEMBERS.name(), "1=" + TRIAL_ADDRESS,
                  NodeSettings.BOOTSTRAP.name(), "true",
                  NodeSettings.DATA_DIR.name(), directory.path().resolve("data").toString())));
    }
  }

  private int start(final NodeConfig.Builder builder) throws Exception {
    try (ApplicationLoader loader = applications.openGiven()) {
      final Application application =
          application(loader, builder.get(NodeSettings.APPLICATION_NAME.name()));
      builder.set(NodeSettings.APPLICATION_NAME, application.name());
      application.warmUpWorkload().ifPresent(builder::warmUpWorkload);
      final StateMachine machine = createStateMachine(application);
      final Optional<NodeApplication> part = ApplicationLoader.nodePartOf(application);
      part.flatMap(NodeApplication::authoriser).ifPresent(builder::authoriser);
      part.flatMap(each -> each.throttle(machine)).ifPresent(builder::throttle);
      part.flatMap(NodeApplication::eventFilter).ifPresent(builder::eventFilter);
      final SupervisedSettings supervised = isSupervised ? new SupervisedSettings(builder) : null;
      final NodeConfig config =
          isSupervised ? supervised.preliminary() : SettingsOptions.build(builder);
      try {
        JvmSetup.allowNativeLibrariesIn(config.dataDirectory());
        NativeLibraries.load();
      } catch (final IllegalArgumentException | IllegalStateException e) {
        throw new UserException(e.getMessage(), e);
      }
      if (config.tls() != null) {
        SynodNode.installKeyUpdateLimit();
      }
      return run(isSupervised ? supervised.await(machine) : config, machine);
    }
  }

  protected Application application(final ApplicationLoader loader, final String configuredName) {
    return loader.forNode(configuredName);
  }

  private int run(final NodeConfig config, final StateMachine machine) {
    final int result = runUntilEnd(config, machine);
    // Apart from a signal, only a removal ends a node successfully.
    if (result == 0 && staysIfRemoved && !Termination.isInProgress()) {
      Standby.stayRemoved(config);
    }
    return result;
  }

  private int runUntilEnd(final NodeConfig config, final StateMachine machine) {
    final PrintWriter out = spec.commandLine().getOut();
    try (NodeRunner node = launch(config, machine)) {
      return awaitEnd(node);
    } catch (final NodeRemovedException e) {
      // A supervisor that restarts the node only after a failure then leaves it alone.
      out.println(e.getMessage());
      return 0;
    }
  }

  /** A process creates only one, because a service may own static state, threads or ports. */
  private static StateMachine createStateMachine(final Application application) {
    try {
      return application.createStateMachine();
    } catch (final RuntimeException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  private static NodeRunner launch(final NodeConfig config, final StateMachine machine) {
    try {
      return NodeLauncher.launch(config, machine).checkJvm();
    } catch (final NodeRemovedException e) {
      throw e;
    } catch (final RuntimeException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /** Waits until the node ends or this thread is interrupted, and returns the exit code. */
  private static int awaitEnd(final NodeRunner node) {
    try {
      node.terminationFuture().get();
      return 0;
    } catch (final InterruptedException e) {
      if (!node.failure().isEmpty()) {
        // The service has exited the JVM. With its exit code, a supervisor might not restart it.
        Termination.overrideExitCode(FAILED);
      }
      return 0;
    } catch (final ExecutionException | CompletionException e) {
      if (Liveness.needsOperator(e.getCause())) {
        reportFailureUntilStopped(node);
      }
      if (e.getCause() instanceof TransportException
          || e.getCause() instanceof RestartRequiredException) {
        // The node has already logged the reason.
        return FAILED;
      }
      throw new UserException(
          "node " + node.config().nodeId() + " has failed: " + e.getCause().getMessage(), e);
    }
  }

  /**
   * Keeps the process alive until this thread is interrupted, so that the admin API reports the
   * failure. If the process exited, a supervisor would restart it on a failed disk or with a wrong
   * state.
   */
  private static void reportFailureUntilStopped(final NodeRunner node) {
    node.log()
        .onEvent(
            NodeEvent.Level.ERROR,
            NodeEvent.Kind.WARNING,
            "has failed and no longer votes: {}; the admin API reports this until the process is"
                + " stopped",
            node.failure());
    try {
      new CountDownLatch(1).await();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
