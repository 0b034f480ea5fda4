package io.synod.examples.exchange;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.Instrument;
import io.synod.examples.exchange.engine.Order;
import java.util.List;

/** The invariants of the exchange. {@link RiskAudit} checks those of the risk controls. */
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
}
