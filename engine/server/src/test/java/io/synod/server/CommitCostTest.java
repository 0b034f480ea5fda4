package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.peers.transport.DriverTuning;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the cost of a command under load in messages and bytes to each follower and journal,
 * against the baseline in {@code commit-cost.properties}. Unlike time, these can be measured on a
 * shared host. {@code CommitAllocationTest} covers allocation, and {@code CopiesTest} covers
 * copies.
 */
@Tag("slow")
@Tag("essential")
class CommitCostTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int OPEN = 256;
  private static final int WARM_UP = 5_000;
  private static final int COMMANDS = 50_000;
  private static final int LENGTH = 64;

  /** Batch sizes vary a little between runs. */
  private static final double MARGIN = 1.2;

  /** Without the tuning, the driver's duty cycle produces smaller batches. */
  private static final String BASELINE =
      DriverTuning.isAllowed() ? "/commit-cost.properties" : "/commit-cost-untuned.properties";

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);
  private long sent;
  private long replied;

  @Test
  @Timeout(120)
  void shouldCostNoMoreThanItDid(@TempDir final Path directory) throws IOException {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      final int leader = cluster.awaitLeader();
      final SynodClient client =
          cluster.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .replyListener((sequence, instance, buffer, offset, length) -> replied++));
      cluster.await("a connection", client::isConnected);
      run(cluster, client, WARM_UP);

      final Map<String, Long> before = totals(cluster, leader);
      run(cluster, client, COMMANDS);
      final Map<String, Double> costs = new TreeMap<>();
      totals(cluster, leader)
          .forEach((name, now) -> costs.put(name, (double) (now - before.get(name)) / COMMANDS));

      final Properties kept = new Properties();
      try (InputStream file = getClass().getResourceAsStream(BASELINE)) {
        kept.load(file);
      }
      costs.forEach(
          (name, cost) ->
              assertTrue(
                  cost <= MARGIN * Double.parseDouble(kept.getProperty(name)),
                  () -> name + " now=" + cost + " kept=" + kept.getProperty(name) + "; " + costs));
    }
  }

  private void run(final TestCluster cluster, final SynodClient client, final int count) {
    final long target = replied + count;
    cluster.await(
        "replies",
        () -> {
          while (sent < target && sent - replied < OPEN && client.offer(command, 0, LENGTH) > 0) {
            sent++;
          }
          return replied >= target;
        });
    // The counters are exact once all nodes have applied the same instance.
    cluster.awaitHashes(1, 2, 3);
  }

  private static Map<String, Long> totals(final TestCluster cluster, final int leader) {
    return Map.of(
        "accept-messages",
            cluster.metric(leader, Metric.CHOSEN_INSTANCE)
                + cluster.metric(leader, Metric.ACCEPTS_RESENT),
        "bytes-to-followers", cluster.metric(leader, Metric.PEER_SENT_BYTES),
        "bytes-to-leaders-journal", cluster.metric(leader, Metric.JOURNAL_WRITTEN_BYTES),
        "bytes-to-followers-journal", cluster.metric(leader % 3 + 1, Metric.JOURNAL_WRITTEN_BYTES));
  }
}
