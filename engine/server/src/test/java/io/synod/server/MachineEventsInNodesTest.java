package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.PushListener;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests timers, session events and pushes on real nodes. */
@Timeout(120)
@Tag("slow")
class MachineEventsInNodesTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final long HOUR_MS = 3_600_000;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1024]);
  private final List<TickerMachine> machines = new ArrayList<>();

  /** Records the pushes that a client receives or misses. */
  private static final class PushRecorder implements PushListener {
    private final List<Long> orders = new ArrayList<>();
    private long missed;

    @Override
    public void onPush(
        final long instance, final DirectBuffer buffer, final int offset, final int length) {
      orders.add(length < Long.BYTES ? length : buffer.getLong(offset));
    }

    @Override
    public void onMissed(final long count) {
      missed += count;
    }

    long count() {
      return orders.size() + missed;
    }
  }

  @Test
  void shouldFireOnEveryNodeAndWriteOneEntryForItWhenNothingElseIsWritten() {
    // A checkpoint and its recorded hash would be entries too.
    try (TestCluster cluster =
        start(3, context -> context.sessionTimeoutMs(HOUR_MS).set("state.hash.interval.ms", 0))) {
      final PushRecorder pushes = new PushRecorder();
      final SynodClient client = connect(cluster, pushes, 1, 2, 3);
      cluster.await("the greeting", () -> pushes.count() == 1);
      final int leader = cluster.awaitLeader();
      send(cluster, client, TimeUnit.MILLISECONDS.toNanos(200));
      cluster.await("the command", () -> cluster.metric(leader, Metric.TIMERS) == 1);
      final long before = cluster.metric(leader, Metric.CHOSEN_INSTANCE);

      cluster.await("the timer", () -> machines.stream().allMatch(machine -> machine.fired == 1));
      cluster.await("the message", () -> pushes.count() == 2);

      assertEquals(List.of(1L, TickerMachine.FIRED), pushes.orders);
      cluster.await("the counters", () -> cluster.metric(leader, Metric.TIMERS) == 0);
      assertEquals(before + 1, cluster.metric(leader, Metric.CHOSEN_INSTANCE));
      assertEquals(
          1, cluster.awaitHashes(1, 2, 3).stream().map(Object::toString).distinct().count());
    }
  }

  @Test
  void shouldFireATimerThatWasSetBeforeARestart() {
    try (TestCluster cluster = start(1, context -> {})) {
      final SynodClient client = connect(cluster, new PushRecorder(), 1);
      send(cluster, client, TimeUnit.SECONDS.toNanos(2));
      cluster.await("the timer to be set", () -> cluster.metric(1, Metric.TIMERS) == 1);
      final var snapshot = cluster.node(1).takeSnapshot();
      cluster.await("a snapshot", snapshot::isDone);

      cluster.stop(1);
      final TickerMachine next = new TickerMachine();
      cluster.start(1, false, next);

      cluster.await("the timer", () -> next.fired == 1);
    }
  }

  @Test
  void shouldPushToListeningClientsAndToTheSender() {
    try (TestCluster cluster = start(1, context -> {})) {
      final PushRecorder one = new PushRecorder();
      final PushRecorder two = new PushRecorder();
      final SynodClient client = connect(cluster, one, 1);
      connect(cluster, two, 1);
      connect(cluster, null, 1);
      for (int i = 0; i < 500; i++) {
        send(cluster, client, TickerMachine.TO_ALL);
        send(cluster, client, TickerMachine.TO_SENDER);
      }

      cluster.await("all messages", () -> one.count() == 1001 && two.count() == 501);

      assertEquals(0, one.missed + two.missed);
      cluster.await("the counters", () -> cluster.metric(1, Metric.PUSHES_SENT) > 0);
      assertTrue(
          cluster.metric(1, Metric.PUSHES_SENT) + cluster.metric(1, Metric.PUSHES_DELAYED) <= 1502);
      assertEquals(3, machines.get(0).sessions);
    }
  }

  @Test
  void shouldReportMissedPushesWhenTheLeaderCrashes() {
    try (TestCluster cluster = start(3, context -> {})) {
      final PushRecorder pushes = new PushRecorder();
      connect(cluster, pushes, 1, 2, 3);
      final SynodClient client = connect(cluster, null, 1, 2, 3);
      for (int i = 1; i <= 600; i++) {
        send(cluster, client, TickerMachine.TO_ALL);
        if (i == 300) {
          cluster.stop(cluster.awaitLeader());
        }
      }

      cluster.await("all replies", () -> !client.hasInFlightCommands());
      cluster.await("all pushes to be received or reported as missed", () -> pushes.count() == 601);
      cluster.doWork();
      assertEquals(601, pushes.count());
    }
  }

  @Test
  void shouldEvictAClientThatDoesNotReadAndTellItWhatItHasMissed() {
    try (TestCluster cluster = start(1, context -> context.set("reply.buffer.length", 1 << 14))) {
      final SynodClient client = connect(cluster, null, 1);
      final PushRecorder pushes = new PushRecorder();
      try (SynodClient slow = SynodClient.connect(cluster.clientContext(1).pushListener(pushes))) {
        cluster.await("a connection", () -> slow.poll() >= 0 && pushes.count() == 1);
        command.putLong(0, TickerMachine.TO_ALL);
        // The kernel's socket buffers fill first.
        while (cluster.metric(1, Metric.SLOW_CLIENTS_EVICTED) == 0
            && client.nextSequence() < 50_000) {
          cluster.await("an accepted offer", () -> client.offer(command, 0, 1024) > 0);
        }
        cluster.await("all replies", () -> !client.hasInFlightCommands());
        cluster.await("an eviction", () -> cluster.metric(1, Metric.SLOW_CLIENTS_EVICTED) > 0);

        cluster.await(
            "all pushes to be received or reported as missed",
            () -> slow.poll() >= 0 && pushes.count() == client.nextSequence());
        assertTrue(pushes.missed > 0 && pushes.orders.size() > 1, "missed=" + pushes.missed);
        assertEquals(2, slow.connectionCount());
      }
    }
  }

  private TestCluster start(final int count, final Consumer<NodeContext> settings) {
    final String[] roles = new String[count];
    java.util.Arrays.fill(roles, "server");
    final TestCluster cluster = new TestCluster(directory, BASE_PORT, settings, roles);
    for (int id = 1; id <= count; id++) {
      machines.add(new TickerMachine());
      cluster.start(id, true, machines.get(id - 1));
    }
    return cluster;
  }

  private static SynodClient connect(
      final TestCluster cluster, final PushListener listener, final int... ids) {
    final SynodClient client = cluster.connect(cluster.clientContext(ids).pushListener(listener));
    cluster.await("a connection", client::isConnected);
    return client;
  }

  private void send(final TestCluster cluster, final SynodClient client, final long order) {
    command.putLong(0, order);
    cluster.await("the client to accept a command", () -> client.offer(command, 0, Long.BYTES) > 0);
  }
}
