package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.EchoMachine;
import io.synod.server.TestCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transfers leadership between real nodes, and checks that clients follow. */
@Timeout(120)
@Tag("slow")
class LeadershipTransferSystemTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[16]);

  @Test
  void shouldTransferToTheRequestedNodeWithoutLosingCommands() {
    try (TestCluster cluster = prepare(Mode.CALLER_THREAD)) {
      cluster.startAll(3);
      final int[] replies = new int[1];
      final int old = cluster.awaitLeader();
      final SynodClient client =
          cluster.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .replyListener((sequence, instance, buffer, offset, length) -> replies[0]++));
      for (int i = 0; i < 500; i++) {
        cluster.await("an accepted offer", () -> client.offer(command, 0, 16) > 0);
      }
      final int next = old % 3 + 1;
      final long preVotes = cluster.metric(next, Metric.PRE_VOTES);

      final CompletableFuture<Integer> answer = cluster.node(old).transferLeadership(next);
      cluster.await("another leader", answer::isDone);
      assertEquals(next, answer.join());
      cluster.await("all replies", () -> replies[0] == 500);
      cluster.await("its counters", () -> cluster.leader() == next);
      assertEquals(500, cluster.machine(next).commands());
      assertEquals(preVotes, cluster.metric(next, Metric.PRE_VOTES));

      final CompletableFuture<Integer> refused = cluster.node(old).transferLeadership();
      cluster.await("an answer", refused::isDone);
      final String reason = assertThrows(CompletionException.class, refused::join).getMessage();
      assertTrue(reason.contains("does not lead; node " + next + " does"), reason);
    }
  }

  @Test
  void shouldTransferLeadershipBeforeItStops() {
    try (TestCluster cluster = prepare(Mode.OWN_THREADS)) {
      cluster.startAll(3);
      try (SynodClient client = SynodClient.connect(cluster.clientContext(1, 2, 3))) {
        client.call(command, 0, 16, TIMEOUT);
        final int old = cluster.awaitLeader();
        final long[] before =
            IntStream.rangeClosed(1, 3)
                .mapToLong(id -> cluster.metric(id, Metric.PRE_VOTES))
                .toArray();
        cluster.stop(old);
        client.call(command, 0, 16, TIMEOUT);
        final int next = cluster.awaitLeader();
        assertEquals(
            before[next - 1],
            cluster.metric(next, Metric.PRE_VOTES),
            "the transfer must not need a pre-vote");
      }
    }
  }

  @Test
  void shouldTransferIfItsStorageFails() throws IOException {
    try (TestCluster cluster = prepare(Mode.OWN_THREADS)) {
      cluster.startAll(3);
      final int old = cluster.awaitLeader();

      Files.delete(directory.resolve("node-" + old).resolve(NodeManifest.FILE_NAME));

      cluster.await("another leader", () -> cluster.leader() > 0 && cluster.leader() != old);
      assertTrue(cluster.runner(old).events(0).toString().contains("because it"));
    }
  }

  /** A JVM that has just started is slow, so it must not be chosen as the successor. */
  @Test
  void shouldChooseTheSuccessorThatHasFollowedForLongest() {
    try (TestCluster cluster = prepare(Mode.CALLER_THREAD)) {
      final int leader = startTheFirstLast(cluster);
      assertEquals(5 - leader, transferLeadership(cluster, leader));
    }
  }

  /**
   * On an idle log every node looks caught up, and Aeron reports a dead node as connected for
   * seconds.
   */
  @Test
  void shouldNotChooseASuccessorThatHasJustDied() {
    try (TestCluster cluster = prepare(Mode.CALLER_THREAD)) {
      final int leader = startTheFirstLast(cluster);
      cluster.pause(5 - leader);
      // A peer counts as dead after half an election timeout.
      drive(cluster, TestCluster.LONG_ELECTION_TIMEOUT_MS * 3 / 4);
      final long preVotes = cluster.metric(1, Metric.PRE_VOTES);
      assertEquals(1, transferLeadership(cluster, leader));
      assertEquals(
          preVotes, cluster.metric(1, Metric.PRE_VOTES), "the transfer must not need a pre-vote");
    }
  }

  /** A transfer is abandoned after one election timeout, which a busy host must not use up. */
  private TestCluster prepare(final Mode mode) {
    return new TestCluster(
        mode,
        directory,
        BASE_PORT,
        context -> context.electionTimeoutMs(TestCluster.LONG_ELECTION_TIMEOUT_MS),
        "server",
        "server",
        "server");
  }

  /** Founds the cluster, stops one node, and returns the leader of the others. */
  private static int startWithout(final TestCluster cluster, final int absent) {
    cluster.startAll(3);
    cluster.awaitLeader();
    cluster.stop(absent);
    return cluster.awaitLeader();
  }

  /**
   * Returns the leader, which is node 2 or 3. Node 1 starts last and has followed it only briefly.
   */
  private static int startTheFirstLast(final TestCluster cluster) {
    final int leader = startWithout(cluster, 1);
    drive(cluster, 2_500);
    cluster.start(1, false, new EchoMachine());
    cluster.await(
        "the new node",
        () ->
            cluster.metric(1, Metric.CHOSEN_INSTANCE)
                    == cluster.metric(leader, Metric.CHOSEN_INSTANCE)
                && cluster.metric(1, Metric.LEADER_ID) == leader);
    drive(cluster, 100);
    return leader;
  }

  private static int transferLeadership(final TestCluster cluster, final int leader) {
    final CompletableFuture<Integer> answer = cluster.node(leader).transferLeadership();
    cluster.await("another leader", answer::isDone);
    return answer.join();
  }

  private static void drive(final TestCluster cluster, final long milliseconds) {
    final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(milliseconds);
    cluster.await("time to pass", () -> System.nanoTime() - endNs >= 0);
  }

  @Test
  void shouldTransferToThePreferredNodeOnceItHasCaughtUp() {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.set("preferred.leaders", "3,2"),
            "server",
            "server",
            "server");
    try (cluster) {
      assertTrue(startWithout(cluster, 3) < 3);
      cluster.start(3, false, new EchoMachine());
      cluster.await("the preferred leader", () -> cluster.leader() == 3);
    }
  }
}
