package io.synod.examples.exchange.engine;

import org.agrona.collections.IntArrayList;

/**
 * Gives each open order a small number that is the same on every replica. It is the id of the
 * order's timer, and its place in the pages of a query. It reveals nothing about the owner.
 */
final class OrderSlots {
  private final Order[] orders;

  /** The slots below {@link #end} that have no order. The last one is reused first. */
  final IntArrayList unused = new IntArrayList();

  /** No slot from this one on has ever been used. */
  int end;

  OrderSlots(final int capacity) {
    orders = new Order[capacity];
  }

  int count() {
    return end - unused.size();
  }

  boolean isFull() {
    return count() == orders.length;
  }

  /** Returns the order in a slot, or null. */
  Order get(final int slot) {
    return orders[slot];
  }

  void add(final Order order) {
    put(unused.isEmpty() ? end++ : unused.popInt(), order);
  }

  void put(final int slot, final Order order) {
    order.slot = slot;
    orders[slot] = order;
  }

  void remove(final Order order) {
    orders[order.slot] = null;
    unused.addInt(order.slot);
  }
}
