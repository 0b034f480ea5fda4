package io.synod.examples.quickstart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeExampleTest {
  private static final Path SETTINGS =
      Path.of(System.getProperty("synod.project"), "ops", "node.properties");
  private static final int PORT = TestPorts.reserve(2);

  /** Runs the example as far as binding its port. Other tests cover a running node. */
  @Test
  void shouldRunTheNodeThatTheSettingsDescribe(@TempDir final Path directory) throws IOException {
    try (DatagramSocket taken = new DatagramSocket(PORT, InetAddress.getLoopbackAddress())) {
      assertEquals(PORT, taken.getLocalPort());
      final String[] arguments = {
        SETTINGS.toString(),
        "members=1=127.0.0.1:" + PORT,
        "data.dir=" + directory,
        "bootstrap=true"
      };
      final IllegalStateException failure =
          assertThrows(IllegalStateException.class, () -> NodeExample.main(arguments));
      assertTrue(failure.getMessage().contains("127.0.0.1:" + PORT), failure.getMessage());
    }
  }
}
