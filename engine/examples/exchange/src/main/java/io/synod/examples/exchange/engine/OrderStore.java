package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.protocol.ClientOrderId;
import java.util.Arrays;
import org.agrona.BitUtil;

/**
 * The orders of one account, indexed by client order id. Each account has its own store, so a
 * command cannot name an order of another account.
 *
 * <p>Closed orders stay in a history, which serves status queries and detects duplicate ids. If the
 * history is full, a new order reuses the oldest object in it, so the steady state allocates
 * nothing. The latest alias of an open order is pinned outside the history, because the owner may
 * not have read the outcome of its latest request, and may believe that this id is current.
 *
 * <p>The layout of the hash table differs between replicas, because the hash function has a secret
 * key. This is deterministic only because nothing iterates over the table.
 */
final class OrderStore {
  /** True if an unknown id may have been used before. */
  boolean hasForgotten;

  private final OrderList history = new OrderList();
  private Order[] slots = {};
  private Order[] buckets = {};
  private int size;
  private int historyLength;
  private int pinned;

  /** Makes room for the given numbers of open and closed orders, which must not decrease. */
  void reserve(final int openOrders, final int closedOrders) {
    historyLength = closedOrders;
    slots = Arrays.copyOf(slots, openOrders + closedOrders + 1);
    buckets = new Order[BitUtil.findNextPositivePowerOfTwo(2 * slots.length)];
    for (int slot = 0; slot < size; slot++) {
      index(slots[slot]);
    }
  }

  int size() {
    return size;
  }

  Order atSlot(final int slot) {
    return slots[slot];
  }

  OrderList history() {
    return history;
  }

  /** Returns true if an order has this id, or had it and is still in the history. */
  boolean contains(final ClientOrderId id) {
    return lookUp(id) != null;
  }

  /** Returns the open or closed order that has this id or {@linkplain #alias alias}, or null. */
  Order find(final ClientOrderId id) {
    final Order entry = lookUp(id);
    if (entry == null || entry.status != OrderStatus.REJECTED) {
      return entry;
    }
    final Order order = slots[(int) entry.reference];
    return order.orderId == entry.orderId && order.status != OrderStatus.REJECTED ? order : null;
  }

  /** Returns a cleared order with the given id. It reuses the oldest order of a full history. */
  Order create(final ClientOrderId id) {
    if (history.size() <= historyLength && size < slots.length) {
      return append(id);
    }
    hasForgotten = true;
    final Order order = history.first();
    history.remove(order);
    order.clear();
    changeId(order, id);
    return order;
  }

  /** Creates an order in the next unused slot. */
  Order append(final ClientOrderId id) {
    final Order order = new Order(size);
    slots[size++] = order;
    order.clientOrderId.set(id);
    index(order);
    return order;
  }

  /**
   * Makes a further id lead to an order. The alias is a cleared order, which has the order's id
   * and, as its reference, the order's slot.
   */
  void alias(final Order order, final ClientOrderId id) {
    final long orderId = order.orderId;
    final Order alias = create(id);
    alias.orderId = orderId;
    alias.reference = order.slot;
    unpin(order);
    if (order.isOpen() && pinned < historyLength / 2) {
      pin(alias);
    } else {
      history.add(alias);
    }
  }

  void pin(final Order alias) {
    slots[(int) alias.reference].alias = alias;
    pinned++;
  }

  /** Moves an order that has just been closed to the history. */
  void retire(final Order order) {
    unpin(order);
    history.add(order);
  }

  /** Makes an alias the newest entry of the history, because a request has named it. */
  void refresh(final ClientOrderId id) {
    final Order entry = lookUp(id);
    if (entry != null
        && entry.status == OrderStatus.REJECTED
        && slots[(int) entry.reference].alias != entry) {
      history.remove(entry);
      history.add(entry);
    }
  }

  /** Gives an open order a new id, and keeps the old one as an alias. */
  void rename(final Order order, final ClientOrderId id) {
    alias(order, order.clientOrderId);
    changeId(order, id);
  }

  private void unpin(final Order order) {
    if (order.alias != null) {
      history.add(order.alias);
      order.alias = null;
      pinned--;
    }
  }

  private void changeId(final Order order, final ClientOrderId id) {
    final int bucket = bucket(order.clientOrderId);
    if (buckets[bucket] == order) {
      buckets[bucket] = order.collision;
    } else {
      Order before = buckets[bucket];
      while (before.collision != order) {
        before = before.collision;
      }
      before.collision = order.collision;
    }
    order.clientOrderId.set(id);
    index(order);
  }

  private Order lookUp(final ClientOrderId id) {
    Order order = buckets[bucket(id)];
    while (order != null && !order.clientOrderId.equals(id)) {
      order = order.collision;
    }
    return order;
  }

  private void index(final Order order) {
    final int bucket = bucket(order.clientOrderId);
    order.collision = buckets[bucket];
    buckets[bucket] = order;
  }

  private int bucket(final ClientOrderId id) {
    return id.hashCode() & (buckets.length - 1);
  }
}
