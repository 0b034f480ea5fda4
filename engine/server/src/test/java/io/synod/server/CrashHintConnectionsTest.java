package io.synod.server;

import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("essential")
class CrashHintConnectionsTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @Test
  @Timeout(120)
  void shouldCountThePeersThatListenAndReconnectAfterARestart(@TempDir final Path directory) {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 2)) {
      awaitConnections(cluster, 1);
      cluster.stop(2);
      awaitConnections(cluster, 0);
      cluster.start(2, false, new EchoMachine());
      awaitConnections(cluster, 1);
    }
  }

  private static void awaitConnections(final TestCluster cluster, final int count) {
    cluster.await(
        count + " connections", () -> cluster.metric(1, Metric.CRASH_HINT_CONNECTIONS) == count);
  }
}
