package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.ConnectionListener;
import io.synod.client.QueryListener;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.client.internal.core.SessionToken;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.socket.TestDns;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochNanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client whose paths to real nodes differ from those between the nodes. It always has commands in
 * flight, and each reply must be the next one.
 */
@Timeout(180)
@Tag("slow")
class ForwardingTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int GATEWAY_PORT = TestPorts.reserve(4);

  /** Longer than a TLS record and than the buffers of the forwarder. */
  private static final int LONGEST = 100_000;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LONGEST]);

  /** Where the client's connections to the advertised addresses end up. */
  private final Map<String, String> routes = new HashMap<>();

  private final List<TcpProxy> gateways = new ArrayList<>();

  @TempDir private Path directory;
  private TestCluster cluster;
  private TlsContext tls;
  private ClientCore client;
  private SessionToken token;
  private long sent;
  private long replied;
  private int lastReplyLength;
  private long queryResult;

  @AfterEach
  void close() {
    if (client != null) {
      client.close();
    }
    CloseHelper.close(cluster);
    CloseHelper.closeAll(gateways);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldApplyEachCommandOnceOnEveryPathToTheLeader(final boolean hasTls) throws IOException {
    final int leader = start(hasTls);
    openGateways("127.0.0.1", "127.0.0.1");
    connect(cluster.endpoint(1));

    gateways.get(leader - 1).block(true);
    sendUntil("a forwarder", client::isRelayed);
    for (int i = 0; i < 2; i++) {
      await("space for a long command", () -> offer(LONGEST));
    }
    await("the long replies", () -> replied == sent);
    assertEquals(LONGEST, lastReplyLength);
    await("a query", () -> client.offerQuery(command, 0, 8, ReadConsistency.LINEARIZABLE) > 0);
    await("its result", () -> queryResult == sent);

    await("one forwarder", () -> forwarded(1) + forwarded(2) + forwarded(3) == 1);
    final int first = IntStream.of(1, 2, 3).filter(id -> forwarded(id) == 1).sum();
    final int second = 6 - leader - first;
    cluster.stop(first);
    sendUntil("another forwarder", () -> client.isRelayed() && forwarded(second) == 1);

    gateways.get(leader - 1).block(false);
    sendUntil("the direct path", () -> isDirect() && forwarded(second) == 0);

    gateways.get(leader - 1).block(true);
    sendUntil("a forwarder again", client::isRelayed);
    final CompletableFuture<Integer> transfer = cluster.node(leader).transferLeadership(second);
    sendUntil("a transfer to the forwarder", transfer::isDone);
    assertEquals(second, transfer.join());
    sendUntil("a direct connection to it", this::isDirect);
    assertExactlyOnce();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFollowAFailoverThroughOneLoadBalancerAddress(final boolean hasTls) throws IOException {
    final int leader = start(hasTls);
    openGateways("127.0.0.1", "127.0.0.1");
    gateways.forEach(gateway -> gateway.block(true));
    final String balancer = "127.0.0.1:" + GATEWAY_PORT;
    final int follower = leader % 3 + 1;
    gateways.add(
        new TcpProxy(
            balancer,
            cluster.endpoint(follower),
            cluster.endpoint(follower % 3 + 1),
            cluster.endpoint(leader)));
    connect(balancer);

    cluster.stop(leader);

    sendUntil("another leader", () -> client.connectionCount() > 1);
    assertExactlyOnce();
  }

  /** The old addresses fall silent, as those of rescheduled containers do. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldSurviveAChangeOfAllAddressesInDns(final boolean hasTls) throws IOException {
    assumeTrue(TcpProxy.canBind("127.0.0.2"));
    try (TestDns dns = TestDns.install()) {
      start(hasTls);
      openGateways("nodes.test", "127.0.0.1");
      dns.put("nodes.test", "127.0.0.1");
      connect(cluster.endpoint(1));

      gateways.forEach(gateway -> gateway.block(true));
      openGateways("nodes.test", "127.0.0.2");
      sendUntil("the loss of the leader", () -> !client.isConnected());
      dns.put("nodes.test", "127.0.0.2");

      sendUntil("the new address", this::isDirect);
      assertExactlyOnce();
    }
  }

  private int start(final boolean hasTls) {
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node ->
                node.set("election.timeout.ms", TestCluster.LONG_ELECTION_TIMEOUT_MS)
                    .sessionTimeoutMs(60_000)
                    .set("max.command.length", LONGEST)
                    .set("term.length", 4 << 20),
            "server",
            "server",
            "server");
    if (hasTls) {
      cluster.useTls();
      tls = TlsContext.of(cluster.certificate(Role.CLIENT, "ann"));
    }
    cluster.startAll(3);
    return cluster.awaitLeader();
  }

  private void openGateways(final String name, final String address) throws IOException {
    for (int id = 1; id <= 3; id++) {
      gateways.add(new TcpProxy(address + ":" + (GATEWAY_PORT + id), cluster.endpoint(id)));
      routes.put(cluster.endpoint(id), name + ":" + (GATEWAY_PORT + id));
    }
  }

  private void connect(final String seed) {
    final long keepAliveNs = TimeUnit.MILLISECONDS.toNanos(100);
    final ClientConfig config =
        new ClientConfig(
            cluster.clusterId(),
            List.of(seed),
            LONGEST,
            16,
            4 * LONGEST,
            keepAliveNs,
            keepAliveNs,
            4 * keepAliveNs,
            Long.MAX_VALUE,
            "",
            null,
            0,
            false,
            true);
    final QueryListener queries =
        (number, instance, buffer, offset, length) -> queryResult = buffer.getLong(offset);
    client =
        new ClientCore(
            config,
            new ClientListeners(this::onReply, queries, null, ConnectionListener.NONE),
            (endpoint, nodeId) ->
                SocketStream.connect(
                    Endpoint.parse(routes.getOrDefault(endpoint, endpoint)),
                    Greeting.hello(Service.SESSION, nodeId, cluster.clusterId()),
                    tls,
                    SocketStream.Owner.NONE),
            SystemNanoClock.INSTANCE,
            new SystemEpochNanoClock(),
            new Random(1));
    sendUntil("the first replies", () -> replied > 100);
    token = client.sessionToken();
  }

  private void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    assertEquals(++replied, buffer.getLong(offset));
    assertEquals(replied, buffer.getLong(offset + length - Long.BYTES));
    lastReplyLength = length;
  }

  private void assertExactlyOnce() {
    final long target = sent + 100;
    sendUntil("further replies", () -> replied > target);
    await("all replies", () -> replied == sent);
    assertEquals(sent, cluster.machine(cluster.awaitLeader()).commands());
    assertEquals(token, client.sessionToken());
    assertTrue(client.resentCommands() > 0);
  }

  private void sendUntil(final String what, final BooleanSupplier condition) {
    await(
        what,
        () -> {
          offer(32);
          return condition.getAsBoolean();
        });
  }

  private void await(final String what, final BooleanSupplier condition) {
    cluster.await(what, () -> client.poll() >= 0 && condition.getAsBoolean());
  }

  private boolean offer(final int length) {
    command.putLong(0, sent + 1);
    command.putLong(length - Long.BYTES, sent + 1);
    final boolean isAccepted = client.offer(command, 0, length) > 0;
    if (isAccepted) {
      sent++;
    }
    return isAccepted;
  }

  private boolean isDirect() {
    return client.isConnected() && !client.isRelayed();
  }

  private long forwarded(final int id) {
    return cluster.metric(id, Metric.CONNECTIONS_FORWARDED);
  }
}
