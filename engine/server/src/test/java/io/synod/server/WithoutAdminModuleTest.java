package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of this module run without synod-admin, as an application that leaves it out does. */
class WithoutAdminModuleTest {
  @TempDir private Path directory;

  @Test
  void shouldRunWithoutHttp() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            context -> context.set("http.port", "auto"),
            "server")) {
      final SynodNode node =
          cluster.start(
              1, cluster.context(1).bootstrap(true).feedMaxBytes(64 << 20), new EchoMachine());
      cluster.awaitLeader();
      assertEquals("off", node.settings().get("http.port"));
    }
  }
}
