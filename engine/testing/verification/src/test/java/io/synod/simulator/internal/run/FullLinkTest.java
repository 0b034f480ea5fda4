package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.Text;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.verification.workload.StandardWorkload;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Five clients keep seconds of a narrow link in flight. Client 0 sends short commands. */
class FullLinkTest {
  private static final int CLIENTS = 6;
  private static final long NS_PER_BYTE = 2_000;
  private static final long MAX_LATENCY_NS = 1_000 * MILLISECOND;

  @Test
  void shouldServeReadsAndShortCommandsWhileTheLinksAreFull() {
    final SimulationPlan plan = plan();
    final String padding = "-".repeat(SimulationPlan.MAX_COMMAND_LENGTH - 100);
    final SimulationRun run =
        new SimulationRun(
            plan,
            node -> new SimulatedStore(plan),
            usual ->
                (random, client, sequence) ->
                    Text.encode(client == 0 ? "get k0" : "cas k1 never " + padding));
    run.cluster().network().narrow(NS_PER_BYTE);
    run.clients().extend(600);

    run.run();

    final LongSummaryStatistics heavy =
        latencies(run, each -> each.client() > 0 && each.client() < CLIENTS);
    final LongSummaryStatistics light = latencies(run, each -> each.client() == 0);
    final LongSummaryStatistics reads = latencies(run, each -> each.client() >= CLIENTS);
    assertTrue(heavy.getMax() > 2 * MAX_LATENCY_NS, heavy::toString);
    assertTrue(light.getCount() > 0 && light.getMax() < MAX_LATENCY_NS, light::toString);
    assertTrue(reads.getCount() > 0 && reads.getMax() < MAX_LATENCY_NS, reads::toString);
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

  private static LongSummaryStatistics latencies(
      final SimulationRun run, final Predicate<Operation> filter) {
    return run.history().operations().stream()
        .filter(filter.and(Operation::isCompleted))
        .mapToLong(each -> each.returnTimeNs() - each.invokeTimeNs())
        .summaryStatistics();
  }
}
