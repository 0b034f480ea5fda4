package io.synod.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.synod.cli.AdminClient;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateHashesTest {
  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void shouldNameTheNodesThatDidNotCatchUp() throws IOException {
    final Endpoint down = node(0);
    servers.get(0).stop(0);
    final List<Endpoint> nodes = List.of(node(9), down, node(7));
    final UserException late =
        assertThrows(
            UserException.class,
            () -> StateHashes.await(AdminClient.PLAIN, nodes, () -> {}, text -> {}, 0));
    assertEquals(
        "not all nodes caught up within 0 s: node 2 does not report its state: down;"
            + " node 3 has applied through instance 7 of 9",
        late.getMessage());
  }

  private Endpoint node(final long appliedThrough) throws IOException {
    final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    servers.add(server);
    final byte[] answer =
        ("{\"appliedThrough\":" + appliedThrough + ",\"stateHash\":\"1\"}")
            .getBytes(StandardCharsets.UTF_8);
    server.createContext(
        "/v1/state-hash",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
          }
        });
    server.start();
    return new Endpoint("127.0.0.1", server.getAddress().getPort());
  }
}
