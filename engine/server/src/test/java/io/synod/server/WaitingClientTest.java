package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.client.SynodClient;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.client.ConnectedDecoder;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the nodes' responses to a client that waits for a leader or has to reconnect. */
@Timeout(120)
@Tag("slow")
class WaitingClientTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(30);
  private static final SessionToken TOKEN = new SessionToken(TestCluster.CLUSTER_ID, 5, 6, 0, 0);

  private TestCluster cluster;

  /** The first leader, which changes only if a test transfers the leadership. */
  private int leader;

  @BeforeEach
  void start(@TempDir final Path directory) {
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.electionTimeoutMs(TestCluster.LONG_ELECTION_TIMEOUT_MS),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    leader = cluster.awaitLeader();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldTellWaitingClientsOfAnElectionAndAdmitThemOnlyAtTheLeader() {
    final int next = leader % 3 + 1;
    try (RawClient atNext = RawClient.authenticated(cluster, next);
        RawClient atOther = RawClient.authenticated(cluster, next % 3 + 1)) {
      for (final RawClient waiting : List.of(atNext, atOther)) {
        assertEquals(0, waiting.awaitLeader(leader));
        waiting.connect(TOKEN, 1);
        assertEquals(0, waiting.awaitLeader(leader));
      }

      transferTo(next);

      assertEquals(0, atOther.awaitLeader(next));
      final long ballot = atNext.awaitLeader(next);
      atNext.connect(TOKEN, 1);
      assertEquals(ballot, atNext.awaitConnected().ballot());
      assertFalse(atOther.has(ConnectedDecoder.TEMPLATE_ID));
    }
  }

  /** The cluster knows a higher epoch if the previous client's clock was ahead. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldConnectEvenIfTheClusterKnowsAHigherEpoch(final boolean isTransferred) {
    final SessionToken token;
    try (RawClient former = RawClient.authenticated(cluster, leader)) {
      former.connect(TOKEN, 1);
      token = TOKEN.withSessionId(former.awaitConnected().sessionId());
      former.connect(token, Long.MAX_VALUE / 2);
      former.awaitConnected();
    }
    final int next = isTransferred ? transferTo(leader % 3 + 1) : leader;

    // The client must recover because of the node's response, not because of a timeout.
    final SynodClient client =
        cluster.connect(
            cluster
                .clientContext(next)
                .resume(token.toString())
                .leaderTimeoutMs(TimeUnit.HOURS.toMillis(1)));

    cluster.await("the session", client::isConnected);
    cluster.await(
        "its first epoch to be refused", () -> cluster.metric(next, Metric.CLIENT_REJECTIONS) > 0);
  }

  /** The client's first endpoint is down, and the application polls only occasionally. */
  @Test
  void shouldFindTheLeaderWhenPolledRarely() {
    try (SynodClient client = SynodClient.connect(cluster.clientContext(4, leader))) {
      final long[] polledNs = {System.nanoTime()};
      cluster.await(
          "a connection",
          () -> {
            if (System.nanoTime() - polledNs[0] > POLL_INTERVAL_NS) {
              polledNs[0] = System.nanoTime();
              client.poll();
            }
            return client.isConnected();
          });
    }
  }

  private int transferTo(final int id) {
    cluster.awaitResult("a transfer", cluster.node(leader).transferLeadership(id));
    assertEquals(id, cluster.awaitLeader());
    return id;
  }
}
