package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.SynodClient;
import io.synod.server.EchoMachine;
import io.synod.server.TestCluster;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.FailingJournals;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a client learns at once that a command is back-pressured, and why. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class BackPressureTest implements ConnectionListener {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int WINDOW = 4;
  private static final Metric PAUSED = Metric.INGRESS_BACK_PRESSURE;
  private static final int LONG = 16 * 1024;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LONG]);
  private final UnsafeBuffer claim = new UnsafeBuffer(new byte[0]);
  private final List<Long> pressures = new ArrayList<>();
  private final List<Long> echoes = new ArrayList<>();

  @Test
  void shouldReportAFullWindowAndWhenItClears() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client =
          connect(cluster, cluster.clientContext(1).maxInFlightCommands(WINDOW));
      for (int i = 0; i < WINDOW; i++) {
        assertTrue(client.offer(command, 0, 8) > 0);
      }

      assertEquals(SynodClient.WINDOW_FULL, client.offer(command, 0, 8));
      assertEquals(SynodClient.WINDOW_FULL, client.tryClaim(8, claim));
      client.poll();
      assertEquals(List.of(SynodClient.WINDOW_FULL), pressures);

      cluster.await("back pressure to clear", () -> pressures.size() == 2);
      assertEquals(0, pressures.get(1));
      cluster.await("all replies", () -> !client.hasInFlightCommands());
      assertEquals(2, pressures.size());
    }
  }

  @Test
  void shouldReportBackPressureIfTheLeaderIsPaused() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client = connect(cluster, cluster.clientContext(1));
      long last = 0;
      long next = client.offer(command, 0, LONG);
      // The test does not run the node's duty cycle, so the node is effectively paused.
      while (next > 0) {
        last = next;
        client.poll();
        next = client.offer(command, 0, LONG);
      }

      assertEquals(SynodClient.BACK_PRESSURED, next);
      assertTrue(client.withdraw(last), "the command was not sent yet");
      cluster.await("back pressure to clear", () -> pressures.size() == 2);
      assertEquals(List.of(SynodClient.BACK_PRESSURED, 0L), pressures);
      cluster.await("all replies", () -> !client.hasInFlightCommands());
      assertEquals(last - 1, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldReportBackPressureAndLoseNothingIfTheDiskIsSlow() {
    final FailingJournals disk = new FailingJournals();
    final EchoMachine machine = new EchoMachine();
    try (TestCluster cluster =
        new TestCluster(
            directory, BASE_PORT, context -> context.durability(Durability.DURABLE), "server")) {
      cluster.add(
          1,
          NodeInternals.runner(
              TestCluster.launchOnJournal(
                  cluster.context(1).bootstrap(true), machine, disk::open)));
      final SynodClient client = connect(cluster, cluster.clientContext(1));
      disk.hold(true);
      long accepted = 0;
      try {
        long next = client.offer(command, 0, LONG);
        while (next > 0) {
          accepted = next;
          cluster.doWork();
          next = client.offer(command, 0, LONG);
        }
        assertTrue(next == SynodClient.BACK_PRESSURED || next == SynodClient.WINDOW_FULL);
        cluster.doWork();
        assertEquals(List.of(next), pressures);
        assertEquals(0, machine.commands());
      } finally {
        // Otherwise closing the node would wait for the disk forever.
        disk.hold(false);
      }
      cluster.await("back pressure to clear", () -> pressures.size() == 2);
      cluster.await("all replies", () -> !client.hasInFlightCommands());
      assertEquals(accepted, machine.commands());
    }
  }

  @Test
  void shouldStayConnectedWhileItsCommandsWaitForLongerThanALeaderMayBeSilent() {
    final FailingJournals disk = new FailingJournals();
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .durability(Durability.DURABLE)
                    .set("window.instances", WINDOW)
                    .electionTimeoutMs(2_000),
            "server")) {
      cluster.add(
          1,
          NodeInternals.runner(
              TestCluster.launchOnJournal(
                  cluster.context(1).bootstrap(true), new EchoMachine(), disk::open)));
      final SynodClient client = connect(cluster, cluster.clientContext(1).leaderTimeoutMs(500));
      disk.hold(true);
      try {
        for (int i = 0; i < 2 * WINDOW; i++) {
          assertTrue(client.offer(command, 0, LONG) > 0);
        }
        cluster.await("a full window", () -> cluster.metric(1, PAUSED) > 0);
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        cluster.await("two timeouts", () -> System.nanoTime() - endNs > 0);
      } finally {
        disk.hold(false);
      }
      cluster.await("all replies", () -> !client.hasInFlightCommands());
      assertTrue(client.isConnected());
      assertEquals(1, client.connectionCount());
    }
  }

  /**
   * The client does read, but all its in-flight commands are answered at once. The replies are
   * sixty times as long as its reply queue.
   */
  @Test
  void shouldGetEveryReplyByOneConnectionWhenTheyAreLong() {
    final int count = 500;
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.set("reply.buffer.length", 1 << 16),
            "server")) {
      cluster.start(1, true, new EchoMachine().replyLength(LONG / 2));
      final List<Long> replies = new ArrayList<>();
      final SynodClient client =
          cluster.connect(
              cluster
                  .clientContext(1)
                  .replyListener(
                      (sequence, instance, buffer, at, length) -> replies.add(sequence)));
      cluster.await("a connection", client::isConnected);
      for (int i = 0; i < count; i++) {
        assertTrue(client.offer(command, 0, 8) > 0);
      }
      cluster.await("all replies", () -> !client.hasInFlightCommands());

      assertEquals(LongStream.rangeClosed(1, count).boxed().toList(), replies);
      assertEquals(1, client.connectionCount());
      assertEquals(0, cluster.metric(1, Metric.SLOW_CLIENTS_EVICTED));
      assertEquals(count, cluster.machine(1).commands());
    }
  }

  /**
   * More messages are back-pressured than a duty cycle verifies. The rest are skipped, not lost.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAcceptEveryBackPressuredCommand(final boolean hasTls) {
    final UnsafeBuffer large = new UnsafeBuffer(new byte[60_000]);
    final int count = (256 << 10) / large.capacity() + 2;
    final FailingJournals disk = new FailingJournals();
    final EchoMachine machine = new EchoMachine();
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .durability(Durability.DURABLE)
                    .set("window.instances", WINDOW)
                    .electionTimeoutMs(10_000),
            "server")) {
      if (hasTls) {
        cluster.useTls();
      }
      cluster.add(
          1,
          NodeInternals.runner(
              TestCluster.launchOnJournal(
                  cluster.context(1).bootstrap(true), machine, disk::open)));
      final List<SynodClient> clients = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        final ClientContext context = cluster.clientContext(1).leaderTimeoutMs(10_000);
        clients.add(connect(cluster, context));
      }
      disk.hold(true);
      try {
        // Each command needs a batch of its own, so these fill the proposal window.
        for (int i = 0; i < WINDOW + 2; i++) {
          cluster.await("an accepted offer", () -> clients.get(0).offer(command, 0, LONG) > 0);
        }
        cluster.await("a full window", () -> cluster.metric(1, PAUSED) > 0);
        final long paused = cluster.metric(1, PAUSED);
        for (final SynodClient client : clients.subList(1, count)) {
          assertTrue(client.offer(large, 0, large.capacity()) > 0);
        }
        cluster.await("a read of each", () -> cluster.metric(1, PAUSED) >= paused + count - 1);
        // A full congestion window stops the reads, so the metric cannot count these cycles.
        for (int cycle = 0; cycle < 200; cycle++) {
          cluster.doWork();
        }
      } finally {
        disk.hold(false);
      }
      cluster.await(
          "all replies", () -> clients.stream().noneMatch(SynodClient::hasInFlightCommands));
      assertEquals(WINDOW + 2 + count - 1, machine.commands());

      clients.forEach(client -> assertEquals(0, client.resentCommands()));
    }
  }

  @Test
  void shouldSendClaimedCommandsButNotWithdrawnOnes() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client = connect(cluster, cluster.clientContext(1));
      for (int i = 1; i <= 100; i++) {
        assertEquals(2 * i - 1, client.tryClaim(8, claim));
        claim.putLong(0, i);
        final long withdrawn = client.tryClaim(8, claim);
        claim.putLong(0, -i);
        assertFalse(client.withdraw(withdrawn - 1), "another was offered since");
        assertTrue(client.withdraw(withdrawn));
        assertEquals(withdrawn, client.tryClaim(8, claim));
        claim.putLong(0, i);
        client.poll();
        assertFalse(client.withdraw(withdrawn), "it was sent");
      }
      cluster.await("all replies", () -> !client.hasInFlightCommands());
      assertEquals(200, echoes.size());
      for (int i = 0; i < 200; i++) {
        assertEquals(i / 2 + 1, echoes.get(i));
      }
    }
  }

  @Override
  public void onConnected(final int leaderId, final long ballot) {}

  @Override
  public void onDisconnected(final String reason) {}

  @Override
  public void onBackPressured(final long result) {
    pressures.add(result);
  }

  @Override
  public void onBackPressureCleared() {
    pressures.add(0L);
  }

  private SynodClient connect(final TestCluster cluster, final ClientContext context) {
    final SynodClient client =
        cluster.connect(
            context
                .connectionListener(this)
                .replyListener(
                    (sequence, instance, buffer, offset, length) ->
                        echoes.add(length == 8 ? buffer.getLong(offset) : 0)));
    cluster.await("a connection", client::isConnected);
    return client;
  }
}
