package io.synod.cli.members;

import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.DurationConverter;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod members wait}: the pause between two restarts of a rolling upgrade. */
@Command(
    name = "wait",
    description =
        "Waits until the cluster has a leader and every member is ready and has caught up. Run it"
            + " between the restarts of a rolling upgrade.")
final class WaitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = DurationConverter.class,
      description = "How long to wait, such as 30s (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Override
  public Integer call() throws InterruptedException {
    final String obstacle =
        Waiting.until(
            ClusterFinder.of(cluster, admin),
            health -> String.join(", ", health.problems()),
            timeout,
            spec.commandLine().getErr());
    if (!obstacle.isEmpty()) {
      throw new UserException("gave up after --timeout: " + obstacle);
    }
    spec.commandLine().getOut().println("every member is running and has caught up");
    return 0;
  }
}
