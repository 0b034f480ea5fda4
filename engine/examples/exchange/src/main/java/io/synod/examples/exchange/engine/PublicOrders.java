package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.BookPageEncoder;

/**
 * The orders that the market data shows, in a hash table by reference number, which queries read in
 * pages. A book cannot serve that purpose, because a query would have to search a long queue for
 * the place where the previous page ended. The layout of the table is the same on every replica,
 * and reveals nothing about the owners of the orders.
 */
final class PublicOrders {
  private static final int MASK = (1 << 15) - 1;
  private static final int ORDERS_PER_PAGE = 512;
  private static final int BUCKETS_PER_PAGE = 4096;

  /** Each bucket is a list with the highest reference number first. */
  private final Order[] buckets = new Order[MASK + 1];

  void add(final Order order) {
    final int bucket = (int) order.reference & MASK;
    Order newer = null;
    Order older = buckets[bucket];
    while (older != null && older.reference > order.reference) {
      newer = older;
      older = older.olderPublic;
    }
    order.olderPublic = older;
    link(bucket, newer, order);
  }

  /** Removes an order that had the given reference number when it was added. */
  void remove(final Order order, final long reference) {
    final int bucket = (int) reference & MASK;
    Order newer = null;
    for (Order other = buckets[bucket]; other != order; other = other.olderPublic) {
      newer = other;
    }
    link(bucket, newer, order.olderPublic);
  }

  /**
   * Encodes the orders of a page, and returns the next cursor or 0. A cursor is a reference number.
   * The page starts in its bucket, and skips the higher numbers there.
   */
  long encodePage(final long cursor, final BookPageEncoder page) {
    final BookPageEncoder.OrdersEncoder orders = page.ordersCount(ORDERS_PER_PAGE);
    final int first = (int) cursor & MASK;
    final int end = Math.min(first + BUCKETS_PER_PAGE, buckets.length);
    int count = 0;
    for (int bucket = first; bucket < end; bucket++) {
      for (Order order = buckets[bucket]; order != null; order = order.olderPublic) {
        if (bucket == first && cursor != 0 && order.reference > cursor) {
          continue;
        }
        if (count++ == ORDERS_PER_PAGE) {
          return order.reference;
        }
        orders
            .next()
            .reference(order.reference)
            .price((int) order.price)
            .shares((int) order.leavesQuantity())
            .stockLocate(order.position.instrument.index + 1);
      }
    }
    orders.resetCountToIndex();
    return end == buckets.length ? 0 : Long.MAX_VALUE - MASK + end;
  }

  private void link(final int bucket, final Order newer, final Order older) {
    if (newer == null) {
      buckets[bucket] = older;
    } else {
      newer.olderPublic = older;
    }
  }
}
