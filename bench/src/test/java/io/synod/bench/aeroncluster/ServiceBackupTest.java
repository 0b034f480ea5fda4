package io.synod.bench.aeroncluster;

import static io.synod.aeron.AuctionHouse.text;
import static io.synod.bench.aeroncluster.MigrationTest.synod;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.aeron.ClusteredServiceMachine;
import io.synod.aeron.HabitualService;
import io.synod.aeron.Inbox;
import io.synod.aeron.SynodCluster;
import io.synod.cli.ChildProcess;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.TestPorts;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up, archives and restores a service of Aeron Cluster, which nobody may ask for a snapshot
 * meanwhile.
 */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ServiceBackupTest {
  private static final String ENDPOINT = TestPorts.endpoint();

  @TempDir private Path directory;

  private final HabitualService service = new HabitualService();

  @Test
  void shouldUseTheLogAndOnlyTheSnapshotsThatExist() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(
                1,
                () -> ClusteredServiceMachine.of(service),
                node -> node.applicationName("ledger"));
        ChildProcess archiver =
            ChildProcess.start(
                "archiver",
                directory.resolve("archiver.log"),
                List.of("-XX:TieredStopAtLevel=1"),
                List.of(
                    "archive",
                    "run",
                    "--to=" + directory + "/archive",
                    "--nodes=" + cluster.endpoint(1),
                    "--snapshot-interval=100ms"))) {
      cluster.awaitLeader();
      assertEquals("balance 100", call(cluster.clientContext(), "deposit 100"));
      synod(
          0,
          List.of("settings", "set", "max.command.length=32768", "--nodes=" + cluster.endpoint(1)));
      assertEquals("balance 110", call(cluster.clientContext(), "deposit 10"));
      final long applied = cluster.awaitSameState().appliedThrough();
      call(cluster.clientContext(), "deposit 0");
      await(() -> cluster.node(1).metrics().get("synod_state_recorded_instance") > applied);
      backUp(cluster, "log");
      cluster.takeSnapshot(1);
      assertEquals("balance 111", call(cluster.clientContext(), "deposit 1"));
      backUp(cluster, "both");
      await(
          () ->
              !call(cluster.clientContext(), "deposit 0").isEmpty()
                  && archiver.lastLines().contains("stored the snapshot"));
    }

    assertEquals("[start, save, terminate]", service.calls.toString());
    assertNotEquals(restore("log", "balance 110"), restore("both", "balance 111"));
    restore("archive", "balance 111");
  }

  private void backUp(final LocalCluster cluster, final String name) {
    synod(0, List.of("backup", directory + "/" + name, "--nodes=" + cluster.endpoint(1)));
    synod(0, List.of("archive", "verify", directory + "/" + name));
  }

  /**
   * Restores a node with code that must not be asked for a snapshot, checks it, and returns its
   * full hash.
   */
  private String restore(final String name, final String balance) throws IOException {
    final Path settings = directory.resolve(name + ".properties");
    Files.writeString(
        settings,
        "cluster.id=7\nnode.id=1\napplication.name=ledger\nmembers=1="
            + ENDPOINT
            + "\ndata.dir="
            + settings
            + ".data");
    final String application = "--application=ledger=" + HabitualService.Forgetful.class.getName();
    final String output =
        synod(
            0,
            List.of(
                "restore", settings.toString(), "--from=" + directory.resolve(name), application));
    try (SynodNode node =
        SynodNode.launch(
            NodeContext.load(settings), ClusteredServiceMachine.of(new HabitualService()))) {
      await(node::isLeader);
      assertEquals(
          balance, call(new ClientContext().clusterId(7).ingressEndpoints(ENDPOINT), "deposit 0"));
    }
    assertFalse(
        synod(0, List.of("journal", "replay", settings + ".data", application))
            .contains("warning"));
    return output.lines().filter(line -> line.startsWith("full hash")).findFirst().orElseThrow();
  }

  private static String call(final ClientContext context, final String command) {
    final Inbox inbox = new Inbox();
    try (SynodCluster client = SynodCluster.connect(context, inbox)) {
      await(() -> client.offer(text(command), 0, command.length()) > 0);
      return inbox.next(client::pollEgress);
    }
  }
}
