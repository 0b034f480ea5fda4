package io.synod.examples.exchange.engine;

import io.synod.api.EventContext;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.ClientOrderId;

/**
 * Matches orders by price-time priority, and makes every change to an accepted order. Each change
 * updates the book and the account together, and produces its reports and market data.
 */
final class Matcher {
  /** A fill-or-kill order that fails after it has examined more orders than this is throttled. */
  private static final int MAX_UNTHROTTLED_STEPS = 256;

  /** The length of the throttle for each order examined, about a hundred times its cost. */
  private static final long THROTTLE_NS_PER_STEP = 1_000;

  /** An order reaches this many resting orders before they count against its account's budget. */
  private static final int FREE_STEPS = 16;

  private final Exchange exchange;
  private final Reporter reporter;
  private final MarketData marketData;
  private final ExchangeMetrics metrics;

  Matcher(
      final Exchange exchange,
      final Reporter reporter,
      final MarketData marketData,
      final ExchangeMetrics metrics) {
    this.exchange = exchange;
    this.reporter = reporter;
    this.marketData = marketData;
    this.metrics = metrics;
  }

  /**
   * Accepts a valid order, trades as much of it as possible, and rests or cancels the remainder.
   */
  void enter(final EventContext context, final Position position, final Order order) {
    order.orderId = ++exchange.lastOrderId;
    order.reference = ++exchange.lastReference;
    order.status = OrderStatus.NEW;
    order.position = position;
    order.owner.addOpenOrder(order);
    exchange.orders.add(order);
    final boolean canExpire = schedule(context, order);
    reporter.report(context, order, ExecType.NEW, Reason.NONE);
    if (!canExpire) {
      cancel(context, order, Reason.NO_CAPACITY);
      return;
    }
    final Reason killReason =
        order.timeInForce == TimeInForce.FOK ? checkFillOrKill(context, order) : Reason.NONE;
    if (killReason == Reason.NONE) {
      match(context, order);
    } else {
      cancel(context, order, killReason);
    }
  }

  /**
   * Changes when a resting order expires, which does not affect its priority. If this returns
   * false, the order has no timer, and the caller must cancel it.
   */
  boolean reschedule(
      final EventContext context,
      final Order order,
      final TimeInForce timeInForce,
      final long expireTimeNs) {
    if (order.expires()) {
      context.cancel(order.slot);
    }
    order.timeInForce = timeInForce;
    order.expireTimeNs = expireTimeNs;
    return schedule(context, order);
  }

  /**
   * Sets an order's timer, if it needs one. The exchange declares a timer for every slot, so this
   * fails only if it was constructed with less heap than its snapshot has.
   */
  private static boolean schedule(final EventContext context, final Order order) {
    return !order.expires() || context.schedule(order.slot, order.expireTimeNs);
  }

  /** Changes the price and the total quantity of a resting order. */
  void replace(
      final EventContext context,
      final Order order,
      final long price,
      final long quantity,
      final ClientOrderId origId) {
    if (quantity <= order.filledQuantity) {
      // The reduction has crossed a fill. The rest leaves the book as it does in a cancel.
      withdraw(context, order);
      order.status = OrderStatus.FILLED;
      order.price = price;
      order.quantity = order.filledQuantity;
      exchange.orders.retire(order);
      confirm(context, order, ExecType.REPLACED, origId);
      return;
    }
    if (price == order.price && quantity <= order.quantity) {
      reduce(context, order, order.quantity - quantity);
      confirm(context, order, ExecType.REPLACED, origId);
      return;
    }
    final long oldReference = order.reference;
    final Book book = order.position.instrument.book;
    book.remove(order);
    order.owner.removeOpenOrder(order);
    order.price = price;
    order.quantity = quantity;
    order.reference = ++exchange.lastReference;
    order.owner.addOpenOrder(order);
    confirm(context, order, ExecType.REPLACED, origId);
    if (Book.crosses(order.side, price, book.opposite(order.side))) {
      marketData.orderDelete(context, order, oldReference);
      match(context, order);
    } else {
      book.add(order);
      marketData.orderReplace(context, order, oldReference);
    }
  }

  /** Cancels an open order at the request of its owner, who named it by {@code origId}. */
  void cancelOnRequest(final EventContext context, final Order order, final ClientOrderId origId) {
    close(context, order, OrderStatus.CANCELLED);
    confirm(context, order, ExecType.CANCELLED, origId);
  }

  void cancel(final EventContext context, final Order order, final Reason reason) {
    close(context, order, OrderStatus.CANCELLED);
    reporter.report(context, order, ExecType.CANCELLED, reason);
  }

  /** Closes an order that the {@link Canceller} has marked. */
  void closeMarked(final EventContext context, final Order order) {
    if (order.closeReason == Order.EXPIRY) {
      close(context, order, OrderStatus.EXPIRED);
      reporter.report(context, order, ExecType.EXPIRED, Reason.NONE);
    } else {
      cancel(context, order, order.closeReason);
    }
  }

  /** Closes an order if it is marked, so that a request can report its true state. Returns it. */
  Order settle(final EventContext context, final Order order) {
    if (order != null && order.isMarked()) {
      closeMarked(context, order);
    }
    return order;
  }

  private void match(final EventContext context, final Order order) {
    final Book book = order.position.instrument.book;
    final Account account = order.owner;
    Reason stop = Reason.NONE;
    for (int steps = 0; order.isOpen() && stop == Reason.NONE; steps++) {
      final Order resting = book.opposite(order.side);
      if (!Book.crosses(order.side, order.price, resting)) {
        break;
      } else if (steps >= FREE_STEPS && !account.sweepBudget.take(context)) {
        stop = Reason.SWEEP_LIMIT;
      } else if (resting.isMarked()) {
        closeMarked(context, resting);
      } else if (isSelfTradePrevented(order, resting)) {
        if (order.selfTradePrevention != SelfTradePrevention.CANCEL_INCOMING) {
          cancel(context, resting, Reason.SELF_TRADE);
        }
        if (order.selfTradePrevention != SelfTradePrevention.CANCEL_RESTING) {
          stop = Reason.SELF_TRADE;
        }
      } else {
        trade(context, order, resting);
      }
    }
    if (stop != Reason.NONE) {
      cancel(context, order, stop);
    } else if (order.isOpen()) {
      restOrCancel(context, order);
    }
  }

  private void restOrCancel(final EventContext context, final Order order) {
    if (order.canRest()) {
      order.position.instrument.book.add(order);
      marketData.addOrder(context, order);
    } else {
      cancel(context, order, Reason.NO_LIQUIDITY);
    }
  }

  private void trade(final EventContext context, final Order incoming, final Order resting) {
    final long tradeId = ++exchange.lastTradeId;
    final long price = resting.price;
    final long shares = Math.min(incoming.leavesQuantity(), resting.leavesQuantity());
    resting.position.instrument.book.reduce(resting, shares);
    marketData.orderExecuted(context, resting, shares, tradeId);
    fill(context, resting, price, shares);
    fill(context, incoming, price, shares);
    reporter.reportTrade(context, resting, price, shares, Flag.NO);
    reporter.reportTrade(context, incoming, price, shares, Flag.YES);
    metrics.trades.increment();
  }

  private void fill(
      final EventContext context, final Order order, final long price, final long shares) {
    order.filledQuantity += shares;
    order.filledNotional += shares * price;
    order.status = OrderStatus.PARTIALLY_FILLED;
    order.owner.addOpenQuantity(order, -shares);
    order.position.netQuantity += order.side == Side.BUY ? shares : -shares;
    if (order.filledQuantity == order.quantity) {
      close(context, order, OrderStatus.FILLED);
    }
  }

  private void reduce(final EventContext context, final Order order, final long shares) {
    if (shares > 0) {
      order.quantity -= shares;
      order.owner.addOpenQuantity(order, -shares);
      order.position.instrument.book.reduce(order, shares);
      marketData.orderCancel(context, order, shares);
    }
  }

  /**
   * Predicts {@link #match} without changing anything, and returns the reason why it would not fill
   * the order completely. This is the only walk of a book that removes no orders, so a client could
   * repeat it for free. A long walk that fails therefore throttles the account.
   */
  private Reason checkFillOrKill(final EventContext context, final Order order) {
    final Account account = order.owner;
    final Book book = order.position.instrument.book;
    Reason reason = Reason.NO_LIQUIDITY;
    long missing = order.quantity;
    final int maxSteps = FREE_STEPS + account.sweepBudget.remaining(context);

    int steps = 0;

    Order resting = book.opposite(order.side);
    for (; Book.crosses(order.side, order.price, resting); resting = book.next(resting)) {

      if (steps++ == maxSteps) {
        reason = Reason.SWEEP_LIMIT;
        break;
      }
      if (resting.isMarked()) {
        continue;
      }
      if (!isSelfTradePrevented(order, resting)) {
        missing -= resting.leavesQuantity();
      } else if (order.selfTradePrevention != SelfTradePrevention.CANCEL_RESTING) {
        reason = Reason.SELF_TRADE;
        break;
      }
      if (missing <= 0) {
        return Reason.NONE;
      }
    }
    if (steps > MAX_UNTHROTTLED_STEPS) {
      account.throttledUntilNs = context.clusterTimeNs() + steps * THROTTLE_NS_PER_STEP;
    }
    return reason;
  }

  private void close(final EventContext context, final Order order, final OrderStatus status) {
    withdraw(context, order);
    order.status = status;
    exchange.orders.retire(order);
  }

  /** Takes an open order out of the book, the timers and its account's totals. */
  private void withdraw(final EventContext context, final Order order) {
    if (order.isResting()) {
      order.position.instrument.book.remove(order);
      if (order.leavesQuantity() > 0) {
        marketData.orderDelete(context, order, order.reference);
      }
    }
    if (order.expires()) {
      context.cancel(order.slot);
    }
    order.owner.removeOpenOrder(order);
  }

  private void confirm(
      final EventContext context,
      final Order order,
      final ExecType type,
      final ClientOrderId origId) {
    reporter.report(context, order, type, Reason.NONE, order.clientOrderId, origId, 0);
  }

  private static boolean isSelfTradePrevented(final Order incoming, final Order resting) {
    return incoming.selfTradePrevention != SelfTradePrevention.NONE
        && incoming.position == resting.position;
  }
}
