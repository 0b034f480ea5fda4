package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.protocol.ClientOrderId;
import org.agrona.BitUtil;
import org.agrona.collections.IntArrayList;

/**
 * Gives each open order a small number that is the same on every replica. It is the id of the
 * order's timer, and its place in the pages of a query. It reveals nothing about the owner.
 *
 * <p>A hash table finds an open order by its current id. Its layout differs between replicas, so
 * nothing may iterate over it.
 */
final class OrderSlots {
  private final Order[] orders;
  private final Order[] buckets;

  /** The slots below {@link #end} that have no order. The last one is reused first. */
  final IntArrayList unused = new IntArrayList();

  /** No slot from this one on has ever been used. */
  int end;

  OrderSlots(final int capacity) {
    orders = new Order[capacity];
    buckets = new Order[BitUtil.findNextPositivePowerOfTwo(Math.max(1, capacity))];
  }

  int count() {
    return end - unused.size();
  }

  int capacity() {
    return orders.length;
  }

  /**
   * The last eighth of the slots is for accounts that have fewer than twice the free ones and a
   * twelfth of all. The very last slot is for an order that does not rest.
   */
  boolean hasRoom(final Account account, final boolean canRest) {
    final int free = capacity() - count();
    if (!canRest) {
      return free > 0;
    }
    return free > 1
        && (free > capacity() / 8 || account.openOrders < Math.min(2 * free, capacity() / 12));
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
    link(order);
  }

  void remove(final Order order) {
    orders[order.slot] = null;
    unused.addInt(order.slot);
    unlink(order);
  }

  /** Returns the open order whose current id this is, or null. */
  Order find(final Account account, final ClientOrderId id) {
    Order order = buckets[bucket(account, id)];
    while (order != null && (order.owner != account || !order.clientOrderId.equals(id))) {
      order = order.collision;
    }
    return order;
  }

  void rename(final Order order, final ClientOrderId id) {
    unlink(order);
    order.clientOrderId.set(id);
    link(order);
  }

  private void link(final Order order) {
    order.bucket = bucket(order.owner, order.clientOrderId);
    order.collision = buckets[order.bucket];
    buckets[order.bucket] = order;
  }

  private void unlink(final Order order) {
    Order before = buckets[order.bucket];
    if (before == order) {
      buckets[order.bucket] = order.collision;
      return;
    }
    while (before.collision != order) {
      before = before.collision;
    }
    before.collision = order.collision;
  }

  private int bucket(final Account account, final ClientOrderId id) {
    return (id.hashCode() + account.name().hashCode()) & (buckets.length - 1);
  }
}
