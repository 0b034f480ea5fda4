package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * The resting orders of one instrument, in price-time priority.
 *
 * <p>The book is a price ladder: arrays with one element for each tick of the price band. Both
 * sides share the ladder, because every bid is below every ask. A two-level bitmap finds the next
 * occupied level. The cost of an operation therefore does not depend on the number of orders or
 * levels, and no choice of prices can fill the book.
 */
public final class Book {
  /** The level number that stands for no level. Other levels count ticks from the lowest price. */
  public static final int NO_LEVEL = -1;

  private static final int HEAP_BYTES_PER_TICK = 25;

  /** The definition that the ladder covers. */
  final InstrumentSpec spec;

  private final long lowPrice;
  private final long tickSize;

  /** The oldest order of each level. The queue is circular, so its {@code ahead} is the newest. */
  private final Order[] heads;

  private final long[] quantities;
  private final int[] counts;
  private final TickSet occupied;
  private int bestBid = NO_LEVEL;
  private int bestAsk = NO_LEVEL;

  Book(final InstrumentSpec spec) {
    this.spec = spec;
    lowPrice = spec.lowPrice();
    tickSize = spec.tickSize();
    heads = new Order[spec.ticks()];
    quantities = new long[heads.length];
    counts = new int[heads.length];
    occupied = new TickSet(heads.length);
  }

  /** Returns the best level of a side, or {@link #NO_LEVEL} if the side is empty. */
  public int bestLevel(final Side side) {
    return side == Side.BUY ? bestBid : bestAsk;
  }

  /** Returns the next worse level of a side, or {@link #NO_LEVEL} if there is none. */
  public int nextLevel(final Side side, final int level) {
    return side == Side.BUY ? occupied.below(level) : occupied.above(level);
  }

  /** Returns the price of a level in units of 0.0001. */
  public long price(final int level) {
    return lowPrice + level * tickSize;
  }

  /** Returns the total open quantity of a level in shares. */
  public long quantity(final int level) {
    return quantities[level];
  }

  /** Returns the number of orders at a level. */
  public int orderCount(final int level) {
    return counts[level];
  }

  /** Returns a new list of the orders of a side, in price-time priority. */
  public List<Order> orders(final Side side) {
    final List<Order> orders = new ArrayList<>();
    for (Order order = best(side); order != null; order = next(order)) {
      orders.add(order);
    }
    return orders;
  }

  /** Returns an upper bound of the heap of a book without its orders, in bytes. */
  static long heapBytes(final InstrumentSpec spec) {
    return 1024 + (long) spec.ticks() * HEAP_BYTES_PER_TICK;
  }

  /** Returns true if an incoming order of this side and limit price trades with a resting order. */
  static boolean crosses(final Side side, final long price, final Order resting) {
    return resting != null && (side == Side.BUY ? price >= resting.price : price <= resting.price);
  }

  /** Returns the resting order that an incoming order of this side reaches first, or null. */
  Order opposite(final Side side) {
    return best(side == Side.BUY ? Side.SELL : Side.BUY);
  }

  /** Returns the order that follows a resting order in price-time priority, or null. */
  Order next(final Order order) {
    final int level = level(order);
    return order.behind != heads[level] ? order.behind : head(nextLevel(order.side, level));
  }

  /** Returns true if all orders are within the band of another definition. */
  boolean isWithin(final InstrumentSpec other) {
    final int last = heads.length - 1;
    final int lowest = heads[0] == null ? occupied.above(0) : 0;
    final int highest = heads[last] == null ? occupied.below(last) : last;
    return lowest == NO_LEVEL || (other.isInBand(price(lowest)) && other.isInBand(price(highest)));
  }

  /** Appends an order to the queue at its price. It must not cross the book. */
  void add(final Order order) {
    final int level = level(order);
    final Order head = heads[level];
    if (head == null) {
      heads[level] = order.ahead = order.behind = order;
      openLevel(order.side, level);
    } else {
      order.ahead = head.ahead;
      order.behind = head;
      head.ahead.behind = order;
      head.ahead = order;
    }
    counts[level]++;
    quantities[level] += order.leavesQuantity();
  }

  /** Removes a resting order. Its status must still be open. */
  void remove(final Order order) {
    final int level = level(order);
    quantities[level] -= order.leavesQuantity();
    if (--counts[level] == 0) {
      closeLevel(order.side, level);
    } else {
      order.ahead.behind = order.behind;
      order.behind.ahead = order.ahead;
      if (heads[level] == order) {
        heads[level] = order.behind;
      }
    }
    order.ahead = order.behind = null;
  }

  /** Records that the open quantity of a resting order has shrunk by this many shares. */
  void reduce(final Order order, final long shares) {
    quantities[level(order)] -= shares;
  }

  private void openLevel(final Side side, final int level) {
    occupied.add(level);
    if (side == Side.BUY) {
      bestBid = Math.max(bestBid, level);
    } else if (bestAsk == NO_LEVEL || level < bestAsk) {
      bestAsk = level;
    }
  }

  private void closeLevel(final Side side, final int level) {
    heads[level] = null;
    occupied.remove(level);
    if (level == bestBid) {
      bestBid = nextLevel(side, level);
    } else if (level == bestAsk) {
      bestAsk = nextLevel(side, level);
    }
  }

  private Order best(final Side side) {
    return head(bestLevel(side));
  }

  private Order head(final int level) {
    return level == NO_LEVEL ? null : heads[level];
  }

  private int level(final Order order) {
    return (int) (order.price - lowPrice) / (int) tickSize;
  }
}
