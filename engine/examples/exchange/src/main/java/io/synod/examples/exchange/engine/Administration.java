package io.synod.examples.exchange.engine;

import static io.synod.examples.exchange.protocol.Messages.decode;

import io.synod.api.EventContext;
import io.synod.examples.exchange.codec.CloseAccountDecoder;
import io.synod.examples.exchange.codec.DefineAccountDecoder;
import io.synod.examples.exchange.codec.DefineInstrumentDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.KillOrdersDecoder;
import io.synod.examples.exchange.codec.LimitsDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SetCapacityDecoder;
import io.synod.examples.exchange.codec.SetHaltedDecoder;
import io.synod.examples.exchange.codec.SetSuspendedDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;

/**
 * Applies the operator's commands, which are rare and may allocate. A definition reserves the heap
 * of its account or instrument. The open orders have a fixed part, and the day's history has the
 * rest.
 */
final class Administration {
  private static final long MAX_HEAP_BYTES = 1L << 40;

  private final Exchange exchange;
  private final Canceller canceller;
  private final MarketData marketData;

  Administration(final Exchange exchange, final Canceller canceller, final MarketData marketData) {
    this.exchange = exchange;
    this.canceller = canceller;
    this.marketData = marketData;
  }

  Reason apply(final EventContext context, final MessageHeaderDecoder header) {
    final Reason reason =
        switch (header.templateId()) {
          case DefineAccountDecoder.TEMPLATE_ID ->
              defineAccount(context, decode(new DefineAccountDecoder(), header));
          case DefineInstrumentDecoder.TEMPLATE_ID ->
              defineInstrument(context, decode(new DefineInstrumentDecoder(), header));
          case SetSuspendedDecoder.TEMPLATE_ID ->
              setSuspended(context, decode(new SetSuspendedDecoder(), header));
          case KillOrdersDecoder.TEMPLATE_ID ->
              killOrders(context, decode(new KillOrdersDecoder(), header));
          case CloseAccountDecoder.TEMPLATE_ID ->
              closeAccount(decode(new CloseAccountDecoder(), header));
          case SetCapacityDecoder.TEMPLATE_ID ->
              setCapacity(decode(new SetCapacityDecoder(), header).heapBytes());
          default -> setHalted(context, decode(new SetHaltedDecoder(), header));
        };
    exchange.divideHeap();
    return reason;
  }

  /** The operator can take back as much of an increase as no day has needed. */
  private Reason setCapacity(final long heapBytes) {
    final long least =
        Math.max(
            exchange.initialHeapBytes, exchange.heapBytes - exchange.orders.quota.spareHeapBytes());
    if (heapBytes < least || heapBytes > MAX_HEAP_BYTES) {
      return Reason.INVALID_ARGUMENT;
    }
    exchange.heapBytes = heapBytes;
    return Reason.NONE;
  }

  private Reason defineAccount(final EventContext context, final DefineAccountDecoder command) {
    final String name = command.name();
    final Account existing = exchange.account(name);
    final AccountLimits old = existing == null ? null : existing.limits();
    final LimitsDecoder keep = command.keep();
    final boolean exists = old != null;
    final AccountLimits limits =
        new AccountLimits(
            exists && keep.maxOrderQuantity() ? old.maxOrderQuantity() : command.maxOrderQuantity(),
            exists && keep.maxPosition() ? old.maxPosition() : command.maxPosition(),
            exists && keep.maxNotional() ? old.maxNotional() : command.maxNotional(),
            exists && keep.maxOpenOrders() ? old.maxOpenOrders() : command.maxOpenOrders(),
            exists && keep.maxOrderValue() ? old.maxOrderValue() : command.maxOrderValue(),
            exists && keep.maxMessageRate() ? old.maxMessageRate() : command.maxMessageRate());
    if (!limits.isValid() || !name.matches("[ -~]*")) {
      return Reason.INVALID_ARGUMENT;
    }
    if (!exists && exchange.accountBytes() > freeHeapBytes()) {
      return Reason.NO_CAPACITY;
    }
    (exists ? existing : exchange.openAccount(name, context.clusterTimeNs())).limits = limits;
    return Reason.NONE;
  }

  private Reason setSuspended(final EventContext context, final SetSuspendedDecoder command) {
    if (command.suspendedRaw() > Flag.YES.value()) {
      return Reason.MALFORMED;
    }
    final Account account = exchange.account(command.name());
    if (account == null) {
      return Reason.UNKNOWN_ACCOUNT;
    }
    account.isSuspended = command.suspended() == Flag.YES;
    if (account.isSuspended) {
      canceller.cancelAll(
          context, account, null, Side.NULL_VAL, Order.NO_SESSION, Reason.SUSPENDED);
    }
    return Reason.NONE;
  }

  /** One order is named by the exchange's id, because its owner can change the client order id. */
  private Reason killOrders(final EventContext context, final KillOrdersDecoder command) {
    final Account account = exchange.account(command.name());
    final Instrument only = exchange.instrument(command.symbol());
    if (account == null) {
      return Reason.UNKNOWN_ACCOUNT;
    }
    if (only == null && command.symbol() != Symbols.NONE) {
      return Reason.UNKNOWN_SYMBOL;
    }
    if (command.orderId() == 0) {
      canceller.cancelAll(context, account, only, Side.NULL_VAL, Order.NO_SESSION, Reason.OPERATOR);
      return Reason.NONE;
    }
    for (int slot = 0; slot < exchange.orders.open.end; slot++) {
      final Order order = exchange.orders.open.get(slot);
      if (order != null
          && order.owner == account
          && order.orderId == command.orderId()
          && (only == null || order.symbol == command.symbol())) {
        canceller.cancel(context, order, Reason.OPERATOR);
        return Reason.NONE;
      }
    }
    return Reason.UNKNOWN_ORDER;
  }

  /** An account without open orders has no timers, and the books do not refer to it. */
  private Reason closeAccount(final CloseAccountDecoder command) {
    if (command.forceRaw() > Flag.YES.value()) {
      return Reason.MALFORMED;
    }
    final Account account = exchange.account(command.name());
    if (account == null) {
      return Reason.UNKNOWN_ACCOUNT;
    }
    final boolean isSettled =
        exchange.instruments.stream().allMatch(each -> account.netQuantity(each) == 0);
    if (account.openOrders > 0 || (!isSettled && command.force() == Flag.NO)) {
      return Reason.ACCOUNT_IN_USE;
    }
    if (command.force() == Flag.YES) {
      exchange.orders.endDay(account);
    }
    exchange.closeAccount(account);
    return Reason.NONE;
  }

  /** The tick size and the lot size of a listed instrument cannot change. */
  private Reason defineInstrument(
      final EventContext context, final DefineInstrumentDecoder command) {
    final InstrumentSpec spec =
        new InstrumentSpec(
            command.symbol(),
            command.tickSize(),
            command.lotSize(),
            command.lowPrice(),
            command.highPrice());
    if (!spec.isValid()) {
      return Reason.INVALID_ARGUMENT;
    }
    final Instrument existing = exchange.instrument(spec.symbol());
    return existing == null ? list(context, spec) : moveBand(context, existing, spec);
  }

  private Reason setHalted(final EventContext context, final SetHaltedDecoder command) {
    if (command.haltedRaw() > Flag.YES.value()) {
      return Reason.MALFORMED;
    }
    final Instrument instrument = exchange.instrument(command.symbol());
    if (instrument == null) {
      return Reason.UNKNOWN_SYMBOL;
    }
    instrument.isHalted = command.halted() == Flag.YES;
    marketData.tradingAction(context, instrument);
    return Reason.NONE;
  }

  private Reason list(final EventContext context, final InstrumentSpec spec) {
    if (exchange.instruments.size() == Exchange.MAX_INSTRUMENTS
        || Book.heapBytes(spec) + (long) exchange.accounts.size() * Position.HEAP_BYTES
            > freeHeapBytes()) {
      return Reason.NO_CAPACITY;
    }
    if (exchange.instruments.isEmpty()) {
      marketData.startOfMessages(context);
    }
    final Instrument instrument = exchange.addInstrument(spec);
    marketData.stockDirectory(context, instrument);
    marketData.tradingAction(context, instrument);
    return Reason.NONE;
  }

  private Reason moveBand(
      final EventContext context, final Instrument instrument, final InstrumentSpec spec) {
    final InstrumentSpec old = instrument.spec;
    if (spec.tickSize() != old.tickSize() || spec.lotSize() != old.lotSize()) {
      return Reason.INVALID_ARGUMENT;
    }
    if (spec.equals(old)) {
      return Reason.NONE;
    }
    // The old and the new book exist together for a moment.
    if (Book.heapBytes(spec) > freeHeapBytes()) {
      return Reason.NO_CAPACITY;
    }
    canceller.moveBand(context, instrument, spec);
    return Reason.NONE;
  }

  /** A definition may take the heap that the history has never used. */
  private long freeHeapBytes() {
    return exchange.unreservedBytes() - exchange.orders.quota.peakHeapBytes();
  }
}
