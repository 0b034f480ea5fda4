package io.synod.admin.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.eclipse.jetty.io.ManagedSelector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class UnresponsiveServerTest {
  /** Jetty closes a selector for good if an allocation fails in it. */
  @Test
  void shouldFreeItsPortOnlyIfItsSelectorHasEnded() throws IOException {
    try (AdminServer server = AdminServer.onLoopback(null)) {
      final int port = server.port();
      assertFalse(server.closeIfUnresponsive());

      server.connector().getSelectorManager().getBean(ManagedSelector.class).getSelector().close();

      assertTrue(server.closeIfUnresponsive());
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }
  }
}
