package io.synod.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the client against servers that are not the admin API that the user expects. */
@Timeout(30)
class AdminClientTest {
  private HttpServer server;

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @CsvSource({"403, '{\"error\":\"only with TLS\"}'", "200, {}", "404, none"})
  void shouldNotDiscloseATokenWithoutTls(final int status, final String body) throws IOException {
    final List<String> received = new CopyOnWriteArrayList<>();
    final Endpoint node =
        serve(
            exchange -> {
              try (exchange) {
                received.addAll(
                    exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
                exchange.sendResponseHeaders(status, body.length());
                exchange.getResponseBody().write(body.getBytes(UTF_8));
              }
            });
    final AdminClient client = new AdminClient(null, "read", "admin");

    assertThrows(IOException.class, () -> client.get(node, "/v1/status"));
    assertThrows(IOException.class, () -> client.transferLeadership(node, 2));

    assertEquals(List.of(), received);
  }

  @Test
  void shouldTimeOutIfTheBodyStalls() throws IOException {
    final Endpoint node =
        serve(
            exchange -> {
              exchange.sendResponseHeaders(200, 2);
              exchange.getResponseBody().write('{');
              exchange.getResponseBody().flush();
            });

    assertThrows(
        HttpTimeoutException.class,
        () -> AdminClient.PLAIN.get(node, "/v1/status", Duration.ofMillis(500)));
  }

  private Endpoint serve(final HttpHandler handler) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", handler);
    server.start();
    return new Endpoint("127.0.0.1", server.getAddress().getPort());
  }
}
