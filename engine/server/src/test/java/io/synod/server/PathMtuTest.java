package io.synod.server;

import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.peers.transport.UdpRelay;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes behind port mappings, on a network that starts to drop full-size datagrams. */
@Tag("slow")
class PathMtuTest {
  private static final int OUTSIDE_PORT = TestPorts.reserve();
  private static final int INSIDE_PORT = TestPorts.reserve();
  private static final int LONG_COMMAND = 2_000;
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private final List<UdpRelay> relays = new ArrayList<>();

  @Test
  @Timeout(180)
  void shouldCommitALongCommandAndNameTheMtu(@TempDir final Path directory) throws Exception {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[LONG_COMMAND]);
    try (TestCluster cluster =
        new TestCluster(
            Mode.OWN_THREADS,
            directory,
            OUTSIDE_PORT,
            context -> {},
            "server",
            "server",
            "server")) {
      for (int id = 1; id <= 3; id++) {
        start(cluster, id);
      }
      try (SynodClient client = SynodClient.connect(cluster.clientContext(1, 2, 3))) {
        client.call(command, 0, 8, DEADLINE);
        relays.forEach(relay -> relay.dropLongerThan(1_372));
        client.call(command, 0, LONG_COMMAND, DEADLINE);
      }
      cluster.await(
          "a node to name the MTU",
          () ->
              cluster.connectedIds().stream()
                  .anyMatch(id -> cluster.node(id).warnings().toString().contains("set mtu=1344")));
    } finally {
      CloseHelper.closeAll(relays);
    }
  }

  private void start(final TestCluster cluster, final int id) throws IOException {
    final int outside = OUTSIDE_PORT + 10 * id;
    final int inside = INSIDE_PORT + 10 * id;
    relays.add(new UdpRelay(outside, inside));
    final NodeContext context =
        cluster
            .context(id)
            .set("bind.address", "127.0.0.1:" + inside)
            .bootstrap(true)
            .set("idle.strategy", "back-off");
    cluster.start(id, context, new EchoMachine());
  }
}
