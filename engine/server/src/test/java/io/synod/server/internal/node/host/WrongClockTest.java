package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.TestCluster;
import io.synod.server.TickerMachine;
import io.synod.server.internal.config.HostWallClock;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Steps the wall clocks of real nodes. */
@Timeout(120)
class WrongClockTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final long DAY_NS = TimeUnit.DAYS.toNanos(1);

  @TempDir private Path directory;

  private final long[] errorsNs = new long[4];
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);

  @Test
  void shouldIgnoreTheLeadersStepAndFollowTheMajoritysWithoutExpiringSessions() {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, this::useClock, "server", "server", "server")) {
      final TickerMachine machine = new TickerMachine();
      cluster.start(1, true, machine);
      cluster.start(2, true, new TickerMachine());
      cluster.start(3, true, new TickerMachine());
      final SynodClient client = cluster.connect(cluster.clientContext(1, 2, 3));
      call(cluster, client, DAY_NS);

      final int leader = cluster.awaitLeader();
      errorsNs[leader] = 365 * DAY_NS;
      for (int id = 1; id <= 3; id++) {
        final SynodNode node = cluster.node(id);
        cluster.await(
            "a warning of node " + id,
            () -> node.warnings().toString().contains("clock of node " + leader + " is "));
      }
      call(cluster, client, TickerMachine.TO_ALL);
      cluster.awaitHashes(1, 2, 3);
      assertEquals(0, machine.fired);
      assertTrue(
          cluster.metric(1, Metric.CLUSTER_TIME_NANOSECONDS)
              < new HostWallClock().nanoTime() + DAY_NS);

      errorsNs[leader % 3 + 1] = 365 * DAY_NS;
      cluster.await("the timer", () -> machine.fired == 1);
      call(cluster, client, TickerMachine.TO_ALL);
      cluster.awaitHashes(1, 2, 3);
      assertEquals(0, cluster.metric(1, Metric.SESSIONS_EXPIRED));
    }
  }

  private void useClock(final NodeContext context) {
    final HostWallClock clock = new HostWallClock();
    context.wallClock(() -> clock.nanoTime() + errorsNs[context.nodeId()]);
  }

  private void call(final TestCluster cluster, final SynodClient client, final long order) {
    command.putLong(0, order);
    cluster.await("the offer", () -> client.offer(command, 0, Long.BYTES) > 0);
    cluster.await("the reply", () -> !client.hasInFlightCommands());
  }
}
