package io.synod.cli.internal.members;

import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.DurationConverter;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.status.ClusterFinder;
import io.synod.cli.internal.status.ClusterView;
import io.synod.server.common.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.StringJoiner;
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
        "Waits until the cluster has a leader and every member is running and has caught up. Run it"
            + " between the restarts of a rolling upgrade.")
final class WaitCommand implements Callable<Integer> {
  private static final long POLL_INTERVAL_MS = 100;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  @Spec private CommandSpec spec;
  @Mixin private SeedOptions seeds;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = DurationConverter.class,
      description = "How long to wait, such as 30s (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Override
  public Integer call() throws InterruptedException {
    final ClusterFinder finder = seeds.finder();
    final long startNs = System.nanoTime();
    long reports = 0;
    for (String obstacle = obstacle(finder); !obstacle.isEmpty(); obstacle = obstacle(finder)) {
      final Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
      if (waited.compareTo(timeout) >= 0) {
        throw new UserException("gave up after --timeout: " + obstacle);
      }
      if (waited.dividedBy(REPORT_INTERVAL) > reports) {
        reports = waited.dividedBy(REPORT_INTERVAL);
        spec.commandLine().getErr().println("waiting: " + obstacle);
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
    spec.commandLine().getOut().println("every member is running and has caught up");
    return 0;
  }

  /** Returns what the command still waits for, or an empty string. */
  private static String obstacle(final ClusterFinder finder) throws InterruptedException {
    finder.refresh();
    final ClusterView leader = finder.leader().orElse(null);
    if (leader == null) {
      return finder.describeProblems();
    }
    try {
      final ClusterView probed = ClusterView.probe(finder.client(), leader.endpoint());
      return probed.isLeader() ? obstacle(probed.membership()) : "the leader has changed";
    } catch (final IOException e) {
      return leader.endpoint() + ": " + AdminClient.describe(e);
    }
  }

  private static String obstacle(final Membership membership) {
    final StringJoiner obstacles = new StringJoiner(", ");
    for (final Membership.Member member : membership.members()) {
      final Membership.Status status = membership.statuses().get(member.id());
      final String problem = status == null ? ListCommand.NO_ANSWER : status.problem();
      if (!problem.isEmpty()) {
        obstacles.add("node " + member.id() + " " + problem);
      } else if (!status.isCaughtUp()) {
        obstacles.add("node " + member.id() + " lags by " + status.lag() + " instances");
      }
    }
    return obstacles.toString();
  }
}
