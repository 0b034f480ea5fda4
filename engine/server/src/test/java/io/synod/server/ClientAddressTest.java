package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.net.socket.TestDns;
import io.synod.test.PublishingMachine;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients and feed subscribers behind NAT, over IPv6, and with unreliable host names. */
@Timeout(120)
@Tag("slow")
class ClientAddressTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int PORT = BASE_PORT + 10;
  private static final int PRIVATE_PORT = BASE_PORT + 50;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);

  @TempDir private Path directory;

  @Test
  void shouldServeAClientAndASubscriberThroughNatAndAPortMapping() throws IOException {
    try (TcpProxy nat = new TcpProxy("127.0.0.1:" + PORT, "127.0.0.1:" + PRIVATE_PORT);
        TestCluster cluster =
            start(node -> node.set("bind.address", "127.0.0.1:" + PRIVATE_PORT))) {
      callUntilAnEventIsStreamed(cluster, cluster.clientContext(1));

      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("a connection", client::isConnected);
      nat.block(true);
      cluster.await("the loss of its only path", () -> !client.isConnected());
    }
  }

  @Test
  void shouldServeAClientAndASubscriberOverIpv6() {
    assumeTrue(TcpProxy.canBind("::1"));
    try (TestCluster cluster = start(node -> node.members("1=[::1]:" + PORT))) {
      callUntilAnEventIsStreamed(
          cluster, cluster.clientContext(1).ingressEndpoints("[::1]:" + PORT));
    }
  }

  @Test
  void shouldUseTheNameThatResolvesWhileOthersAreSlowOrMissing() {
    try (TestDns dns = TestDns.install();
        TestCluster cluster =
            start(node -> node.members("1=node_1:" + PORT).set("bind.address", "127.0.0.1"))) {
      dns.put("node_1", "127.0.0.1");
      final ClientContext context =
          cluster
              .clientContext(1)
              .ingressEndpoints(TestDns.SLOW + ":" + PORT, "missing:" + PORT, "node_1:" + PORT);

      callUntilAnEventIsStreamed(cluster, context);
    }
  }

  @Test
  void shouldReportAMissingNameAndFollowItsAddressWhenItAppearsAndChanges() {
    try (TestDns dns = TestDns.install();
        TestCluster cluster = start(node -> {})) {
      // The client must try again long before its timeout.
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

  @Test
  void shouldKeepTheSessionAndTheEventsWhenTheNodeRestartsAtAnotherAddress() {
    assumeTrue(TcpProxy.canBind("127.0.0.2"));
    final List<Long> events = new ArrayList<>();
    try (TestDns dns = TestDns.install();
        TestCluster cluster =
            start(node -> node.members("1=node:" + PORT).set("bind.address", "127.0.0.1"))) {
      dns.put("node", "127.0.0.1");
      final ClientContext context = cluster.clientContext(1).ingressEndpoints("node:" + PORT);
      final SynodClient client = cluster.connect(context);
      try (FeedSubscriber feed =
          FeedSubscriber.connect(
              context, 1, (number, timeNs, buffer, offset, length) -> events.add(number))) {
        cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
        cluster.await("its event", () -> feed.poll() >= 0 && events.size() == 1);

        cluster.stop(1);
        dns.put("node", "127.0.0.2");
        cluster.start(
            1, cluster.context(1).set("bind.address", "127.0.0.2"), new PublishingMachine());

        cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
        cluster.await("the reply", () -> !client.hasInFlightCommands());
        cluster.await("its event", () -> feed.poll() >= 0 && events.size() > 1);
        assertEquals(List.of(1L, 2L), events);
      }
    }
  }

  private TestCluster start(final Consumer<NodeContext> settings) {
    final TestCluster cluster =
        new TestCluster(
            directory, BASE_PORT, node -> settings.accept(node.feedMaxBytes(64 << 20)), "server");
    cluster.start(1, true, new PublishingMachine());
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
}
