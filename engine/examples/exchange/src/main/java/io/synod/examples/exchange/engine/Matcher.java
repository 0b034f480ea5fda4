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
    owner(order).addOpenOrder(order);
    metrics.addOpenOrders(1);
    if (order.expires()) {
      // This cannot fail, because the exchange reserves a timer for every open order.
      context.schedule(timerId(order), order.expireTimeNs);
    }
    reporter.report(context, owner(order), order, ExecType.NEW, Reason.NONE);
    final Reason killReason =
        order.timeInForce == TimeInForce.FOK ? checkFillOrKill(context, order) : Reason.NONE;
    if (killReason == Reason.NONE) {
      match(context, order);
    } else {
      cancel(context, order, killReason);
    }
  }

  /** Changes when a resting order expires, which does not affect its priority. */
  void reschedule(
      final EventContext context,
      final Order order,
      final TimeInForce timeInForce,
      final long expireTimeNs) {
    if (order.expires()) {
      context.cancel(timerId(order));
    }
    order.timeInForce = timeInForce;
    order.expireTimeNs = expireTimeNs;
    if (order.expires()) {
      context.schedule(timerId(order), expireTimeNs);
    }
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
      close(context, order, OrderStatus.CANCELLED);
      order.status = OrderStatus.FILLED;
      order.price = price;
      order.quantity = order.filledQuantity;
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
    owner(order).removeOpenOrder(order);
    order.price = price;
    order.quantity = quantity;
    order.reference = ++exchange.lastReference;
    owner(order).addOpenOrder(order);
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
    reporter.report(context, owner(order), order, ExecType.CANCELLED, reason);
  }

  /** Closes an order that the {@link Canceller} has marked. */
  void closeMarked(final EventContext context, final Order order) {
    if (order.closeReason == Order.EXPIRY) {
      close(context, order, OrderStatus.EXPIRED);
      reporter.report(context, owner(order), order, ExecType.EXPIRED, Reason.NONE);
    } else {
      cancel(context, order, order.closeReason);
    }
  }

  /** Sends the reports that an order is owed before a request's own, and returns it, or null. */
  Order settle(final EventContext context, final Order order) {
    if (order != null && order.isMarked()) {
      closeMarked(context, order);
    } else if (order != null) {
      reportFills(context, order, order.price, Flag.NO);
    }
    return order;
  }

  /** Reports the fills that have added up, as far as the account's log has room for them. */
  void reportFills(final EventContext context, final Account account) {
    for (int i = 0; i < Budget.CANCELS && account.hasRoomForFills(); i++) {
      final Order order = account.unreported.first();
      if (order == null) {
        return;
      }
      reportFills(context, order, order.price, Flag.NO);
    }
  }

  /**
   * Trades an incoming order. If its account is backlogged, its further fills add up to one report
   * with their average price. A rival's small orders can therefore not end the sweep.
   */
  private void match(final EventContext context, final Order order) {
    final Book book = order.position.instrument.book;
    final Account account = owner(order);
    long reportedNotional = order.filledNotional;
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
        reportedNotional = order.unreportedQuantity == 0 ? order.filledNotional : reportedNotional;
      }
    }
    if (order.unreportedQuantity > 0) {
      final long price = (order.filledNotional - reportedNotional) / order.unreportedQuantity;
      reportFills(context, order, price, Flag.YES);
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
    if (!resting.isOpen() || owner(resting).hasRoomForFills()) {
      reportFills(context, resting, price, Flag.NO);
    } else {
      owner(resting).unreported.add(resting);
    }
    if (!owner(incoming).isBacklogged()) {
      reportFills(context, incoming, price, Flag.YES);
    }
    metrics.trades.increment();
  }

  private void reportFills(
      final EventContext context, final Order order, final long price, final Flag aggressor) {
    if (order.unreportedQuantity > 0) {
      final Account account = owner(order);
      reporter.reportTrade(context, account, order, price, aggressor);
      order.unreportedQuantity = 0;
      account.unreported.remove(order);
    }
  }

  private void fill(
      final EventContext context, final Order order, final long price, final long shares) {
    order.unreportedQuantity += (int) shares;
    order.lastTradeId = exchange.lastTradeId;
    order.filledQuantity += shares;
    order.filledNotional += shares * price;
    order.status = OrderStatus.PARTIALLY_FILLED;
    owner(order).addOpenQuantity(order, -shares);
    order.position.netQuantity += order.side == Side.BUY ? shares : -shares;
    if (order.filledQuantity == order.quantity) {
      close(context, order, OrderStatus.FILLED);
    }
  }

  private void reduce(final EventContext context, final Order order, final long shares) {
    if (shares > 0) {
      order.quantity -= shares;
      owner(order).addOpenQuantity(order, -shares);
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
    final Account account = owner(order);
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
    if (status != OrderStatus.FILLED) {
      reportFills(context, order, order.price, Flag.NO);
    }
    if (order.isResting()) {
      order.position.instrument.book.remove(order);
      if (status != OrderStatus.FILLED) {
        marketData.orderDelete(context, order, order.reference);
      }
    }
    if (order.expires()) {
      context.cancel(timerId(order));
    }
    owner(order).removeOpenOrder(order);
    order.status = status;
    owner(order).orders.retire(order);
    metrics.addOpenOrders(-1);
  }

  private void confirm(
      final EventContext context,
      final Order order,
      final ExecType type,
      final ClientOrderId origId) {
    reporter.report(
        context, owner(order), order, type, Reason.NONE, order.clientOrderId, origId, 0);
  }

  private Account owner(final Order order) {
    return exchange.owner(order);
  }

  private static boolean isSelfTradePrevented(final Order incoming, final Order resting) {
    return incoming.selfTradePrevention != SelfTradePrevention.NONE
        && incoming.position == resting.position;
  }

  /** Slots are dense, so a client cannot choose timer ids that crowd the node's table of timers. */
  private static long timerId(final Order order) {
    return (long) order.position.accountIndex << Integer.SIZE | order.slot;
  }
}
