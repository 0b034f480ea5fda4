package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that many concurrent sessions are each served in order and exactly once, across a failover.
 * Use -Dsynod.test.sessions=1000 for a thousand. One thread polls all clients, so the run time is
 * quadratic.
 */
@Tag("slow")
class ManySessionsTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int SESSIONS = Integer.getInteger("synod.test.sessions", 250);

  private static final int COMMANDS = 4;
  private static final long DEADLINE_NS = TimeUnit.MINUTES.toNanos(3);

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[16]);
  private final List<SynodClient> clients = new ArrayList<>();
  private final int[] replies = new int[SESSIONS];
  private TestCluster cluster;

  @AfterEach
  void close() {
    CloseHelper.closeAll(clients);
    CloseHelper.close(cluster);
  }

  @Test
  @Timeout(300)
  void shouldServeEverySessionWhenThereAreMany(@TempDir final Path directory) {
    cluster =
        new TestCluster(
            Mode.OWN_THREADS,
            directory,
            BASE_PORT,
            ManySessionsTest::tune,
            "server",
            "server",
            "server");
    cluster.startAll(3);
    while (clients.size() < SESSIONS) {
      clients.add(connect(clients.size()));
    }
    await("all to be connected", () -> clients.stream().allMatch(SynodClient::isConnected));

    for (int n = 0; n < COMMANDS; n++) {
      if (n == COMMANDS / 2) {
        cluster.stop(cluster.awaitLeader());
      }
      for (final SynodClient client : clients) {
        await("an accepted offer", () -> client.offer(command, 0, command.capacity()) > 0);
      }
    }
    await("all replies", () -> clients.stream().noneMatch(SynodClient::hasInFlightCommands));

    assertTrue(Arrays.stream(replies).allMatch(count -> count == COMMANDS));
    for (final int id : cluster.connectedIds()) {
      final SynodNode node = cluster.node(id);
      await(
          "all to be applied once",
          () -> node.metrics().get(Metric.COMMANDS_APPLIED.key()) >= (long) SESSIONS * COMMANDS);
      assertEquals((long) SESSIONS * COMMANDS, node.metrics().get(Metric.COMMANDS_APPLIED.key()));
      assertEquals(SESSIONS, node.metrics().get(Metric.SESSIONS.key()));
    }
  }

  private SynodClient connect(final int index) {
    return SynodClient.connect(
        cluster
            .clientContext(1, 2, 3)
            .maxCommandLength(64)
            .maxInFlightCommands(8)
            .maxInFlightBytes(1024)
            .replyListener(
                (sequence, instance, buffer, offset, length) -> {
                  replies[index]++;
                  assertEquals(sequence, replies[index]);
                }));
  }

  private static void tune(final NodeContext context) {
    context
        .set("session.limit", SESSIONS)
        // One thread polls all clients, so each is polled rarely on a loaded host.
        .sessionTimeoutMs(TimeUnit.NANOSECONDS.toMillis(DEADLINE_NS))
        .set("reply.buffer.length", 1 << 16);
  }

  private void await(final String what, final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (!condition.getAsBoolean()) {
      assertTrue(
          System.nanoTime() - deadlineNs < 0,
          () -> what + ": " + clients.stream().filter(SynodClient::isConnected).count());
      clients.forEach(SynodClient::poll);
    }
  }
}
