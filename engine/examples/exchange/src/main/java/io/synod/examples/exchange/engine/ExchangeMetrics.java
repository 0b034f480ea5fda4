package io.synod.examples.exchange.engine;

import io.synod.api.MetricRegistry;
import io.synod.api.MetricRegistry.Counter;
import io.synod.api.MetricRegistry.Gauge;

/** The metrics of an exchange. They discard updates until they are registered. */
final class ExchangeMetrics {
  Counter accepted = Counter.NONE;
  Counter rejected = Counter.NONE;
  Counter trades = Counter.NONE;
  private Gauge openOrders = Gauge.NONE;
  private Gauge usedPercent = Gauge.NONE;

  void register(final MetricRegistry registry) {
    final String help = "Commands that were applied.";
    accepted = registry.counter("exchange_commands_total", help, "outcome", "accepted");
    rejected = registry.counter("exchange_commands_total", help, "outcome", "rejected");
    trades = registry.counter("exchange_trades_total", "Trades in all instruments.");
    usedPercent =
        registry.gauge(
            "exchange_history_used_percent",
            "The room that the ids of the day take. Busy accounts are refused from 100 on.");
    openOrders = registry.gauge("exchange_orders_open", "Open orders of all accounts.");
  }

  void update(final OrderStore orders) {
    openOrders.set(orders.open.count());
    usedPercent.set(orders.quota.usedPercent());
  }
}
