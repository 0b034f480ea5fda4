package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.ExecutionReportEncoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** The limits, positions and orders of one principal. */
public final class Account {
  /** An upper bound of the heap of an account without its positions and its orders. */
  static final int HEAP_BYTES = 3584 + Exchange.MAX_INSTRUMENTS * Long.BYTES;

  static final long DAY_NS = TimeUnit.DAYS.toNanos(1);

  /** The name as the execution reports encode it. */
  final byte[] encodedName;

  final Budget sweepBudget = new Budget(Budget.MATCHES);

  /**
   * The orders that the {@link Canceller} has marked. They are not in the lists of the positions.
   */
  final IntrusiveList<Order> marked = new IntrusiveList<>();

  /** The closed orders and the aliases of the current trading day. */
  final IdTable history;

  /** What the {@link HistoryQuota} charges to the account's share, and to the reserve. */
  long heldBytes;

  long borrowedBytes;

  /** Counts the trading days. Replicas may differ in where they started to count. */
  long day;

  long dayEndNs;

  /** The cursor of this account in the pages of a query. */
  int number;

  /** The sequence of the latest execution report. */
  long lastSequence;

  int openOrders;
  long openNotional;
  long lastRequestId;

  /** The session to which reports are pushed. */
  long subscriber = Order.NO_SESSION;

  /** The session that has sent the latest Supersede. */
  long gateway = Order.NO_SESSION;

  /** The cluster time before which fill-or-kill orders are rejected. */
  long throttledUntilNs;

  boolean isSuspended;
  AccountLimits limits;

  private final String name;
  private final Position[] positions = new Position[Exchange.MAX_INSTRUMENTS];

  Account(final String name, final IdTable history) {
    this.history = history;
    this.name = name;
    encodedName =
        Arrays.copyOf(
            name.getBytes(StandardCharsets.US_ASCII), ExecutionReportEncoder.accountLength());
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

  public int openOrders() {
    return openOrders;
  }

  /** Returns the shares bought minus the shares sold. */
  public long netQuantity(final Instrument instrument) {
    final Position position = positions[instrument.index];
    return position == null ? 0 : position.netQuantity;
  }

  /** Discards the positions and the suspension of an account that is closed. */
  void clear() {
    Arrays.fill(positions, null);
    isSuspended = false;
  }

  Position position(final Instrument instrument) {
    if (positions[instrument.index] == null) {
      positions[instrument.index] = new Position(instrument);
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
    order.markedDay = day;
    marked.add(order);
  }

  /** Records a change of an order's open quantity, which is negative for a fill or a reduction. */
  void addOpenQuantity(final Order order, final long shares) {
    order.position.addOpenQuantity(order.side, shares);
    openNotional += shares * order.price;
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
}
