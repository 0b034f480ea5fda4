package io.synod.examples.exchange.engine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.examples.exchange.protocol.ClientOrderId;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the orders of all accounts by client order id. An id is remembered while it is the current
 * id of an open order, and then until the account's trading day ends.
 *
 * <p>Only open orders are objects. All other ids are in the {@link Account#history}, where a value
 * is either the outcome of a closed order or an alias. An alias is an int: the position of another
 * entry, or the complement of an open order's slot. Only an order's first alias of the day names
 * its slot, and the others lead to that one, so closing an order redirects at most one entry.
 */
final class OrderStore {
  final OrderSlots open;
  final HistoryQuota quota = new HistoryQuota();

  private final PagedMemory.Pool pool = new PagedMemory.Pool();
  private final IntrusiveList<Order> freeOrders = new IntrusiveList<>();
  private final UnsafeBuffer alias = new UnsafeBuffer(new byte[Integer.BYTES]);
  private final OutcomeCodec outcomes;

  OrderStore(final int maxOpenOrders, final List<Instrument> instruments) {
    open = new OrderSlots(maxOpenOrders);
    outcomes = new OutcomeCodec(instruments);
  }

  IdTable newHistory() {
    return new IdTable(pool);
  }

  boolean contains(final Account account, final ClientOrderId id) {
    return open.find(account, id) != null || account.history.find(id) != IdTable.NONE;
  }

  /**
   * Returns the order that has this id or {@linkplain #alias alias}, or null.
   *
   * @param copy is filled and returned if the order is closed.
   */
  Order find(final Account account, final ClientOrderId id, final Order copy) {
    final Order order = open.find(account, id);
    final int entry = order == null ? account.history.find(id) : IdTable.NONE;
    return entry == IdTable.NONE ? order : resolve(account, entry, copy);
  }

  /** Returns a cleared order with an unused id. The caller must {@link #add} it. */
  Order create(final Account account, final ClientOrderId id) {
    final Order order = freeOrders.size() == 0 ? new Order() : freeOrders.removeLast();
    order.clear();
    order.owner = account;
    order.clientOrderId.set(id);
    return order;
  }

  /** Stores an order that its account has just counted as open. */
  void add(final Order order) {
    open.add(order);
    quota.charge(order.owner);
  }

  /**
   * Makes a further, unused id lead to an order for the rest of the day.
   *
   * @param isBorrowed whether the reserve pays for the id, instead of the account's share.
   */
  void alias(final Order order, final ClientOrderId id, final boolean isBorrowed) {
    final long bytesBefore = order.owner.history.bytes();
    final boolean isFirst = order.entry() == IdTable.NONE;
    alias.putInt(0, isFirst ? ~order.slot : order.entry(), LITTLE_ENDIAN);
    final int entry = order.owner.history.add(id, alias);
    if (isFirst) {
      order.entry(entry);
    }
    quota.borrow(order.owner, isBorrowed ? order.owner.history.bytes() - bytesBefore : 0);
  }

  /** Gives an open order an unused id, and keeps the old one as an {@link #alias}. */
  void rename(final Order order, final ClientOrderId id, final boolean isBorrowed) {
    alias(order, order.clientOrderId, isBorrowed);
    open.rename(order, id);
  }

  /**
   * Remembers the outcome of a closed order, unless it was marked on an earlier day. The object
   * stays readable until the next call of {@link #create}.
   */
  void retire(final Order order) {
    if (order.markedDay >= order.owner.day) {
      remember(order);
    }
    open.remove(order);
    freeOrders.add(order);
    quota.charge(order.owner);
  }

  /** Adds the outcome of a closed order to its account's history. */
  void remember(final Order order) {
    final IdTable history = order.owner.history;
    final int outcome = history.add(order.clientOrderId, outcomes.encode(order));
    if (order.entry() != IdTable.NONE) {
      history.value(order.entry()).putInt(0, outcome, LITTLE_ENDIAN);
    }
    order.entry(outcome);
  }

  /** Forgets all ids of an account, except the current ids of the orders that can still trade. */
  void endDay(final Account account) {
    account.day++;
    account.history.clear();
    quota.borrow(account, -account.borrowedBytes);
  }

  private Order resolve(final Account account, final int entry, final Order copy) {
    final UnsafeBuffer value = account.history.value(entry);
    if (value.capacity() == alias.capacity()) {
      final int target = value.getInt(0, LITTLE_ENDIAN);
      return target < 0 ? open.get(~target) : resolve(account, target, copy);
    }
    outcomes.decode(value, copy);
    copy.owner = account;
    copy.clientOrderId.set(account.history.id(entry));
    copy.entry(entry);
    return copy;
  }
}
