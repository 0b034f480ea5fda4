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
  void enter(
      final EventContext context,
      final Position position,
      final Order order,
      final long expireTimeNs) {
    order.orderId = ++exchange.lastOrderId;
    order.reference = ++exchange.lastReference;
    order.status = OrderStatus.NEW;
    order.position = position;
    owner(order).addOpenOrder(order);
    metrics.addOpenOrders(1);
    if (order.expires()) {
      // This cannot fail, because the exchange reserves a timer for every open order.
      context.schedule(timerId(order), expireTimeNs);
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

  /** Changes the price and the total quantity of a resting order. */
  void replace(
      final EventContext context,
      final Order order,
      final long price,
      final long quantity,
      final ClientOrderId origId) {
    if (price == order.price && quantity <= order.quantity) {
      reduce(context, order, order.quantity - quantity);
      reportReplaced(context, order, origId);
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
    reportReplaced(context, order, origId);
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
    final ClientOrderId id = order.clientOrderId;
    reporter.report(context, owner(order), order, ExecType.CANCELLED, Reason.NONE, id, origId);
  }

  void cancel(final EventContext context, final Order order, final Reason reason) {
    close(context, order, OrderStatus.CANCELLED);
    reporter.report(context, owner(order), order, ExecType.CANCELLED, reason);
  }

  /** Closes the good-till-date order whose timer has fired. */
  void expire(final EventContext context, final long timerId) {
    final Account account = exchange.accounts.get((int) (timerId >>> Integer.SIZE));
    final Order order = account.orders.atSlot((int) timerId);
    close(context, order, OrderStatus.EXPIRED);
    reporter.report(context, account, order, ExecType.EXPIRED, Reason.NONE);
  }

  private void match(final EventContext context, final Order order) {
    final Book book = order.position.instrument.book;
    while (order.isOpen()) {
      final Order resting = book.opposite(order.side);
      if (!Book.crosses(order.side, order.price, resting)) {
        restOrCancel(context, order);
        return;
      }
      if (isSelfTradePrevented(order, resting)) {
        preventSelfTrade(context, order, resting);
      } else {
        trade(context, order, resting);
        cancelIfBacklogged(context, resting);
      }
      cancelIfBacklogged(context, order);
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
    reporter.reportTrade(context, owner(resting), resting, tradeId, price, shares, Flag.NO);
    reporter.reportTrade(context, owner(incoming), incoming, tradeId, price, shares, Flag.YES);
    metrics.trades.increment();
  }

  private void fill(
      final EventContext context, final Order order, final long price, final long shares) {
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

  private void preventSelfTrade(
      final EventContext context, final Order incoming, final Order resting) {
    if (incoming.selfTradePrevention != SelfTradePrevention.CANCEL_INCOMING) {
      cancel(context, resting, Reason.SELF_TRADE);
    }
    if (incoming.selfTradePrevention != SelfTradePrevention.CANCEL_RESTING) {
      cancel(context, incoming, Reason.SELF_TRADE);
    }
  }

  /** Keeps the account's report log from overflowing. See {@link Account}. */
  private void cancelIfBacklogged(final EventContext context, final Order order) {
    if (order.isOpen() && owner(order).isBacklogged()) {
      cancel(context, order, Reason.REPORT_BACKLOG);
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
    int reports = account.reports.size();
    int steps = 0;
    Order resting = book.opposite(order.side);
    for (; Book.crosses(order.side, order.price, resting); resting = book.next(resting)) {
      steps++;
      if (!isSelfTradePrevented(order, resting)) {
        missing -= resting.leavesQuantity();
        reports += resting.position == order.position ? 2 : 1;
      } else if (order.selfTradePrevention == SelfTradePrevention.CANCEL_RESTING) {
        reports++;
      } else {
        reason = Reason.SELF_TRADE;
        break;
      }
      if (missing <= 0) {
        return Reason.NONE;
      }
      if (reports >= account.limits().maxReports()) {
        reason = Reason.REPORT_BACKLOG;
        break;
      }
    }
    if (steps > MAX_UNTHROTTLED_STEPS) {
      account.throttledUntilNs = context.clusterTimeNs() + steps * THROTTLE_NS_PER_STEP;
    }
    return reason;
  }

  private void close(final EventContext context, final Order order, final OrderStatus status) {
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
    owner(order).orders.history().add(order);
    metrics.addOpenOrders(-1);
  }

  private void reportReplaced(
      final EventContext context, final Order order, final ClientOrderId origId) {
    final ClientOrderId id = order.clientOrderId;
    reporter.report(context, owner(order), order, ExecType.REPLACED, Reason.NONE, id, origId);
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
