package io.synod.cli.members;

import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.DurationConverter;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.server.internal.replica.membership.ClusterHealth;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod members ok-to-stop}: the check before a planned stop. */
@Command(
    name = "ok-to-stop",
    description =
        "Succeeds only if the other members could elect a leader and commit without the given one."
            + " Run it before you stop or restart a node.")
final class OkToStopCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;

  @Parameters(
      paramLabel = "ID",
      arity = "0..1",
      description =
          "The member that is to be stopped (default: the node of --config or of the environment).")
  private Integer id;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How long to wait for that, such as 30s (default: check once).")
  private Duration timeout = Duration.ZERO;

  @Override
  public Integer call() throws InterruptedException {
    final ClusterFinder finder = ClusterFinder.of(cluster, admin);
    if (id == null) {
      id = cluster.nodeId();
    }
    final String obstacle =
        Waiting.until(finder, this::obstacle, timeout, spec.commandLine().getErr());
    if (!obstacle.isEmpty()) {
      throw new UserException("do not stop node " + id + ": " + obstacle);
    }
    spec.commandLine().getOut().println("node " + id + " may be stopped");
    return 0;
  }

  private String obstacle(final ClusterHealth health) {
    if (health.membership().member(id).isEmpty()) {
      throw new UserException("node " + id + " is not a member: see synod members list");
    }
    return health.survivesWithout(id) ? "" : health.describeObstacle();
  }
}
