package io.synod.server.internal.ingress;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.synod.api.Authenticator;
import io.synod.client.SynodClient;
import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.IngressPublisher.Purpose;
import io.synod.client.internal.core.SessionToken;
import io.synod.client.internal.net.AeronMessageChannel;
import io.synod.client.internal.net.ClientDriver;
import io.synod.client.internal.net.RawClient;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.TestCluster;
import io.synod.server.internal.host.TestPorts;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the limits on the work that an unauthenticated client can cause. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class UnauthenticatedClientTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final byte[] PASSWORD = {1, 2, 3};

  private final Set<Byte> challengedClients = new HashSet<>();
  private final ClientDriver driver = new ClientDriver(null, false, true);
  private TestCluster cluster;
  private int authenticatorCalls;

  @TempDir private Path directory;

  @AfterEach
  void close() {
    CloseHelper.closeAll(driver, cluster);
  }

  @Test
  void shouldReplyToTheSenderAndNotToAnAddressThatItNames() throws IOException {
    start(Authenticator.ALLOW_ALL);
    try (DatagramChannel victim = listen("127.0.0.1")) {
      final RawClient client = RawClient.open(driver.aeron(), cluster.endpoint(1));
      final String named = "127.0.0.1:" + victim.socket().getLocalPort();

      await("a Connect", () -> connect(client.ingress(), 1, 1, named));

      awaitReply(client);
      assertNull(victim.receive(ByteBuffer.allocate(2048)));
    }
  }

  @Test
  void shouldNotLetAnotherHostRedirectAReplyStream() throws IOException {
    start(Authenticator.ALLOW_ALL);
    try (DatagramChannel victim = listen("127.0.0.2")) {
      final RawClient client = RawClient.open(driver.aeron(), cluster.endpoint(1));
      await("a Connect", () -> connect(client.ingress(), 1, 1, ""));
      awaitReply(client);
      final ByteBuffer request = ByteBuffer.allocate(StatusMessageFlyweight.HEADER_LENGTH);
      new StatusMessageFlyweight(request)
          .sessionId(client.egress().imageAtIndex(0).sessionId())
          .streamId(ClientStreams.EGRESS)
          .flags(StatusMessageFlyweight.SEND_SETUP_FLAG)
          .headerType(HeaderFlyweight.HDR_TYPE_SM)
          .frameLength(StatusMessageFlyweight.HEADER_LENGTH);

      // The sender reads status messages in some duty cycles only, so this takes several rounds.
      for (int epoch = 2; epoch < 50; epoch++) {
        final int next = epoch;
        victim.send(
            request.clear(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), node().port() + 1));
        await("a Connect", () -> connect(client.ingress(), 1, next, ""));
        awaitReply(client);
      }

      assertNull(victim.receive(ByteBuffer.allocate(2048)));
    }
  }

  /** A sender with a spoofed address looks the same: it never subscribes to its reply stream. */
  @Test
  void shouldOpenNoSessionForASenderThatDoesNotReceive() {
    start(Authenticator.ALLOW_ALL);
    final Aeron aeron = driver.aeron();
    final Endpoint elsewhere = new Endpoint("127.0.0.1", BASE_PORT + 90);
    final long subscription =
        aeron
            .addSubscription(ClientStreams.responseChannel(elsewhere), ClientStreams.EGRESS)
            .registrationId();
    final ExclusivePublication blind =
        aeron.addExclusivePublication(
            ClientStreams.ingressChannel(node(), subscription) + "|term-length=64k",
            ClientStreams.INGRESS);
    await("a Connect", () -> connect(blind, 1, 1, ""));

    final SynodClient client = cluster.connect(cluster.clientContext(1));
    await("a real client", () -> client.isConnected() && cluster.metric(1, Metric.SESSIONS) > 0);

    assertEquals(1, cluster.metric(1, Metric.SESSIONS));
  }

  @Test
  void shouldBoundTheRequestsOfOneStream() {
    start(this::authenticate);
    final RawClient flooder = RawClient.open(driver.aeron(), cluster.endpoint(1));
    await("a Connect", () -> connect(flooder.ingress(), 1, 1, ""));
    awaitReply(flooder);

    for (int i = 2; i <= 200; i++) {
      final int next = i;
      await("a new epoch", () -> connect(flooder.ingress(), 1, next, ""));
      await("another client", () -> connect(flooder.ingress(), next, 1, ""));
    }

    final int maxRequests = ResponseRoutes.MAX_UNAUTHENTICATED_REQUESTS;
    await("the drops", () -> cluster.metric(1, Metric.CLIENTS_OVER_LIMIT) >= 2 * 199 - maxRequests);
    assertEquals(Set.of((byte) 1), challengedClients);
    assertTrue(
        authenticatorCalls <= maxRequests + 1, () -> authenticatorCalls + " authenticator calls");
  }

  @Test
  void shouldAdmitARealClientDuringAFlood() {
    start(this::authenticate);
    final List<RawClient> flood = new ArrayList<>();
    for (int i = 0; i < StreamAdmission.MAX_SLOTS + 8; i++) {
      flood.add(RawClient.open(driver.aeron(), cluster.endpoint(1)));
    }
    for (int i = 0; i < flood.size(); i++) {
      final int id = i;
      await("a Connect", () -> connect(flood.get(id).ingress(), id, 1, ""));
    }
    await("the flood", () -> challengedClients.size() >= StreamAdmission.MAX_SLOTS_PER_SOCKET);

    final SynodClient client =
        cluster.connect(cluster.clientContext(1).credentials(challenge -> PASSWORD));

    await("a real client", client::isConnected);
  }

  private Authenticator.Verdict authenticate(final byte[] credentials, final byte[] challenge) {
    if (credentials.length == PASSWORD.length) {
      return new Authenticator.Authenticated("ann");
    }
    authenticatorCalls++;
    challengedClients.add(credentials[0]);
    return new Authenticator.Challenged(new byte[] {1});
  }

  private void start(final Authenticator authenticator) {
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node -> node.authenticator(authenticator).sessionTimeoutMs(60_000),
            "server");
    cluster.startAll(1);
    cluster.awaitLeader();
  }

  private Endpoint node() {
    return Endpoint.parse(cluster.endpoint(1));
  }

  private static boolean connect(
      final ExclusivePublication stream, final int id, final int epoch, final String endpoint) {
    final SessionToken token = new SessionToken(TestCluster.CLUSTER_ID, id, 6, 0, 0);
    final byte[] credentials = {(byte) id};
    return new IngressPublisher(token, 8, false)
            .connect(
                new AeronMessageChannel(stream), epoch, endpoint, 0, credentials, Purpose.CONNECT)
        > 0;
  }

  private void awaitReply(final RawClient client) {
    await("a reply", () -> client.egress().poll((buffer, offset, length, header) -> {}, 8) > 0);
  }

  private void await(final String what, final BooleanSupplier condition) {
    cluster.await(what, () -> driver.invoke() >= 0 && condition.getAsBoolean());
  }

  private static DatagramChannel listen(final String address) throws IOException {
    final DatagramChannel channel = DatagramChannel.open();
    try {
      channel.bind(new InetSocketAddress(address, 0)).configureBlocking(false);
      return channel;
    } catch (final BindException e) {
      channel.close();
      return abort(address + " is not a local address");
    }
  }
}
