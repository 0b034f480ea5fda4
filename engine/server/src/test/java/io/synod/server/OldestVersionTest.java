package io.synod.server;

import io.synod.api.Declaration;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.CounterMachine;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metric from which {@code synod version list} tells whether old code is needed. */
@Timeout(120)
@Tag("slow")
class OldestVersionTest {
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1_000]);

  @Test
  void shouldNeedAVersionUntilItsSnapshotsAndItsLogAreGone(@TempDir final Path directory) {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            node -> node.set("application.version", 1).set("segment.length", 65_536),
            "server")) {
      cluster.start(1, true, new Release());
      fillSegmentsAndSave(cluster);
      fillSegmentsAndSave(cluster);
      cluster.await("compaction", () -> cluster.metric(1, Metric.JOURNAL_COMPACTED_INSTANCE) > 0);
      cluster.change(new MembershipChange().activateApplicationVersion(2));
      fillSegmentsAndSave(cluster);
      awaitOldest(cluster, 1);

      // A start verifies only the newest snapshot, but may need the one before.
      cluster.stop(1);
      cluster.start(1, false, new Release());
      cluster.awaitLeader();
      awaitOldest(cluster, 1);

      fillSegmentsAndSave(cluster);
      awaitOldest(cluster, 2);
    }
  }

  private void fillSegmentsAndSave(final TestCluster cluster) {
    final SynodClient client = cluster.connect(cluster.clientContext(1));
    for (int i = 0; i < 200; i++) {
      cluster.await("room", () -> client.offer(command, 0, command.capacity()) > 0);
    }
    cluster.await("the replies", () -> !client.hasInFlightCommands());
    cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());
  }

  private static void awaitOldest(final TestCluster cluster, final int version) {
    cluster.await(
        "version " + version,
        () -> cluster.metric(1, Metric.OLDEST_APPLICATION_VERSION) == version);
  }

  private static final class Release extends CounterMachine {
    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withVersions(1, 2);
    }
  }
}
