package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.QueryListener;
import io.synod.client.QueryTimeoutException;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests queries of every consistency on every kind of node, with real nodes and clients. */
@Tag("slow")
class QueryTest implements QueryListener {
  private static final int PORT = TestPorts.reserve();
  private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[16]);

  /** With this length, a full client window exceeds the node's buffer for waiting queries. */
  private static final int QUERY_LENGTH = 200;

  private static final int MANY_TIMES = 100;
  private static final long SLOW_NS = 200_000;
  private static final int FEW = 4;

  @TempDir private Path directory;
  private final List<Long> answers = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private final List<Long> instances = new ArrayList<>();
  private TestCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldSeeEveryCommandThatWasAnsweredWhenAReadIsConfirmed() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    for (int i = 1; i <= 20; i++) {
      command(client);
      assertEquals(i, read(client, ReadConsistency.LINEARIZABLE));
    }
    assertEquals(0, byLease());
    assertEquals(instances.stream().sorted().distinct().toList(), instances);
  }

  @Test
  void shouldAnswerByLeaseWhenTheLeaderHoldsOne() {
    start(200);
    final SynodClient client = client(1, 2, 3);
    command(client);
    cluster.await(
        "a read by lease",
        () -> {
          assertEquals(1, read(client, ReadConsistency.LEASE));
          return byLease() > 0;
        });
  }

  @Test
  void shouldServeFollowersAndObserversWhenTheClientOnlyReads() {
    start(0);
    final SynodClient writer = client(1, 2, 3);
    final int leader = cluster.awaitLeader();
    final int follower = leader % 3 + 1;
    final SynodClient reader = cluster.connect(context(follower).readOnly(true));
    final SynodClient observer = cluster.connect(context(4).readOnly(true));
    for (int i = 1; i <= 10; i++) {
      command(writer);
      assertEquals(i, read(reader, ReadConsistency.LINEARIZABLE));
      assertEquals(i, read(observer, ReadConsistency.LINEARIZABLE));
      assertTrue(read(observer, ReadConsistency.STALE) >= i);
    }
    cluster.await("its count", () -> cluster.metric(4, Metric.QUERIES_ANSWERED) == 20);
    assertThrows(IllegalStateException.class, () -> reader.offer(COMMAND, 0, 1));
  }

  /** The readers' own timeouts outlast the test, so only the node can make one move. */
  @Test
  void shouldMoveOnlyTheReadersThatNeedALeaderAwayFromANodeWithoutOne() {
    start(0);
    final int leader = cluster.awaitLeader();
    final long hourMs = TimeUnit.HOURS.toMillis(1);
    final SynodClient confirmed =
        cluster.connect(context(4, leader).readOnly(true).leaderTimeoutMs(hourMs));
    final SynodClient stale =
        cluster.connect(context(4, leader).readOnly(true).leaderTimeoutMs(hourMs));
    final SynodClient alone = cluster.connect(context(4).readOnly(true).leaderTimeoutMs(hourMs));
    read(confirmed, ReadConsistency.LINEARIZABLE);
    read(stale, ReadConsistency.STALE);
    read(alone, ReadConsistency.LINEARIZABLE);

    // Without the voters, the observer has no leader but still reaches its clients.
    IntStream.rangeClosed(1, 3).forEach(cluster::pause);
    answers.clear();
    offer(confirmed, "", ReadConsistency.LINEARIZABLE);
    offer(alone, "", ReadConsistency.LINEARIZABLE);
    cluster.await("the rejections", () -> !confirmed.isConnected() && !alone.isConnected());
    cluster.pause(4);
    IntStream.rangeClosed(1, 3).forEach(cluster::resume);
    // The reader that was given only the observer has learnt the other members from it.
    cluster.await("answers from other nodes", () -> answers.size() == 2);

    cluster.resume(4);

    read(stale, ReadConsistency.STALE);
    assertEquals(1, stale.connectionCount());
  }

  @Test
  void shouldTellWhyWhenTheStateMachineRefusesAQuery() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    offer(client, "fail", ReadConsistency.LINEARIZABLE);
    offer(client, "fail", ReadConsistency.STALE);
    cluster.await("two refusals", () -> refusals.size() == 2);
    assertEquals(List.of("as asked", "as asked"), refusals);
    command(client);
    assertEquals(1, read(client, ReadConsistency.LINEARIZABLE));
  }

  /** A partly copied request would be sent and applied. */
  @Test
  void shouldTakeNothingWhenTheBufferDoesNotHoldIt() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    command(client);
    final int beyond = COMMAND.capacity() + 1;

    assertThrows(IndexOutOfBoundsException.class, () -> client.offer(COMMAND, 0, beyond));
    assertThrows(IndexOutOfBoundsException.class, () -> client.offer(COMMAND, -1, 1));
    assertThrows(NullPointerException.class, () -> client.offer(null, 0, 1));
    assertThrows(NullPointerException.class, () -> client.tryClaim(1, null));
    assertThrows(
        IndexOutOfBoundsException.class,
        () -> client.offerQuery(COMMAND, 0, beyond, ReadConsistency.STALE));
    assertThrows(NullPointerException.class, () -> client.offerQuery(COMMAND, 0, 0, null));

    command(client);
    assertEquals(2, read(client, ReadConsistency.LINEARIZABLE));
  }

  @Test
  void shouldAskAgainWhenTheLeaderIsGone() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    command(client);
    final int leader = cluster.awaitLeader();
    offer(client, "", ReadConsistency.LINEARIZABLE);
    offer(client, "fail", ReadConsistency.LINEARIZABLE);
    cluster.stop(leader);
    cluster.await("an answer of the next leader", () -> answers.size() + refusals.size() == 2);
    assertEquals(List.of(1L), answers);
    assertEquals(List.of("as asked"), refusals, "the same question as before");
  }

  @Test
  void shouldGiveUpAtTheDeadlineWhenNoQuorumConfirms() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    command(client);
    final int leader = cluster.awaitLeader();
    cluster.stop(leader % 3 + 1);
    cluster.stop((leader + 1) % 3 + 1);
    // The remaining node's duty cycle does not run during the query.
    assertThrows(
        QueryTimeoutException.class,
        () -> client.query(COMMAND, 0, 0, ReadConsistency.LINEARIZABLE, Duration.ofMillis(20)));
  }

  @Test
  void shouldTakeNoMoreThanItsBoundWhenReadsWait() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    command(client);
    long taken = 0;
    while (client.offerQuery(COMMAND, 0, 0, ReadConsistency.LINEARIZABLE) > 0) {
      taken++;
    }
    assertEquals(new ClientContext().maxInFlightCommands(), taken);
    final int all = (int) taken;
    cluster.await("all answers", () -> answers.size() == all);
  }

  /** Queries arrive in batches, and the node sometimes has capacity for only part of a batch. */
  @Test
  void shouldRunEachQueryOnceUnderBackPressure() {
    start(context -> context.maxCommandLength(QUERY_LENGTH).electionTimeoutMs(1_500));
    final SynodClient client = client(1, 2, 3);
    command(client);
    final int leader = cluster.awaitLeader();
    final int first = leader % 3 + 1;
    final int second = first % 3 + 1;
    cluster.pause(first);
    cluster.pause(second);
    final UnsafeBuffer query = new UnsafeBuffer(new byte[QUERY_LENGTH]);
    int taken = 0;
    while (client.offerQuery(query, 0, QUERY_LENGTH, ReadConsistency.LINEARIZABLE) > 0) {
      taken++;
    }
    final int all = taken;
    cluster.await(
        "a full node", () -> cluster.metric(leader, Metric.INGRESS_BACK_PRESSURE) > MANY_TIMES);
    cluster.resume(first);
    cluster.resume(second);
    cluster.await("all answers", () -> refusals.size() + answers.size() == all);
    cluster.await("its counter", () -> cluster.metric(leader, Metric.QUERIES_ANSWERED) >= all);
    assertEquals(all, cluster.metric(leader, Metric.QUERIES_ANSWERED));
  }

  /** A leader that spends an election timeout on queries would be considered dead. */
  @Test
  void shouldLimitSlowQueriesPerDutyCycle() {
    start(0);
    final SynodClient client = client(1, 2, 3);
    command(client);
    final int leader = cluster.awaitLeader();
    final int[] asked = new int[1];
    cluster
        .machine(leader)
        .whenAsked(
            () -> {
              asked[0]++;
              LockSupport.parkNanos(SLOW_NS);
            });
    while (client.offerQuery(COMMAND, 0, 0, ReadConsistency.STALE) > 0) {
      // Fill the client's window.
    }
    final int[] askedBefore = new int[1];
    cluster.await(
        "all answers",
        () -> {
          final int inCycle = asked[0] - askedBefore[0];
          assertTrue(inCycle <= FEW, () -> inCycle + " in one duty cycle");
          askedBefore[0] = asked[0];
          return answers.size() == new ClientContext().maxInFlightCommands();
        });
  }

  /**
   * The queries fit a few datagrams and could be answered in one duty cycle, but the answers exceed
   * the reply backlog.
   */
  @Test
  void shouldNotEvictAReadingClientWhoseAnswersAreLong() {
    start(context -> context.set("reply.buffer.length", 1 << 16));
    final SynodClient client = client(1, 2, 3);
    command(client);
    // The length of one answer does not predict that of the next.
    read(client, ReadConsistency.LINEARIZABLE);
    answers.clear();
    for (int id = 1; id <= 3; id++) {
      cluster.machine(id).replyLength(4000);
    }
    while (client.offerQuery(COMMAND, 0, 0, ReadConsistency.LINEARIZABLE) > 0) {
      // Fill the client's window.
    }
    cluster.await("all answers", () -> answers.size() == new ClientContext().maxInFlightCommands());
    assertEquals(1, client.connectionCount());
    assertEquals(0, cluster.metric(cluster.awaitLeader(), Metric.SLOW_CLIENTS_EVICTED));
  }

  @Override
  public void onResult(
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    answers.add(buffer.getLong(offset));
    instances.add(instance);
  }

  @Override
  public void onRejected(final long number, final String reason) {
    refusals.add(reason);
  }

  private void start(final long leaseMs) {
    start(context -> context.set("lease.ms", leaseMs));
  }

  private void start(final Consumer<NodeContext> settings) {
    cluster = new TestCluster(directory, PORT, settings, "server", "server", "server", "observer");
    cluster.startAll(4);
    cluster.awaitLeader();
  }

  private SynodClient client(final int... ids) {
    final SynodClient client = cluster.connect(context(ids));
    cluster.await("a connection", client::isConnected);
    return client;
  }

  private ClientContext context(final int... ids) {
    return cluster.clientContext(ids).queryListener(this);
  }

  private void command(final SynodClient client) {
    cluster.await("an accepted offer", () -> client.offer(COMMAND, 0, 16) > 0);
    cluster.await("a reply", () -> !client.hasInFlightCommands());
  }

  private void offer(final SynodClient client, final String query, final ReadConsistency kind) {
    final UnsafeBuffer bytes = new UnsafeBuffer(query.getBytes(StandardCharsets.US_ASCII));
    cluster.await("an accepted offer", () -> client.offerQuery(bytes, 0, query.length(), kind) > 0);
  }

  private long read(final SynodClient client, final ReadConsistency kind) {
    answers.clear();
    offer(client, "", kind);
    cluster.await("an answer", () -> !answers.isEmpty());
    return answers.get(0);
  }

  private long byLease() {
    long sum = 0;
    for (int id = 1; id <= 4; id++) {
      sum += cluster.metric(id, Metric.LEASE_QUERIES_ANSWERED);
    }
    return sum;
  }
}
