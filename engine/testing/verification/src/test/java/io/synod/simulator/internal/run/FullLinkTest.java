package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.Text;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.verification.workload.StandardWorkload;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Five clients keep long commands in flight, and client 0 sends short commands. */
class FullLinkTest {
  private static final int CLIENTS = 6;
  private static final long NS_PER_BYTE = 1_000;
  private static final long FAR_NS = 30 * MILLISECOND;

  private final SimulationPlan plan = plan();
  private final String padding = "-".repeat(SimulationPlan.MAX_COMMAND_LENGTH - 100);
  private final SimulationRun run =
      new SimulationRun(
          plan,
          node -> new SimulatedStore(plan),
          usual ->
              (random, client, sequence) ->
                  Text.encode(client == 0 ? "get k0" : "cas k1 never " + padding));

  @Test
  void shouldServeReadsAndShortCommandsWhileTheLinksAreFull() {
    run.cluster().network().narrow(NS_PER_BYTE);
    run.clients().extend(600);

    run.run();

    final LongSummaryStatistics heavy =
        latencies(each -> each.client() > 0 && each.client() < CLIENTS);
    final LongSummaryStatistics light = latencies(each -> each.client() == 0);
    final LongSummaryStatistics reads = latencies(each -> each.client() >= CLIENTS);
    assertTrue(heavy.getMax() > 4 * plan.electionNs(), heavy::toString);
    assertTrue(light.getCount() > 0 && light.getAverage() < plan.electionNs(), light::toString);
    assertTrue(reads.getCount() > 0 && reads.getAverage() < plan.electionNs() / 2, reads::toString);
  }

  @Test
  void shouldFillLinksThatHaveBecomeLong() {
    final SimulatedCluster cluster = run.cluster();
    final LongSummaryStatistics inFlight = new LongSummaryStatistics();
    final long[] accepts = {0};
    cluster
        .network()
        .clog((from, to, message) -> accepts[0] > 100 ? cluster.nowNs() + FAR_NS : 0)
        .observer(
            (from, to, message, fate) -> {
              if (message instanceof Message.Accept && ++accepts[0] > 5_000) {
                inFlight.accept(cluster.node(from).replica().status().inFlightBytes());
              }
            });
    run.clients().extend(1_200);

    run.run();

    assertTrue(inFlight.getMax() > 256 << 10, inFlight::toString);
  }

  /** Returns a plan without faults that has production's window and timeouts. */
  private static SimulationPlan plan() {
    final Configuration servers = Configuration.servers(1, 2, 3);
    final ReplicaSettings production = ReplicaSettings.defaults(1, servers);
    return new SimulationPlan(
        1,
        new StandardWorkload(2),
        servers,
        production.windowInstances(),
        production.windowBytes(),
        1280,
        production.heartbeatIntervalNs(),
        production.electionTimeoutNs(),
        production.retryIntervalNs(),
        false,
        0,
        CLIENTS,
        256,
        1,
        MILLISECOND,
        1_000 * MILLISECOND,
        MILLISECOND,
        1_000,
        10,
        2_000 * MILLISECOND,
        Set.of(),
        SimulationPlan.UNLIMITED);
  }

  private LongSummaryStatistics latencies(final Predicate<Operation> filter) {
    return run.history().operations().stream()
        .filter(filter.and(Operation::isCompleted))
        .mapToLong(each -> each.returnTimeNs() - each.invokeTimeNs())
        .summaryStatistics();
  }
}
