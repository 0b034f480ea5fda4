package io.synod.cli.node;

import io.synod.cli.DurationConverter;
import io.synod.cli.IdentityOption;
import io.synod.cli.UserException;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.startup.ClusterBootstrap;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod bootstrap}: creates a cluster from nodes that a supervisor has started. */
@Command(
    name = "bootstrap",
    description = {
      "Creates a new cluster from members that wait in synod node --supervised.",
      "Run it once, on any host, with --identity or with the settings of any member. It acts only if every member is"
          + " waiting with an empty data directory, and does nothing if the cluster is running. If it is interrupted, run it again."
    })
public final class BootstrapCommand implements Callable<Integer> {
  private static final long POLL_INTERVAL_MS = 250;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  @Spec private CommandSpec spec;
  @Mixin private SettingsOptions settings;
  @Mixin private IdentityOption identity;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = DurationConverter.class,
      description = "How long to wait for the members, such as 30s (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Override
  public Integer call() throws InterruptedException {
    final NodeConfig config = SupervisedSettings.ofFirstMember(identity.secure(settings.builder()));
    IdentityOption.checkAdmin(config.tls(), false);
    final ClusterBootstrap bootstrap = new ClusterBootstrap(config);
    final long startNs = System.nanoTime();
    long reports = 0;
    for (String obstacle = step(bootstrap); !obstacle.isEmpty(); obstacle = step(bootstrap)) {
      final Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
      if (waited.compareTo(timeout) >= 0) {
        throw new UserException(
            "gave up after --timeout: "
                + obstacle
                + (bootstrap.hasOrdered()
                    ? ". Not all members have started; see their logs"
                    : ". All members must wait in synod node --supervised, without data and with the"
                        + " same settings"));
      }
      if (waited.dividedBy(REPORT_INTERVAL) > reports) {
        reports = waited.dividedBy(REPORT_INTERVAL);
        spec.commandLine().getErr().println("waiting: " + obstacle);
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
    spec.commandLine()
        .getOut()
        .println(
            bootstrap.hasOrdered()
                ? "created cluster " + config.clusterId()
                : "cluster " + config.clusterId() + " is already running; nothing was changed");
    if (!bootstrap.absentMembers().isEmpty()) {
      spec.commandLine()
          .getErr()
          .println(
              "warning: no node runs at "
                  + bootstrap.absentMembers()
                  + ". Run synod members replace for a node that has lost its data");
    }
    return 0;
  }

  private static String step(final ClusterBootstrap bootstrap) throws InterruptedException {
    try {
      return bootstrap.step();
    } catch (final IllegalStateException e) {
      throw new UserException(e.getMessage(), e);
    }
  }
}
