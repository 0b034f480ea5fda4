package io.synod.verification.workload;

import io.synod.verification.workload.BookOutcome.Event;
import io.synod.verification.workload.BookOutcome.Kind;
import io.synod.verification.workload.BookOutcome.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The resting orders of one symbol of {@link OrderBookMachine}, as two sorted lists. */
@SuppressWarnings("ByteBufferBackingArray") // BookCommand.allocate returns a whole array.
final class Book {
  private static final int LEVEL_LENGTH = 20;
  private static final Level NO_LEVEL = new Level(0, 0, 0);

  record Order(long id, boolean isBuy, long price, long quantity) {
    Order withQuantity(final long newQuantity) {
      return new Order(id, isBuy, price, newQuantity);
    }

    Event event(final Kind kind) {
      return new Event(kind, id, price, quantity, Reason.NONE);
    }

    /** Returns true if this order would trade at a price. */
    boolean accepts(final long other) {
      return isBuy ? price >= other : price <= other;
    }
  }

  private record Level(long price, long quantity, int orders) {}

  final List<Order> bids = new ArrayList<>();
  final List<Order> asks = new ArrayList<>();
  long tradeCount;

  /** Returns the orders of a side in price-time priority. */
  List<Order> side(final boolean isBuy) {
    return isBuy ? bids : asks;
  }

  /** Returns a resting order, or null. */
  Order find(final long id) {
    for (final List<Order> side : List.of(bids, asks)) {
      for (final Order order : side) {
        if (order.id == id) {
          return order;
        }
      }
    }
    return null;
  }

  /** Trades an order, and rests or expires its remainder. */
  void enter(final Order order, final boolean isImmediate, final List<Event> events) {
    final List<Order> opposite = side(!order.isBuy);
    long left = order.quantity;
    while (left > 0 && !opposite.isEmpty() && order.accepts(opposite.get(0).price)) {
      final long traded = Math.min(left, opposite.get(0).quantity);
      events.add(opposite.get(0).withQuantity(traded).event(Kind.TRADE));
      reduce(opposite.get(0), traded);
      left -= traded;
      tradeCount++;
    }
    if (left > 0 && isImmediate) {
      events.add(order.withQuantity(left).event(Kind.EXPIRED));
    } else if (left > 0) {
      final List<Order> own = side(order.isBuy);
      int index = 0;
      while (index < own.size() && own.get(index).accepts(order.price)) {
        index++;
      }
      own.add(index, order.withQuantity(left));
    }
  }

  /** Reduces a resting order in place, and removes it if nothing remains. */
  void reduce(final Order order, final long by) {
    final List<Order> side = side(order.isBuy);
    if (by == order.quantity) {
      side.remove(order);
    } else {
      side.set(side.indexOf(order), order.withQuantity(order.quantity - by));
    }
  }

  /** Returns the number of price levels that a side would have with a new or replaced order. */
  long levelsWith(final Order order) {
    return 1
        + side(order.isBuy).stream()
            .filter(other -> other.id != order.id && other.price != order.price)
            .mapToLong(Order::price)
            .distinct()
            .count();
  }

  /** Returns the best prices and their quantities. */
  List<Long> quote() {
    final Level bid = best(bids);
    final Level ask = best(asks);
    return List.of(bid.price, bid.quantity, ask.price, ask.quantity);
  }

  byte[] encodeTop(final int symbol) {
    final ByteBuffer out = BookCommand.allocate(22, 52, 0);
    quote().forEach(out::putLong);
    out.putLong(tradeCount).putInt(best(bids).orders).putInt(best(asks).orders);
    return out.putInt(symbol).array();
  }

  byte[] encodeDepth(final int symbol, final long maxLevels) {
    final List<List<Level>> sides = List.of(levels(bids, maxLevels), levels(asks, maxLevels));
    final int count = sides.get(0).size() + sides.get(1).size();
    final ByteBuffer out = BookCommand.allocate(23, 4, 8 + count * LEVEL_LENGTH).putInt(symbol);
    for (final List<Level> levels : sides) {
      out.putShort((short) LEVEL_LENGTH).putShort((short) levels.size());
      levels.forEach(
          level -> out.putLong(level.price).putLong(level.quantity).putInt(level.orders));
    }
    return out.array();
  }

  private static Level best(final List<Order> side) {
    return side.isEmpty() ? NO_LEVEL : levels(side, 1).get(0);
  }

  private static List<Level> levels(final List<Order> side, final long maxLevels) {
    final List<Level> levels = new ArrayList<>();
    int end = 0;
    while (end < side.size() && levels.size() < maxLevels) {
      final int start = end;
      final long price = side.get(start).price;
      long quantity = 0;
      while (end < side.size() && side.get(end).price == price) {
        quantity += side.get(end++).quantity;
      }
      levels.add(new Level(price, quantity, end - start));
    }
    return levels;
  }
}
