package io.synod.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.synod.cli.AdminClient;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Sends the demo's server the requests that another web site could make a browser send. */
class DemoServerTest {
  private static final String KILL = "POST /demo/kill-leader";
  private static final String TOKEN = "Authorization: Bearer secret\r\n";

  private int port;

  @Test
  void shouldKillTheLeaderOnlyForItsOwnPage() throws IOException {
    final AtomicInteger kills = new AtomicInteger();
    try (DemoServer server = new DemoServer(0, "secret")) {
      server.start(Map::of, () -> kills.incrementAndGet() == 1);
      port = URI.create(server.address()).getPort();

      send(401, KILL, "127.0.0.1", "Origin: http://evil.example\r\n");
      send(401, KILL, "127.0.0.1", "Authorization: Bearer wrong\r\n");
      send(405, "OPTIONS /demo/kill-leader", "127.0.0.1", "Origin: http://evil.example\r\n");
      send(404, "GET /demo/kill-leader", "127.0.0.1", TOKEN);
      send(403, KILL, "evil.example", TOKEN);
      assertFalse(send(403, "GET /demo/token", "localhost.evil.example", "").contains("secret"));
      assertEquals(0, kills.get());

      assertTrue(send(200, "GET /demo/token", "localhost", "").contains("secret"));
      send(202, KILL, "localhost", TOKEN);
      send(409, KILL, "localhost", TOKEN);
      assertThrows(UserException.class, () -> new DemoServer(port, "secret"));
    }
  }

  @Test
  void shouldForwardARequestWithItsOwnTokenAndNoOtherRights() throws IOException {
    final HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          try (exchange) {
            final Headers headers = exchange.getRequestHeaders();
            exchange.sendResponseHeaders(headers.containsKey("Via") ? 409 : 200, 0);
            final String seen = exchange.getRequestURI() + " " + headers.getFirst("Authorization");
            exchange.getResponseBody().write(seen.getBytes(StandardCharsets.UTF_8));
          }
        });
    node.start();
    try (DemoServer server = new DemoServer(0, "secret")) {
      server.forward(
          AdminClient.PLAIN, List.of(new Endpoint("127.0.0.1", node.getAddress().getPort())));
      server.start(Map::of, () -> false);
      port = URI.create(server.address()).getPort();

      final String request = "GET /demo/node/1/v1/events?after=3";
      assertTrue(
          send(409, request, "localhost", TOKEN).endsWith("/v1/events?after=3 Bearer secret"));
      assertTrue(send(409, request, "localhost", "").endsWith(" null"));
      send(403, request, "evil.example", TOKEN);
      send(404, "GET /demo/node/2/v1/status", "localhost", TOKEN);
    } finally {
      node.stop(0);
    }
  }

  private String send(
      final int status, final String request, final String host, final String headers)
      throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      final String text =
          "%s HTTP/1.1\r\nHost: %s:%d\r\nConnection: close\r\n%s\r\n"
              .formatted(request, host, port, headers);
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      final String response =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.startsWith("HTTP/1.1 " + status), response);
      assertFalse(response.toLowerCase(Locale.ROOT).contains("access-control-allow"), response);
      return response;
    }
  }
}
