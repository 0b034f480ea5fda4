package io.synod.cli.members;

import io.synod.cli.AdminClient;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.cli.status.NodeStatus;
import io.synod.server.internal.replica.membership.ClusterHealth;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Polls the health of a cluster until it meets a command's condition. */
final class Waiting {
  private static final long POLL_INTERVAL_MS = 100;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private Waiting() {}

  /**
   * Returns an empty string as soon as there is no obstacle, or the last one after the timeout.
   *
   * @param condition returns the obstacle, or an empty string.
   */
  static String until(
      final ClusterFinder finder,
      final Function<ClusterHealth, String> condition,
      final Duration timeout,
      final PrintWriter progress)
      throws InterruptedException {
    final long startNs = System.nanoTime();
    long reports = 0;
    while (true) {
      final String obstacle = obstacle(finder, condition);
      final Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
      if (obstacle.isEmpty() || waited.compareTo(timeout) >= 0) {
        return obstacle;
      }
      if (waited.dividedBy(REPORT_INTERVAL) > reports) {
        reports = waited.dividedBy(REPORT_INTERVAL);
        progress.println("waiting: " + obstacle);
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
  }

  private static String obstacle(
      final ClusterFinder finder, final Function<ClusterHealth, String> condition)
      throws InterruptedException {
    finder.refresh();
    final ClusterView leader = finder.leader().orElse(null);
    if (leader == null) {
      return finder.describeProblems();
    }
    try {
      final List<NodeStatus> nodes = NodeStatus.of(finder.client(), finder.answering());
      final ClusterView probed = ClusterView.probe(finder.client(), leader.endpoint());
      return probed.isLeader()
          ? condition.apply(
              ClusterHealth.probed(probed.membership()).with(NodeStatus.conditions(nodes)))
          : "the leader has changed";
    } catch (final IOException e) {
      return leader.endpoint() + ": " + AdminClient.describe(e);
    }
  }
}
