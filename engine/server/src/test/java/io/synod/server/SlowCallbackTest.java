package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser;
import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.client.QueryResult;
import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests callbacks that outlast the election timeout, with real nodes on their own threads. */
@Timeout(180)
@Tag("slow")
@Tag("essential")
class SlowCallbackTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final long ELECTION_TIMEOUT_MS = 1_000;
  private static final long SLOW_MS = 3 * ELECTION_TIMEOUT_MS;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;

  private final UnsafeBuffer request = new UnsafeBuffer(new byte[8]);
  private final AtomicInteger slowCalls = new AtomicInteger();
  private volatile Runnable whenAuthorising = () -> {};
  private int answers;

  @Test
  void shouldKeepTheLeaderAndTheConnectionDuringSlowCallbacks() {
    try (TestCluster cluster = cluster(60_000)) {
      final SynodClient client = connect(cluster);
      final int leader = cluster.awaitLeader();
      final List<Long> before = disturbances(cluster, leader);

      cluster.machine(leader).whenAsked(this::beSlow);
      ask(cluster, () -> client.offerQuery(request, 0, 8, ReadConsistency.LINEARIZABLE));
      assertEquals(1, slowCalls.get());

      // No node finishes the command before all have begun it, so it delays the client only once.
      final Phaser together = new Phaser(3);
      for (int id = 1; id <= 3; id++) {
        cluster
            .machine(id)
            .whenApplying(
                () -> {
                  together.arriveAndAwaitAdvance();
                  beSlow();
                });
      }
      ask(cluster, () -> client.offer(request, 0, 8));

      // The leader needs the vote of a follower, and both are busy.
      cluster.awaitHashes(1, 2, 3);
      for (int id = 1; id <= 3; id++) {
        cluster.machine(id).whenApplying(id == leader ? () -> {} : this::beSlow);
      }
      ask(cluster, () -> client.offer(request, 0, 8));

      assertEquals(before, disturbances(cluster, leader));
      assertEquals(6, slowCalls.get());
    }
  }

  @Test
  void shouldElectAnotherLeaderIfACallbackHangs() {
    try (TestCluster cluster = cluster(ELECTION_TIMEOUT_MS)) {
      final SynodClient client = connect(cluster);
      final int leader = cluster.awaitLeader();
      final CompletableFuture<Void> release = new CompletableFuture<>();
      cluster.machine(leader).whenApplying(release::join);
      try {
        ask(cluster, () -> client.offer(request, 0, 8));
      } finally {
        release.complete(null);
      }

      final String log = cluster.runner(leader).events(0).toString();
      assertTrue(log.contains("counts as hung"), log);
      assertEquals(1, Set.copyOf(cluster.awaitHashes(1, 2, 3)).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAnswerOnTheOtherNodesWhileAQueryHangsAFollower(final boolean isInAuthoriser) {
    final CompletableFuture<Void> release = new CompletableFuture<>();
    final Runnable hang =
        () -> {
          if (slowCalls.incrementAndGet() == 1) {
            release.join();
          }
        };
    try (TestCluster cluster = cluster(60_000)) {
      final int leader = cluster.awaitLeader();
      final int hung = leader % 3 + 1;
      if (isInAuthoriser) {
        whenAuthorising = hang;
      } else {
        cluster.machine(hung).whenAsked(hang);
      }
      final SynodClient culprit = cluster.connect(cluster.clientContext(hung).readOnly(true));
      try (AsyncClient writer = AsyncClient.launch(cluster.clientContext(leader));
          AsyncClient reader =
              AsyncClient.launch(cluster.clientContext(hung % 3 + 1).readOnly(true))) {
        cluster.await(
            "an accepted offer",
            () -> culprit.offerQuery(request, 0, 8, ReadConsistency.STALE) > 0);
        cluster.await("the hang", () -> slowCalls.get() == 1);

        final long before = writer.query(request, 0, 8, ReadConsistency.STALE, PATIENCE).instance();
        writer.call(request, 0, 8, PATIENCE);
        for (final AsyncClient client : List.of(writer, reader)) {
          final QueryResult result =
              client.query(request, 0, 8, ReadConsistency.LINEARIZABLE, PATIENCE);
          assertTrue(result.instance() > before);
        }
      } finally {
        release.complete(null);
      }
    }
  }

  /** One batch holds more work than a stall may last. */
  @Test
  void shouldStayReadyWhileEachOfManySlowCommandsReturns() {
    try (TestCluster cluster = cluster(60_000)) {
      final SynodClient client = connect(cluster);
      final int leader = cluster.awaitLeader();
      final Set<String> reasons = ConcurrentHashMap.newKeySet();
      cluster
          .machine(leader)
          .whenApplying(
              () -> {
                reasons.add(cluster.runner(leader).notReadyReason());
                beSlow();
              });
      final int expected = answers + 3;
      for (int i = 0; i < 3; i++) {
        assertTrue(client.offer(request, 0, 8) > 0);
      }
      cluster.await("the answers", () -> answers == expected);

      assertEquals(
          List.of(), reasons.stream().filter(each -> each.contains("duty cycle")).toList());
    }
  }

  private String authorise(final Authoriser.Operation operation) {
    if (operation == Authoriser.Operation.QUERY) {
      whenAuthorising.run();
    }
    return null;
  }

  private TestCluster cluster(final long callbackTimeoutMs) {
    final TestCluster cluster =
        new TestCluster(
            InProcessCluster.Mode.OWN_THREADS,
            directory,
            BASE_PORT,
            context ->
                context
                    .authoriser(
                        (operation, principal, buffer, offset, length) -> authorise(operation))
                    .set("idle.strategy", "back-off")
                    .set("election.timeout.ms", ELECTION_TIMEOUT_MS)
                    .set("session.timeout.ms", 2 * ELECTION_TIMEOUT_MS)
                    .set("callback.timeout.ms", callbackTimeoutMs),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    return cluster;
  }

  private SynodClient connect(final TestCluster cluster) {
    final SynodClient client =
        cluster.connect(
            cluster
                .clientContext(1, 2, 3)
                .replyListener((sequence, instance, buffer, offset, length) -> answers++)
                .queryListener((number, instance, buffer, offset, length) -> answers++));
    ask(cluster, () -> client.offer(request, 0, 8));
    cluster.awaitHashes(1, 2, 3);
    return client;
  }

  private void ask(final TestCluster cluster, final LongSupplier offer) {
    final int expected = answers + 1;
    cluster.await("an accepted offer", () -> offer.getAsLong() > 0);
    cluster.await("the answer", () -> answers == expected);
  }

  private static List<Long> disturbances(final TestCluster cluster, final int leader) {
    cluster.awaitHashes(1, 2, 3);
    return Stream.of(
            Metric.BALLOT,
            Metric.IS_LEADER,
            Metric.CLIENT_CONNECT_REQUESTS,
            Metric.SESSIONS_EXPIRED)
        .map(metric -> cluster.metric(leader, metric))
        .toList();
  }

  private void beSlow() {
    slowCalls.incrementAndGet();
    try {
      Thread.sleep(SLOW_MS);
    } catch (final InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
