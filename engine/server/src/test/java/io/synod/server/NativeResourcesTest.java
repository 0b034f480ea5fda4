package io.synod.server;

import static io.synod.test.Await.await;

import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.NativeMemory;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node leaves none of OpenSSL's memory to the garbage collector. */
@Timeout(180)
@Tag("thorough")
class NativeResourcesTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @Test
  void shouldCloseAllEnginesContextsAndKeys(@TempDir final Path directory) {
    final long before = NativeMemory.unclosed();
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server", "server")) {
      cluster.useTls();
      cluster.start(1, true, new EchoMachine());
      cluster.start(2, true, new EchoMachine());
      cluster.connect(cluster.clientContext(1).tls(cluster.certificate(Role.CLIENT, "ann")));
    }
    await(() -> NativeMemory.unclosed() <= before);
  }
}
