package io.synod.examples.orderbook;

import io.synod.api.MetricRegistry;
import io.synod.api.MetricRegistry.Counter;
import io.synod.api.MetricRegistry.Gauge;

/** The metrics of an {@link OrderBookMachine}. They discard updates until they are registered. */
final class BookMetrics {
  Counter accepted = Counter.NONE;
  Counter rejected = Counter.NONE;
  Counter trades = Counter.NONE;
  Gauge restingOrders = Gauge.NONE;

  void register(final MetricRegistry registry) {
    final String help = "Order commands that were applied.";
    accepted = registry.counter("orderbook_commands_total", help, "outcome", "accepted");
    rejected = registry.counter("orderbook_commands_total", help, "outcome", "rejected");
    trades = registry.counter("orderbook_trades_total", "Trades in all books.");
    restingOrders = registry.gauge("orderbook_orders_resting", "Orders that rest in all books.");
  }
}
