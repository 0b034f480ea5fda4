package io.synod.server.internal.startup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadyVoterTest {
  @Test
  void shouldAskTheSecondVoterWhileTheFirstIsSilent() throws Exception {
    try (ServerSocket first = listen();
        ServerSocket second = listen()) {
      final FutureTask<Boolean> isAnyReady =
          new FutureTask<>(
              () -> Discovery.isAnyReady(List.of(endpoint(first), endpoint(second)), 60_000));
      new Thread(isAnyReady).start();

      try (Socket early = second.accept();
          Socket late = first.accept()) {
        answer(early, 503);
        answer(late, 200);

        assertTrue(isAnyReady.get());
      }
    }
  }

  @Test
  void shouldNotCountASilentVoterAsReady() throws Exception {
    try (ServerSocket silent = listen()) {
      assertFalse(Discovery.isAnyReady(List.of(endpoint(silent)), 1));
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static Endpoint endpoint(final ServerSocket socket) {
    return new Endpoint("127.0.0.1", socket.getLocalPort());
  }

  private static void answer(final Socket socket, final int status) throws IOException {
    final String response = "HTTP/1.1 " + status + " X\r\nContent-Length: 0\r\n\r\n";
    socket.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
  }
}
