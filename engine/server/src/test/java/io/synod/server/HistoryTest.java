package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.export.ExportClient;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator bootstraps a second cluster with the id, the addresses and the settings of the first.
 */
@Tag("slow")
@Timeout(180)
class HistoryTest {
  private static final String FIRST = "first";
  private static final String SECOND = "second";

  private InProcessCluster cluster;
  private SynodClient reader;

  @BeforeEach
  void runFirstCluster(@TempDir final Path directory) {
    cluster =
        new InProcessCluster(
            Mode.OWN_THREADS,
            47,
            directory,
            TestPorts.reserve(6),
            2,
            Collections.nCopies(3, "server"));
    List.of(1, 2, 3).forEach(id -> launch(id, FIRST, true));
    cluster.awaitLeader();
    reader = cluster.connect(cluster.clientContext(1, 2, 3).readOnly(true));
    cluster.await("a connection", reader::isConnected);
    List.of(1, 2, 3).forEach(cluster::stop);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void shouldKeepNodesAndClientsOfTheFirstOutOfTheSecond() {
    List.of(1, 2, 3).forEach(id -> launch(id, SECOND, true));
    cluster.awaitLeader();
    assertNotEquals(historyId(FIRST), historyId(SECOND));
    cluster.await("a refusal", () -> reader.connectionProblem().contains("another history"));
    assertFalse(reader.isConnected());

    cluster.stop(3);
    launch(3, FIRST, false);

    cluster.await(
        "a warning", () -> cluster.runner(3).events(0).toString().contains("another bootstrap"));
    assertEquals(-1, cluster.metric(3, Metric.LEADER_ID));
  }

  /** An archiver reads the log with one client, and each snapshot with another. */
  @Test
  void shouldGiveAnArchiverOfTheFirstNoSnapshotOfTheSecond() throws IOException {
    List.of(1, 2, 3).forEach(id -> launch(id, FIRST, false));
    cluster.awaitLeader();
    final List<Endpoint> seeds = List.of(Endpoint.parse(cluster.endpoint(1)));
    try (ExportClient log = new ExportClient(seeds, cluster.clusterId(), null, line -> {})) {
      log.cluster();
      List.of(1, 2, 3).forEach(cluster::stop);
      List.of(1, 2, 3).forEach(id -> launch(id, SECOND, true));
      cluster.awaitLeader();

      try (ExportClient snapshots = log.another()) {
        final Path file = cluster.directory().resolve("snapshot");
        final Exception refusal =
            assertThrows(IOException.class, () -> snapshots.downloadSnapshot(0, file, done -> {}));
        assertTrue(refusal.getMessage().contains("another history"), refusal::getMessage);
      }
    }
  }

  @Test
  void shouldNotBeginTheSecondWithADirectoryOfTheFirst() {
    launch(1, SECOND, true);
    launch(2, SECOND, true);
    awaitObstacle(1, "waits for node 3");
    cluster.await(
        "several election timeouts",
        () -> cluster.runner(1).events(0).toString().contains("waits for node 3"));
    assertFalse(cluster.runner(1).warnings().toString().contains("has no quorum"));

    launch(3, FIRST, false);

    awaitObstacle(1, "another data directory");
    awaitObstacle(2, "another data directory");
    assertEquals(Founding.NO_HISTORY, historyId(SECOND));
    assertEquals(InProcessCluster.NO_LEADER, cluster.leader());
  }

  @Test
  void shouldLetAFounderFinishThatHasStoppedBeforeItHeardTheOthers() {
    launch(1, SECOND, true);
    cluster.stop(1);
    launch(2, SECOND, true);
    launch(3, SECOND, true);
    awaitObstacle(2, "waits for node 1");

    launch(1, SECOND, false);

    cluster.awaitLeader();
  }

  private void awaitObstacle(final int id, final String text) {
    cluster.await(text, () -> cluster.runner(id).notReadyReason().contains(text));
  }

  private long historyId(final String name) {
    return Founding.historyId(StoredMembership.read(directory(1, name)).origin());
  }

  private Path directory(final int id, final String name) {
    return cluster.directory().resolve(name + "-" + id);
  }

  private void launch(final int id, final String name, final boolean isBootstrap) {
    final NodeConfig.Builder builder =
        NodeConfig.builder().set("profile", "small").set("http.port", "off");
    cluster.settings(id).forEach(builder::set);
    builder
        .set("data.dir", directory(id, name).toString())
        .set("aeron.dir", cluster.directory().resolve("aeron-" + id).toString())
        .set("bootstrap", Boolean.toString(isBootstrap));
    cluster.launch(id, builder.build(), new EchoMachine());
  }
}
