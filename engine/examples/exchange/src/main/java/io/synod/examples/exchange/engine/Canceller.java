package io.synod.examples.exchange.engine;

import io.synod.api.EventContext;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.InstrumentSpec;

/**
 * Closes many orders without blocking the node. An order is closed at once while the {@link Budget}
 * lasts. Otherwise it is only marked, which is cheap, and a timer closes it in a later instance. A
 * marked order stays in the book and in the market data, but it never trades.
 */
final class Canceller {
  /** The id of the timer. The id of an expiry timer is the slot of its order. */
  static final long TIMER_ID = -1;

  private static final long PAUSE_NS = 1_000_000;

  /** The timer closes at most this many orders of one account, so that others get their turn. */
  private static final int ORDERS_PER_TURN = Budget.CANCELS / 4;

  private static final Side[] SIDES = {Side.BUY, Side.SELL};

  private final Exchange exchange;
  private final Matcher matcher;

  Canceller(final Exchange exchange, final Matcher matcher) {
    this.exchange = exchange;
    this.matcher = matcher;
  }

  /**
   * Cancels orders of an account by instrument, then bids before asks, and then in time priority.
   * The filters null, {@code NULL_VAL} and {@link Order#NO_SESSION} select all orders.
   */
  void cancelAll(
      final EventContext context,
      final Account account,
      final Instrument onlyInstrument,
      final Side onlySide,
      final long onlySession,
      final Reason reason) {
    for (int i = 0; i < exchange.instruments.size(); i++) {
      final Position position = account.findPosition(exchange.instruments.get(i));
      if (position != null && (onlyInstrument == null || onlyInstrument == position.instrument)) {
        for (final Side side : SIDES) {
          if (onlySide == Side.NULL_VAL || onlySide == side) {
            cancelAll(context, position.orders(side), onlySession, reason);
          }
        }
      }
    }
  }

  /** Applies a new band, and cancels the orders outside it. */
  void moveBand(
      final EventContext context, final Instrument instrument, final InstrumentSpec spec) {
    instrument.spec = spec;
    for (final Side side : SIDES) {
      for (final Order order : instrument.book.orders(side)) {
        if (!spec.isInBand(order.price)) {
          cancel(context, order, Reason.PRICE_BAND);
        }
      }
    }
    instrument.fitBook();
  }

  /** Expires a good-till-date order, or continues with the marked orders. */
  void onTimer(final EventContext context, final long timerId) {
    if (timerId != TIMER_ID) {
      final Order order = exchange.orders.open.get((int) timerId);
      // An order that expires at the end of a day belongs to that day.
      exchange.endDays(order.expireTimeNs - 1);
      cancel(context, order, Order.EXPIRY);
      return;
    }
    exchange.isCancelling = false;
    for (int i = 0; i < exchange.accounts.size(); i++) {
      final IntrusiveList<Order> marked = exchange.accounts.get(i).marked;
      int turn = Math.min(marked.size(), ORDERS_PER_TURN);
      while (turn-- > 0 && exchange.cancelBudget.take(context)) {
        matcher.closeMarked(context, marked.first());
      }
      while (marked.size() > 0 && !continueLater(context)) {
        matcher.closeMarked(context, marked.first());
      }
    }
    for (int i = 0; i < exchange.instruments.size(); i++) {
      exchange.instruments.get(i).fitBook();
    }
  }

  private void cancelAll(
      final EventContext context,
      final IntrusiveList<Order> orders,
      final long onlySession,
      final Reason reason) {
    Order order = orders.first();
    while (order != null) {
      final Order next = order.next;
      if (onlySession == Order.NO_SESSION || order.sessionId == onlySession) {
        cancel(context, order, reason);
      }
      order = next;
    }
  }

  /** Cancels an open order, unless it is marked already. */
  void cancel(final EventContext context, final Order order, final Reason reason) {
    if (!order.isMarked()) {
      order.owner.mark(order, reason);
      if (exchange.cancelBudget.take(context) || !continueLater(context)) {
        matcher.closeMarked(context, order);
      }
    }
  }

  /** Returns false if no timer is left, in which case the work cannot wait. */
  private boolean continueLater(final EventContext context) {
    if (!exchange.isCancelling) {
      exchange.isCancelling = context.schedule(TIMER_ID, context.clusterTimeNs() + PAUSE_NS);
    }
    return exchange.isCancelling;
  }
}
