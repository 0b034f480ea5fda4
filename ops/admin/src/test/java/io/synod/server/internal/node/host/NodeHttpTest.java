package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeHttpTest {
  @Test
  void shouldKeepAnInterruptAndBlameThePortOnlyIfItIsTaken(@TempDir final Path directory) {
    final NodeConfig config =
        NodeConfig.builder()
            .set(NodeSettings.CLUSTER_ID, 1)
            .set(NodeSettings.NODE_ID, 1)
            .set(NodeSettings.MEMBERS, "1=127.0.0.1:" + TestPorts.reserve())
            .set(NodeSettings.DATA_DIR, directory.toString())
            .set("http.port", "auto")
            .build();
    try (NodeLogger logger = new NodeLogger()) {
      Thread.currentThread().interrupt();
      final NodeHttp http = new NodeHttp(config, true, logger);
      try {
        assertTrue(Thread.interrupted());
        final String refusal =
            assertThrows(IllegalStateException.class, () -> new NodeHttp(config, true, logger))
                .getMessage();
        assertTrue(refusal.contains("free the port"), refusal);
      } finally {
        http.close();
      }
    } finally {
      Thread.interrupted();
    }
  }
}
