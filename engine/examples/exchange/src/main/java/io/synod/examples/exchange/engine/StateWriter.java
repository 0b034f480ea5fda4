package io.synod.examples.exchange.engine;

import io.synod.api.SnapshotOutput;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the state in the format that {@link StateReader} reads. */
final class StateWriter {
  /** The first eight bytes of a snapshot, which are "EXCHANGE" in ASCII. */
  static final long MAGIC = 0x4547_4E41_4843_5845L;

  static final long END_OF_LIST = -1;

  private final UnsafeBuffer id = new UnsafeBuffer(new byte[ClientOrderId.LENGTH]);
  private final SnapshotOutput output;

  StateWriter(final SnapshotOutput output) {
    this.output = output;
  }

  void write(final Exchange exchange, final long maxHeapBytes) {
    put(MAGIC).put(maxHeapBytes);
    put(exchange.lastOrderId).put(exchange.lastReference).put(exchange.lastTradeId);
    put(exchange.lastEvent);
    put(exchange.cancelBudget).put(exchange.isCancelling ? 1 : 0);
    put(exchange.instruments.size());
    for (final Instrument instrument : exchange.instruments) {
      final InstrumentSpec spec = instrument.book.spec;
      put(spec.symbol()).put(spec.tickSize()).put(spec.lotSize());
      put(spec.lowPrice()).put(spec.highPrice()).put(instrument.isHalted ? 1 : 0);
      put(instrument.spec.lowPrice()).put(instrument.spec.highPrice());
      put(instrument.discardedQuantity);
    }
    put(exchange.closedAccounts.size());
    exchange.closedAccounts.forEach(
        (name, closed) -> putName(name).put(closed.lastRequestId()).put(closed.lastSequence()));
    put(exchange.accounts.size());
    for (final Account account : exchange.accounts) {
      writeAccount(account);
      exchange.instruments.forEach(instrument -> put(account.netQuantity(instrument)));
      writeOrders(account.orders);
      writePendingWork(account);
      writeReports(account.reports);
    }
  }

  private void writeAccount(final Account account) {
    put(account.index).putName(account.name());
    final AccountLimits limits = account.limits();
    put(limits.maxOrderQuantity()).put(limits.maxPosition()).put(limits.maxNotional());
    put(limits.maxOpenOrders()).put(limits.maxReports());
    put(limits.maxOrderValue()).put(limits.maxMessageRate());
    put(account.burstRestoredNs).put(account.isSuspended ? 1 : 0);
    put(account.reservedOrders).put(account.reservedReports);
    put(account.lastRequestId).put(account.subscriber).put(account.throttledUntilNs);
  }

  /** Orders keep their slots, because the ids of their timers depend on them. */
  private void writeOrders(final OrderStore orders) {
    put(orders.size());
    for (int slot = 0; slot < orders.size(); slot++) {
      final Order order = orders.atSlot(slot);
      order.clientOrderId.write(id, 0);
      output.write(id, 0, ClientOrderId.LENGTH);
      put(order.orderId).put(order.reference).put(order.symbol).put(order.price);
      put(order.quantity).put(order.filledQuantity).put(order.filledNotional).put(order.sessionId);
      put(order.expireTimeNs).put(order.label0).put(order.label1);
      putEnum(order.side.value()).putEnum(order.type.value()).putEnum(order.timeInForce.value());
      putEnum(order.selfTradePrevention.value()).putEnum(order.status.value());
    }
    put(orders.hasForgotten ? 1 : 0).put(orders.history().size());
    for (Order order = orders.history().first(); order != null; order = order.next) {
      put(order.slot);
    }
    for (int slot = 0; slot < orders.size(); slot++) {
      if (orders.atSlot(slot).alias != null) {
        put(orders.atSlot(slot).alias.slot);
      }
    }
    put(END_OF_LIST);
  }

  private void writePendingWork(final Account account) {
    put(account.sweepBudget);
    for (Order order = account.marked.first(); order != null; order = order.next) {
      put(order.slot).putEnum(order.closeReason.value());
    }
    put(END_OF_LIST);
    final UnreportedFills unreported = account.unreported;
    for (Order order = unreported.first(); order != null; order = unreported.next(order)) {
      put(order.slot).put(order.unreportedQuantity).put(order.lastTradeId);
    }
    put(END_OF_LIST);
  }

  private StateWriter put(final Budget budget) {
    return put(budget.instance).put(budget.used);
  }

  private void writeReports(final ReportRing log) {
    put(log.firstSequence()).put(log.lastSequence());
    for (long sequence = log.firstSequence(); sequence <= log.lastSequence(); sequence++) {
      output.write(log.buffer(), log.offset(sequence), Messages.REPORT_LENGTH);
    }
  }

  private StateWriter put(final long value) {
    output.writeLong(value);
    return this;
  }

  private StateWriter putName(final String name) {
    output.writeString(name);
    return this;
  }

  private StateWriter putEnum(final short value) {
    output.writeByte((byte) value);
    return this;
  }
}
