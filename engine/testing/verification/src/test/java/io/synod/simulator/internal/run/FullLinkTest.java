package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.Text;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.LongSummaryStatistics;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Five clients keep long commands in flight, and client 0 sends short commands. */
@Tag("slow")
@Tag("simulation")
class FullLinkTest {
  private static final int CLIENTS = 6;
  private static final long NS_PER_BYTE = 2_000;
  private static final long MAX_LATENCY_NS = 1_000 * MILLISECOND;
  private static final long FAR_NS = 30 * MILLISECOND;

  private final SimulationPlan plan = Plans.production(MILLISECOND).withLoad(CLIENTS, 256, 1);
  private final String padding = "-".repeat(SimulationPlan.MAX_COMMAND_LENGTH - 100);
  private final SimulationRun run =
      new SimulationRun(
          plan,
          node -> new SimulatedStore(plan),
          usual ->
              (random, client, sequence) ->
                  Text.encode(client == 0 ? "get k0" : "cas k1 never " + padding));

  private final SimulatedCluster cluster = run.cluster();

  /** The leader's bytes in flight at each Accept, once the window has had time to adapt. */
  private final LongSummaryStatistics inFlight = new LongSummaryStatistics();

  private int accepts;

  @Test
  void shouldServeReadsAndShortCommandsWhileTheLinksAreFull() {
    cluster.network().narrow(NS_PER_BYTE);

    runWith(1_500, () -> {});

    final LongSummaryStatistics heavy =
        latencies(each -> each.client() > 0 && each.client() < CLIENTS);
    final LongSummaryStatistics light = latencies(each -> each.client() == 0);
    final LongSummaryStatistics reads = latencies(each -> each.client() >= CLIENTS);
    assertTrue(heavy.getMax() > 2 * MAX_LATENCY_NS, heavy::toString);
    assertTrue(light.getCount() > 0 && 2 * light.getMax() < heavy.getMax(), light::toString);
    assertTrue(reads.getCount() > 0 && reads.getMax() < MAX_LATENCY_NS, reads::toString);
    assertTrue(inFlight.getCount() > 0 && inFlight.getAverage() < 96 << 10, inFlight::toString);
  }

  @Test
  void shouldFillLinksThatHaveBecomeLong() {
    runWith(3_000, () -> cluster.network().clog((from, to, message) -> cluster.nowNs() + FAR_NS));

    assertTrue(inFlight.getAverage() > 128 << 10, inFlight::toString);
  }

  /**
   * Runs the plan, and calls {@code action} at every Accept except the first ones.
   *
   * @param adaptingAccepts the number of Accepts after which the bytes in flight are sampled.
   */
  private void runWith(final int adaptingAccepts, final Runnable action) {
    cluster
        .network()
        .observer(
            (from, to, message, fate) -> {
              if (message instanceof Message.Accept && ++accepts > 100) {
                action.run();
                if (accepts > adaptingAccepts && accepts < adaptingAccepts + 1_000) {
                  inFlight.accept(cluster.node(from).replica().status().inFlightBytes());
                }
              }
            });
    run.clients().extend(600);
    run.run();
  }

  private LongSummaryStatistics latencies(final Predicate<Operation> filter) {
    return run.history().operations().stream()
        .filter(filter.and(Operation::isCompleted))
        .mapToLong(each -> each.returnTimeNs() - each.invokeTimeNs())
        .summaryStatistics();
  }
}
