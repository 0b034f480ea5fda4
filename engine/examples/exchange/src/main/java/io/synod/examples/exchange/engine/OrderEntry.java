package io.synod.examples.exchange.engine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.examples.exchange.codec.CancelOrderDecoder;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MassCancelDecoder;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultEncoder;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import org.agrona.DirectBuffer;

/**
 * Validates the trading commands of an account, applies the risk checks, and passes the accepted
 * ones to the {@link Matcher}.
 *
 * <p>A command that is malformed or repeats a request id has no effect at all. Any other command
 * uses up its request id, and a rejected new order, cancel or replace then gets an execution
 * report.
 *
 * <p>Ids are chained as in FIX. A sender names an order by the id of any earlier request, which may
 * have been rejected meanwhile, and a report names it by the last id that was accepted.
 */
final class OrderEntry {

  private final Exchange exchange;
  private final OrderStore orders;
  private final Matcher matcher;
  private final Canceller canceller;
  private final Reporter reporter;
  private final ResultEncoder result;
  private final ClientOrderId id = new ClientOrderId();
  private final ClientOrderId origId = new ClientOrderId();

  /** Holds the terms of a request, or stands for an unknown order. */
  private final Order request = new Order();

  /** Receive the closed orders that the two ids name. */
  private final Order idCopy = new Order();

  private final Order origIdCopy = new Order();

  private boolean isResent;
  private int refusedTag;

  OrderEntry(
      final Exchange exchange,
      final Matcher matcher,
      final Canceller canceller,
      final Reporter reporter,
      final ResultEncoder result) {
    this.exchange = exchange;
    orders = exchange.orders;
    this.matcher = matcher;
    this.canceller = canceller;
    this.reporter = reporter;
    this.result = result;
  }

  Reason newOrder(
      final CommandContext context, final Account account, final NewOrderDecoder command) {
    if (!decode(context, command)) {
      return Reason.MALFORMED;
    }
    if (!takeRequestId(account, command.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    }
    // Closing an order that has expired on an earlier day frees its id.
    final Order holder =
        matcher.settle(context, orders.find(account, id, idCopy)) == null
            ? null
            : orders.find(account, id, idCopy);
    if (holder != null && isResent) {
      reporter.reportStatus(context, holder, id);
      return Reason.DUPLICATE_CLIENT_ORDER_ID;
    }
    final Instrument instrument = exchange.instrument(request.symbol);
    final Reason reason =
        holder != null
            ? Reason.DUPLICATE_CLIENT_ORDER_ID
            : checkNewOrder(context, account, instrument);
    if (reason != Reason.NONE) {
      request.owner = account;
      reporter.report(
          context,
          holder == null ? request : holder,
          ExecType.REJECTED,
          reason,
          id,
          origId.clear(),
          0);
      return reason;
    }
    final Order order = orders.create(account, id);
    order.copyTerms(request);
    if (order.type == OrderType.MARKET) {
      final InstrumentSpec spec = instrument.spec;
      order.price = order.side == Side.BUY ? spec.highPrice() : spec.lowPrice();
    }
    if (order.sessionId != Order.NO_SESSION) {
      exchange.accountsBySession.put(order.sessionId, account);
    }
    matcher.enter(context, account.position(instrument), order);
    return accepted(order);
  }

  Reason cancel(
      final EventContext context, final Account account, final CancelOrderDecoder command) {
    if (!isAtMostOrNull(command.sideRaw(), Side.SELL.value())
        || command.possResendRaw() > Flag.YES.value()) {
      return Reason.MALFORMED;
    }
    if (!takeRequestId(account, command.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    }
    final int offset = command.offset();
    id.read(command.buffer(), offset + CancelOrderDecoder.clientOrderIdEncodingOffset());
    origId.read(command.buffer(), offset + CancelOrderDecoder.origClientOrderIdEncodingOffset());
    readLabel(command.buffer(), offset + CancelOrderDecoder.labelEncodingOffset());
    isResent = command.possResend() == Flag.YES;
    refusedTag = command.refusedTag();
    final Order order = orders.find(account, origId, origIdCopy);
    Reason reason = checkIds(account, order);
    if (reason == Reason.NONE
        && differs(order, command.orderId(), command.symbol(), command.side())) {
      reason = Reason.TERMS_MISMATCH;
    }
    if (reason != Reason.NONE) {
      return reject(context, account, order, ExecType.CANCEL_REJECTED, reason);
    }
    rename(order, false);
    matcher.cancelOnRequest(context, order, origId);
    return accepted(order);
  }

  Reason replace(
      final EventContext context, final Account account, final ReplaceOrderDecoder command) {
    if (!isAtMostOrNull(command.sideRaw(), Side.SELL.value())
        || command.possResendRaw() > Flag.YES.value()
        || !isAtMostOrNull(command.orderTypeRaw(), OrderType.POST_ONLY.value())
        || !isAtMostOrNull(command.timeInForceRaw(), TimeInForce.DAY.value())) {
      return Reason.MALFORMED;
    }
    if (!takeRequestId(account, command.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    }
    final int offset = command.offset();
    id.read(command.buffer(), offset + ReplaceOrderDecoder.clientOrderIdEncodingOffset());
    origId.read(command.buffer(), offset + ReplaceOrderDecoder.origClientOrderIdEncodingOffset());
    readLabel(command.buffer(), offset + ReplaceOrderDecoder.labelEncodingOffset());
    isResent = command.possResend() == Flag.YES;
    refusedTag = command.refusedTag();
    final Order order = orders.find(account, origId, origIdCopy);
    Reason reason = checkIds(account, order);
    if (reason == Reason.NONE) {
      reason = checkOtherTerms(context, order, command);
    }
    if (reason == Reason.NONE) {
      reason = checkReplace(context, account, order, command.price(), command.quantity());
    }
    // A replace that closes its order has been paid for in advance, as a cancel has.
    final boolean isBeyondShare =
        reason == Reason.NONE
            && !id.equals(order.clientOrderId)
            && command.quantity() > order.filledQuantity
            && !orders.quota.hasRoom(account);
    final boolean isBorrowed = isBeyondShare && orders.quota.canBorrow(account);
    if (isBeyondShare && !(isReduction(order, command) && (isBorrowed || order.hasSpareId))) {
      reason = Reason.NO_CAPACITY;
    }
    if (reason != Reason.NONE) {
      return reject(context, account, order, ExecType.REPLACE_REJECTED, reason);
    }
    if (isBeyondShare && !isBorrowed) {
      order.hasSpareId = false;
    }
    rename(order, isBorrowed);
    final boolean canExpire =
        command.timeInForce() == TimeInForce.NULL_VAL
            || matcher.reschedule(context, order, command.timeInForce(), command.expireTimeNs());
    matcher.replace(context, order, command.price(), command.quantity(), origId);
    if (!canExpire && order.isOpen()) {
      canceller.cancel(context, order, Reason.NO_CAPACITY);
    }
    return accepted(order);
  }

  Reason massCancel(
      final EventContext context, final Account account, final MassCancelDecoder command) {
    if (!isAtMostOrNull(command.sideRaw(), Side.SELL.value())) {
      return Reason.MALFORMED;
    }
    if (!takeRequestId(account, command.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    }
    final Instrument only = exchange.instrument(command.symbol());
    if (only == null && command.symbol() != Symbols.NONE) {
      return Reason.UNKNOWN_SYMBOL;
    }
    canceller.cancelAll(context, account, only, command.side(), Order.NO_SESSION, Reason.NONE);
    return Reason.NONE;
  }

  /** Cancels the cancel-on-disconnect orders of a session that has ended. */
  void onSessionClosed(final EventContext context, final long sessionId) {
    final Account account = exchange.accountsBySession.remove(sessionId);
    if (account != null) {
      canceller.cancelAll(context, account, null, Side.NULL_VAL, sessionId, Reason.DISCONNECTED);
    }
  }

  /** Copies a new order into {@link #request}, or returns false if an enum value is invalid. */
  private boolean decode(final CommandContext context, final NewOrderDecoder command) {
    if (command.sideRaw() > Side.SELL.value()
        || command.orderTypeRaw() > OrderType.POST_ONLY.value()
        || command.timeInForceRaw() > TimeInForce.DAY.value()
        || command.possResendRaw() > Flag.YES.value()
        || command.selfTradePreventionRaw() > SelfTradePrevention.CANCEL_BOTH.value()
        || command.cancelOnDisconnectRaw() > Flag.YES.value()) {
      return false;
    }
    id.read(command.buffer(), command.offset() + NewOrderDecoder.clientOrderIdEncodingOffset());
    readLabel(command.buffer(), command.offset() + NewOrderDecoder.labelEncodingOffset());
    isResent = command.possResend() == Flag.YES;
    request.expireTimeNs = command.expireTimeNs();
    request.symbol = command.symbol();
    request.price = command.price();
    request.quantity = command.quantity();
    request.side = command.side();
    request.type = command.orderType();
    request.timeInForce = command.timeInForce();
    request.selfTradePrevention = command.selfTradePrevention();
    request.sessionId =
        command.cancelOnDisconnect() == Flag.YES ? context.sessionId() : Order.NO_SESSION;
    return true;
  }

  /** Uses up a request id, or returns false if it has been used. */
  private static boolean takeRequestId(final Account account, final long requestId) {
    final boolean isNew = requestId == Messages.NO_REQUEST_ID || requestId > account.lastRequestId;
    account.lastRequestId = Math.max(account.lastRequestId, requestId);
    return isNew;
  }

  private Reason checkNewOrder(
      final EventContext context, final Account account, final Instrument instrument) {
    if (id.isEmpty()) {
      return Reason.MISSING_CLIENT_ORDER_ID;
    }
    if (!orders.quota.hasRoom(account) || !orders.open.hasRoom(account, request.canRest())) {
      return Reason.NO_CAPACITY;
    }
    if (instrument == null) {
      return Reason.UNKNOWN_SYMBOL;
    }
    final long nowNs = context.clusterTimeNs();
    if ((request.type == OrderType.POST_ONLY && !request.canRest())
        || (request.type == OrderType.MARKET && request.canRest())
        || !isExpiryValid(context)) {
      return Reason.INVALID_TIME_IN_FORCE;
    }
    if (request.type == OrderType.MARKET && request.price != 0) {
      return Reason.INVALID_PRICE;
    }
    final long price =
        request.type == OrderType.MARKET ? instrument.spec.highPrice() : request.price;
    final long quantity = request.quantity;
    final Reason reason = checkTerms(instrument, request, price, quantity);
    if (reason != Reason.NONE) {
      return reason;
    }
    if (request.timeInForce == TimeInForce.FOK && nowNs < account.throttledUntilNs) {
      return Reason.THROTTLED;
    }
    return checkRisk(context, account, instrument, request, price, quantity);
  }

  private Reason checkReplace(
      final EventContext context,
      final Account account,
      final Order order,
      final long price,
      final long quantity) {
    final Instrument instrument = order.position.instrument;
    final Reason reason = checkTerms(instrument, order, price, quantity);
    if (reason != Reason.NONE || quantity <= order.filledQuantity) {
      return reason;
    }
    final boolean isProlonged =
        order.expires()
            && (request.timeInForce == TimeInForce.GTC
                || request.expireTimeNs > order.expireTimeNs);
    // Any change but a reduction is checked like a new order, even if the totals shrink.
    return price == order.price && quantity <= order.quantity && !isProlonged
        ? Reason.NONE
        : checkRisk(context, account, instrument, order, price, quantity);
  }

  /**
   * Before it rejects an order, this closes the account's marked orders, which still count against
   * its limits. Other accounts can delay the timer that would close them.
   */
  private Reason checkRisk(
      final EventContext context,
      final Account account,
      final Instrument instrument,
      final Order order,
      final long price,
      final long quantity) {
    Reason reason = account.checkRisk(instrument, order, price, quantity);
    while (reason != Reason.NONE
        && account.marked.size() > 0
        && account.sweepBudget.take(context)) {
      matcher.closeMarked(context, account.marked.first());
      reason = account.checkRisk(instrument, order, price, quantity);
    }
    return reason;
  }

  /** If this check passes, the product of the price and the quantity cannot overflow. */
  private static Reason checkTerms(
      final Instrument instrument, final Order order, final long price, final long quantity) {
    final InstrumentSpec spec = instrument.spec;
    if (instrument.isHalted) {
      return Reason.HALTED;
    }
    if (quantity <= 0
        || quantity > InstrumentSpec.MAX_QUANTITY
        || (int) quantity % (int) spec.lotSize() != 0) {
      return Reason.INVALID_QUANTITY;
    }
    if (order.type != OrderType.MARKET && !instrument.allows(price)) {
      return Reason.PRICE_BAND;
    }
    if ((int) price % (int) spec.tickSize() != 0) {
      return Reason.INVALID_PRICE;
    }
    return order.type == OrderType.POST_ONLY
            && quantity > order.filledQuantity
            && Book.crosses(order.side, price, instrument.book.opposite(order.side))
        ? Reason.WOULD_TRADE
        : Reason.NONE;
  }

  /** Checks the terms of a replace other than the price and the quantity. */
  private Reason checkOtherTerms(
      final EventContext context, final Order order, final ReplaceOrderDecoder command) {
    if (differs(order, command.orderId(), command.symbol(), command.side())
        || (command.orderType() != OrderType.NULL_VAL && command.orderType() != order.type)) {
      return Reason.TERMS_MISMATCH;
    }
    request.timeInForce = command.timeInForce();
    request.expireTimeNs = command.expireTimeNs();
    return request.canRest() && isExpiryValid(context) ? Reason.NONE : Reason.INVALID_TIME_IN_FORCE;
  }

  private boolean isExpiryValid(final EventContext context) {
    return request.expires()
        ? request.expireTimeNs > context.clusterTimeNs()
        : request.expireTimeNs == 0;
  }

  /** Compares the terms that a cancel or a replace repeats, including the label of the request. */
  private boolean differs(
      final Order order, final long orderId, final long symbol, final Side side) {
    return (orderId != 0 && orderId != order.orderId)
        || (symbol != Symbols.NONE && symbol != order.symbol)
        || (side != Side.NULL_VAL && side != order.side)
        || (request.label0 != 0
            && (request.label0 != order.label0 || request.label1 != order.label1));
  }

  /** Checks the ids of a cancel or a replace. An empty new id becomes the order's current one. */
  private Reason checkIds(final Account account, final Order order) {
    if (id.isEmpty() || id.equals(origId)) {
      id.set(order == null ? origId : order.clientOrderId);
    } else if (orders.contains(account, id)) {
      return Reason.DUPLICATE_CLIENT_ORDER_ID;
    }
    if (order == null) {
      return Reason.UNKNOWN_ORDER;
    }
    if (!order.isOpen() || order.isMarked()) {
      return Reason.ORDER_CLOSED;
    }
    return refusedTag == 0 ? Reason.NONE : Reason.UNSUPPORTED;
  }

  private static boolean isReduction(final Order order, final ReplaceOrderDecoder command) {
    return command.price() == order.price && command.quantity() < order.quantity;
  }

  private void rename(final Order order, final boolean isBorrowed) {
    origId.set(order.clientOrderId);
    if (!id.equals(origId)) {
      orders.rename(order, id, isBorrowed);
    }
  }

  /** If either id of the request belongs to an open order, the report describes an open order. */
  private Reason reject(
      final EventContext context,
      final Account account,
      final Order named,
      final ExecType type,
      final Reason reason) {
    matcher.settle(context, named);
    final Order holder = matcher.settle(context, orders.find(account, id, idCopy));
    if (holder != null && reason == Reason.DUPLICATE_CLIENT_ORDER_ID && isResent) {
      reporter.reportStatus(context, holder, id);
      return reason;
    }
    final Order order =
        named == null || (!named.isOpen() && holder != null && holder.isOpen()) ? holder : named;
    final int tag = reason == Reason.UNSUPPORTED ? refusedTag : 0;
    if (order == null) {
      request.clear();
      request.owner = account;
      reporter.report(context, request, type, reason, id, origId, tag);
    } else {
      reporter.report(context, order, type, reason, id, order.clientOrderId, tag);
      final boolean isRemembered = order.markedDay >= account.day && !account.isSuspended;
      if (holder == null && isRemembered) {
        rememberRejectedId(order);
      }
    }
    return reason;
  }

  /** A cancel that names an open order by the rejected id may already be on its way. */
  private void rememberRejectedId(final Order order) {
    final boolean hasRoom = orders.quota.hasRoom(order.owner);
    if (hasRoom || (order.isOpen() && orders.quota.canBorrowForRejection(order.owner))) {
      orders.alias(order, id, !hasRoom);
    }
  }

  private void readLabel(final DirectBuffer buffer, final int offset) {
    request.label0 = buffer.getLong(offset, LITTLE_ENDIAN);
    request.label1 = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
  }

  /** Checks the value of an optional enum. All enums have the same null value. */
  private static boolean isAtMostOrNull(final short value, final short max) {
    return value <= max || value == Side.NULL_VAL.value();
  }

  private Reason accepted(final Order order) {
    result
        .orderId(order.orderId)
        .filledQuantity(order.filledQuantity)
        .leavesQuantity(order.leavesQuantity());
    return Reason.NONE;
  }
}
