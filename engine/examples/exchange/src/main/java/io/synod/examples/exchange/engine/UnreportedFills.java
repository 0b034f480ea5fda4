package io.synod.examples.exchange.engine;

/** The orders of an account whose latest fills have no report yet, in an intrusive queue. */
final class UnreportedFills {
  /** The ends of the circular queue meet in this order. */
  private final Order end = new Order(0);

  UnreportedFills() {
    end.nextUnreported = end.previousUnreported = end;
  }

  /** Returns the order that has waited longest, or null. */
  Order first() {
    return next(end);
  }

  Order next(final Order order) {
    return order.nextUnreported == end ? null : order.nextUnreported;
  }

  /** Appends an order unless it is in the queue. */
  void add(final Order order) {
    if (order.nextUnreported == null) {
      order.nextUnreported = end;
      order.previousUnreported = end.previousUnreported;
      end.previousUnreported.nextUnreported = order;
      end.previousUnreported = order;
    }
  }

  /** Removes an order if it is in the queue. */
  void remove(final Order order) {
    if (order.nextUnreported != null) {
      order.previousUnreported.nextUnreported = order.nextUnreported;
      order.nextUnreported.previousUnreported = order.previousUnreported;
      order.nextUnreported = order.previousUnreported = null;
    }
  }
}
