package io.synod.examples.exchange;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Account;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.Instrument;
import io.synod.examples.exchange.engine.Order;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.util.List;

/** The invariants of the exchange. They are computed from the orders, and not from the totals. */
final class Invariants {
  private Invariants() {}

  /** Returns true if every bid is below every ask. */
  static boolean isUncrossed(final Exchange exchange) {
    for (final Instrument instrument : exchange.instruments()) {
      final List<Order> asks = instrument.book().orders(Side.SELL);
      for (final Order bid : instrument.book().orders(Side.BUY)) {
        if (asks.stream().anyMatch(ask -> ask.price() <= bid.price())) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns true if the positions in each instrument sum to zero. */
  static boolean isBalanced(final Exchange exchange) {
    return exchange.instruments().stream()
        .allMatch(
            each -> exchange.accounts().stream().mapToLong(a -> a.netQuantity(each)).sum() == 0);
  }

  /** Returns true if no account exceeds a limit. This holds unless the operator lowers one. */
  static boolean isWithinLimits(final Exchange exchange) {
    return exchange.accounts().stream().allMatch(account -> isWithinLimits(exchange, account));
  }

  private static boolean isWithinLimits(final Exchange exchange, final Account account) {
    final AccountLimits limits = account.limits();
    long count = 0;
    long notional = 0;
    for (final Instrument instrument : exchange.instruments()) {
      for (final Side side : List.of(Side.BUY, Side.SELL)) {
        long worstCase = (side == Side.BUY ? 1 : -1) * account.netQuantity(instrument);
        for (final Order order : instrument.book().orders(side)) {
          if (exchange.owner(order) == account) {
            count++;
            notional += order.price() * order.leavesQuantity();
            worstCase += order.leavesQuantity();
            if (order.leavesQuantity() > limits.maxOrderQuantity()) {
              return false;
            }
          }
        }
        if (worstCase > limits.maxPosition()) {
          return false;
        }
      }
    }
    return count <= limits.maxOpenOrders() && notional <= limits.maxNotional();
  }
}
