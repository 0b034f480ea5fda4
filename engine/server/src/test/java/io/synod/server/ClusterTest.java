package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.api.StateMachineException;
import io.synod.client.ClientContext;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.server.common.StateHash;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.NodeRunner;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the basic guarantees of a cluster with real nodes and clients on loopback. */
@Timeout(120)
class ClusterTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1 << 20]);
  private final List<Long> sequences = new ArrayList<>();
  private final List<Long> instances = new ArrayList<>();
  private long offered;

  @Test
  void shouldReplyWithTheInstanceWhenACommandIsCommitted() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      cluster.awaitLeader();
      final SynodClient client = connect(cluster, 1, 2, 3);

      run(cluster, client, 1000, 64);

      assertEquals(1000, sequences.size());
      for (int i = 0; i < 1000; i++) {
        assertEquals(i + 1, sequences.get(i));
        assertTrue(i == 0 || instances.get(i) >= instances.get(i - 1));
      }
      assertSameState(cluster, 1, 2, 3);
      assertEquals(1000, cluster.machine(1).commands());
      assertEquals(0, client.resentCommands());
      final int leader = cluster.leader();
      assertTrue(instances.get(999) <= cluster.metric(leader, Metric.APPLIED_INSTANCE));
      // A node publishes its counters once a millisecond.
      cluster.await(
          "the replies to be counted", () -> cluster.metric(leader, Metric.REPLIES_SENT) == 1000);
    }
  }

  @Test
  void shouldFailRequestsAfterTheNodeHasEnded() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodNode node = cluster.node(1);
      final CompletableFuture<Long> before = node.takeSnapshot();
      cluster.stop(1);

      for (final CompletableFuture<?> answer :
          List.of(before, node.stateHash(), node.takeSnapshot(), node.transferLeadership(2))) {
        assertTrue(answer.isCompletedExceptionally());
      }
    }
  }

  @Test
  void shouldTakeEveryCommandOnceWhenTheWindowIsFullInTheMiddleOfAMessage() {
    final String[] servers = {"server", "server", "server"};
    try (TestCluster cluster =
        new TestCluster(
            directory, BASE_PORT, context -> context.set("window.instances", 1), servers)) {
      cluster.startAll(3);
      cluster.awaitLeader();
      final SynodClient client = connect(cluster, 1, 2, 3);

      run(cluster, client, 2000, 300);

      assertEquals(LongStream.rangeClosed(1, 2000).boxed().toList(), sequences);
      final int leader = cluster.leader();
      cluster.await("the counters", () -> cluster.metric(leader, Metric.COMMANDS_APPLIED) == 2000);
      assertTrue(cluster.metric(leader, Metric.INGRESS_BACK_PRESSURE) > 0);
      assertEquals(0, cluster.metric(leader, Metric.COMMANDS_DEDUPLICATED));
      assertEquals(2000, cluster.metric(leader, Metric.COMMANDS_RECEIVED));
    }
  }

  @Test
  void shouldConnectToTheLeaderWhenOnlyAFollowerIsNamed() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      final int leader = cluster.awaitLeader();
      final SynodClient client = connect(cluster, leader % 3 + 1);

      run(cluster, client, 10, 8);

      assertFalse(client.isRelayed());
      assertEquals(0, cluster.metric(leader % 3 + 1, Metric.CLIENT_CONNECT_REQUESTS));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotBeginWithANodeWithOtherQuorumsOrAnotherValueLimit(final boolean isShort) {
    final String[] servers = {"server", "server", "server"};
    final Consumer<NodeContext> settings =
        context -> {
          if (context.nodeId() == 3 && isShort) {
            context.maxCommandLength(10_000);
          } else if (context.nodeId() == 3) {
            // These quorums are valid on their own, and would let the node elect itself.
            context.set("quorum.phase1", 1).set("quorum.phase2", 3);
          }
        };
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, settings, servers)) {
      cluster.startAll(3);
      for (int id = 1; id <= 3; id++) {
        final NodeRunner node = cluster.runner(id);
        cluster.await("a warning", () -> node.events(0).toString().contains("settings differ"));
        assertTrue(node.notReadyReason().startsWith("waits for"), node::notReadyReason);
      }
      assertEquals(InProcessCluster.NO_LEADER, cluster.leader());
    }
  }

  @Test
  void shouldFailOverWhenTheLeaderDies() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      cluster.awaitLeader();
      final SynodClient client = connect(cluster, 1, 2, 3);
      run(cluster, client, 500, 16);
      final int leader = cluster.leader();
      offer(cluster, client, 200, 16);

      cluster.stop(leader);
      cluster.await("the replies to all in-flight commands", () -> sequences.size() == 700);
      run(cluster, client, 300, 16);

      assertNotEquals(leader, cluster.leader());
      assertEquals(2, client.connectionCount());
      final int one = leader % 3 + 1;
      final int other = one % 3 + 1;
      assertSameState(cluster, one, other);
      assertEquals(1000, cluster.machine(one).commands());
      assertEquals(LongStream.rangeClosed(1, 1000).boxed().toList(), sequences);
    }
  }

  @Test
  void shouldCatchUpWhenANodeWasDown() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      final SynodClient client = connect(cluster, 1, 2, 3);
      run(cluster, client, 300, 64);
      final int follower = cluster.leader() % 3 + 1;
      cluster.stop(follower);
      run(cluster, client, 2000, 64);

      cluster.start(follower, false, new EchoMachine());

      cluster.await(
          "the follower to have applied all", () -> cluster.machine(follower).commands() == 2300);
      run(cluster, client, 100, 64);
      assertSameState(cluster, 1, 2, 3);
    }
  }

  @Test
  void shouldRememberEverythingWhenAllNodesRestart() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
      run(cluster, connect(cluster, 1, 2, 3), 500, 64);
      final StateHash before = assertSameState(cluster, 1, 2, 3);
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }

      for (int id = 1; id <= 3; id++) {
        cluster.start(id, false, new EchoMachine());
      }

      cluster.await(
          "all commands to be applied again",
          () -> {
            for (int id = 1; id <= 3; id++) {
              if (cluster.machine(id).commands() < 500) {
                return false;
              }
            }
            return true;
          });
      assertEquals(before.hash(), assertSameState(cluster, 1, 2, 3).hash());
    }
  }

  @Test
  void shouldCommitWhenTheClusterHasOneNode() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client = connect(cluster, 1);
      run(cluster, client, 100, 64);
      cluster.stop(1);

      cluster.start(1, false, new EchoMachine());
      run(cluster, client, 100, 64);

      assertEquals(200, sequences.size());
      assertEquals(200, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldCommitWhenAWitnessMakesTheQuorumAndAnObserverLearns() {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, "server", "server", "witness", "observer")) {
      cluster.startAll(4);
      final SynodClient client = connect(cluster, 3, 4, 1, 2);
      run(cluster, client, 200, 64);
      cluster.stop(cluster.leader() == 1 ? 2 : 1);

      run(cluster, client, 200, 64);

      assertSameState(cluster, cluster.leader(), 4);
      cluster.stop(4);
      cluster.start(4, false, new EchoMachine());
      run(cluster, client, 100, 64);
      assertSameState(cluster, cluster.leader(), 4);

      assertEquals(0, cluster.machine(3).commands());
      assertTrue(cluster.metric(3, Metric.VOTES) > 0);
      assertEquals(0, cluster.metric(4, Metric.VOTES));
      assertThrows(
          java.util.concurrent.CompletionException.class,
          () -> {
            final var question = cluster.node(3).stateHash();
            cluster.await("an answer", question::isDone);
            question.join();
          });
    }
  }

  @Test
  @Tag("thorough")
  void shouldApplyBackPressureAndLoseNothingWhenTheWindowIsFull() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.set("window.instances", 1).maxCommandLength(1024),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final SynodClient client =
          connect(cluster, cluster.clientContext(1, 2, 3).maxInFlightCommands(4096));

      run(cluster, client, 5000, 1000);

      final int leader = cluster.leader();
      assertTrue(cluster.metric(leader, Metric.BATCHES_DELAYED) > 0);
      assertTrue(cluster.metric(leader, Metric.INGRESS_BACK_PRESSURE) > 0);
      assertEquals(5000, cluster.machine(leader).commands());
      assertSameState(cluster, 1, 2, 3);
    }
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldCarryLongCommandsAndRepliesWhenTheyNeedManyDatagrams() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .maxCommandLength(1 << 20)
                    .set("reply.buffer.length", 4 << 20)
                    // One thread moves a MiB for three nodes, which is slow on a busy host.
                    .electionTimeoutMs(2000)
                    .set("term.length", 16 << 20)
                    .set("segment.length", 64 << 20),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final SynodClient client =
          connect(
              cluster,
              cluster.clientContext(1, 2, 3).maxCommandLength(1 << 20).maxInFlightBytes(16 << 20));

      run(cluster, client, 30, 1 << 20);
      run(cluster, client, 30, 5000);

      assertSameState(cluster, 1, 2, 3);
      assertThrows(IllegalArgumentException.class, () -> client.offer(command, 0, (1 << 20) + 1));
    }
  }

  @Test
  void shouldNameTheLimitWhenTooManyClientsConnect() {
    try (TestCluster cluster =
        new TestCluster(
            directory, BASE_PORT, context -> context.set("session.limit", 2), "server")) {
      cluster.startAll(1);
      final SynodClient first = cluster.connect(cluster.clientContext(1));
      final SynodClient second = cluster.connect(cluster.clientContext(1));
      cluster.await("two clients", () -> first.isConnected() && second.isConnected());

      final SynodClient third = cluster.connect(cluster.clientContext(1));

      cluster.await("a refusal", () -> third.connectionProblem().contains("session.limit=2"));
      assertFalse(third.isConnected());
      assertTrue(first.isConnected() && second.isConnected());
    }
  }

  @Test
  void shouldRefuseAClientWhenItMeansAnotherCluster() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client = cluster.connect(cluster.clientContext(1).clusterId(1));

      assertFalse(client.isPermanentlyRejected());
      cluster.await("a refusal", client::isPermanentlyRejected);
      assertTrue(
          client.connectionProblem().contains("not to cluster 1"), client::connectionProblem);
      assertEquals(SynodClient.NOT_CONNECTED, client.offer(command, 0, 8));
    }
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldServeOthersWhenOneClientDoesNotReadItsReplies() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.set("reply.buffer.length", 1 << 16),
            "server")) {
      cluster.start(1, true, new EchoMachine().replyLength(8192));
      cluster.awaitLeader();
      final SynodClient good = connect(cluster, 1);
      try (SynodClient lazy = SynodClient.connect(cluster.clientContext(1))) {
        cluster.await(
            "the lazy client's connection",
            () -> {
              lazy.poll();
              return lazy.isConnected();
            });
        // The replies must not fit the buffers of the sockets.
        for (int i = 0; i < 1000; i++) {
          assertTrue(lazy.offer(command, 0, 64) > 0);
        }
        // The client sends its commands and then stops reading.
        for (int i = 0; i < 4; i++) {
          lazy.poll();
        }

        cluster.await(
            "the lazy client to be evicted",
            () -> cluster.metric(1, Metric.SLOW_CLIENTS_EVICTED) == 1);
        run(cluster, good, 100, 64);

        // The client reconnects and gets every reply.
        cluster.await(
            "the lazy client's replies",
            () -> {
              lazy.poll();
              return lazy.isConnected() && !lazy.hasInFlightCommands();
            });
      }
    }
  }

  @Test
  void shouldEndTheSessionAndSaySoWhenAClientIsSilent() {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, context -> context.sessionTimeoutMs(300), "server")) {
      cluster.startAll(1);
      try (SynodClient client = SynodClient.connect(cluster.clientContext(1))) {
        cluster.await("a connection", () -> client.poll() >= 0 && client.isConnected());

        cluster.await(
            "the silent client's session to expire",
            () -> cluster.metric(1, Metric.SESSIONS_EXPIRED) == 1);
        cluster.await(
            "the client to be disconnected",
            () -> cluster.metric(1, Metric.CLIENT_CONNECTIONS) == 0);

        assertThrows(
            SessionEndedException.class,
            () -> cluster.await("the end of the session", () -> client.poll() < 0));
        assertThrows(SessionEndedException.class, () -> client.offer(command, 0, 8));
      }
      try (SynodClient other = SynodClient.connect(cluster.clientContext(1))) {
        cluster.await("another session", () -> other.poll() >= 0 && other.isConnected());
      }
      cluster.await("the session to close", () -> cluster.metric(1, Metric.SESSIONS) == 0);
    }
  }

  @Test
  void shouldFailOverWhenTheLeaderDiesAtLevelDurable() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.durability(Durability.DURABLE),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final SynodClient client = connect(cluster, 1, 2, 3);
      run(cluster, client, 200, 64);
      cluster.stop(cluster.leader());

      run(cluster, client, 50, 64);

      assertEquals(250, sequences.stream().distinct().count());
    }
  }

  @Test
  void shouldSayThatTheOutcomeIsUnknownWhenTheDeadlinePasses() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client = connect(cluster, 1);
      run(cluster, client, 1, 8);

      // The node's duty cycle does not run during the call.
      final OutcomeUnknownException thrown =
          assertThrows(
              OutcomeUnknownException.class,
              () -> client.call(command, 0, 8, Duration.ofMillis(250)));
      assertEquals(2, thrown.sequence());

      cluster.await("the late reply", () -> sequences.contains(2L));
      assertFalse(client.hasInFlightCommands());
    }
  }

  @Test
  void shouldSayThatNothingWasSentWhenNoNodeAnswers() {
    final ClientContext context = new ClientContext().ingressEndpoints("127.0.0.1:" + BASE_PORT);
    try (SynodClient client = SynodClient.connect(context)) {
      assertThrows(NotSentException.class, () -> client.call(command, 0, 8, Duration.ofMillis(50)));
    }
  }

  @Test
  void shouldStopWhenTheStateMachineThrows() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final SynodClient client = connect(cluster, 1);
      run(cluster, client, 10, 8);
      cluster.machine(1).failWith(new IllegalStateException("no such account"));

      offer(cluster, client, 1, 8);
      final StateMachineException thrown =
          assertThrows(StateMachineException.class, () -> cluster.await("a failure", () -> false));

      assertTrue(
          thrown
              .getMessage()
              .matches(".*no such account.* session=\\d+ sequence=11 .*instance=\\d+"),
          thrown::getMessage);
      assertEquals(thrown.getMessage(), cluster.node(1).failure());
      final long votes = cluster.metric(1, Metric.VOTES);
      assertTrue(
          assertThrows(IllegalStateException.class, () -> cluster.node(1).doWork())
              .getMessage()
              .contains("has already failed"));
      assertEquals(votes, cluster.metric(1, Metric.VOTES));
    }
  }

  @Test
  void shouldNameTheDataDirectoryWhenTheNodeRunsAlready() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final RuntimeException thrown =
          assertThrows(
              RuntimeException.class,
              () -> SynodNode.launchOnCallerThread(cluster.context(1), new EchoMachine()));
      assertTrue(thrown.getMessage().contains(directory.resolve("node-1").toString()));

      run(cluster, connect(cluster, 1), 10, 8);
    }
  }

  @Test
  void shouldRefuseToStartAndLeaveNothingOpenWhenAPortIsTaken() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final Path other = directory.resolve("other");
      final RuntimeException thrown =
          assertThrows(
              RuntimeException.class,
              () ->
                  SynodNode.launchOnCallerThread(
                      cluster.context(1).dataDirectory(other).bootstrap(true), new EchoMachine()));
      assertTrue(thrown.getMessage().contains(cluster.endpoint(1)), thrown::getMessage);

      cluster.stop(1);
      // The failed start wrote nothing and released everything, so the same start now succeeds.
      assertFalse(Files.exists(other));
      SynodNode.launchOnCallerThread(
              cluster.context(1).dataDirectory(other).bootstrap(true), new EchoMachine())
          .close();
    }
  }

  private SynodClient connect(final TestCluster cluster, final int... ids) {
    return connect(cluster, cluster.clientContext(ids));
  }

  private SynodClient connect(final TestCluster cluster, final ClientContext context) {
    return cluster.connect(
        context.replyListener(
            (sequence, instance, buffer, offset, length) -> {
              sequences.add(sequence);
              instances.add(instance);
            }));
  }

  private void run(
      final TestCluster cluster, final SynodClient client, final int count, final int length) {
    final int expected = sequences.size() + count;
    offer(cluster, client, count, length);
    cluster.await(count + " replies", () -> sequences.size() >= expected);
  }

  private void offer(
      final TestCluster cluster, final SynodClient client, final int count, final int length) {
    for (int i = 0; i < count; i++) {
      command.putLong(0, ++offered);
      cluster.await("an accepted offer", () -> client.offer(command, 0, length) > 0);
    }
  }

  private static StateHash assertSameState(final TestCluster cluster, final int... ids) {
    final List<StateHash> hashes = cluster.awaitHashes(ids);
    for (final StateHash hash : hashes) {
      assertEquals(hashes.get(0), hash);
    }
    return hashes.get(0);
  }
}
