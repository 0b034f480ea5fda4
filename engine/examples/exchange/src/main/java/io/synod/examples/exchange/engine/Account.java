package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.Messages;

/**
 * The limits, positions, orders and execution reports of one principal. All of its memory is
 * reserved when the operator defines it, so no account can use up the capacity of another.
 *
 * <p>The report log never overflows. While the account is {@linkplain #isBacklogged backlogged}, it
 * cannot enter or replace orders, and the fills of an order add up instead of being reported. Each
 * open order therefore adds at most two more reports, its fills and its end, for which the log has
 * room.
 */
public final class Account {
  private static final int BASE_HEAP_BYTES = 1536 + Exchange.MAX_INSTRUMENTS * Integer.BYTES;

  private static final int SECOND_NS = 1_000_000_000;

  final int index;
  final OrderStore orders = new OrderStore();
  final ReportRing reports = new ReportRing();
  final UnreportedFills unreported = new UnreportedFills();
  final Budget sweepBudget = new Budget(Budget.MATCHES);

  /**
   * The orders that the {@link Canceller} has marked. They are not in the lists of the positions.
   */
  final OrderList marked = new OrderList();

  /** The highest {@link AccountLimits#maxOpenOrders} that the account has had. */
  int reservedOrders;

  /** The highest {@link AccountLimits#maxReports} that the account has had. */
  int reservedReports;

  int openOrders;
  long openNotional;
  long lastRequestId;

  /** The session to which reports are pushed. */
  long subscriber = Order.NO_SESSION;

  /** The cluster time before which fill-or-kill orders are rejected. */
  long throttledUntilNs;

  /** The cluster time at which the account has its whole burst of messages again. */
  long burstRestoredNs;

  boolean isSuspended;

  private final String name;
  private final Position[] positions = new Position[Exchange.MAX_INSTRUMENTS];
  private AccountLimits limits;

  Account(final int index, final String name) {
    this.index = index;
    this.name = name;
  }

  /** Returns the principal that owns the account. */
  public String name() {
    return name;
  }

  /** Returns the current risk limits. */
  public AccountLimits limits() {
    return limits;
  }

  /** Returns true if the operator has suspended the account. */
  public boolean isSuspended() {
    return isSuspended;
  }

  /** Returns the number of open orders. */
  public int openOrders() {
    return openOrders;
  }

  /** Returns the shares bought minus the shares sold. */
  public long netQuantity(final Instrument instrument) {
    final Position position = positions[instrument.index];
    return position == null ? 0 : position.netQuantity;
  }

  /** Returns an upper bound of the heap of an account without its positions, in bytes. */
  static long heapBytes(final int orders, final int reports) {
    return BASE_HEAP_BYTES
        + ((long) orders + reports) * Order.HEAP_BYTES
        + (long) logCapacity(orders, reports) * Messages.REPORT_LENGTH;
  }

  void limits(final AccountLimits newLimits) {
    limits = newLimits;
  }

  /** Raises the reservations to at least the given numbers. */
  void reserve(final int openOrderCount, final int reportCount) {
    if (openOrderCount > reservedOrders || reportCount > reservedReports) {
      reservedOrders = Math.max(reservedOrders, openOrderCount);
      reservedReports = Math.max(reservedReports, reportCount);
      orders.reserve(reservedOrders, reservedReports);
      reports.reserve(logCapacity(reservedOrders, reservedReports));
    }
  }

  Position position(final Instrument instrument) {
    if (positions[instrument.index] == null) {
      positions[instrument.index] = new Position(index, instrument);
    }
    return positions[instrument.index];
  }

  /** Returns the position in an instrument, or null if it has neither shares nor open orders. */
  Position findPosition(final Instrument instrument) {
    final Position position = positions[instrument.index];
    return position == null || position.isEmpty() ? null : position;
  }

  /** Counts an open order, whose position has been set, against the limits. */
  void addOpenOrder(final Order order) {
    if (!order.isMarked()) {
      order.position.orders(order.side).add(order);
    }
    openOrders++;
    addOpenQuantity(order, order.leavesQuantity());
  }

  /** Reverses {@link #addOpenOrder}. The order's status must still be open. */
  void removeOpenOrder(final Order order) {
    (order.isMarked() ? marked : order.position.orders(order.side)).remove(order);
    order.closeReason = null;
    openOrders--;
    addOpenQuantity(order, -order.leavesQuantity());
  }

  void mark(final Order order, final Reason reason) {
    order.position.orders(order.side).remove(order);
    order.closeReason = reason;
    marked.add(order);
  }

  /** Records a change of an order's open quantity, which is negative for a fill or a reduction. */
  void addOpenQuantity(final Order order, final long shares) {
    order.position.addOpenQuantity(order.side, shares);
    openNotional += shares * order.price;
  }

  /** Other accounts' trades may use half of the log, so that they cannot cause a backlog. */
  boolean hasRoomForFills() {
    return 2 * reports.size() < limits.maxReports();
  }

  boolean isBacklogged() {
    return reports.size() >= limits.maxReports();
  }

  /**
   * Takes a token from a bucket that holds one second of messages, or returns false if it is empty.
   */
  boolean tryTakeMessage(final long nowNs) {
    final int rate = limits.maxMessageRate();
    final long intervalNs = (SECOND_NS - 1L) / rate + 1;
    final long debtNs = Math.max(0, burstRestoredNs - nowNs);
    if (debtNs > (rate - 1) * intervalNs) {
      return false;
    }
    burstRestoredNs = nowNs + debtNs + intervalNs;
    return true;
  }

  /**
   * Checks a new order, or new terms of an open order, against the limits. If the check passes, the
   * new totals are at most their limits, so the sums that maintain them cannot overflow.
   *
   * @param order the order before the change. A new order has no open quantity yet.
   * @param quantity the new total quantity, which exceeds the filled quantity.
   */
  Reason checkRisk(
      final Instrument instrument, final Order order, final long price, final long quantity) {
    if (isSuspended) {
      return Reason.SUSPENDED;
    }
    if (order.canRest() && openOrders - (order.isOpen() ? 1 : 0) >= limits.maxOpenOrders()) {
      return Reason.OPEN_ORDER_LIMIT;
    }
    if (quantity > limits.maxOrderQuantity()) {
      return Reason.ORDER_QUANTITY_LIMIT;
    }
    // A sell trades at the bids, which may be far above its own price.
    final Order bid = order.side == Side.SELL ? instrument.book.opposite(Side.SELL) : null;
    final long shares = quantity - order.filledQuantity;
    final long value = shares * (bid == null ? price : Math.max(price, bid.price));
    if (exceeds(order.filledNotional, value, limits.maxOrderValue())) {
      return Reason.ORDER_VALUE_LIMIT;
    }
    final long oldShares = order.leavesQuantity();
    if (exceeds(
        position(instrument).worstCase(order.side) - oldShares, shares, limits.maxPosition())) {
      return Reason.POSITION_LIMIT;
    }
    return exceeds(openNotional - oldShares * order.price, value, limits.maxNotional())
        ? Reason.NOTIONAL_LIMIT
        : Reason.NONE;
  }

  /** Neither the limit nor {@code added} is negative, so this cannot overflow, unlike a sum. */
  private static boolean exceeds(final long used, final long added, final long limit) {
    return used > limit - added;
  }

  /** The command that reaches the limit may add a few reports of its own beyond it. */
  private static int logCapacity(final int orders, final int reports) {
    return reports + 2 * (orders + 2);
  }
}
