package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.synod.client.SynodClient;
import io.synod.server.common.StateHash;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests snapshots, log compaction, and nodes that lag behind the compacted log, with real nodes on
 * loopback.
 */
@Timeout(180)
@Tag("slow")
@Tag("essential")
class SnapshotTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int SEGMENT_LENGTH = 64 * 1024;
  private static final int INTERVAL = 150_000;
  private static final String[] SERVERS = {"server", "server", "server"};

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1024]);
  private int replies;
  private long offered;

  @Test
  void shouldBoundTheDiskOfEveryNodeAndRecoverAll() throws IOException {
    try (TestCluster cluster = cluster(SERVERS)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 2_000);
      runUntil(cluster, client, "snapshots everywhere", () -> allTruncated(cluster, 0, 1, 2, 3));
      final long before = cluster.metric(1, Metric.JOURNAL_COMPACTED_INSTANCE);
      run(cluster, client, 3_000);
      runUntil(cluster, client, "more of them", () -> allTruncated(cluster, before, 1, 2, 3));

      for (int id = 1; id <= 3; id++) {
        final int node = id;
        // 5,000 commands of 1,000 bytes exceed 5 MB. The oldest snapshot is deleted after a newer
        // one is stored.
        runUntil(cluster, client, "a bounded disk", () -> isDiskBounded(cluster, node));
      }
      // A node that has only just become the leader took its own snapshots until then.
      runUntil(
          cluster,
          client,
          "the leader to fetch a snapshot",
          () -> cluster.metric(cluster.awaitLeader(), Metric.SNAPSHOTS_FETCHED) > 0);
      assertSameSnapshots(cluster);

      assertSameState(cluster, 1, 2, 3);
      final long hash = cluster.machine(1).stateHash();
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, false, new EchoMachine());
      }
      cluster.await("all to be applied", () -> applied(cluster, replies, 1, 2, 3));
      assertTrue(allTruncated(cluster, before, 1, 2, 3), "the compaction point survives a restart");
      assertEquals(hash, cluster.machine(1).stateHash());
      run(cluster, client, 500);
      assertSameState(cluster, 1, 2, 3);
    }
  }

  @Test
  void shouldGetTheSnapshotAndThenTheLogWhenANodeWasAwayForLong() throws IOException {
    try (TestCluster cluster = cluster(SERVERS)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 300);
      final int away = cluster.awaitLeader() % 3 + 1;
      cluster.stop(away);
      run(cluster, client, 3_000);
      final int[] others = others(away);
      runUntil(cluster, client, "a truncated log", () -> allTruncated(cluster, 400, others));

      cluster.start(away, false, new EchoMachine());

      cluster.await("all to be applied", () -> applied(cluster, offered, away));
      cluster.await("its count", () -> cluster.metric(away, Metric.SNAPSHOTS_FETCHED) >= 1);
      run(cluster, client, 100);
      assertSameState(cluster, 1, 2, 3);
      // The node votes again: with another node down, its vote is needed.
      cluster.stop(others[0]);
      run(cluster, client, 100);
    }
  }

  @Test
  void shouldSupportABlankObserverAndAWitnessWithACompactedLog() throws IOException {
    try (TestCluster cluster = prepare("server", "server", "witness", "observer")) {
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, true, new EchoMachine());
      }
      final SynodClient client = connect(cluster);
      run(cluster, client, 3_000);
      // A witness fetches snapshots only while its log grows, and compacts through the older of
      // two.
      runUntil(cluster, client, "a truncated log", () -> allTruncated(cluster, 100, 1, 2, 3));

      cluster.start(4, true, new EchoMachine());

      cluster.await("all to be applied", () -> applied(cluster, offered, 4));
      assertSameState(cluster, 1, 2, 4);
      cluster.stop(3);
      cluster.start(3, false, new EchoMachine());
      run(cluster, client, 100);
    }
  }

  @Test
  void shouldFetchASnapshotIfAllItsOwnAreCorrupt() throws IOException {
    try (TestCluster cluster = cluster(SERVERS)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 2_500);
      runUntil(cluster, client, "a truncated log", () -> allTruncated(cluster, 100, 1, 2, 3));
      final int hit = cluster.awaitLeader() % 3 + 1;
      cluster.stop(hit);
      for (final Path file : snapshots(hit)) {
        final byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2]++;
        Files.write(file, bytes);
      }

      cluster.start(hit, false, new EchoMachine());

      assertEquals(0, cluster.machine(hit).commands(), "a corrupt snapshot was loaded");
      cluster.await("all to be applied", () -> applied(cluster, offered, hit));
      run(cluster, client, 100);
      assertSameState(cluster, 1, 2, 3);
    }
  }

  @Test
  void shouldTakeASnapshotWhenAFollowerIsAskedAndNoneWhenItLeads() throws IOException {
    try (TestCluster cluster = cluster(SERVERS)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 10);
      final int leader = cluster.awaitLeader();
      final int follower = leader % 3 + 1;
      cluster.await("the commands", () -> applied(cluster, 10, follower));

      final CompletableFuture<Long> taken = cluster.node(follower).takeSnapshot();
      final CompletableFuture<Long> refused = cluster.node(leader).takeSnapshot();
      cluster.await("answers", () -> taken.isDone() && refused.isDone());

      assertTrue(taken.join() > 0);
      assertEquals(1, snapshots(follower).size());
      assertTrue(
          assertThrows(CompletionException.class, refused::join)
              .getMessage()
              .contains("ask a follower"));
    }
  }

  @Test
  void shouldTakeThemItselfWhenTheNodeIsAlone() throws IOException {
    try (TestCluster cluster = cluster("server")) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 1_000);
      runUntil(cluster, client, "a truncated log", () -> allTruncated(cluster, 0, 1));
      cluster.stop(1);

      cluster.start(1, false, new EchoMachine());

      cluster.await("all to be applied", () -> applied(cluster, offered, 1));
      run(cluster, client, 100);
      assertEquals(offered, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldStopBeforeApplyingIfALoadedSnapshotHasAnotherHash() throws IOException {
    try (TestCluster cluster = cluster("server")) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 1_000);
      cluster.await("a snapshot", () -> cluster.metric(1, Metric.SNAPSHOTS_RETAINED) > 0);
      cluster.stop(1);

      cluster.start(1, false, new EchoMachine().forgetting());
      final SnapshotException thrown =
          assertThrows(SnapshotException.class, () -> cluster.await("its end", () -> false));
      assertTrue(thrown.getMessage().contains("differs from the state"), thrown::getMessage);
      cluster.stop(1);
      cluster.start(1, false, new EchoMachine());
      cluster.await("all to be applied", () -> applied(cluster, offered, 1));
    }
  }

  @Test
  void shouldLetTheLogGrowRatherThanPauseTheLeader() {
    try (TestCluster cluster = cluster("server", "server", "witness")) {
      final SynodClient client = connect(cluster);
      final int leader = cluster.awaitLeader();
      cluster.stop(3 - leader);
      run(cluster, client, 2_000);
      cluster.awaitHashes(leader);
      assertEquals(0, cluster.metric(leader, Metric.SNAPSHOTS_TAKEN));
    }
  }

  private TestCluster cluster(final String... roles) {
    final TestCluster cluster = prepare(roles);
    cluster.startAll(roles.length);
    return cluster;
  }

  private TestCluster prepare(final String... roles) {
    return new TestCluster(
        directory,
        BASE_PORT,
        context ->
            context
                .set("segment.length", SEGMENT_LENGTH)
                .set("history.max.bytes", "1MiB")
                .maxCommandLength(2_048)
                .snapshotIntervalBytes(INTERVAL),
        roles);
  }

  private SynodClient connect(final TestCluster cluster) {
    return cluster.connect(
        cluster
            .clientContext(1, 2, 3)
            .replyListener((sequence, instance, buffer, offset, length) -> replies++));
  }

  private void run(final TestCluster cluster, final SynodClient client, final int count) {
    final int expected = replies + count;
    for (int i = 0; i < count; i++) {
      command.putLong(0, ++offered);
      cluster.await("an accepted offer", () -> client.offer(command, 0, 1_000) > 0);
    }
    cluster.await(count + " replies", () -> replies >= expected);
  }

  /** Each round of commands is longer than the snapshot interval. */
  private void runUntil(
      final TestCluster cluster,
      final SynodClient client,
      final String what,
      final BooleanSupplier condition) {
    cluster.awaitUnderLoad(what, () -> run(cluster, client, 200), condition);
  }

  private static boolean allTruncated(
      final TestCluster cluster, final long beyond, final int... ids) {
    for (final int id : ids) {
      if (cluster.metric(id, Metric.JOURNAL_COMPACTED_INSTANCE) <= beyond) {
        return false;
      }
    }
    return true;
  }

  private static boolean applied(final TestCluster cluster, final long commands, final int... ids) {
    for (final int id : ids) {
      if (cluster.machine(id).commands() < commands) {
        return false;
      }
    }
    return true;
  }

  private static int[] others(final int id) {
    return new int[] {id % 3 + 1, (id + 1) % 3 + 1};
  }

  private boolean isDiskBounded(final TestCluster cluster, final int id) {
    try {
      return segments(id).size() * (long) SEGMENT_LENGTH < 3_000_000
          && snapshots(id).size() == 2
          && cluster.metric(id, Metric.SNAPSHOTS_RETAINED) == 2;
    } catch (final IOException | UncheckedIOException ignored) {
      // A file was deleted while the directory was being listed.
      return false;
    }
  }

  private List<Path> snapshots(final int id) throws IOException {
    return SnapshotDirectory.list(directory.resolve("node-" + id).resolve("snapshots"));
  }

  private List<Path> segments(final int id) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("node-" + id).resolve("segments"))) {
      return files.filter(file -> file.toString().endsWith(".cq4")).toList();
    }
  }

  /** Checks that both followers write identical snapshot files for the same instance. */
  private void assertSameSnapshots(final TestCluster cluster) throws IOException {
    for (int attempt = 0; attempt < 10; attempt++) {
      cluster.awaitHashes(1, 2, 3);
      final int[] followers = others(cluster.awaitLeader());
      final Path first = takeSnapshot(cluster, followers[0]);
      final Path second = takeSnapshot(cluster, followers[1]);
      // The names differ if the leader has appended an entry of its own between the two snapshots.
      if (first.getFileName().equals(second.getFileName())) {
        assertEquals(-1, Files.mismatch(first, second));
        return;
      }
    }
    fail("the followers have not saved the same instance");
  }

  private Path takeSnapshot(final TestCluster cluster, final int id) throws IOException {
    final CompletableFuture<Long> taken = cluster.node(id).takeSnapshot();
    cluster.await("a snapshot", taken::isDone);
    return snapshots(id).get(0);
  }

  private static void assertSameState(final TestCluster cluster, final int... ids) {
    final List<StateHash> hashes = cluster.awaitHashes(ids);
    for (final StateHash hash : hashes) {
      assertEquals(hashes.get(0), hash);
    }
  }
}
