package io.synod.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeedReaderTest {
  @ParameterizedTest
  @CsvSource({"404, set feed.max.bytes", "503, is not ready"})
  void shouldTellAMissingFeedFromANodeThatIsStarting(final int status, final String advice)
      throws IOException {
    final HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext("/", exchange -> exchange.sendResponseHeaders(status, -1));
    node.start();
    try {
      final String endpoint = "127.0.0.1:" + node.getAddress().getPort();
      final FeedReader reader =
          FeedReader.create(new ClientContext().clusterId(1).ingressEndpoints(endpoint));
      final Exception thrown =
          assertThrows(
              IllegalStateException.class,
              () -> reader.read(1, (number, timeNs, buffer, offset, length) -> {}));
      assertTrue(thrown.getMessage().contains(advice), thrown::getMessage);
    } finally {
      node.stop(0);
    }
  }
}
