package io.synod.bench.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.synod.cli.AdminClient;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RunningDurabilityTest {
  private HttpServer server;

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void shouldRepeatARequestThatFails() throws Exception {
    assertEquals("durable", RunningDurability.of(AdminClient.PLAIN, nodeThatFails(3)));
  }

  @Test
  void shouldNameTheNodeThatNeverAnswers() throws IOException {
    final Endpoint node = nodeThatFails(Integer.MAX_VALUE);
    final String message =
        assertThrows(UserException.class, () -> RunningDurability.of(AdminClient.PLAIN, node))
            .getMessage();
    assertTrue(message.startsWith("the node at " + node + " does not report its status"), message);
  }

  private Endpoint nodeThatFails(final int times) throws IOException {
    final AtomicInteger requests = new AtomicInteger();
    final byte[] status = "{\"settings\":{\"durability\":\"durable\"}}".getBytes(UTF_8);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/status",
        exchange -> {
          try (exchange) {
            if (requests.incrementAndGet() > times) {
              exchange.sendResponseHeaders(200, status.length);
              exchange.getResponseBody().write(status);
            }
          }
        });
    server.start();
    return new Endpoint("127.0.0.1", server.getAddress().getPort());
  }
}
