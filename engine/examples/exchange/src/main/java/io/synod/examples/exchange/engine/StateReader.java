package io.synod.examples.exchange.engine;

import io.synod.api.SnapshotInput;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the output of {@link StateWriter}, and rebuilds the books and the totals from the open
 * orders. The node has verified the snapshot's checksum.
 *
 * <p>It also migrates the {@linkplain SnapshotHead#isEarlierLayout earlier layout}, which has the
 * closed orders and the aliases of an account in place of its {@link IdTable}.
 */
final class StateReader {
  private final UnsafeBuffer field = new UnsafeBuffer(new byte[ClientOrderId.LENGTH]);
  private final ClientOrderId id = new ClientOrderId();
  private final List<Order> openOrders = new ArrayList<>();
  private final SnapshotInput input;
  private final SnapshotHead head;
  private final Exchange exchange;

  /** Creates a reader that fills an empty exchange. */
  StateReader(final SnapshotInput input, final SnapshotHead head, final Exchange exchange) {
    this.input = input;
    this.head = head;
    this.exchange = exchange;
  }

  void read() {
    head.copyTo(exchange);
    read(exchange.cancelBudget);
    exchange.isCancelling = get() != 0;
    for (long i = get(); i > 0; i--) {
      final InstrumentSpec spec = new InstrumentSpec(get(), get(), get(), get(), get());
      final Instrument instrument = exchange.addInstrument(spec);
      instrument.isHalted = get() != 0;
      instrument.spec =
          new InstrumentSpec(spec.symbol(), spec.tickSize(), spec.lotSize(), get(), get());
    }
    for (long i = get(); i > 0; i--) {
      final Account account = readAccount();
      exchange.closedAccounts.put(account.name(), account);
    }
    for (long i = get(); i > 0; i--) {
      final Account account = exchange.addAccount(readAccount());
      exchange.instruments.forEach(instrument -> account.position(instrument).netQuantity = get());
    }
    readQuota();
    exchange.orders.open.end = (int) get();
    for (long i = get(); i > 0; i--) {
      exchange.orders.open.unused.addInt((int) get());
    }
    // The queues of the books and the lists of the positions are in the order of the references.
    openOrders.sort(Comparator.comparingLong(Order::reference));
    for (final Order order : openOrders) {
      order.owner.addOpenOrder(order);
      exchange.orders.quota.charge(order.owner);
      order.position.instrument.book.add(order);
      if (order.sessionId != Order.NO_SESSION) {
        exchange.accountsBySession.put(order.sessionId, order.owner);
      }
    }
  }

  private void readQuota() {
    final long size = get();
    final long peak = get();
    if (head.isEarlierLayout()) {
      // Both numbers count the objects of a pool that the history has replaced.
      exchange.divideHeap();
    } else {
      exchange.orders.quota.heapBytes = size;
      exchange.orders.quota.peakBytes = peak;
    }
  }

  private Account readAccount() {
    final Account account = new Account(input.readString(), exchange.orders.newHistory());
    account.limits = new AccountLimits(get(), get(), get(), (int) get(), get(), (int) get());
    account.number = (int) get();
    account.isSuspended = get() != 0;
    account.dayEndNs = get();
    account.lastRequestId = get();
    account.lastSequence = get();
    account.subscriber = get();
    account.gateway = get();
    account.throttledUntilNs = get();
    read(account.sweepBudget);
    for (long i = get(); i > 0; i--) {
      readOrder(exchange.orders.create(account, getId()));
    }
    if (head.isEarlierLayout()) {
      readEarlierAliases(account);
    } else {
      account.history.load(input);
      exchange.orders.quota.borrow(account, get());
    }
    return account;
  }

  private void readEarlierAliases(final Account account) {
    final Order closed = new Order();
    for (long i = get(); i > 0; i--) {
      final Order target = exchange.orders.find(account, getId(), closed);
      exchange.orders.alias(target, getId(), false);
    }
    exchange.orders.quota.charge(account);
  }

  private void readOrder(final Order order) {
    order.orderId = get();
    order.reference = get();
    order.symbol = get();
    order.price = get();
    order.quantity = get();
    order.filledQuantity = get();
    order.filledNotional = get();
    order.sessionId = get();
    order.expireTimeNs = get();
    order.label0 = get();
    order.label1 = get();
    order.side = Side.get(input.readByte());
    order.type = OrderType.get(input.readByte());
    order.timeInForce = TimeInForce.get(input.readByte());
    order.selfTradePrevention = SelfTradePrevention.get(input.readByte());
    order.status = OrderStatus.get(input.readByte());
    if (order.isOpen()) {
      readOpenOrder(order);
    } else {
      order.position = new Position(exchange.instrument(order.symbol));
      exchange.orders.remember(order);
    }
  }

  private void readOpenOrder(final Order order) {
    order.position = order.owner.position(exchange.instrument(order.symbol));
    exchange.orders.open.put((int) get(), order);
    if (!head.isEarlierLayout()) {
      order.entry((int) get());
      order.hasSpareId = get() != 0;
    }
    openOrders.add(order);
    final Reason reason = Reason.get((short) Byte.toUnsignedInt(input.readByte()));
    if (reason != Reason.NULL_VAL) {
      order.closeReason = reason;
      order.markedDay = get();
      order.owner.marked.add(order);
    }
  }

  private void read(final Budget budget) {
    budget.instance = get();
    budget.used = (int) get();
  }

  private ClientOrderId getId() {
    input.read(field, 0, ClientOrderId.LENGTH);
    return id.read(field, 0);
  }

  private long get() {
    return input.readLong();
  }
}
