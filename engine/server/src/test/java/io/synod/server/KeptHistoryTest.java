package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.HistoryFiles;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests with real nodes what the history holds, and what its metrics say. */
@Timeout(180)
@Tag("slow")
@Tag("essential")
class KeptHistoryTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1_000]);
  private SynodClient client;
  private int replies;

  @Test
  void shouldCatchUpFromTheLogAndKeepItFromTheBeginning() {
    try (TestCluster cluster = start("1GiB", "server", "server", "server")) {
      final int away = missSnapshots(cluster, 4);
      assertEquals(0, cluster.metric(away, Metric.SNAPSHOTS_INSTALLED));

      final int other = away % 3 + 1;
      cluster.awaitUnderLoad(
          "compaction",
          () -> run(cluster),
          () -> cluster.metric(other, Metric.JOURNAL_COMPACTED_INSTANCE) > 0);
      restart(cluster, other);
      cluster.await("the beginning", () -> historyStart(cluster, other) == 0);
      assertTrue(HistoryFiles.list(data(other)).snapshots().size() > 0);
    }
  }

  @Test
  void shouldBeginWithAnInstalledSnapshot() {
    try (TestCluster cluster = start("1MiB", "server", "server", "server")) {
      final int away = missSnapshots(cluster, 12);
      cluster.await("the gap", () -> historyStart(cluster, away) > 0);
      restart(cluster, away);
      cluster.await("the gap after a restart", () -> historyStart(cluster, away) > 0);
      assertTrue(Files.exists(cluster.snapshotFile(away, historyStart(cluster, away))));
    }
  }

  @Test
  void shouldNoticeThatAnOperatorHasDeletedTheHistory() throws IOException {
    try (TestCluster cluster = start("1GiB", "server")) {
      for (int i = 0; i < 2; i++) {
        run(cluster);
        cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());
      }
      cluster.await(
          "history",
          () -> cluster.metric(1, Metric.HISTORY_SIZE_BYTES) > 0 && historyStart(cluster, 1) == 0);
      Files.delete(HistoryFiles.list(data(1)).segments().get(0).file());
      cluster.await("a later start", () -> historyStart(cluster, 1) > 0);
    }
  }

  /** After a crash, the start would otherwise treat the node's own snapshot as a peer's. */
  @Test
  void shouldRecordThatTheLogIsChosenThroughASnapshot() {
    try (TestCluster cluster = start("1GiB", "server")) {
      run(cluster);
      final long snapshot = cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());
      final MutableLong chosen = new MutableLong();
      try (JournalReader reader = new JournalReader(data(1))) {
        reader.read(
            new JournalVisitor() {
              @Override
              public boolean onRecord(final JournalRecord record) {
                chosen.set(record.chosenThrough());
                return true;
              }

              @Override
              public void onCorruption(final JournalCorruption corruption) {}
            });
      }
      assertTrue(chosen.get() >= snapshot);
    }
  }

  /** Lets a follower miss some snapshots of both peers and catch up, and returns its id. */
  private int missSnapshots(final TestCluster cluster, final int count) {
    final int leader = cluster.awaitLeader();
    final int away = leader % 3 + 1;
    cluster.stop(away);
    cluster.awaitUnderLoad(
        "snapshots",
        () -> run(cluster),
        () ->
            cluster.metric(leader, Metric.SNAPSHOTS_FETCHED)
                    + cluster.metric(leader, Metric.SNAPSHOTS_TAKEN)
                >= count);
    cluster.start(away, false, new EchoMachine());
    cluster.awaitHashes(1, 2, 3);
    return away;
  }

  private TestCluster start(final String budget, final String... roles) {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .set("segment.length", 64 * 1024)
                    .set("history.max.bytes", budget)
                    .maxCommandLength(2_048)
                    .snapshotIntervalBytes(roles.length > 1 ? 150_000 : 0),
            roles);
    cluster.startAll(roles.length);
    client =
        cluster.connect(
            cluster
                .clientContext(1, 2, 3)
                .replyListener((sequence, instance, buffer, offset, length) -> replies++));
    return cluster;
  }

  private void run(final TestCluster cluster) {
    final int expected = replies + 200;
    for (int i = 0; i < 200; i++) {
      cluster.await("an accepted offer", () -> client.offer(command, 0, command.capacity()) > 0);
    }
    cluster.await("the replies", () -> replies >= expected);
  }

  private Path data(final int id) {
    return directory.resolve("node-" + id);
  }

  private static void restart(final TestCluster cluster, final int id) {
    cluster.stop(id);
    cluster.start(id, false, new EchoMachine());
  }

  private static long historyStart(final TestCluster cluster, final int id) {
    return cluster.node(id).metric(Metric.HISTORY_START_INSTANCE.key(), -1);
  }
}
