package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.protocol.ClientOrderId;

/**
 * The orders of all accounts, indexed by account and client order id. An id is remembered while its
 * order is open, and then until the account's trading day ends. If the pool is full, new ids are
 * refused. An open order reserves a second entry, so the id of its cancel always fits.
 *
 * <p>An account may hold twice as many entries as are still free (Choudhury and Hahne, "Dynamic
 * Queue Length Thresholds for Shared-Memory Packet Switches", 1998). The last third of the pool is
 * only for accounts that hold less than a sixteenth of it.
 *
 * <p>Ending a day takes constant time, because a forgotten entry stays in the hash table until it
 * is reused. The table grows by linear hashing (Litwin, 1980), so it never pauses to rehash, and a
 * pool that is hardly used stays in the cache. The table's layout differs between replicas, because
 * the hash function has a secret key. This is deterministic only because nothing iterates over the
 * table.
 */
final class OrderStore {
  /** The number of entries that the heap holds beside the accounts and the instruments. */
  int capacity;

  /** The most entries that were ever in use or reserved. Their objects are never released. */
  int peak;

  final OrderSlots open;

  private final IntrusiveList<Order> forgotten = new IntrusiveList<>();
  private final Order[] buckets;
  private int usedBuckets = 1;
  private int size;

  OrderStore(final int maxCapacity, final int maxOpenOrders) {
    open = new OrderSlots(maxOpenOrders);
    buckets = new Order[Math.max(1, maxCapacity)];
  }

  /** Returns the number of entries that are neither in use nor reserved. */
  int free() {
    return capacity - size - open.count();
  }

  /** Returns the number of entries that an account can take, if no other account takes any. */
  int remaining(final Account account) {
    final int held = account.closed.size() + account.aliases.size() + 2 * account.openOrders;
    final int share = Math.max(capacity / 16 - held, free() - capacity / 3);
    return Math.max(0, Math.min(share, (2 * free() - held) / 3));
  }

  /** Returns true if an account can take the entries of an open order. */
  boolean hasRoom(final Account account) {
    return remaining(account) >= 2;
  }

  /** Returns the order that has this id or {@linkplain #alias alias}, or null. */
  Order find(final Account account, final ClientOrderId id) {
    final Order entry = lookUp(account, id, hash(account, id));
    if (entry == null || (entry.day < account.day && !entry.isOpen())) {
      return null;
    }
    return entry.target == null ? entry : entry.target;
  }

  /** Returns a cleared order with an unused id. The caller must open it. */
  Order create(final Account account, final ClientOrderId id) {
    Order order = forgotten.first();
    if (order == null) {
      order = new Order();
      split();
      split();
    } else {
      forgotten.remove(order);
      unindex(order);
      order.clear();
    }
    order.owner = account;
    index(order, id);
    peak = Math.max(peak, ++size + open.count() + 1);
    return order;
  }

  /** Makes a further, unused id lead to an order for the rest of the day. */
  void alias(final Order order, final ClientOrderId id) {
    final Order alias = create(order.owner, id);
    alias.target = order;
    alias.day = order.owner.day;
    order.owner.aliases.add(alias);
  }

  /** Gives an open order an unused id, and keeps the old one as an alias. */
  void rename(final Order order, final ClientOrderId id) {
    unindex(order);
    alias(order, order.clientOrderId);
    index(order, id);
  }

  /** Remembers a closed order, unless it was marked on an earlier day. */
  void retire(final Order order) {
    order.day = Math.min(order.day, order.owner.day);
    if (order.day == order.owner.day) {
      order.owner.closed.add(order);
    } else {
      forgotten.add(order);
      size--;
    }
  }

  /** Forgets all ids of an account, except the current ids of the orders that can still trade. */
  void endDay(final Account account) {
    account.day++;
    size -= account.closed.size() + account.aliases.size();
    forgotten.takeAll(account.closed);
    forgotten.takeAll(account.aliases);
  }

  private Order lookUp(final Account account, final ClientOrderId id, final int hash) {
    Order entry = buckets[bucket(hash)];
    while (entry != null
        && (entry.hash != hash || entry.owner != account || !entry.clientOrderId.equals(id))) {
      entry = entry.collision;
    }
    return entry;
  }

  /** Displaces a forgotten entry with the same id, so that no account can build a long chain. */
  private void index(final Order order, final ClientOrderId id) {
    order.hash = hash(order.owner, order.clientOrderId.set(id));
    final Order displaced = lookUp(order.owner, id, order.hash);
    if (displaced != null) {
      unindex(displaced);
    }
    link(order);
  }

  private void link(final Order order) {
    final int bucket = bucket(order.hash);
    order.collision = buckets[bucket];
    buckets[bucket] = order;
  }

  /** Has no effect on an entry that has been displaced. */
  private void unindex(final Order order) {
    final int bucket = bucket(order.hash);
    Order before = null;
    Order entry = buckets[bucket];
    for (; entry != null && entry != order; entry = entry.collision) {
      before = entry;
    }
    if (entry != null && before == null) {
      buckets[bucket] = order.collision;
    } else if (entry != null) {
      before.collision = order.collision;
    }
  }

  /** Adds a bucket, which takes about half of the entries of an older one. */
  private void split() {
    if (usedBuckets < buckets.length) {
      final int older = usedBuckets - Integer.highestOneBit(usedBuckets);
      Order next = buckets[older];
      buckets[older] = null;
      usedBuckets++;
      for (Order entry = next; entry != null; entry = next) {
        next = entry.collision;
        link(entry);
      }
    }
  }

  private int bucket(final int hash) {
    final int half = Integer.highestOneBit(usedBuckets);
    final int bucket = hash & (2 * half - 1);
    return bucket < usedBuckets ? bucket : bucket - half;
  }

  private static int hash(final Account account, final ClientOrderId id) {
    return id.hashCode() + account.name().hashCode();
  }
}
