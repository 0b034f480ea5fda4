package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the stage timings and latency events of real nodes. */
@Timeout(120)
@Tag("slow")
class LatencyTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int COMMANDS = 1_000;
  private static final String[] SERVERS = {"server", "server", "server"};

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1_000]);
  private int replies;

  @ParameterizedTest
  @ValueSource(strings = {"replicated", "durable"})
  void shouldCountEachCommandOnceInStagesThatAddUpWithManyInFlight(final String durability) {
    try (TestCluster cluster = cluster("durability", durability)) {
      final int leader = run(cluster, 16);
      cluster.await("all stages of all commits", () -> isComplete(cluster, leader));
      final Map<Stage, Histogram> led = stages(cluster, leader);
      final long commits = led.get(Stage.COMMIT).getTotalCount();
      double parts = 0;
      for (final Stage stage : Stage.of(Stage.Side.LEADER)) {
        assertEquals(commits, led.get(stage).getTotalCount(), stage.label());
        if (stage.kind() == Stage.Kind.PART) {
          parts += led.get(stage).getMean();
        }
      }
      // The tolerance is the precision of histograms with two significant digits.
      assertEquals(1, parts / led.get(Stage.COMMIT).getMean(), 0.02);
      assertEquals(0, stats(cluster, leader).missed());

      final int follower = leader % 3 + 1;
      cluster.await(
          "one vote an instance",
          () -> {
            // The metric may be slightly out of date, and the last vote may not be recorded yet.
            final long tail = cluster.metric(follower, Metric.LAST_INSTANCE);
            return tail >= cluster.metric(leader, Metric.BATCHES_PROPOSED)
                && votes(cluster, follower)
                    == tail - cluster.metric(follower, Metric.CATCH_UP_VALUES);
          });
    }
  }

  @Test
  void shouldCountTheWaitOfCommandsThatArriveDuringAPause() {
    try (TestCluster cluster = cluster("durability", "replicated")) {
      final int leader = cluster.awaitLeader();
      final SynodClient client =
          cluster.connect(cluster.clientContext(1, 2, 3).leaderTimeoutMs(60_000));
      cluster.await("a session", client::isConnected);
      // No node runs while this thread does not run the cluster.
      final long startNs = System.nanoTime();
      for (int i = 0; i < 100; i++) {
        assertTrue(client.offer(command, 0, Long.BYTES) > 0);
        client.poll();
        LockSupport.parkNanos(2_000_000);
      }
      final long pauseNs = System.nanoTime() - startNs;
      cluster.await("all replies", () -> !client.hasInFlightCommands());
      cluster.await(
          "the commands of the pause's first half",
          () -> {
            final Histogram queued = stages(cluster, leader).get(Stage.QUEUED);
            return queued != null && queued.getCountBetweenValues(pauseNs / 2, 100 * pauseNs) >= 40;
          });
    }
  }

  @Test
  void shouldRecordSnapshotsRollsAndElections() {
    try (TestCluster cluster = cluster("segment.length", "65536")) {
      final int leader = run(cluster, 1);
      final int follower = leader % 3 + 1;
      final CompletableFuture<Long> snapshot = cluster.node(follower).takeSnapshot();
      cluster.await("a snapshot", snapshot::isDone);
      cluster.await("all of it", () -> knows(cluster, follower, LatencyEvent.Kind.SNAPSHOT));
      assertTrue(knows(cluster, follower, LatencyEvent.Kind.ROLL));
      final LatencyEvent election =
          stats(cluster, follower).latencyEvents().stream()
              .filter(event -> event.kind() == LatencyEvent.Kind.ELECTION)
              .findFirst()
              .orElseThrow();
      assertEquals(leader, election.detail());
    }
  }

  @Test
  void shouldTimeAnElectionFromTheFormerLeadersLastMessage() {
    try (TestCluster cluster = cluster("election.timeout.ms", "500")) {
      final int former = cluster.awaitLeader();
      final int other = former % 3 + 1;
      cluster.await("a leader for all", () -> knows(cluster, other, LatencyEvent.Kind.ELECTION));
      cluster.pause(former);
      final Supplier<Stream<LatencyEvent>> next =
          () ->
              stats(cluster, other).latencyEvents().stream()
                  .filter(
                      each -> each.kind() == LatencyEvent.Kind.ELECTION && each.detail() != former);

      cluster.await("the next leader", () -> next.get().findAny().isPresent());

      // No node may campaign earlier. The margin allows for this node receiving the leader's last
      // message a little later.
      final long silenceUs = next.get().findFirst().orElseThrow().durationUs();
      assertTrue(silenceUs > 400_000, "silenceUs=" + silenceUs);
    }
  }

  private TestCluster cluster(final String setting, final String value) {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.electionTimeoutMs(2_000).set(setting, value),
            SERVERS);
    cluster.startAll(SERVERS.length);
    return cluster;
  }

  /** Commits commands, and returns the leader's id. */
  private int run(final TestCluster cluster, final int outstanding) {
    final int leader = cluster.awaitLeader();
    final SynodClient client =
        cluster.connect(
            cluster
                .clientContext(1, 2, 3)
                .replyListener((sequence, instance, buffer, offset, length) -> replies++));
    cluster.await("a session", client::isConnected);
    int sent = 0;
    while (replies < COMMANDS) {
      while (sent < COMMANDS
          && sent - replies < outstanding
          && client.offer(command, 0, command.capacity()) > 0) {
        sent++;
      }
      cluster.doWork();
    }
    assertEquals(leader, cluster.leader(), "the leader changed");
    return leader;
  }

  /** The leader's own fsync may finish after a quorum of other nodes has voted. */
  private static boolean isComplete(final TestCluster cluster, final int leader) {
    final Map<Stage, Histogram> stages = stages(cluster, leader);
    final long commands = stages.get(Stage.COMMIT).getTotalCount();
    return commands > COMMANDS && stages.get(Stage.JOURNALED).getTotalCount() == commands;
  }

  private static LatencyStats stats(final TestCluster cluster, final int id) {
    return cluster.runner(id).latency(0);
  }

  private static Map<Stage, Histogram> stages(final TestCluster cluster, final int id) {
    final Map<Stage, Histogram> stages = new EnumMap<>(Stage.class);
    stats(cluster, id)
        .stages()
        .forEach((stage, text) -> stages.put(stage, LatencyStats.decode(text)));
    return stages;
  }

  private static long votes(final TestCluster cluster, final int id) {
    final Histogram votes = stages(cluster, id).get(Stage.VOTE);
    return votes == null ? 0 : votes.getTotalCount();
  }

  private static boolean knows(
      final TestCluster cluster, final int id, final LatencyEvent.Kind kind) {
    return stats(cluster, id).latencyEvents().stream().anyMatch(i -> i.kind() == kind);
  }
}
