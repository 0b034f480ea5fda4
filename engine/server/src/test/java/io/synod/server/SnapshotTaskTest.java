package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.api.SnapshotOutput;
import io.synod.client.SynodClient;
import io.synod.server.common.StateHash;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node keeps voting while another thread saves or loads its state machine. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class SnapshotTaskTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[64]);
  private int replies;

  @Test
  void shouldChooseByAFollowerAloneWhileItSavesItsState() throws IOException {
    try (TestCluster cluster = cluster("server", "server", "server")) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 10);
      final int saving = cluster.leader() % 3 + 1;
      final int other = 6 - cluster.leader() - saving;
      cluster.await("the commands", () -> cluster.machine(saving).commands() == 10);
      cluster.machine(saving).whenSaving(output -> block());

      final CompletableFuture<Long> taken = cluster.node(saving).takeSnapshot();
      cluster.await("the save to begin", () -> entered.getCount() == 0);
      cluster.stop(other);
      run(cluster, client, 500);

      assertEquals(10, cluster.machine(saving).commands(), "nothing is applied meanwhile");
      released.countDown();
      cluster.await("the snapshot", taken::isDone);
      cluster.await("the rest", () -> cluster.machine(saving).commands() == 510);
      assertSameState(cluster, cluster.leader(), saving);

      // The snapshot must hold the state before the save, without any of the later commands.
      cluster.stop(saving);
      cluster.start(saving, false, new EchoMachine());
      run(cluster, client, 10);
      assertSameState(cluster, 6 - other - saving, saving);
      assertEquals(
          1, SnapshotDirectory.list(directory.resolve("node-" + saving + "/snapshots")).size());
    }
  }

  @Test
  void shouldAnswerAReaderOnAnotherNodeWhileItsNodeSaves() {
    try (TestCluster cluster = cluster("server", "server", "server")) {
      run(cluster, connect(cluster), 10);
      final int saving = cluster.leader() % 3 + 1;
      final SynodClient reader =
          cluster.connect(
              cluster
                  .clientContext(saving)
                  .readOnly(true)
                  .queryTimeoutMs(60_000)
                  .queryListener((number, instance, buffer, offset, length) -> replies++));
      cluster.await("the reader", reader::isConnected);
      cluster.machine(saving).whenSaving(output -> block());
      final CompletableFuture<Long> taken = cluster.node(saving).takeSnapshot();
      cluster.await("the save to begin", () -> entered.getCount() == 0);

      cluster.await(
          "an accepted query",
          () -> reader.offerQuery(command, 0, 0, ReadConsistency.LINEARIZABLE) > 0);
      cluster.await("its result", () -> replies == 11);

      released.countDown();
      cluster.await("the snapshot", taken::isDone);
    }
  }

  @Test
  void shouldStopSavingAndLeadWhenTheLeaderIsGone() {
    try (TestCluster cluster = cluster("server", "server", "witness")) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 10);
      final int leader = cluster.leader();
      final int saving = 3 - leader;
      cluster.await("the commands", () -> cluster.machine(saving).commands() == 10);
      cluster.machine(saving).whenSaving(SnapshotTaskTest::writeForEver);
      final CompletableFuture<Long> taken = cluster.node(saving).takeSnapshot();

      cluster.stop(leader);
      cluster.await("the save to be given up", taken::isCompletedExceptionally);
      cluster.await("a leader", () -> cluster.leader() == saving);

      run(cluster, client, 100);
      assertEquals(110, cluster.machine(saving).commands());
    }
  }

  @Test
  void shouldFinishARequestedSaveIfNoElectionCanSucceed() {
    try (TestCluster cluster = cluster("server", "server", "server")) {
      run(cluster, connect(cluster), 10);
      cluster.await("the commands", () -> cluster.machine(1).commands() == 10);
      cluster.stop(2);
      cluster.stop(3);
      cluster.await("no leader", () -> cluster.metric(1, Metric.LEADER_ID) < 0);
      cluster.machine(1).whenSaving(output -> LockSupport.parkNanos(200_000_000));

      // The node abandons a save until it notices that it has no quorum.
      final AtomicReference<CompletableFuture<Long>> taken =
          new AtomicReference<>(cluster.node(1).takeSnapshot());
      cluster.await(
          "a snapshot",
          () -> {
            if (taken.get().isCompletedExceptionally()) {
              taken.set(cluster.node(1).takeSnapshot());
            }
            return cluster.metric(1, Metric.SNAPSHOTS_TAKEN) > 0;
          });
    }
  }

  @Test
  void shouldVoteWhileItLoadsASnapshotWhenItStarts() {
    try (TestCluster cluster = cluster("server", "server", "server")) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 10);
      final int loading = cluster.leader() % 3 + 1;
      final int other = 6 - cluster.leader() - loading;
      final CompletableFuture<Long> taken = cluster.node(loading).takeSnapshot();
      cluster.await("a snapshot", taken::isDone);
      cluster.stop(loading);
      cluster.start(loading, false, new EchoMachine().whenLoading(this::block));
      cluster.stop(other);

      run(cluster, client, 500);

      assertEquals(0, cluster.machine(loading).commands());
      released.countDown();
      cluster.await("the rest", () -> cluster.machine(loading).commands() == 510);
      assertSameState(cluster, cluster.leader(), loading);
    }
  }

  private TestCluster cluster(final String... roles) {
    final TestCluster cluster = new TestCluster(directory, BASE_PORT, roles);
    cluster.startAll(roles.length);
    cluster.awaitLeader();
    return cluster;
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
      cluster.await("an accepted offer", () -> client.offer(command, 0, 64) > 0);
    }
    cluster.await(count + " replies", () -> replies >= expected);
  }

  private void block() {
    entered.countDown();
    try {
      assertTrue(released.await(60, TimeUnit.SECONDS));
    } catch (final InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void writeForEver(final SnapshotOutput output) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8]);
    while (true) {
      output.write(bytes, 0, 8);
    }
  }

  private static void assertSameState(final TestCluster cluster, final int... ids) {
    final List<StateHash> hashes = cluster.awaitHashes(ids);
    assertEquals(hashes.get(0), hashes.get(1));
  }
}
