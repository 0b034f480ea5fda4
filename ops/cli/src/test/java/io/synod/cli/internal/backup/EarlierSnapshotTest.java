package io.synod.cli.internal.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.synod.cli.internal.CommandRun;
import io.synod.cli.internal.SumMachine;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node that is already writing a snapshot answers a request with that snapshot. It may lack
 * commands that were committed since, so a backup must not use it.
 */
@Timeout(120)
class EarlierSnapshotTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int COMMANDS = 20;

  @TempDir private Path temp;

  private final int port = CommandRun.freePort();
  private final String endpoint = "127.0.0.1:" + port;
  private final HttpClient http = HttpClient.newHttpClient();

  /** The node's response to the first request, which is replayed once to the next caller. */
  private final AtomicReference<HttpResponse<byte[]>> earlier = new AtomicReference<>();

  @Test
  void shouldHoldAllThatWasCommittedBeforeTheBackupBegan() throws Exception {
    final HttpServer between =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    between.createContext("/", this::pass);
    between.start();
    try (SynodNode node = launch();
        SynodClient client =
            SynodClient.connect(new ClientContext().clusterId(1).ingressEndpoints(endpoint))) {
      call(client);
      earlier.set(ask("POST", "/v1/snapshot"));
      assertTrue(node.isLeader());
      final long instance =
          JsonParser.parseString(new String(earlier.get().body(), StandardCharsets.UTF_8))
              .getAsJsonObject()
              .get("instance")
              .getAsLong();
      for (int i = 0; i < COMMANDS; i++) {
        call(client);
      }
      final CommandRun run =
          CommandRun.of(
              "backup",
              temp.resolve("backup").toString(),
              "--nodes=127.0.0.1:1",
              "--http-port=" + between.getAddress().getPort(),
              "--json");
      assertEquals(0, run.exitCode(), run.err());
      assertEquals(null, earlier.get(), "the earlier snapshot was not offered");
      final long taken =
          JsonParser.parseString(run.out()).getAsJsonObject().get("instance").getAsLong();
      assertTrue(taken >= instance + COMMANDS, run.out());
    } finally {
      between.stop(0);
    }
  }

  private void pass(final HttpExchange exchange) throws IOException {
    try (exchange) {
      final boolean isAsked = exchange.getRequestMethod().equals("POST");
      final HttpResponse<byte[]> kept = isAsked ? earlier.getAndSet(null) : null;
      final HttpResponse<byte[]> answer =
          kept == null
              ? ask(exchange.getRequestMethod(), exchange.getRequestURI().toString())
              : kept;
      exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
      exchange.getResponseBody().write(answer.body());
    }
  }

  private HttpResponse<byte[]> ask(final String method, final String path) throws IOException {
    try {
      return http.send(
          HttpRequest.newBuilder(URI.create("http://" + Endpoint.parse(endpoint).adminApi() + path))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .build(),
          HttpResponse.BodyHandlers.ofByteArray());
    } catch (final InterruptedException ex) {
      throw new IOException(ex);
    }
  }

  private static void call(final SynodClient client) {
    client.call(SumMachine.command(1), 0, Long.BYTES, TIMEOUT);
  }

  private SynodNode launch() {
    return SynodNode.launch(
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + endpoint)
            .dataDirectory(temp.resolve("node"))
            .bootstrap(true)
            .set("segment.length", 8 << 20),
        new SumMachine());
  }
}
