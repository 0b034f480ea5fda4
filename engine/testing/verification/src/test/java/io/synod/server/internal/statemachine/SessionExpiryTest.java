package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.echo.EchoMachine;
import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the thresholds at which a leader proposes a keep-alive or an expiry for a session. */
class SessionExpiryTest implements ReplySink {
  private static final long MS = 1_000_000;
  private static final long TIMEOUT_NS = 1_000;
  private static final long OPENED_NS = 10_000;
  private static final long NOW_NS = 50_000;
  private static final int LENGTH = 1024;

  /** The first time is in cluster time. An empty silence means that the client was never heard. */
  @ParameterizedTest(name = "{4}")
  @CsvSource({
    " 249, 5000,    0, 0, a recently active session needs no keep-alive",
    " 250, 5000,    0, 1, a keep-alive is due after a quarter of the timeout",
    " 250, 5000,  499, 1, a client that was heard within half the timeout is kept alive",
    " 250, 5000,  500, 0, a client that was heard earlier is not kept alive",
    "1000,  200,     , 0, a client that was never heard is not kept alive",
    "1000, 5000,  999, 0, a session does not expire before the client's silence is long enough",
    "1000, 5000, 1000, 1, a session expires after the timeout",
    " 999, 5000, 1000, 0, a session does not expire before its timeout in cluster time",
    "5000,  999,     , 0, a new leader waits for a whole timeout",
    "5000, 1000,     , 1, a new leader expires a session whose client never reconnects"
  })
  void shouldProposeAnEntryOnlyWhenItIsDue(
      final long inactiveNs,
      final long leadingNs,
      final Long silentNs,
      final int expectedEntries,
      final String rule) {
    final CommandApplier applier = new CommandApplier(new EchoMachine(), this);
    open(applier, 1);
    final CommandProposer proposer = proposer(cluster(), LENGTH);
    final SessionExpiry expiry =
        new SessionExpiry(
            applier,
            proposer,
            () -> OPENED_NS + inactiveNs,
            (session, defaultNs) -> silentNs == null ? defaultNs : NOW_NS - silentNs,
            TIMEOUT_NS);
    expiry.onLeading(NOW_NS - leadingNs);

    assertEquals(expectedEntries, expiry.doWork(NOW_NS), rule);
    assertEquals(expectedEntries == 0, proposer.isEmpty(), rule);
  }

  @Test
  void shouldReachEverySessionIfTheWindowHoldsOnlySome() {
    final int sessions = 100;
    final CommandApplier applier = new CommandApplier(new EchoMachine(), this);
    for (int id = 1; id <= sessions; id++) {
      open(applier, id);
    }
    final SimulatedCluster cluster = cluster();
    final SessionExpiry expiry =
        new SessionExpiry(
            applier,
            proposer(cluster, 64),
            () -> OPENED_NS + TIMEOUT_NS,
            (session, defaultNs) -> NOW_NS,
            TIMEOUT_NS);
    expiry.onLeading(0);

    int entries = expiry.doWork(NOW_NS);
    assertTrue(entries < sessions);
    for (int i = 0; i < sessions; i++) {
      cluster.runFor(25 * MS);
      entries += expiry.doWork(NOW_NS);
    }

    assertEquals(sessions, entries);
  }

  private static void open(final CommandApplier applier, final int instance) {
    final BatchBuilder batch = new BatchBuilder(LENGTH, LENGTH);
    batch.appendOpen(instance, 2, TIMEOUT_NS, 8, instance, "");
    batch.finish(OPENED_NS);
    applier.apply(instance, batch.buffer(), 0, batch.length());
  }

  private static CommandProposer proposer(final SimulatedCluster cluster, final int batchLength) {
    return new CommandProposer(
        cluster.leader().replica(), () -> OPENED_NS, batchLength, LENGTH, LENGTH);
  }

  private static SimulatedCluster cluster() {
    final Configuration one = Configuration.servers(1);
    final SimulatedCluster cluster =
        new SimulatedCluster(
            one,
            id ->
                new ReplicaSettings(id, one, 16, 1 << 20, 25 * MS, 250 * MS, 5 * MS, 16)
                    .withLease(new LeaseSettings(0, 0)),
            false,
            1);
    cluster.startAll();
    assertTrue(cluster.runUntil(() -> cluster.leader() != null, 5_000 * MS));
    return cluster;
  }

  @Override
  public void onReply(
      final long sessionId,
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  @Override
  public void onBatchApplied() {}
}
