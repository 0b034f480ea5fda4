package io.synod.verification.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.MetricRegistry;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.examples.orderbook.BookLimits;
import io.synod.examples.orderbook.OrderBookCommands;
import io.synod.examples.orderbook.OrderBookMachine;
import io.synod.examples.orderbook.codec.Side;
import io.synod.examples.orderbook.codec.TimeInForce;
import io.synod.server.NodeContext;
import io.synod.testkit.LocalCluster;
import io.synod.testkit.Simulation;
import io.synod.testkit.StateMachineHarness;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateMachineMetricsTest {
  static OrderBookMachine newBook() {
    return new OrderBookMachine(new BookLimits(1, 1024, 16));
  }

  static byte[] order(final long id, final Side side) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[OrderBookCommands.MAX_COMMAND_LENGTH]);
    final int length =
        new OrderBookCommands().newOrder(buffer, 0, 0, id, side, 100, 1, TimeInForce.GTC);
    return Arrays.copyOf(buffer.byteArray(), length);
  }

  /** The determinism check applies each command twice, which must not be counted twice. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shouldCountEachCommandOnceAndRestoreGauges(final int checkInterval) {
    final StateMachineHarness<OrderBookMachine> harness =
        StateMachineHarness.of(
            StateMachineMetricsTest::newBook,
            new NodeContext().set("determinism.check.interval", checkInterval));
    final long session = harness.openSession("");
    harness.command(session, order(1, Side.BUY));
    harness.command(session, order(2, Side.BUY));
    harness.command(session, order(2, Side.BUY));
    harness.command(session, new byte[3]);
    harness.command(session, order(3, Side.SELL));
    assertEquals(List.of(3L, 2L, 1L, 1L), values(harness.metrics()));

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

  private static final class Misnamed implements StateMachine {
    @Override
    public void registerMetrics(final MetricRegistry registry) {
      registry.counter("orders", "Orders.");
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void saveSnapshot(final SnapshotOutput output) {}

    @Override
    public void loadSnapshot(final SnapshotInput input) {}
  }

  private static List<Long> values(final Map<String, Long> metrics) {
    return List.of(
        metrics.get("orderbook_commands_total{outcome=\"accepted\"}"),
        metrics.get("orderbook_commands_total{outcome=\"rejected\"}"),
        metrics.get("orderbook_trades_total"),
        metrics.get("orderbook_orders_resting"));
  }
}
