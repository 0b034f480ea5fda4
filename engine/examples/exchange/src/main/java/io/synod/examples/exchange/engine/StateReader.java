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
 * orders. The node verifies the snapshot's checksum and the loaded state, so this class checks only
 * that the snapshot is one of an equally configured exchange.
 */
final class StateReader {
  private final UnsafeBuffer field = new UnsafeBuffer(new byte[ClientOrderId.LENGTH]);
  private final ClientOrderId id = new ClientOrderId();
  private final List<Order> openOrders = new ArrayList<>();
  private final SnapshotInput input;
  private final Exchange exchange;

  /** Creates a reader that fills an empty exchange. */
  StateReader(final SnapshotInput input, final Exchange exchange) {
    this.input = input;
    this.exchange = exchange;
  }

  void read(final long initialHeapBytes) {
    checkHeader(initialHeapBytes);
    exchange.heapBytes = get();
    exchange.lastOrderId = get();
    exchange.lastReference = get();
    exchange.lastTradeId = get();
    exchange.lastEvent = get();
    exchange.lastMarketDataSequence = get();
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
    exchange.orders.quota.heapBytes = get();
    exchange.orders.quota.peakBytes = get();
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

  private void checkHeader(final long initialHeapBytes) {
    if (get() != StateWriter.MAGIC) {
      throw new IllegalArgumentException("this is not a snapshot of the exchange");
    }
    final long saved = get();
    if (saved != initialHeapBytes) {
      throw new IllegalArgumentException(
          "the snapshot needs an exchange with initialHeapBytes="
              + saved
              + ", not "
              + initialHeapBytes);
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
    account.history.load(input);
    exchange.orders.quota.borrow(account, get());
    return account;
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
    order.position = order.owner.position(exchange.instrument(order.symbol));
    exchange.orders.open.put((int) get(), order);
    order.entry((int) get());
    order.hasSpareId = get() != 0;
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
