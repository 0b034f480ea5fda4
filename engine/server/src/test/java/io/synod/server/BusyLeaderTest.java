package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a leader keeps serving other clients while one client saturates it. */
@Tag("thorough")
class BusyLeaderTest {
  private static final int BASE_PORT = TestPorts.reserve();

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1000]);

  /**
   * Otherwise abandoned sessions would accumulate up to the limit, and no client could be admitted.
   */
  @Test
  void shouldExpireASilentSessionWhileAnotherClientIsBackPressured(@TempDir final Path directory) {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.sessionTimeoutMs(500).set("window.instances", 2),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final int leader = cluster.awaitLeader();
      final SynodClient busy = cluster.connect(cluster.clientContext(leader));
      // This client sends only keep-alives.
      final SynodClient idle = cluster.connect(cluster.clientContext(leader));
      cluster.await("another connection", idle::isConnected);
      try (SynodClient silent = SynodClient.connect(cluster.clientContext(leader))) {
        cluster.await("a connection", () -> silent.poll() >= 0 && silent.isConnected());

        cluster.await(
            "the silent client's session to expire",
            () -> {
              while (busy.offer(command, 0, command.capacity()) > 0) {
                // Fill the client's window.
              }
              return cluster.metric(leader, Metric.SESSIONS_EXPIRED) == 1;
            });

        assertTrue(cluster.metric(leader, Metric.INGRESS_BACK_PRESSURE) > 0);
        assertTrue(busy.isConnected());
        assertTrue(idle.isConnected());
      }
    }
  }
}
