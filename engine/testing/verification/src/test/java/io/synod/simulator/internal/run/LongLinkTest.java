package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.history.Text;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Distant nodes, and a client beside their leader. All times are simulated. */
@Tag("slow")
@Tag("simulation")
class LongLinkTest {
  private static final long ROUND_TRIP_NS = 20 * MILLISECOND;

  /** At 200,000 commands/s, a round trip has four times as many commands as the window has room. */
  private static final long COMMAND_GAP_NS = 5_000;

  private static final int COMMANDS = 16_000;

  private final SimulationPlan plan = Plans.production(COMMAND_GAP_NS).withLoad(1, 8192, 0);
  private final SimulationRun run =
      new SimulationRun(
          plan,
          node -> new SimulatedStore(plan),
          usual -> (random, client, sequence) -> Text.encode("get k0"));
  private final SimulatedCluster cluster = run.cluster();
  private final SimulatedClient client = run.clients().all().get(0);

  @Test
  void shouldCommitInOneRoundTripIfCommandsArriveSinglyAtAHighRate() {
    cluster.network().ordered(true);
    cluster.network().clog((from, to, message) -> cluster.nowNs() + ROUND_TRIP_NS / 2);
    run.clients().extend(0);
    client.keepSession(true);
    cluster.startAll();
    client.supply(1);
    awaitReplies();
    // The congestion window needs a few round trips to grow.
    sendSteadily();

    final long startNs = cluster.nowNs();
    sendSteadily();

    final LongSummaryStatistics latencies =
        run.history().operations().stream()
            .filter(each -> each.isCompleted() && each.invokeTimeNs() >= startNs)
            .mapToLong(each -> each.returnTimeNs() - each.invokeTimeNs())
            .summaryStatistics();
    assertTrue(latencies.getCount() >= COMMANDS, latencies::toString);
    assertTrue(latencies.getMax() < 1.25 * ROUND_TRIP_NS, latencies::toString);
  }

  private void sendSteadily() {
    for (int sent = 0; sent < COMMANDS; cluster.runFor(COMMAND_GAP_NS)) {
      sent += client.process().offerNewCommand() ? 1 : 0;
    }
    awaitReplies();
  }

  private void awaitReplies() {
    assertTrue(cluster.runUntil(client::isDone, 10_000 * MILLISECOND), client::describe);
  }
}
