package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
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

/** Tests that a client finds the new leader before its own timeout for a paused leader expires. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class ClientFailoverTest implements ConnectionListener {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final long NEVER_MS = TimeUnit.HOURS.toMillis(1);
  private static final long SHORT_MS = 200;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[16]);
  private final List<Long> replies = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  @Test
  void shouldGoToTheNewLeaderWhenTheOldOneIsOnlySilent() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      final SynodClient client = connect(cluster);
      final int old = cluster.leader();
      cluster.pause(old);

      run(cluster, client, 100);

      final int next = cluster.leader();
      assertEquals(
          List.of("connected " + old, "from " + old + " to " + next, "connected " + next), events);
      cluster.resume(old);
      run(cluster, client, 100);
      assertEquals(LongStream.rangeClosed(1, 200).boxed().toList(), replies);
      assertEquals(200, cluster.machine(next).commands());
    }
  }

  @Test
  void shouldStayWithTheLeaderWhenItWasOnlySlow() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.electionTimeoutMs(context.nodeId() == 1 ? 100 : NEVER_MS),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final SynodClient client = connect(cluster);
      final int leader = cluster.leader();
      run(cluster, client, 100);
      final long probes = client.tailLossProbes();
      cluster.pause(leader);
      assertTrue(client.offer(command, 0, 16) > 0);
      cluster.await("the reply to be overdue", () -> client.tailLossProbes() > probes);

      cluster.resume(leader);

      run(cluster, client, 100);
      assertEquals(List.of("connected " + leader), events);
      assertEquals(0, client.resentCommands());
    }
  }

  /** The client then needs no handshake if that node becomes the leader. */
  @Test
  void shouldIntroduceItselfToANodeThatWasDownForLong() {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, "server", "server", "server")) {
      cluster.startAll(3);
      cluster.awaitLeader();
      cluster.stop(3);
      final SynodClient client = connect(cluster, SHORT_MS);
      final long awayUntilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(15 * SHORT_MS);
      cluster.await("the client to give it up", () -> System.nanoTime() - awayUntilNs > 0);

      cluster.start(3, false, new EchoMachine());

      // The node's two peers hold one connection each.
      cluster.await("a standby connection", () -> cluster.metric(3, Metric.CONNECTIONS) > 2);
      assertTrue(client.isConnected());
      assertEquals(1, events.size());
      cluster.disconnect(client);
      cluster.await("its end", () -> cluster.metric(3, Metric.CONNECTIONS) == 2);
    }
  }

  @Override
  public void onConnected(final int leaderId, final long ballot) {
    events.add("connected " + leaderId);
  }

  @Override
  public void onDisconnected(final String reason) {
    events.add(reason);
  }

  @Override
  public void onLeaderChanged(final int formerId, final int leaderId) {
    events.add("from " + formerId + " to " + leaderId);
  }

  private SynodClient connect(final TestCluster cluster) {
    return connect(cluster, NEVER_MS);
  }

  private SynodClient connect(final TestCluster cluster, final long leaderTimeoutMs) {
    return connect(cluster, cluster.clientContext(1, 2, 3), leaderTimeoutMs);
  }

  private SynodClient connect(
      final TestCluster cluster, final ClientContext context, final long leaderTimeoutMs) {
    context
        .leaderTimeoutMs(leaderTimeoutMs)
        .connectionListener(this)
        .replyListener((sequence, instance, buffer, offset, length) -> replies.add(sequence));
    cluster.awaitLeader();
    final SynodClient client = cluster.connect(context);
    cluster.await("a connection", client::isConnected);
    return client;
  }

  private void run(final TestCluster cluster, final SynodClient client, final int count) {
    for (int i = 0; i < count; i++) {
      cluster.await("an accepted offer", () -> client.offer(command, 0, 16) > 0);
    }
    cluster.await("all replies", () -> !client.hasInFlightCommands());
  }
}
