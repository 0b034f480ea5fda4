package io.synod.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PartitionProxyTest {
  private PartitionProxy proxy;
  private Socket caller;
  private Socket node;

  @BeforeEach
  void connect() throws IOException {
    final InetAddress host = InetAddress.getLoopbackAddress();
    try (ServerSocket hidden = new ServerSocket(0, 1, host)) {
      final int port;
      try (ServerSocket free = new ServerSocket(0, 1, host)) {
        port = free.getLocalPort();
      }
      proxy = new PartitionProxy(new Endpoint(host.getHostAddress(), hidden.getLocalPort()));
      proxy.listenAddress(new Endpoint(host.getHostAddress(), port));
      caller = new Socket(host, port);
      node = hidden.accept();
    }
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(caller, node, proxy);
  }

  @Test
  void shouldHoldBytesAndTheEndUntilThePartitionEnds() throws IOException {
    proxy.isolate(true);
    node.getOutputStream().write(7);
    caller.shutdownOutput();
    assertSilent(caller);
    assertSilent(node);

    proxy.isolate(false);
    assertEquals(7, caller.getInputStream().read());
    assertEquals(-1, node.getInputStream().read());
  }

  @Test
  void shouldLoseTheLastBytesOfANodeThatStopsInIsolation() throws IOException {
    proxy.isolate(true);
    node.getOutputStream().write(7);
    node.close();
    assertSilent(caller);

    proxy.close();
    assertEquals(-1, caller.getInputStream().read());
  }

  private static void assertSilent(final Socket socket) throws IOException {
    socket.setSoTimeout(100);
    assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
    socket.setSoTimeout(60_000);
  }
}
