package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.client.internal.core.SessionToken;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests sessions that outlive their client's process or a restart of the cluster. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class ResumedSessionTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int[] IDS = {1, 2, 3};

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
  private final List<String> replies = new ArrayList<>();

  @Test
  void shouldResumeAfterTheLastAppliedCommand() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      try (SynodClient dead = client(cluster, "", 0)) {
        send(cluster, dead, 5);

        try (SynodClient next = client(cluster, dead.sessionToken(), 0)) {
          assertThrows(IllegalStateException.class, next::nextSequence);
          await(cluster, next, "the session", next::isConnected);
          assertEquals(6, next.nextSequence());
          send(cluster, next, 2);
        }
      }
      assertEquals(7, cluster.machine(1).commands());
      assertEquals(7, replies.size());
      for (int i = 0; i < replies.size(); i++) {
        assertTrue(replies.get(i).startsWith(i + 1 + "@"), replies.get(i));
      }
    }
  }

  /**
   * A paused client wakes after another has resumed its session. It must not mistake the other's
   * replies for its own.
   */
  @Test
  void shouldTellTheFormerClientThatItsSessionWasResumed() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        SynodClient former = client(cluster, "", 0)) {
      send(cluster, former, 1);
      try (SynodClient next = client(cluster, former.sessionToken(), 0)) {
        await(cluster, next, "the session", next::isConnected);
        send(cluster, next, 1);
        replies.clear();
        former.offer(command, 0, command.capacity());
        assertEnds(cluster, former, "another client");
        send(cluster, next, 1);
        assertEquals(1, replies.size());
      }
      assertEquals(3, cluster.machine(1).commands());
    }
  }

  /**
   * Both clients retry if they get no response. The earlier one must not displace the later one.
   */
  @Test
  void shouldLeaveTheSessionToTheLaterOneWhenTwoResumeByTheSameToken() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, IDS.length)) {
      final String token;
      try (SynodClient dead = client(cluster, "", 0)) {
        send(cluster, dead, 1);
        token = dead.sessionToken();
        try (SynodClient former = client(cluster, token, 0)) {
          await(cluster, former, "the session", former::isConnected);
          send(cluster, former, 1);
          try (SynodClient later = client(cluster, token, 0)) {
            await(cluster, later, "the session", later::isConnected);
            send(cluster, later, 1);
            assertEnds(cluster, former, "another client");
            final int leader = cluster.awaitLeader();
            cluster.stop(leader);
            await(cluster, later, "another leader", () -> later.connectionCount() > 1);
            send(cluster, later, 1);
          }
        }
      }
    }
  }

  @Test
  void shouldKeepTheSessionWhenTheNextClientNeverReachesTheLeader() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, IDS.length);
        SynodClient client = client(cluster, "", 0)) {
      send(cluster, client, 1);
      final int leader = cluster.awaitLeader();
      final long connections = client.connectionCount();
      try (RawClient next = RawClient.authenticated(cluster, leader % IDS.length + 1)) {
        next.awaitLeader(leader);
        next.connect(SessionToken.parse(client.sessionToken()), Long.MAX_VALUE);
        next.awaitLeader(leader);

        send(cluster, client, 1);
        assertEquals(connections, client.connectionCount());
      }
    }
  }

  /**
   * Only the stopped leader has seen the new client, so the next leader must learn of it from the
   * log.
   */
  @Test
  void shouldLeaveTheSessionToTheNextClientWhenTheFormerOneIsFirstAtANewLeader() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, IDS.length);
        SynodClient former = client(cluster, "", 0)) {
      send(cluster, former, 1);
      final int leader = cluster.awaitLeader();
      try (SynodClient next =
          SynodClient.connect(
              cluster
                  .clientContext(leader, leader % 3 + 1, (leader + 1) % 3 + 1)
                  .resume(former.sessionToken()))) {
        await(cluster, next, "the session", next::isConnected);
        cluster.stop(leader);
        assertEnds(cluster, former, "another client");

        await(
            cluster,
            next,
            "another leader",
            () -> next.isConnected() && next.connectionCount() > 1);
        send(cluster, next, 1);
      }
    }
  }

  @Test
  void shouldGetTheFirstReplyWhenTheNextProcessOffersTheCommandAgain() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      try (SynodClient dead = client(cluster, "", 0)) {
        send(cluster, dead, 3);
        final String first = replies.get(2);

        try (SynodClient next = client(cluster, dead.sessionToken(), 3)) {
          // The node is not running, so the command is not sent now. The previous process has had
          // it applied, though.
          assertThrows(
              OutcomeUnknownException.class, () -> next.call(command, 0, 8, Duration.ofMillis(1)));
          await(cluster, next, "the session", next::isConnected);
          replies.clear();
          send(cluster, next, 1);
        }
        assertEquals(List.of(first), replies);
      }
      assertEquals(3, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldRefuseToResumeWithAGapOrAfterTheSessionHasEnded() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final String token;
      try (SynodClient client = client(cluster, "", 0)) {
        send(cluster, client, 1);
        send(cluster, client, 1);
        send(cluster, client, 1);
        token = client.sessionToken();
        try (SynodClient ahead = client(cluster, token, 5)) {
          assertEnds(cluster, ahead, "resumeFrom=5");
        }
        try (SynodClient behind = client(cluster, token, 1)) {
          assertEnds(cluster, behind, "resumeFrom=1");
        }
      }
      try (SynodClient last = client(cluster, token, 0)) {
        await(cluster, last, "the session", last::isConnected);
      }
      cluster.await("the session to close", () -> cluster.metric(1, Metric.SESSIONS) == 0);

      try (SynodClient late = client(cluster, token, 0)) {
        assertEnds(cluster, late, "was closed");
      }
      final SessionToken others = new SessionToken(TestCluster.CLUSTER_ID, 5, 6, 7, 0);
      try (SynodClient foreign = client(cluster, others.toString(), 0)) {
        assertEnds(cluster, foreign, "or belongs to another cluster");
      }
    }
  }

  @Test
  void shouldApplyEachCommandOnceWhenTheWholeClusterIsRestarted() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, IDS.length);
        SynodClient client = client(cluster, "", 0)) {
      send(cluster, client, 200);
      for (int i = 0; i < 50; i++) {
        offer(cluster, client);
      }
      for (final int id : IDS) {
        cluster.stop(id);
      }
      for (final int id : IDS) {
        cluster.start(id, false, new EchoMachine());
      }
      await(cluster, client, "the replies", () -> !client.hasInFlightCommands());
      send(cluster, client, 10);

      assertEquals(260, replies.size());
      for (int i = 0; i < replies.size(); i++) {
        assertTrue(replies.get(i).startsWith(i + 1 + "@"), replies.get(i));
      }
      cluster.awaitHashes(IDS);
      for (final int id : IDS) {
        assertEquals(260, cluster.machine(id).commands());
      }
    }
  }

  private SynodClient client(final TestCluster cluster, final String token, final long from) {
    final ClientContext context =
        cluster
            .clientContext(IDS)
            .resume(token)
            .resumeFrom(from)
            .replyListener(
                (sequence, instance, buffer, offset, length) ->
                    replies.add(sequence + "@" + instance + "=" + buffer.getLong(offset)));
    return SynodClient.connect(context);
  }

  private void send(final TestCluster cluster, final SynodClient client, final int count) {
    for (int i = 0; i < count; i++) {
      offer(cluster, client);
    }
    await(cluster, client, "the replies", () -> !client.hasInFlightCommands());
  }

  private void offer(final TestCluster cluster, final SynodClient client) {
    command.putLong(0, client.nextSequence() * 7);
    await(cluster, client, "an accepted offer", () -> client.offer(command, 0, 8) > 0);
  }

  private static void assertEnds(
      final TestCluster cluster, final SynodClient client, final String reason) {
    final SessionEndedException ended =
        assertThrows(
            SessionEndedException.class, () -> await(cluster, client, "the end", () -> false));
    assertTrue(ended.getMessage().contains(reason), ended::getMessage);
  }

  private static void await(
      final TestCluster cluster,
      final SynodClient client,
      final String what,
      final java.util.function.BooleanSupplier condition) {
    cluster.await(what, () -> client.poll() >= 0 && condition.getAsBoolean());
  }
}
