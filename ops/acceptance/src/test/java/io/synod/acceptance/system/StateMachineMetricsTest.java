package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.MetricRegistry;
import io.synod.examples.exchange.Trader;
import io.synod.examples.exchange.Venue;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.server.NodeContext;
import io.synod.simulator.Simulation;
import io.synod.test.StatelessMachine;
import io.synod.testkit.LocalCluster;
import io.synod.testkit.StateMachineHarness;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class StateMachineMetricsTest {
  @Test
  void shouldCountEachCommandOnceAndRestoreGauges() {
    final Venue venue = new Venue(1 << 20, new NodeContext());
    final StateMachineHarness<ExchangeMachine> harness = venue.harness;
    final Trader trader = venue.open("alice");
    trader.buy("1", 1, 100);
    trader.buy("2", 1, 100);
    trader.buy("2", 1, 100);
    trader.sendBytes(new byte[3]);
    trader.sell("3", 1, 100);
    // The definitions and the subscription are three more accepted commands.
    assertEquals(List.of(6L, 2L, 1L, 1L), values(harness.metrics()));

    harness.snapshotRoundTrip();
    assertEquals(List.of(0L, 0L, 0L, 1L), values(harness.metrics()));
  }

  @Test
  void shouldRejectAnInvalidNameInTheHarnessTheSimulatorAndANode() {
    for (final Executable start :
        List.<Executable>of(
            () -> StateMachineHarness.of(Misnamed::new),
            () ->
                Simulation.of(Misnamed::new)
                    .commands((random, client, sequence) -> new byte[1])
                    .run(1),
            () -> LocalCluster.start(1, Misnamed::new).close())) {
      final String message = assertThrows(Throwable.class, start).getMessage();
      assertTrue(message.contains("\"orders\": the name of a counter must end in _total"), message);
    }
  }

  private static final class Misnamed extends StatelessMachine {
    @Override
    public void registerMetrics(final MetricRegistry registry) {
      registry.counter("orders", "Orders.");
    }
  }

  private static List<Long> values(final Map<String, Long> metrics) {
    return List.of(
        metrics.get("exchange_commands_total{outcome=\"accepted\"}"),
        metrics.get("exchange_commands_total{outcome=\"rejected\"}"),
        metrics.get("exchange_trades_total"),
        metrics.get("exchange_orders_open"));
  }
}
