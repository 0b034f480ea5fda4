package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.EchoMachine;
import io.synod.server.NodeContext;
import io.synod.server.TestCluster;
import io.synod.server.common.SafetyStopException;
import io.synod.server.common.StateDivergedException;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests divergence detection with real nodes on loopback, one of which has a different state. */
@Timeout(180)
@Tag("slow")
@Tag("essential")
class DivergenceTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int INTERVAL_MS = 50;
  private static final int RARELY_MS = 1_000;
  private static final int COMMANDS = 48;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[64]);
  private int offered;
  private int replies;
  private long lastInstance;

  @Test
  void shouldAgreeWhenNothingIsWrong() {
    try (TestCluster cluster = cluster(3)) {
      run(cluster, connect(cluster), COMMANDS);
      for (int id = 1; id <= 3; id++) {
        final int node = id;
        cluster.await(
            "agreement", () -> cluster.metric(node, Metric.STATE_AGREED_INSTANCE) >= COMMANDS);
        assertEquals(0, cluster.metric(id, Metric.PEER_DIVERGED_INSTANCE));
      }
    }
  }

  @Test
  void shouldStopADivergedFollowerAndContinueWithoutIt() throws IOException {
    shouldStopTheOddOne(false);
  }

  @Test
  void shouldStopADivergedLeaderAndContinueWithoutIt() throws IOException {
    shouldStopTheOddOne(true);
  }

  @Test
  void shouldStopBothWhenTwoDifferAndThereIsNoThird() {
    try (TestCluster cluster = cluster(2)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 1);
      awaitFirstComparison(cluster, 2);
      cluster.machine(1).diverge();
      final StateDivergedException first =
          assertThrows(StateDivergedException.class, () -> runToTheEndOfANode(cluster, client));
      assertTrue(first.getMessage().contains("no majority"), first::getMessage);
      final int stopped = cluster.node(1).failure().isEmpty() ? 2 : 1;
      cluster.stop(stopped);
      assertThrows(
          StateDivergedException.class, () -> cluster.await("the end of the other", () -> false));
      assertTrue(Files.exists(evidence(3 - stopped)));
    }
  }

  @Test
  void shouldStopANodeThatRestartsWithAnotherStateUntilTheFormerCodeIsBack() {
    try (TestCluster cluster = cluster(3)) {
      run(cluster, connect(cluster), 1);
      awaitRecord(cluster, 3);
      cluster.stop(3);

      assertReplayIsRefused(cluster, 3, cluster.context(3));

      cluster.start(3, false, new EchoMachine());
      awaitRecord(cluster, 3);
    }
  }

  /** A copy of the files of a running node is what a crash would leave. */
  @Test
  void shouldStopALoneNodeWhoseLastRecordIsOnlyAVote() throws Exception {
    final Path crashed = directory.resolve("crashed");
    try (TestCluster cluster = cluster(2, RARELY_MS)) {
      run(cluster, connect(cluster), 1);
      awaitRecord(cluster, 1);
      new ProcessBuilder("cp", "-a", "--sparse=always", directory + "/node-1", crashed.toString())
          .start()
          .waitFor();
      Files.delete(crashed.resolve("lock"));
      cluster.stop(1);
      cluster.stop(2);

      assertReplayIsRefused(cluster, 1, cluster.context(1).dataDirectory(crashed));
    }
  }

  @Test
  void shouldStopOnlyTheChangedNodeIfNothingWasRecordedInItsAbsence() {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, "server", "server", "witness")) {
      cluster.startAll(3);
      cluster.awaitLeader();
      cluster.stop(2);
      final SynodClient client = connect(cluster);
      run(cluster, client, 1);

      startChanged(cluster, 2, cluster.context(2));

      run(cluster, client, COMMANDS);
      cluster.start(2, false, new EchoMachine());
      awaitRecord(cluster, 2);
    }
  }

  @Test
  void shouldAppendNothingToTheLogOfAnIdleCluster() {
    try (TestCluster cluster = cluster(3)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 1);
      client.detach();
      cluster.disconnect(client);
      awaitRecord(cluster, 1);
      final long applied = cluster.awaitHashes(1, 2, 3).get(0).appliedThrough();

      final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20 * INTERVAL_MS);
      cluster.await("many intervals", () -> System.nanoTime() - endNs > 0);

      assertEquals(applied, cluster.awaitHashes(1, 2, 3).get(0).appliedThrough());
    }
  }

  @Test
  void shouldNotCompareWhenItIsOff() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.set("state.hash.interval.ms", 0),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final SynodClient client = connect(cluster);
      run(cluster, client, 1);
      cluster.machine(1).diverge();
      run(cluster, client, COMMANDS);
      assertEquals(0, cluster.metric(1, Metric.STATE_HASHES));
    }
  }

  private void shouldStopTheOddOne(final boolean isLeader) throws IOException {
    try (TestCluster cluster = cluster(3)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 1);
      awaitFirstComparison(cluster, 3);
      final int leader = cluster.awaitLeader();
      final int odd = isLeader ? leader : leader % 3 + 1;
      cluster.machine(odd).diverge();

      final StateDivergedException thrown =
          assertThrows(StateDivergedException.class, () -> runToTheEndOfANode(cluster, client));

      assertTrue(thrown.getMessage().contains(evidence(odd).toString()), thrown::getMessage);
      assertTrue(thrown.getMessage().contains("this node " + odd + "="), thrown::getMessage);
      assertEquals(thrown.getMessage(), cluster.node(odd).failure());
      assertEquals(
          "has failed and no longer votes (StateDivergedException)",
          cluster.node(odd).notReadyReason());
      assertEquals("", cluster.node(odd).notLiveReason());
      cluster.stop(odd);
      cluster.await("the others to go on", () -> replies >= offered);
      run(cluster, client, COMMANDS);
      final int other = odd % 3 + 1;
      cluster.await(
          "the others to know", () -> cluster.metric(other, Metric.PEER_DIVERGED_INSTANCE) > 0);

      checkEvidence(odd);
      final SafetyStopException refused =
          assertThrows(
              SafetyStopException.class, () -> cluster.start(odd, false, new EchoMachine()));
      assertTrue(refused.getMessage().contains("report.txt"), refused::getMessage);
      Files.delete(evidence(odd).resolveSibling(SafetyStop.FILE_NAME));
      cluster.start(odd, false, new EchoMachine());
      run(cluster, client, COMMANDS);
      cluster.await(
          "agreement", () -> cluster.metric(odd, Metric.STATE_AGREED_INSTANCE) >= 2 * COMMANDS);
    }
  }

  private static void assertReplayIsRefused(
      final TestCluster cluster, final int id, final NodeContext context) {
    final String error = startChanged(cluster, id, context);
    assertTrue(error.startsWith("instances 1 to "), error);
  }

  /** Starts a node with another initial state, and returns the error with which it stops. */
  private static String startChanged(
      final TestCluster cluster, final int id, final NodeContext context) {
    final EchoMachine wrong = new EchoMachine();
    wrong.diverge();
    cluster.start(id, context, wrong);
    final StateDivergedException thrown =
        assertThrows(StateDivergedException.class, () -> cluster.await("its end", () -> false));
    assertTrue(thrown.getMessage().endsWith("--from-beginning"), thrown::getMessage);
    cluster.stop(id);
    return thrown.getMessage();
  }

  private void awaitRecord(final TestCluster cluster, final int id) {
    cluster.await(
        "a recorded hash",
        () -> cluster.metric(id, Metric.STATE_RECORDED_INSTANCE) >= lastInstance);
  }

  /** A node that is not ready still checks its replay, and would stop without any evidence. */
  private static void awaitFirstComparison(final TestCluster cluster, final int count) {
    cluster.await(
        "the comparison after the start",
        () ->
            IntStream.rangeClosed(1, count)
                .allMatch(
                    id ->
                        cluster.metric(id, Metric.STATE_AGREED_INSTANCE) > 0
                            && cluster.node(id).notReadyReason().isEmpty()));
  }

  private void checkEvidence(final int odd) throws IOException {
    final String report = Files.readString(evidence(odd).resolve("report.txt"));
    assertTrue(report.contains("node=" + odd + " appliedThrough="), report);
    final List<Path> states = SnapshotDirectory.list(evidence(odd));
    assertEquals(1, states.size());
    final SnapshotMetadata head = SnapshotReader.verify(states.get(0), TestCluster.CLUSTER_ID);
    assertTrue(report.contains("appliedThrough=" + head.instance()));
    // The evidence must not be among the snapshots that a restart loads.
    assertFalse(
        SnapshotDirectory.list(directory.resolve("node-" + odd).resolve("snapshots")).stream()
            .anyMatch(file -> file.getFileName().equals(states.get(0).getFileName())));
  }

  private Path evidence(final int id) {
    return directory
        .resolve("node-" + id)
        .toFile()
        .listFiles((parent, name) -> name.startsWith("evidence-"))[0]
        .toPath();
  }

  private TestCluster cluster(final int count) {
    return cluster(count, INTERVAL_MS);
  }

  private TestCluster cluster(final int count, final int intervalMs) {
    final String[] roles = new String[count];
    java.util.Arrays.fill(roles, "server");
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context.set("state.hash.interval.ms", intervalMs).set("session.timeout.ms", "10m"),
            roles);
    cluster.startAll(count);
    return cluster;
  }

  private SynodClient connect(final TestCluster cluster) {
    return cluster.connect(
        cluster
            .clientContext(1, 2, 3)
            .replyListener(
                (sequence, instance, buffer, offset, length) -> {
                  replies++;
                  lastInstance = instance;
                }));
  }

  private void runToTheEndOfANode(final TestCluster cluster, final SynodClient client) {
    run(cluster, client, 1);
    cluster.await("the end of a node that differs", () -> false);
  }

  /** Waits for each reply, so that each command has its own instance. */
  private void run(final TestCluster cluster, final SynodClient client, final int count) {
    for (int i = 0; i < count; i++) {
      cluster.await("an accepted offer", () -> client.offer(command, 0, 64) > 0);
      offered++;
      cluster.await("a reply", () -> replies >= offered);
    }
  }
}
