package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.CounterMachine;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the UDP sockets of three nodes while commands and events flow. Afterwards every stream
 * must recover, and each command must have been applied once.
 *
 * <p>The properties {@code synod.fuzz.datagrams}, {@code synod.fuzz.seed} and {@code
 * synod.fuzz.driver} set the number of datagrams, the seed and the nodes' driver mode.
 */
@Tag("slow")
@Tag("fuzz")
@Tag("essential")
class DatagramFuzzTest {
  private static final long DATAGRAMS = Long.getLong("synod.fuzz.datagrams", 100_000);
  private static final long SEED = Long.getLong("synod.fuzz.seed", 1);
  private static final DriverMode MODE =
      DriverMode.valueOf(System.getProperty("synod.fuzz.driver", "INVOKER"));
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int NODES = 3;
  private static final int ATTACKS_PER_CYCLE = 64;

  /** The attack soon breaks every stream, so the cluster may recover after this many datagrams. */
  private static final int DATAGRAMS_PER_ROUND = 500_000;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[3000]);
  private long offered;
  private long lastEvent;

  /** Publishes the number of each command. */
  private static final class Counter extends CounterMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count++;
      context.publish(buffer, offset, Long.BYTES);
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void shouldSurviveAndRecover(@TempDir final Path directory) throws IOException {
    try (TestCluster cluster =
        new TestCluster(
            directory, BASE_PORT, DatagramFuzzTest::configure, "server", "server", "server")) {
      for (int id = 1; id <= NODES; id++) {
        cluster.start(id, true, new Counter());
      }
      final SynodClient client = cluster.connect(cluster.clientContext(1, 2, 3));
      try (FeedSubscriber feed =
              FeedSubscriber.connect(cluster.clientContext(1, 2, 3), 1, this::onEvent);
          DatagramFuzzer fuzzer =
              new DatagramFuzzer(
                  SEED, List.of(cluster.node(1), cluster.node(2), cluster.node(3)))) {
        assertEquals(NODES, fuzzer.driverCount());
        awaitRecovery(cluster, client, feed);
        while (fuzzer.sent() < DATAGRAMS) {
          attack(cluster, client, feed, fuzzer);
          awaitRecovery(cluster, client, feed);
        }
        cluster.awaitHashes(1, 2, 3);
        report(cluster, fuzzer);
      }
    }
  }

  private static void configure(final NodeContext context) {
    context
        .driverMode(MODE)
        .idleStrategy(IdleStrategyType.BACK_OFF)
        .feedMaxBytes(64 << 20)
        .set("disk.reserve.bytes", 1 << 20)
        .sessionTimeoutMs(TimeUnit.MINUTES.toMillis(30));
  }

  private void attack(
      final TestCluster cluster,
      final SynodClient client,
      final FeedSubscriber feed,
      final DatagramFuzzer fuzzer) {
    final long end = Math.min(DATAGRAMS, fuzzer.sent() + DATAGRAMS_PER_ROUND);
    for (int cycle = 0; fuzzer.sent() < end; cycle++) {
      if (cycle % 4 == 0) {
        offer(client);
        fuzzer.survey();
      }
      for (int i = 0; i < ATTACKS_PER_CYCLE; i++) {
        fuzzer.attack();
      }
      cluster.doWork();
      feed.poll();
    }
  }

  private void awaitRecovery(
      final TestCluster cluster, final SynodClient client, final FeedSubscriber feed) {
    final long streamedBefore = feed.liveEvents();
    cluster.await(
        "an event by the live stream",
        () -> {
          if (lastEvent == offered) {
            offer(client);
          }
          feed.poll();
          return feed.liveEvents() > streamedBefore;
        });
    cluster.await(
        "all replies and events",
        () -> feed.poll() >= 0 && !client.hasInFlightCommands() && lastEvent == offered);
  }

  private void offer(final SynodClient client) {
    command.putLong(0, offered + 1);
    if (client.offer(command, 0, offered % 4 == 0 ? command.capacity() : Long.BYTES) > 0) {
      offered++;
    }
  }

  private void onEvent(
      final long number,
      final long timeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    assertEquals(++lastEvent, number);
    assertEquals(number, buffer.getLong(offset));
  }

  private void report(final TestCluster cluster, final DatagramFuzzer fuzzer) {
    long byNodes = 0;
    for (int id = 1; id <= NODES; id++) {
      assertTrue(cluster.metric(id, Metric.DATAGRAMS_DROPPED, "malformed") > 0);
      byNodes +=
          cluster.node(id).metrics().entrySet().stream()
              .filter(counter -> counter.getKey().startsWith(Metric.DATAGRAMS_DROPPED.metricName()))
              .mapToLong(counter -> counter.getValue())
              .sum();
    }
    System.out.printf(
        "fuzzed %d datagrams, seed %d, driver %s, bounds checks %b, %d commands; dropped by nodes"
            + " %d%n",
        fuzzer.sent(), SEED, MODE, DirectBuffer.SHOULD_BOUNDS_CHECK, offered, byNodes);
  }
}
