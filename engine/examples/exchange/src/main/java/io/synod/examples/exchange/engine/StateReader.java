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
import io.synod.examples.exchange.protocol.Messages;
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

  void read(final long maxHeapBytes) {
    checkHeader(maxHeapBytes);
    exchange.lastOrderId = get();
    exchange.lastReference = get();
    exchange.lastTradeId = get();
    exchange.lastEvent = get();
    read(exchange.cancelBudget);
    exchange.isCancelling = get() != 0;
    for (long i = get(); i > 0; i--) {
      final InstrumentSpec spec = new InstrumentSpec(get(), get(), get(), get(), get());
      final Instrument instrument = exchange.addInstrument(spec);
      instrument.isHalted = get() != 0;
      instrument.spec =
          new InstrumentSpec(spec.symbol(), spec.tickSize(), spec.lotSize(), get(), get());
      instrument.discardedQuantity = get();
    }
    for (long i = get(); i > 0; i--) {
      exchange.closedAccounts.put(input.readString(), new Exchange.ClosedAccount(get(), get()));
    }
    for (long i = get(); i > 0; i--) {
      final Account account = readAccount();
      exchange.instruments.forEach(instrument -> account.position(instrument).netQuantity = get());
      readOrders(account);
      readPendingWork(account);
      readReports(account.reports);
    }
    // The queues of the books and the lists of the positions are in the order of the references.
    openOrders.sort(Comparator.comparingLong(Order::reference));
    for (final Order order : openOrders) {
      exchange.owner(order).addOpenOrder(order);
      order.position.instrument.book.add(order);
      exchange.publicOrders.add(order);
      if (order.sessionId != Order.NO_SESSION) {
        exchange.accountsBySession.put(order.sessionId, exchange.owner(order));
      }
    }
  }

  private void checkHeader(final long maxHeapBytes) {
    if (get() != StateWriter.MAGIC) {
      throw new IllegalArgumentException("this is not a snapshot of the exchange");
    }
    final long saved = get();
    if (saved != maxHeapBytes) {
      throw new IllegalArgumentException(
          "the snapshot needs an exchange with maxHeapBytes=" + saved + ", not " + maxHeapBytes);
    }
  }

  private Account readAccount() {
    final Account account = exchange.addAccount((int) get(), input.readString());
    account.limits(
        new AccountLimits(get(), get(), get(), (int) get(), (int) get(), get(), (int) get()));
    account.burstRestoredNs = get();
    account.isSuspended = get() != 0;
    account.reserve((int) get(), (int) get());
    account.lastRequestId = get();
    account.subscriber = get();
    account.throttledUntilNs = get();
    return account;
  }

  private void readOrders(final Account account) {
    for (long i = get(); i > 0; i--) {
      input.read(field, 0, ClientOrderId.LENGTH);
      final Order order = account.orders.append(id.read(field, 0));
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
        order.position = account.position(exchange.instrument(order.symbol));
        openOrders.add(order);
      }
    }
    account.orders.hasForgotten = get() != 0;
    for (long i = get(); i > 0; i--) {
      account.orders.history().add(account.orders.atSlot((int) get()));
    }
    for (long slot = get(); slot != StateWriter.END_OF_LIST; slot = get()) {
      account.orders.pin(account.orders.atSlot((int) slot));
    }
  }

  private void readPendingWork(final Account account) {
    read(account.sweepBudget);
    for (long slot = get(); slot != StateWriter.END_OF_LIST; slot = get()) {
      final Order order = account.orders.atSlot((int) slot);
      order.closeReason = Reason.get(input.readByte());
      account.marked.add(order);
    }
    for (long slot = get(); slot != StateWriter.END_OF_LIST; slot = get()) {
      final Order order = account.orders.atSlot((int) slot);
      order.unreportedQuantity = (int) get();
      order.lastTradeId = get();
      account.unreported.add(order);
    }
  }

  private void read(final Budget budget) {
    budget.instance = get();
    budget.used = (int) get();
  }

  private void readReports(final ReportRing log) {
    log.restore(get(), get());
    for (long sequence = log.firstSequence(); sequence <= log.lastSequence(); sequence++) {
      input.read(log.buffer(), log.offset(sequence), Messages.REPORT_LENGTH);
    }
  }

  private long get() {
    return input.readLong();
  }
}
