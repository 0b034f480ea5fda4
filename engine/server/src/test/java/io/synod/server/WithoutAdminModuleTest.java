package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.host.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of this module run without synod-admin, as an application that leaves it out does. */
class WithoutAdminModuleTest {
  @TempDir private Path directory;

  @Test
  void shouldRunWithoutHttpButRefuseTheSettingsThatNeedIt() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            context -> context.set("http.port", "auto"),
            "server")) {
      for (final NodeContext context :
          List.of(
              cluster.context(1).bootstrap(true).feedMaxBytes(64 << 20),
              cluster.joinContext(1, 2))) {
        final Exception refusal =
            assertThrows(
                IllegalArgumentException.class, () -> cluster.start(1, context, new EchoMachine()));
        assertTrue(refusal.getMessage().contains("io.synod:synod-admin"), refusal.getMessage());
      }
      assertFalse(Files.exists(directory.resolve("node-1")));

      final SynodNode node = cluster.start(1, true, new EchoMachine());
      cluster.awaitLeader();
      assertEquals("off", node.settings().get("http.port"));
    }
  }
}
