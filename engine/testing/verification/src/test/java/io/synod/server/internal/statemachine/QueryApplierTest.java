package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.QueryContext;
import io.synod.codec.client.QueryConsistency;
import io.synod.net.protocol.BufferBudget;
import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.test.StatelessMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when and how queries are answered, on the leader of three simulated nodes. */
class QueryApplierTest {
  private static final long MS = 1_000_000;
  private static final long LEASE_NS = 200 * MS;
  private static final int MAX_LENGTH = 1000;
  private static final int MANY = 10;
  private static final UnsafeBuffer QUERY = new UnsafeBuffer(new byte[MAX_LENGTH + 1]);

  private final SimulatedCluster cluster =
      new SimulatedCluster(Configuration.servers(1, 2, 3), QueryApplierTest::settings, false, 1);
  private final List<Long> answers = new ArrayList<>();
  private final List<Long> rejections = new ArrayList<>();
  private final List<String> principals = new ArrayList<>();
  private final QueryApplier.Client client =
      new QueryApplier.Client(7, "", BufferBudget.unlimited());
  private long slowSessionId;
  private Replica leader;
  private QueryApplier queries;
  private long pausedNs;
  private long pausePerQueryNs;
  private boolean isSnapshotInProgress;

  @BeforeEach
  void start() {
    cluster.startAll();
    assertTrue(
        cluster.runUntil(
            () ->
                cluster.leader() != null
                    && cluster.leader().replica().status().isReadByLease(cluster.nowNs()),
            5_000 * MS));
    leader = cluster.leader().replica();
    final CommandApplier applier = new CommandApplier(new Machine(), ReplySink.NONE);
    applier.code().time().clock(() -> pausedNs);
    queries =
        new QueryApplier(
            new Answers(),
            applier,
            leader,
            () -> cluster.nowNs() + pausedNs,
            () -> isSnapshotInProgress,
            MAX_LENGTH);
    queries.start();
  }

  @Test
  void shouldAnswerAtOnceAlthoughTheLeaseExpiresDuringTheQuery() {
    pausePerQueryNs = LEASE_NS;
    assertTrue(tryOffer(1, QueryConsistency.LEASE));
    queries.doWork();
    assertEquals(List.of(1L), answers);
    assertEquals(1, queries.answeredByLease());
  }

  @Test
  void shouldConfirmTheReadIfTheLeaseHasExpiredSinceTheDutyCycleBegan() {
    pausedNs = LEASE_NS;
    assertTrue(tryOffer(1, QueryConsistency.LEASE));
    queries.doWork();
    assertEquals(List.of(), answers);

    awaitAnswers(1);
    assertEquals(0, queries.answeredByLease());
  }

  @Test
  void shouldWaitWhenASnapshotIsInProgress() {
    isSnapshotInProgress = true;
    assertTrue(tryOffer(1, QueryConsistency.STALE));
    assertEquals(0, queries.doWork());
    isSnapshotInProgress = false;
    assertEquals(1, queries.doWork());
    assertEquals(List.of(1L), answers);
  }

  /** A stale query needs no leader, and there may be none for a long time. */
  @Test
  void shouldAnswerAStaleReadWhenAnEarlierOneIsNotConfirmed() {
    isSnapshotInProgress = true;
    assertTrue(tryOffer(1, QueryConsistency.LINEARIZABLE));
    assertTrue(tryOffer(2, QueryConsistency.STALE));
    isSnapshotInProgress = false;

    assertEquals(1, queries.doWork());

    assertEquals(List.of(2L), answers);
    awaitAnswers(2);
  }

  @Test
  void shouldBackPressureUntilTheQueueHasSpace() {
    long accepted = 0;
    while (tryOffer(accepted + 1, QueryConsistency.LINEARIZABLE)) {
      accepted++;
      assertTrue(accepted < 1_000, "the queue is unbounded");
    }
    assertTrue(accepted > 1);
    awaitAnswers(accepted);
    assertTrue(tryOffer(accepted + 1, QueryConsistency.LINEARIZABLE));
  }

  /** A leader that spends an election timeout on queries would be considered dead. */
  @Test
  void shouldContinueInTheNextTimeSliceWhenQueriesAreSlow() {
    isSnapshotInProgress = true;
    for (int i = 1; i <= MANY; i++) {
      assertTrue(tryOffer(i, QueryConsistency.STALE));
    }
    isSnapshotInProgress = false;
    pausePerQueryNs = MS / 2;

    assertEquals(1, queries.doWork());

    pausePerQueryNs = 0;
    assertEquals(MANY - 1, queries.doWork());
  }

  @Test
  void shouldRejectWhenTheQueryIsTooLong() {
    assertTrue(
        queries.offer(client, 1, QueryConsistency.LINEARIZABLE, 0, QUERY, 0, MAX_LENGTH + 1));
    assertEquals(List.of(1L), rejections);
    assertFalse(answers.contains(1L));
  }

  @Test
  void shouldKeepEachPrincipalWhenQueriesWaitAndOvertakeEachOther() {
    isSnapshotInProgress = true;
    slowSessionId = 1;
    offer(1, "slow", QueryConsistency.LINEARIZABLE);
    offer(2, "ann", QueryConsistency.LINEARIZABLE);
    offer(1, "slow and stale", QueryConsistency.STALE);
    offer(3, "bob", QueryConsistency.STALE);
    isSnapshotInProgress = false;

    awaitAnswers(2);
    assertEquals(List.of("bob", "ann"), principals);

    slowSessionId = 0;
    awaitAnswers(4);
    assertEquals(List.of("bob", "ann", "slow", "slow and stale"), principals);
  }

  @Test
  void shouldBeIdleWhileOnlyTheQueriesOfASlowClientWait() {
    isSnapshotInProgress = true;
    slowSessionId = 1;
    offer(1, "slow", QueryConsistency.STALE);
    isSnapshotInProgress = false;
    assertEquals(0, queries.doWork());

    slowSessionId = 0;
    assertEquals(1, queries.doWork());
  }

  private void offer(final long sessionId, final String principal, final QueryConsistency kind) {
    assertTrue(
        queries.offer(
            new QueryApplier.Client(sessionId, principal, BufferBudget.unlimited()),
            1,
            kind,
            0,
            QUERY,
            0,
            1));
  }

  private boolean tryOffer(final long number, final QueryConsistency kind) {
    return queries.offer(client, number, kind, 0, QUERY, 0, MAX_LENGTH);
  }

  private void awaitAnswers(final long count) {
    assertTrue(
        cluster.runUntil(
            () -> {
              queries.doWork();
              return answers.size() == count;
            },
            1_000 * MS));
  }

  private static ReplicaSettings settings(final int id) {
    return new ReplicaSettings(
            id, Configuration.servers(1, 2, 3), 16, 1 << 20, 25 * MS, 250 * MS, 5 * MS, 16)
        .withLease(new LeaseSettings(LEASE_NS, 0));
  }

  private final class Answers implements QueryApplier.Sink {
    @Override
    public boolean hasCapacity(final long sessionId) {
      return sessionId != slowSessionId;
    }

    @Override
    public void onAnswer(
        final long sessionId,
        final long number,
        final boolean isAnswered,
        final long instance,
        final DirectBuffer answer,
        final int length) {
      (isAnswered ? answers : rejections).add(number);
    }
  }

  private final class Machine extends StatelessMachine {

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      principals.add(context.principal());
      pausedNs += pausePerQueryNs;
      context.reply(buffer, offset, length);
    }
  }
}
