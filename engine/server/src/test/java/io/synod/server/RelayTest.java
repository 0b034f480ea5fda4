package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.SharedSecret;
import io.synod.client.SynodClient;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.transport.UdpRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that reaches followers but not the leader, over UDP with keys and authentication. */
@Timeout(180)
@Tag("slow")
class RelayTest {
  private static final int BASE_PORT = 31_400;
  private static final int PRIVATE_OFFSET = 100;
  private static final int CLIENT_PORTS = 2;
  private static final int LONGEST = ClientContext.MAX_COMMAND_LENGTH;
  private static final String SECRET = "0123456789abcdef".repeat(4);

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LONGEST]);

  /** The gateways through which clients reach each node. Peers have their own. */
  private final Map<Integer, UdpRelay> gateways = new HashMap<>();

  private final List<UdpRelay> peerGateways = new ArrayList<>();

  @TempDir private Path directory;

  private TestCluster cluster;
  private SynodClient client;
  private long sent;
  private long replied;
  private int lastReplyLength;
  private long queryResult;

  @AfterEach
  void close() {
    CloseHelper.close(cluster);
    CloseHelper.closeAll(gateways.values());
    CloseHelper.closeAll(peerGateways);
  }

  @Test
  void shouldKeepTheSessionAndApplyEachCommandOnceOnEveryPath() throws IOException {
    start();
    sendUntil("direct commands", () -> replied > 100);
    final String token = client.sessionToken();

    final int leader = cluster.awaitLeader();
    block(leader, true);
    sendUntil("a relay", client::isRelayed);
    for (int i = 0; i < 2; i++) {
      cluster.await("space for a long command", () -> offer(LONGEST));
    }
    cluster.await("the long replies", () -> replied == sent);
    assertEquals(LONGEST, lastReplyLength);
    cluster.await(
        "a query", () -> client.offerQuery(command, 0, 8, ReadConsistency.LINEARIZABLE) > 0);
    cluster.await("its result", () -> queryResult == sent);

    final int first = relay();
    final int second = 6 - leader - first;
    cluster.stop(first);
    sendUntil(
        "another relay",
        () -> client.isRelayed() && cluster.metric(second, Metric.RELAYED_CLIENTS) == 1);

    block(leader, false);
    sendUntil("the direct path", () -> client.isConnected() && !client.isRelayed());
    sendUntil("no tunnel", () -> cluster.metric(second, Metric.RELAYED_CLIENTS) == 0);

    block(leader, true);
    sendUntil("a relay again", client::isRelayed);
    final CompletableFuture<Integer> transfer = cluster.node(leader).transferLeadership(second);
    sendUntil("a transfer to the relay", transfer::isDone);
    assertEquals(second, transfer.join());
    sendUntil("a direct connection to it", () -> client.isConnected() && !client.isRelayed());

    cluster.await("all replies", () -> replied == sent);
    assertEquals(sent, cluster.machine(second).commands());
    assertEquals(token, client.sessionToken());
  }

  private void start() throws IOException {
    final Path key = secretFile("key", SECRET);
    final Path clients = secretFile("clients", "ann=" + SECRET);
    for (int id = 1; id <= 3; id++) {
      final int port = port(id);
      gateways.put(id, new UdpRelay(port, port + PRIVATE_OFFSET, CLIENT_PORTS));
      peerGateways.add(new UdpRelay(port + CLIENT_PORTS, port + PRIVATE_OFFSET + CLIENT_PORTS, 3));
    }
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node ->
                node.keyFile(key)
                    .set("clients.file", clients.toString())
                    .set("bind.address", "127.0.0.1:" + (port(node.nodeId()) + PRIVATE_OFFSET))
                    .set("election.timeout.ms", TestCluster.LONG_ELECTION_TIMEOUT_MS)
                    .set("max.command.length", LONGEST)
                    .set("max.reply.length", LONGEST)
                    .set("reply.buffer.length", 4 << 20)
                    .set("session.limit", 8)
                    .set("term.length", 16 << 20)
                    .set("segment.length", 16 << 20),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    client =
        cluster.connect(
            cluster
                .clientContext(1, 2, 3)
                .keyFile(key)
                .credentials(new SharedSecret("ann", SECRET))
                .maxCommandLength(LONGEST)
                .maxInFlightCommands(16)
                .queryListener(
                    (number, instance, buffer, offset, length) ->
                        queryResult = buffer.getLong(offset))
                .replyListener(
                    (sequence, instance, buffer, offset, length) -> {
                      assertEquals(++replied, buffer.getLong(offset));
                      assertEquals(replied, buffer.getLong(offset + length - Long.BYTES));
                      lastReplyLength = length;
                    }));
  }

  /** Keeps commands in flight, so that every change of path finds some. */
  private void sendUntil(final String what, final BooleanSupplier condition) {
    cluster.await(
        what,
        () -> {
          offer(32);
          return condition.getAsBoolean();
        });
  }

  private boolean offer(final int length) {
    command.putLong(0, sent + 1);
    command.putLong(length - Long.BYTES, sent + 1);
    final boolean isAccepted = client.offer(command, 0, length) > 0;
    sent += isAccepted ? 1 : 0;
    return isAccepted;
  }

  private int relay() {
    return gateways.keySet().stream()
        .filter(id -> cluster.metric(id, Metric.RELAYED_CLIENTS) == 1)
        .findFirst()
        .orElseThrow();
  }

  private void block(final int id, final boolean isBlocked) {
    gateways.get(id).drop(datagram -> isBlocked);
  }

  private static int port(final int id) {
    return BASE_PORT + 10 * id;
  }

  private Path secretFile(final String name, final String text) throws IOException {
    final Path file = Files.writeString(directory.resolve(name), text + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
