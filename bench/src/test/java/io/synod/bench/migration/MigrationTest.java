package io.synod.bench.migration;

import static io.synod.bench.migration.CreditLine.AVAILABLE;
import static io.synod.bench.migration.CreditLine.HOLD;
import static io.synod.bench.migration.CreditLine.REJECTED;
import static io.synod.bench.migration.CreditLine.RELEASE;
import static io.synod.bench.migration.CreditLine.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusterTool;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.api.SnapshotInput;
import io.synod.api.StateMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the service of the migration guide on one node of each engine, with a restart from a
 * snapshot, and compares the replies.
 */
@Tag("slow")
@Timeout(180)
class MigrationTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long CLUSTER_ID = 7;
  private static final String SYNOD_ENDPOINT = "127.0.0.1:23980";
  private static final String AERON_INGRESS = "localhost:23990";
  private static final String AERON_ARCHIVE = "localhost:23994";
  private static final String AERON_MEMBERS =
      "0," + AERON_INGRESS + ",localhost:23991,localhost:23992,localhost:23993," + AERON_ARCHIVE;
  private static final String ANY_PORT = "aeron:udp?endpoint=localhost:0";

  /** Replaying the log would give the same replies, so the test counts the snapshots loaded. */
  private final AtomicInteger loads = new AtomicInteger();

  @TempDir private Path directory;

  /** Starts a node, runs a script and stops the node. The first start ends with a snapshot. */
  @FunctionalInterface
  private interface Engine {
    void run(boolean isFirstStart, Script script) throws Exception;
  }

  @FunctionalInterface
  private interface Script {
    void run(CreditClient client) throws InterruptedException;
  }

  @Test
  void shouldGiveTheSameRepliesOnBothEngines() throws Exception {
    final List<Long> aeron = replies(this::runAeronCluster);
    final List<Long> synod = replies(this::runSynod);

    assertEquals(aeron, synod);
    assertEquals(
        List.of(700L, REJECTED, REJECTED, 500L, 700L, REJECTED, 600L, 700L, 650L, 700L, 1000L),
        synod);
  }

  private List<Long> replies(final Engine engine) throws Exception {
    final List<Long> replies = new ArrayList<>();
    engine.run(
        true,
        client -> {
          replies.add(client.call(command(HOLD, 1, 300, HOUR_MS)));
          replies.add(client.call(command(HOLD, 1, 10, HOUR_MS)));
          replies.add(client.call(command(HOLD, 2, 800, HOUR_MS)));
          replies.add(client.call(command(HOLD, 3, 200, HOUR_MS)));
          replies.add(client.call(command(RELEASE, 3, 0, 0)));
          replies.add(client.call(command(RELEASE, 3, 0, 0)));
          replies.add(client.call(command(HOLD, 4, 100, 50)));
          replies.add(awaitChange(client, 600));
          // Unless the machine stalls, this timer is still pending when the snapshot is taken.
          replies.add(client.call(command(HOLD, 5, 50, 2000)));
        });
    loads.set(0);
    engine.run(
        false,
        client -> {
          replies.add(awaitChange(client, 650));
          replies.add(client.call(command(RELEASE, 1, 0, 0)));
        });
    assertEquals(1, loads.get(), "snapshots loaded");
    return replies;
  }

  private static long awaitChange(final CreditClient client, final long before)
      throws InterruptedException {
    long available;
    while ((available = client.call(command(AVAILABLE, 0, 0, 0))) == before) {
      Thread.sleep(10);
    }
    return available;
  }

  private void runSynod(final boolean isFirstStart, final Script script) throws Exception {
    final StateMachine machine =
        new SynodCreditMachine() {
          @Override
          public void loadSnapshot(final SnapshotInput input) {
            loads.incrementAndGet();
            super.loadSnapshot(input);
          }
        };
    final NodeContext context =
        new NodeContext()
            .clusterId(CLUSTER_ID)
            .nodeId(1)
            .members("1=" + SYNOD_ENDPOINT)
            .applicationName("credit-line")
            .dataDirectory(directory.resolve("synod"))
            .bootstrap(isFirstStart);
    try (SynodNode node = SynodNode.launch(context, machine);
        CreditClient client = new SynodCreditClient(CLUSTER_ID, SYNOD_ENDPOINT)) {
      script.run(client);
      if (isFirstStart) {
        node.takeSnapshot().get();
      }
    }
  }

  private void runAeronCluster(final boolean isFirstStart, final Script script) throws Exception {
    final ClusteredService service =
        new AeronCreditService() {
          @Override
          public void onStart(final Cluster cluster, final Image snapshot) {
            loads.addAndGet(snapshot == null ? 0 : 1);
            super.onStart(cluster, snapshot);
          }
        };
    final String aeronDirectory = directory.resolve("aeron").toString();
    final File clusterDirectory = directory.resolve("cluster").toFile();
    try (ClusteredMediaDriver driver = launchMember(aeronDirectory, clusterDirectory);
        ClusteredServiceContainer container =
            ClusteredServiceContainer.launch(
                new ClusteredServiceContainer.Context()
                    .aeronDirectoryName(aeronDirectory)
                    .clusterDir(clusterDirectory)
                    .clusteredService(service));
        CreditClient client = new AeronCreditClient(aeronDirectory, "0=" + AERON_INGRESS)) {
      script.run(client);
      if (isFirstStart) {
        assertTrue(ClusterTool.snapshot(container.context().clusterDir(), System.out));
        while (driver.consensusModule().context().snapshotCounter().get() == 0) {
          Thread.sleep(10);
        }
      }
    }
  }

  private ClusteredMediaDriver launchMember(
      final String aeronDirectory, final File clusterDirectory) {
    return ClusteredMediaDriver.launch(
        new MediaDriver.Context()
            .aeronDirectoryName(aeronDirectory)
            .threadingMode(ThreadingMode.SHARED)
            .dirDeleteOnShutdown(true),
        new Archive.Context()
            .aeronDirectoryName(aeronDirectory)
            .archiveDir(directory.resolve("archive").toFile())
            .threadingMode(ArchiveThreadingMode.SHARED)
            .controlChannel("aeron:udp?endpoint=" + AERON_ARCHIVE)
            .replicationChannel(ANY_PORT),
        new ConsensusModule.Context()
            .aeronDirectoryName(aeronDirectory)
            .clusterMemberId(0)
            .clusterMembers(AERON_MEMBERS)
            .clusterDir(clusterDirectory)
            .ingressChannel("aeron:udp?term-length=64k")
            .logChannel("aeron:udp?term-length=1m")
            .replicationChannel(ANY_PORT));
  }
}
