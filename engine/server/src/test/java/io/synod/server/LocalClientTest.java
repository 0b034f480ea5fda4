package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that talk to a node on the same host through shared memory. */
@Timeout(180)
@Tag("slow")
class LocalClientTest {
  private static final int BASE_PORT = 29_700;

  @TempDir private Path directory;

  private final List<Long> replies = new ArrayList<>();
  private int answers;
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[16 * 1024]);

  @Test
  void shouldKeepTheSessionWhereverTheLeaderIs() throws Exception {
    try (TestCluster cluster = cluster(context -> {})) {
      final int first = cluster.awaitLeader();
      final SynodClient client = cluster.connect(context(cluster, first));
      // On a slow host another node may be elected first.
      cluster.await("the node to lead", () -> transfersLeadership(cluster, first));
      cluster.await("the shared-memory route", client::isLocal);
      send(cluster, client, 300);

      cluster.stop(first);
      send(cluster, client, 300);
      assertFalse(client.isLocal(), "the local node is no longer the leader");

      cluster.start(first, false, new EchoMachine());
      cluster.await("the node to lead again", () -> transfersLeadership(cluster, first));
      cluster.await("the shared-memory route", client::isLocal);
      send(cluster, client, 300);

      assertEquals(900, replies.size());
      for (int i = 0; i < 900; i++) {
        assertEquals(i + 1, replies.get(i));
      }
      cluster.awaitHashes(1, 2, 3);
    }
  }

  @Test
  void shouldReadFromTheLocalNode() {
    try (TestCluster cluster = cluster(context -> {})) {
      final int follower = cluster.awaitLeader() % 3 + 1;
      final SynodClient client =
          cluster.connect(
              context(cluster, follower)
                  .ingressEndpoints(cluster.endpoint(follower))
                  .readOnly(true)
                  .queryListener((number, instance, buffer, offset, length) -> answers++));
      cluster.await("a connection", client::isConnected);
      assertTrue(client.isLocal());
      cluster.await(
          "an accepted offer",
          () -> client.offerQuery(command, 0, 8, ReadConsistency.LINEARIZABLE) > 0);
      cluster.await("the answer", () -> answers == 1);
    }
  }

  @Test
  void shouldFindAnotherLeaderWhenTheDriverThatSeemsToRunIsDead() {
    final Path dead = directory.resolve("dead");
    // This driver is never invoked, like that of a node that has just been killed.
    final MediaDriver.Context driver =
        new MediaDriver.Context()
            .aeronDirectoryName(dead.toString())
            .threadingMode(ThreadingMode.INVOKER)
            .dirDeleteOnShutdown(true);
    try (TestCluster cluster = cluster(context -> {})) {
      final int follower = cluster.awaitLeader() % 3 + 1;
      try (MediaDriver silent = MediaDriver.launch(driver)) {
        final SynodClient client =
            cluster.connect(
                cluster
                    .clientContext(1, 2, 3)
                    .localNode(cluster.endpoint(follower), Path.of(silent.aeronDirectoryName()))
                    .replyListener(
                        (sequence, instance, buffer, from, size) -> replies.add(sequence)));
        cluster.stop(follower);
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(8);
        while (System.nanoTime() - endNs < 0) {
          cluster.doWork();
        }
        send(cluster, client, 10);
      }
    }
  }

  @Test
  void shouldSayWhichDirectoryHasNoMediaDriver() {
    try (TestCluster cluster = cluster(context -> {})) {
      final int leader = cluster.awaitLeader();
      final Path wrong = directory.resolve("elsewhere");
      final SynodClient client =
          cluster.connect(cluster.clientContext(leader).localNode(cluster.endpoint(leader), wrong));
      cluster.await(
          "the reason",
          () ->
              client.connectionProblem().contains("no media driver is running in " + wrong)
                  && client.connectionProblem().contains(cluster.endpoint(leader)));
      assertFalse(client.isConnected());
    }
  }

  private TestCluster cluster(final Consumer<NodeContext> settings) {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> settings.accept(context.aeronDirectory(aeron(context.nodeId()))),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    return cluster;
  }

  private Path aeron(final int node) {
    return directory.resolve("aeron-" + node);
  }

  private ClientContext context(final TestCluster cluster, final int local) {
    return cluster
        .clientContext(1, 2, 3)
        .localNode(cluster.endpoint(local), aeron(local))
        .replyListener((sequence, instance, buffer, offset, length) -> replies.add(sequence));
  }

  /** Sends commands of many lengths, including fragmented ones. */
  private void send(final TestCluster cluster, final SynodClient client, final int count) {
    final int end = replies.size() + count;
    for (int i = 0; i < count; i++) {
      final int length = i * 53 % command.capacity();
      cluster.await("an accepted offer", () -> client.offer(command, 0, length) > 0);
    }
    cluster.await("all replies", () -> replies.size() == end);
  }

  private static boolean transfersLeadership(final TestCluster cluster, final int transferee) {
    final int leader = cluster.leader();
    if (leader == transferee) {
      return true;
    }
    if (leader == 0) {
      return false;
    }
    final CompletableFuture<Integer> answer = cluster.node(leader).transferLeadership(transferee);
    cluster.await("an answer", answer::isDone);
    return !answer.isCompletedExceptionally();
  }
}
