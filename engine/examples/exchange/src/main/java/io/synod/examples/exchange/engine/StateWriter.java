package io.synod.examples.exchange.engine;

import io.synod.api.SnapshotOutput;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the state in the format that {@link StateReader} reads. Nodes of other releases load these
 * bytes, so another layout needs another application version.
 */
final class StateWriter {
  private final UnsafeBuffer id = new UnsafeBuffer(new byte[ClientOrderId.LENGTH]);
  private final SnapshotOutput output;

  StateWriter(final SnapshotOutput output) {
    this.output = output;
  }

  void write(final Exchange exchange) {
    SnapshotHead.write(output, exchange);
    put(exchange.cancelBudget).put(exchange.isCancelling ? 1 : 0);
    put(exchange.instruments.size());
    for (final Instrument instrument : exchange.instruments) {
      final InstrumentSpec spec = instrument.book.spec;
      put(spec.symbol()).put(spec.tickSize()).put(spec.lotSize());
      put(spec.lowPrice()).put(spec.highPrice()).put(instrument.isHalted ? 1 : 0);
      put(instrument.spec.lowPrice()).put(instrument.spec.highPrice());
    }
    put(exchange.closedAccounts.size());
    exchange.closedAccounts.values().forEach(account -> writeAccount(exchange, account));
    put(exchange.accounts.size());
    for (final Account account : exchange.accounts) {
      writeAccount(exchange, account);
      exchange.instruments.forEach(instrument -> put(account.netQuantity(instrument)));
    }
    final OrderSlots slots = exchange.orders.open;
    put(exchange.orders.quota.heapBytes).put(exchange.orders.quota.peakBytes);
    put(slots.end).put(slots.unused.size());
    slots.unused.forEachInt(this::put);
  }

  private void writeAccount(final Exchange exchange, final Account account) {
    output.writeString(account.name());
    final AccountLimits limits = account.limits();
    put(limits.maxOrderQuantity()).put(limits.maxPosition()).put(limits.maxNotional());
    put(limits.maxOpenOrders()).put(limits.maxOrderValue()).put(limits.maxMessageRate());
    put(account.number).put(account.isSuspended ? 1 : 0).put(account.dayEndNs);
    put(account.lastRequestId)
        .put(account.lastSequence)
        .put(account.subscriber)
        .put(account.gateway);
    put(account.throttledUntilNs).put(account.sweepBudget);
    put(account.openOrders).writeOrders(account.marked);
    for (final Instrument instrument : exchange.instruments) {
      final Position position = account.findPosition(instrument);
      if (position != null) {
        writeOrders(position.orders(Side.BUY)).writeOrders(position.orders(Side.SELL));
      }
    }
    account.history.save(output);
    put(account.borrowedBytes);
  }

  private StateWriter writeOrders(final IntrusiveList<Order> orders) {
    for (Order order = orders.first(); order != null; order = order.next) {
      put(order.clientOrderId).put(order.orderId).put(order.reference).put(order.symbol);
      put(order.price).put(order.quantity).put(order.filledQuantity).put(order.filledNotional);
      put(order.sessionId).put(order.expireTimeNs).put(order.label0).put(order.label1);
      putEnum(order.side.value()).putEnum(order.type.value()).putEnum(order.timeInForce.value());
      putEnum(order.selfTradePrevention.value()).putEnum(order.status.value());
      put(order.slot).put(order.entry()).put(order.hasSpareId ? 1 : 0);
      putEnum((order.isMarked() ? order.closeReason : Reason.NULL_VAL).value());
      if (order.isMarked()) {
        put(order.markedDay == order.owner.day ? 0 : -1);
      }
    }
    return this;
  }

  private StateWriter put(final ClientOrderId value) {
    value.write(id, 0);
    output.write(id, 0, ClientOrderId.LENGTH);
    return this;
  }

  private StateWriter put(final Budget budget) {
    return put(budget.instance).put(budget.used);
  }

  private StateWriter put(final long value) {
    output.writeLong(value);
    return this;
  }

  private StateWriter putEnum(final short value) {
    output.writeByte((byte) value);
    return this;
  }
}
