package io.synod.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.AdminClient;
import io.synod.cli.status.NodeStatus;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills one node process, or all of them, under load. The segments are so short that
 * they roll constantly. No acknowledged command may be lost, and the states must be equal.
 */
@Tag("slow")
class KilledNodesTest {
  private static final int KILLS = 4;
  private static final int KILLS_PER_CLUSTER = 25;
  private static final int MAX_REPLIES = 2_000;
  private static final int COMMAND_LENGTH = 512;
  private static final int WINDOW = 64;
  private static final long DEADLINE_S = 120;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
  private long offered;
  private long replied;
  private long lastInstance;

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void shouldLoseNoAcknowledgedCommandWhenNodesAreKilledUnderLoad() throws Exception {
    kill(directory, KILLS, new Random(1), "durable");
  }

  /** Runs the number of kills that a system property gives, such as {@code -Dsynod.kills=500}. */
  @Test
  @EnabledIfSystemProperty(named = "synod.kills", matches = "\\d+")
  @Timeout(value = 10, unit = TimeUnit.HOURS)
  void shouldLoseNoAcknowledgedCommandInACampaignOfKills() throws Exception {
    final int kills = Integer.getInteger("synod.kills");
    for (int i = 0; i * KILLS_PER_CLUSTER < kills; i++) {
      final Path path = Files.createDirectory(directory.resolve("cluster-" + i));
      kill(path, KILLS_PER_CLUSTER, new Random(i), i % 2 == 0 ? "durable" : "replicated");
    }
  }

  private void kill(final Path path, final int kills, final Random random, final String durability)
      throws Exception {
    offered = 0;
    replied = 0;
    lastInstance = 0;
    final Map<String, String> settings =
        Map.of("durability", durability, "segment.length", "1048576");
    try (LoopbackCluster cluster =
            LoopbackCluster.processes(
                path, TestPorts.cluster(), settings, List.of("--application=echo"));
        SynodClient client = connect(cluster)) {
      for (int kill = 0; kill < kills; kill++) {
        awaitReplies(client, replied + 1 + random.nextInt(MAX_REPLIES));
        final int victims = random.nextInt(5) == 0 ? LoopbackCluster.NODES : 1;
        final int first = random.nextInt(LoopbackCluster.NODES);
        for (int i = 0; i < victims; i++) {
          cluster.kill(1 + (first + i) % LoopbackCluster.NODES);
        }
        if (victims == 1) {
          awaitReplies(client, replied + WINDOW);
        }
        for (int i = 0; i < victims; i++) {
          cluster.start(1 + (first + i) % LoopbackCluster.NODES);
        }
      }
      awaitReplies(client, offered);
      final List<AdminClient.Hash> hashes =
          StateHashes.await(cluster.admin(), cluster.adminApis(), cluster::checkAlive, text -> {});
      assertTrue(StateHashes.areEqual(hashes), hashes::toString);
      assertTrue(hashes.get(0).appliedThrough() >= lastInstance, hashes::toString);
      assertEquals(offered, replied);
      cluster.kill(1);
      cluster.start(1);
      // The restarted node has no snapshot, so it replays the whole log.
      StateHashes.await(cluster.admin(), cluster.adminApis(), cluster::checkAlive, text -> {});
      final Endpoint first = cluster.adminApis().get(0);
      assertEquals(
          offered, NodeStatus.of(AdminClient.PLAIN, first).metric(Metric.COMMANDS_APPLIED));
    }
  }

  private SynodClient connect(final LoopbackCluster cluster) {
    return SynodClient.connect(
        new ClientContext()
            .clusterId(LoopbackCluster.CLUSTER_ID)
            .ingressEndpoints(
                cluster.endpoints().stream().map(Endpoint::toString).toArray(String[]::new))
            .replyListener(
                (sequence, instance, buffer, offset, length) -> {
                  replied++;
                  lastInstance = Math.max(lastInstance, instance);
                }));
  }

  /**
   * Sends commands, with a bound on those in flight, until the given number of replies has arrived.
   */
  private void awaitReplies(final SynodClient client, final long wanted) {
    await(
        () -> {
          if (offered < wanted
              && offered - replied < WINDOW
              && client.offer(command, 0, COMMAND_LENGTH) > 0) {
            offered++;
          }
          client.poll();
          return replied >= wanted;
        });
  }

  private static void await(final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_S);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadlineNs < 0, "timed out");
      Thread.onSpinWait();
    }
  }
}
