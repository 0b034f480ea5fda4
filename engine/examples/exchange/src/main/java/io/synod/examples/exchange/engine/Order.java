package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.ClientOrderId;

/** An open order, or a temporary copy of a closed one. The object is reused after it has closed. */
public final class Order extends IntrusiveList.Node<Order> {
  /**
   * An upper bound of an order's heap with its id and index entries. All such bounds assume
   * references of 8 bytes, as ZGC has them.
   */
  static final int HEAP_BYTES = 328;

  /** The value of {@link #sessionId} if the order outlives the session that entered it. */
  static final long NO_SESSION = 0;

  /** The {@link #closeReason} of an order whose expiry time has passed. */
  static final Reason EXPIRY = Reason.INVALID_TIME_IN_FORCE;

  final ClientOrderId clientOrderId = new ClientOrderId();

  Account owner;

  /** The {@link Account#day} on which the order was marked, or else the largest long. */
  long markedDay;

  /** The index in the {@link OrderSlots} while the order is open. */
  int slot;

  long orderId;

  /** The id in the market data. Within a price level, a lower reference has priority. */
  long reference;

  long symbol;
  long price;
  long quantity;
  long filledQuantity;
  long filledNotional;
  long sessionId;
  long expireTimeNs;

  /** The two halves of the label. */
  long label0;

  long label1;
  Side side;
  OrderType type;
  TimeInForce timeInForce;
  SelfTradePrevention selfTradePrevention;
  OrderStatus status;

  /** The account's position in the instrument. It is valid only while the order is open. */
  Position position;

  /** The neighbours in the circular queue of a price level, or null if the order does not rest. */
  Order ahead;

  Order behind;

  /** The next order in the same bucket of the {@link OrderSlots}. */
  Order collision;

  int bucket;

  /** The reason for which the {@link Canceller} has marked this open order, or null. */
  Reason closeReason;

  /** Whether the order can still use the id that was prepaid for a reduction. */
  boolean hasSpareId;

  private int entry;
  private long entryDay;

  Order() {
    clear();
  }

  public Account owner() {
    return owner;
  }

  /** Returns the id that the exchange assigned. */
  public long orderId() {
    return orderId;
  }

  /** Returns the order's reference number in the market data. */
  public long reference() {
    return reference;
  }

  /** Returns the limit price in units of 0.0001. */
  public long price() {
    return price;
  }

  /** Returns the number of shares that can still trade. */
  public long leavesQuantity() {
    return isOpen() ? quantity - filledQuantity : 0;
  }

  /** Returns the position of the order's outcome or first alias in today's history, if any. */
  int entry() {
    return entryDay == owner.day ? entry : IdTable.NONE;
  }

  void entry(final int position) {
    entry = position;
    entryDay = owner.day;
  }

  boolean isOpen() {
    return status == OrderStatus.NEW || status == OrderStatus.PARTIALLY_FILLED;
  }

  boolean isMarked() {
    return closeReason != null;
  }

  boolean isResting() {
    return ahead != null;
  }

  /** Returns true if the quantity that does not trade on entry stays in the book. */
  boolean canRest() {
    return timeInForce != TimeInForce.IOC && timeInForce != TimeInForce.FOK;
  }

  /** Returns true if the order has an expiry timer while it is open. */
  boolean expires() {
    return timeInForce == TimeInForce.GTD || timeInForce == TimeInForce.DAY;
  }

  /** Resets everything except the owner and the id, so that the object stands for no order. */
  void clear() {
    markedDay = Long.MAX_VALUE;
    entry = IdTable.NONE;
    hasSpareId = true;
    orderId = reference = symbol = price = quantity = filledQuantity = filledNotional = 0;
    expireTimeNs = label0 = label1 = 0;
    sessionId = NO_SESSION;
    side = Side.BUY;
    type = OrderType.LIMIT;
    timeInForce = TimeInForce.GTC;
    selfTradePrevention = SelfTradePrevention.NONE;
    status = OrderStatus.REJECTED;
  }

  /** Copies the terms that the client chose. */
  void copyTerms(final Order request) {
    symbol = request.symbol;
    price = request.price;
    quantity = request.quantity;
    sessionId = request.sessionId;
    expireTimeNs = request.expireTimeNs;
    label0 = request.label0;
    label1 = request.label1;
    side = request.side;
    type = request.type;
    timeInForce = request.timeInForce;
    selfTradePrevention = request.selfTradePrevention;
  }
}
