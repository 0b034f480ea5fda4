package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.client.internal.net.TestDns;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.transport.UdpRelay;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients and feed subscribers behind NAT, over IPv6, and with unreliable host names. */
@Timeout(120)
@Tag("slow")
class ClientAddressTest {
  private static final int BASE_PORT = 29_300;
  private static final int PORT = BASE_PORT + 10;
  private static final int PRIVATE_PORT = BASE_PORT + 50;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);

  @TempDir private Path directory;

  @Test
  void shouldServeAClientAndASubscriberThroughNatAndAPortMapping() throws IOException {
    final Set<Integer> streamIds = ConcurrentHashMap.newKeySet();
    try (UdpRelay nat = new UdpRelay(PORT, PRIVATE_PORT, 3);
        TestCluster cluster =
            start(node -> node.set("bind.address", "127.0.0.1:" + PRIVATE_PORT))) {
      nat.drop(
          datagram -> {
            final StatusMessageFlyweight frame = new StatusMessageFlyweight(datagram);
            if (frame.headerType() == HeaderFlyweight.HDR_TYPE_SM) {
              streamIds.add(frame.streamId());
            }
            return false;
          });

      callUntilAnEventIsStreamed(cluster, cluster.clientContext(1));

      // On loopback, a stream could also bypass the NAT. Its status messages show that it did not.
      assertTrue(streamIds.containsAll(Set.of(ClientStreams.EGRESS, ClientStreams.FEED)));
    }
  }

  @Test
  void shouldServeAClientAndASubscriberOverIpv6() {
    assumeTrue(canBind("::1"));
    try (TestCluster cluster = start(node -> node.members("1=[::1]:" + PORT))) {
      callUntilAnEventIsStreamed(
          cluster, cluster.clientContext(1).ingressEndpoints("[::1]:" + PORT));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldUseTheNameThatResolvesWhileOthersAreSlowOrMissing(final boolean isShared) {
    try (TestDns dns = TestDns.install();
        TestCluster cluster =
            start(node -> node.members("1=node_1:" + PORT).set("bind.address", "127.0.0.1"))) {
      dns.put("node_1", "127.0.0.1");
      final ClientContext context =
          cluster
              .clientContext(1)
              .sharedDriver(isShared)
              .ingressEndpoints(TestDns.SLOW + ":" + PORT, "missing:" + PORT, "node_1:" + PORT);

      callUntilAnEventIsStreamed(cluster, context);
    }
  }

  @Test
  void shouldReportAMissingNameAndFollowItsAddressWhenItAppearsAndChanges() {
    try (TestDns dns = TestDns.install();
        TestCluster cluster = start(node -> {})) {
      // The timeout is so long that only the change of address can make the client try again.
      final SynodClient client =
          cluster.connect(
              cluster.clientContext(1).ingressEndpoints("node:" + PORT).leaderTimeoutMs(3_600_000));
      cluster.await("a reason", () -> client.connectionProblem().contains("node does not resolve"));

      dns.put("node", "127.0.0.99");
      cluster.await("an address", () -> !client.connectionProblem().contains("resolve"));
      dns.put("node", "127.0.0.1");

      cluster.await("a connection", client::isConnected);
    }
  }

  /** The client's response subscription is bound to a publication that no longer exists. */
  @Test
  void shouldOpenNewStreamsWhenTheNodeRestarts() {
    try (TestCluster cluster = start(node -> {})) {
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("a connection", client::isConnected);

      cluster.stop(1);
      cluster.start(1, false, new Publisher());

      cluster.await("a new connection", () -> client.connectionCount() > 1 && client.isConnected());
      cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
      cluster.await("the reply", () -> !client.hasInFlightCommands());
      assertEquals(0, cluster.metric(1, Metric.IDLE_STREAMS_EVICTED));
    }
  }

  private TestCluster start(final Consumer<NodeContext> settings) {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node ->
                settings.accept(
                    node.set("http.port", Integer.toString(PORT)).feedMaxBytes(64 << 20)),
            "server");
    cluster.start(1, true, new Publisher());
    return cluster;
  }

  private void callUntilAnEventIsStreamed(final TestCluster cluster, final ClientContext context) {
    final SynodClient client = cluster.connect(context);
    try (FeedSubscriber feed =
        FeedSubscriber.connect(context, 1, (number, timeNs, buffer, offset, length) -> {})) {
      cluster.await(
          "a reply and a live event",
          () -> {
            feed.poll();
            if (!client.hasInFlightCommands() && feed.liveEvents() == 0) {
              client.offer(command, 0, 8);
            }
            return !client.hasInFlightCommands() && feed.liveEvents() > 0;
          });
    }
  }

  private static boolean canBind(final String address) {
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(address, 0))) {
      return socket.isBound();
    } catch (final IOException e) {
      return false;
    }
  }

  private static final class Publisher implements StateMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      context.publish(buffer, offset, length);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {}

    @Override
    public void loadSnapshot(final SnapshotInput input) {}

    @Override
    public long stateHash() {
      return 0;
    }
  }
}
