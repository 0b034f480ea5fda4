package io.synod.examples.exchange.engine;

import static io.synod.examples.exchange.engine.ExchangeHash.mix;

import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;

/**
 * Computes the hash with which replicas detect divergence. Books and report logs maintain their
 * hashes incrementally, so the cost does not depend on the number of orders. Every change of an
 * order or a position gets a report, which the account's digest covers.
 */
final class StateHasher {
  private StateHasher() {}

  static long of(final Exchange exchange) {
    long hash =
        mix(mix(mix(1, exchange.lastOrderId), exchange.lastReference), exchange.lastTradeId);
    hash = mix(mix(hash, exchange.cancelBudget.used), exchange.isCancelling ? 1 : 0);
    hash = mix(hash, exchange.closedAccounts.size());
    hash = mix(hash, exchange.lastEvent);
    for (int i = 0; i < exchange.instruments.size(); i++) {
      hash = mix(hash, of(exchange.instruments.get(i)));
    }
    for (int i = 0; i < exchange.accounts.size(); i++) {
      hash = mix(hash, of(exchange.accounts.get(i)));
    }
    return hash;
  }

  private static long of(final Instrument instrument) {
    final InstrumentSpec spec = instrument.spec;
    long hash = mix(mix(mix(1, spec.symbol()), spec.tickSize()), spec.lotSize());
    hash = mix(mix(mix(hash, spec.lowPrice()), spec.highPrice()), instrument.discardedQuantity);
    return mix(mix(hash, instrument.isHalted ? 1 : 0), instrument.book.hash());
  }

  private static long of(final Account account) {
    final AccountLimits limits = account.limits();
    long hash = mix(mix(1, account.name().hashCode()), limits.maxOrderQuantity());
    hash = mix(mix(hash, limits.maxPosition()), limits.maxNotional());
    hash = mix(mix(hash, limits.maxOpenOrders()), limits.maxReports());
    hash = mix(mix(mix(hash, limits.maxOrderValue()), limits.maxMessageRate()), account.index);
    hash = mix(mix(hash, account.burstRestoredNs), account.isSuspended ? 1 : 0);
    hash = mix(mix(hash, account.reservedOrders), account.reservedReports);
    hash = mix(mix(hash, account.marked.size()), account.sweepBudget.used);
    hash = mix(mix(hash, account.openOrders), account.openNotional);
    hash = mix(mix(mix(hash, account.lastRequestId), account.subscriber), account.throttledUntilNs);
    return mix(mix(hash, account.reports.firstSequence()), account.reports.digest());
  }
}
