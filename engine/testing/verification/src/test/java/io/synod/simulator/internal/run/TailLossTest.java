package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.ReplicaCounter;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.client.SimulatedConnection;
import io.synod.simulator.internal.cluster.DatagramLoss;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.Fault;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Three simulated nodes, and a client with one request in flight. All times are simulated. */
class TailLossTest {
  /** Far below the intervals of heartbeats (50 ms) and keep-alives (100 ms). */
  private static final long MAX_REPAIRED_NS = 5 * MILLISECOND;

  private static final long SLOW_LINK_NS = 15 * MILLISECOND;
  private static final int WARM_UP_REQUESTS = 30;
  private static final int LOSSES = 10;

  private final SimulationRun run =
      new SimulationRun(Plans.small(MILLISECOND / 2, MILLISECOND / 10, Fault.TAIL_LOSS));
  private final SimulatedCluster cluster = run.cluster();
  private final SimulatedClient client = run.clients().all().get(0);

  @Test
  void shouldNotProbeWithoutLoss() {
    start();
    for (int i = 0; i < 20; i++) {
      repeat(this::command, 10);
      repeat(this::query, 10);
      cluster.runFor(i * MILLISECOND);
    }

    assertEquals(0, clientProbes());
    assertEquals(0, leaderProbes());
  }

  @Test
  void shouldRepairALostCommandOrReply() {
    start();
    assertRepaired(this::command, ofClient(true));
    assertRepaired(this::command, ofClient(false));
  }

  @Test
  void shouldRepairALostQueryOrResult() {
    start();
    assertRepaired(this::query, ofClient(true));
    assertRepaired(this::query, ofClient(false));
  }

  /** The streams of both followers lose a datagram, because either follower makes a quorum. */
  @Test
  void shouldRepairALossBetweenNodes() {
    start();
    final int leader = cluster.leader().id();
    assertRepaired(
        this::command,
        stream ->
            stream instanceof DatagramLoss.PeerLink link && link.stream() == PeerStream.BROADCAST);
    assertRepaired(
        this::command,
        stream -> stream instanceof DatagramLoss.PeerLink link && link.to() == leader);
  }

  @Test
  void shouldBackOffAndAdaptOnASlowLink() {
    start();
    repeat(this::command, WARM_UP_REQUESTS);
    repeat(this::query, WARM_UP_REQUESTS);
    cluster.network().delayNs(SLOW_LINK_NS, SLOW_LINK_NS);

    repeat(this::query, 3);
    final long ofQueries = clientProbes();
    repeat(this::commandAlone, 3);
    final List<Long> probes = List.of(ofQueries, clientProbes() - ofQueries, leaderProbes());
    repeat(this::commandAlone, 20);

    assertTrue(probes.stream().allMatch(count -> count > 0 && count <= 6), probes::toString);
    assertEquals(probes, List.of(ofQueries, clientProbes() - ofQueries, leaderProbes()));
  }

  private void start() {
    cluster.network().ordered(true);
    run.clients().extend(0);
    client.keepSession(true);
    cluster.startAll();
    command();
  }

  /** Loses the next datagram of each selected stream, and requires a quick answer all the same. */
  private void assertRepaired(final Runnable request, final Predicate<Object> streams) {
    for (int i = 0; i < LOSSES; i++) {
      repeat(request, WARM_UP_REQUESTS);
      cluster.runFor(MILLISECOND);
      final Set<Object> hit = new HashSet<>();
      cluster
          .datagramLoss()
          .lose(stream -> streams.test(stream) && hit.add(stream), run.clients()::schedule);
      final long startNs = cluster.nowNs();
      request.run();
      cluster.datagramLoss().stop();

      assertTrue(hit.size() > 0, "nothing was lost");
      final long durationNs = cluster.nowNs() - startNs;
      assertTrue(durationNs < MAX_REPAIRED_NS, "the request took " + durationNs + " ns");
    }
  }

  private void command() {
    client.supply(1);
    await();
  }

  /** A supplied command may come with random queries, whose probes would be counted too. */
  private void commandAlone() {
    assertTrue(client.process().offerNewCommand());
    await();
  }

  private void query() {
    assertTrue(client.process().offerQuery());
    await();
  }

  private void await() {
    assertTrue(cluster.runUntil(client::isDone, 10_000 * MILLISECOND), client::describe);
  }

  private long clientProbes() {
    return client.process().core().tailLossProbes();
  }

  private long leaderProbes() {
    return cluster.leader().replica().status().counts().of(ReplicaCounter.TAIL_LOSS_PROBES);
  }

  private static void repeat(final Runnable request, final int count) {
    for (int i = 0; i < count; i++) {
      request.run();
    }
  }

  private static Predicate<Object> ofClient(final boolean isToNode) {
    return stream -> stream instanceof SimulatedConnection.End each && each.isToNode() == isToNode;
  }
}
