package io.synod.client.internal;

import static io.synod.server.TestCluster.CLUSTER_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.EgressHandler;
import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.IngressPublisher.Purpose;
import io.synod.client.internal.core.Redirect;
import io.synod.client.internal.core.SessionToken;
import io.synod.client.internal.net.AeronMessageChannel;
import io.synod.client.internal.net.ClientDriver;
import io.synod.client.internal.net.RawClient;
import io.synod.codec.internal.client.RejectCode;
import io.synod.server.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the nodes' responses to a client that waits for a leader or has to reconnect. */
@Timeout(120)
@Tag("slow")
class WaitingClientTest implements EgressHandler {
  private static final int BASE_PORT = 27_100;
  private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(30);

  private final List<RawClient> streams = new ArrayList<>();
  private final List<Integer> admittedBy = new ArrayList<>();
  private final List<String> redirects = new ArrayList<>();
  private final List<Integer> endedStreams = new ArrayList<>();
  private TestCluster cluster;
  private ClientDriver driver;
  private EgressAdapter egress;
  private final FragmentAssembler assembler =
      new FragmentAssembler(
          (buffer, offset, length, header) ->
              egress.onMessage(buffer, offset, length, header.sessionId()));
  private long sessionId;

  @AfterEach
  void close() {
    CloseHelper.closeAll(driver, cluster);
  }

  @Test
  void shouldAdmitAWaitingClientOrRedirectItAfterAnElection(@TempDir final Path directory) {
    final int old = start(directory);
    final int next = old % 3 + 1;
    final int other = next % 3 + 1;
    final SessionToken token = new SessionToken(CLUSTER_ID, 5, 6, 0, 0);
    driver = new ClientDriver(null, false, true);
    egress = new EgressAdapter(this, token, null);
    final IngressPublisher publisher = new IngressPublisher(token, 8, false);
    sendConnect(publisher, next, 1);
    sendConnect(publisher, other, 2);
    await(() -> redirects.size() == 2);
    assertEquals(List.of(), admittedBy);
    assertTrue(redirects.stream().allMatch(each -> each.endsWith(" " + old)), redirects::toString);

    final CompletableFuture<Integer> answer = cluster.node(old).transferLeadership(next);

    await(() -> answer.isDone() && !admittedBy.isEmpty() && redirects.contains("2 " + next));
    assertEquals(List.of(next), admittedBy);
  }

  /** The content of a corrupt message is resent only on a new connection. */
  @Test
  void shouldReconnectAfterACorruptMessageInEitherDirection(@TempDir final Path directory) {
    final int leader = start(directory);
    final SessionToken token = new SessionToken(CLUSTER_ID, 5, 6, 0, 0);
    driver = new ClientDriver(null, false, true);
    egress = new EgressAdapter(this, token, null);
    sendConnect(new IngressPublisher(token, 8, false), leader, 1);
    await(() -> admittedBy.size() == 1);
    final UnsafeBuffer corrupt = new UnsafeBuffer(new byte[64]);

    await(() -> streams.get(0).ingress().offer(corrupt) > 0);
    await(() -> redirects.contains("1 " + leader));

    egress.onMessage(corrupt, 0, 64, 77);
    assertEquals(List.of(77), endedStreams);
  }

  /**
   * The cluster can know a higher epoch if a former leader was contacted later, or if the previous
   * client's clock was ahead.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldConnectEvenIfTheClusterKnowsAHigherEpoch(
      final boolean isTransferred, @TempDir final Path directory) {
    final int old = start(directory);
    SessionToken token = new SessionToken(CLUSTER_ID, 5, 6, 0, 0);
    driver = new ClientDriver(null, false, true);
    egress = new EgressAdapter(this, token, null);
    final IngressPublisher publisher = new IngressPublisher(token, 8, false);
    final long ahead =
        TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()) + TimeUnit.DAYS.toMicros(5);
    sendConnect(publisher, old, ahead);
    await(() -> admittedBy.size() == 1);
    publisher.sessionId(sessionId);
    sendConnect(publisher, old, ahead + 1);
    await(() -> admittedBy.size() == 2);
    final int next = isTransferred ? old % 3 + 1 : old;
    if (isTransferred) {
      final CompletableFuture<Integer> answer = cluster.node(old).transferLeadership(next);
      await(() -> answer.isDone() && cluster.leader() == next);
    }

    token = token.withSessionId(sessionId);
    final ClientContext context =
        new ClientContext()
            .clusterId(CLUSTER_ID)
            .ingressEndpoints(cluster.endpoint(next))
            .resume(token.toString())
            // The client must recover because of the node's response, not because of a timeout.
            .leaderTimeoutMs(TimeUnit.HOURS.toMillis(1));
    try (SynodClient client = SynodClient.connect(context)) {
      await(() -> client.poll() >= 0 && client.isConnected());
    }
  }

  /** The client's first endpoint is down, and the application polls only occasionally. */
  @Test
  void shouldFindTheLeaderWhenPolledRarely(@TempDir final Path directory) {
    final int leader = start(directory);
    final ClientContext context =
        new ClientContext()
            .clusterId(CLUSTER_ID)
            .ingressEndpoints("127.0.0.1:" + (BASE_PORT + 90), cluster.endpoint(leader));
    try (SynodClient client = SynodClient.connect(context)) {
      final long[] polledNs = {System.nanoTime()};
      await(
          () -> {
            if (System.nanoTime() - polledNs[0] > POLL_INTERVAL_NS) {
              polledNs[0] = System.nanoTime();
              client.poll();
            }
            return client.isConnected();
          });
    }
  }

  private void sendConnect(final IngressPublisher publisher, final int id, final long epoch) {
    final RawClient raw = RawClient.open(driver.aeron(), cluster.endpoint(id));
    final ExclusivePublication publication = raw.ingress();
    streams.add(raw);
    await(
        () ->
            publication.isConnected()
                && publisher.connect(
                        new AeronMessageChannel(publication),
                        epoch,
                        "",
                        0,
                        new byte[0],
                        Purpose.CONNECT)
                    > 0);
  }

  /** Starts three nodes and returns the leader, which changes only if a test transfers it. */
  private int start(final Path directory) {
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.electionTimeoutMs(TestCluster.LONG_ELECTION_TIMEOUT_MS),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    return cluster.awaitLeader();
  }

  private void await(final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadlineNs < 0, () -> admittedBy + " " + redirects);
      cluster.doWork();
      if (egress != null) {
        driver.invoke();
        streams.forEach(raw -> raw.egress().poll(assembler, 8));
      }
    }
  }

  @Override
  public void onConnected(final ConnectResponse response, final int streamId) {
    admittedBy.add(response.leaderId());
    sessionId = response.sessionId();
  }

  @Override
  public void onRedirect(final Redirect redirect, final int streamId) {
    redirects.add(redirect.epoch() + " " + redirect.leaderId());
  }

  @Override
  public void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  @Override
  public void onQueryResult(
      final long number,
      final boolean isAnswered,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  @Override
  public void onRejected(
      final int streamId, final long epoch, final RejectCode reason, final String text) {
    throw new AssertionError(text);
  }

  @Override
  public void onCommandRejected(final long sequence, final RejectCode reason, final String text) {
    throw new AssertionError(text);
  }

  @Override
  public void onChallenged(final long epoch, final int challengeId, final byte[] challenge) {
    throw new AssertionError();
  }

  @Override
  public void onPush(
      final int streamId,
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  @Override
  public void onAlive(final long epoch, final long pushedThrough) {}

  @Override
  public void onStreamEnded(final int streamId) {
    endedStreams.add(streamId);
  }
}
