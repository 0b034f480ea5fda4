package io.synod.examples.exchange.engine;

/** An intrusive doubly linked list. An order is in at most one such list. */
final class OrderList {
  private Order first;
  private Order last;
  private int size;

  /** Returns the oldest order, or null if the list is empty. */
  Order first() {
    return first;
  }

  int size() {
    return size;
  }

  void add(final Order order) {
    order.previous = last;
    order.next = null;
    if (last == null) {
      first = order;
    } else {
      last.next = order;
    }
    last = order;
    size++;
  }

  /** Moves all orders of another list to the end of this one, in constant time. */
  void takeAll(final OrderList other) {
    if (other.first != null) {
      final Order next = other.first.next;
      add(other.first);
      last.next = next;
      last = other.last;
      size += other.size - 1;
      other.first = other.last = null;
      other.size = 0;
    }
  }

  void remove(final Order order) {
    if (order.previous == null) {
      first = order.next;
    } else {
      order.previous.next = order.next;
    }
    if (order.next == null) {
      last = order.previous;
    } else {
      order.next.previous = order.previous;
    }
    size--;
  }
}
