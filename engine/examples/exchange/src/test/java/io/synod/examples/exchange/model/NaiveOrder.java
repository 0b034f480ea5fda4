package io.synod.examples.exchange.model;

import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import java.math.BigInteger;

/** An order of the {@link NaiveExchange}. A new object describes an unknown order. */
final class NaiveOrder implements Cloneable {
  String owner;
  String id;
  String label = "";
  long orderId;
  long reference;
  long symbol;
  long price;
  long quantity;
  long filled;
  BigInteger filledNotional = BigInteger.ZERO;
  long expireTimeNs;
  Long cancelWithSession;
  boolean isInBook;
  Side side = Side.BUY;
  OrderType type = OrderType.LIMIT;
  TimeInForce timeInForce = TimeInForce.GTC;
  SelfTradePrevention prevention;
  OrderStatus status = OrderStatus.REJECTED;

  boolean isOpen() {
    return status == OrderStatus.NEW || status == OrderStatus.PARTIALLY_FILLED;
  }

  long leaves() {
    return isOpen() ? quantity - filled : 0;
  }

  boolean isImmediate() {
    return timeInForce == TimeInForce.IOC || timeInForce == TimeInForce.FOK;
  }

  boolean isGoodTillDate() {
    return timeInForce == TimeInForce.GTD || timeInForce == TimeInForce.DAY;
  }

  /** Returns 1 for a buy and -1 for a sell. */
  long sign() {
    return side == Side.BUY ? 1 : -1;
  }

  NaiveOrder copy() {
    try {
      return (NaiveOrder) clone();
    } catch (final CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }
}
