package io.synod.examples.exchange.model;

import io.synod.examples.exchange.codec.CancelOrderDecoder;
import io.synod.examples.exchange.codec.CloseAccountDecoder;
import io.synod.examples.exchange.codec.DefineAccountDecoder;
import io.synod.examples.exchange.codec.DefineInstrumentDecoder;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.KillOrdersDecoder;
import io.synod.examples.exchange.codec.MassCancelDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultEncoder;
import io.synod.examples.exchange.codec.SetDayEndDecoder;
import io.synod.examples.exchange.codec.SetHaltedDecoder;
import io.synod.examples.exchange.codec.SetSuspendedDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.model.NaiveMarket.Listing;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A slow and plain implementation of the commands in exchange.xml. It shares only the generated
 * codecs with the engine, and recomputes every total from the open orders with exact arithmetic.
 */
final class NaiveExchange {
  /**
   * The model does not account for memory. Tests use numbers of ticks far below this one, or above
   * it.
   */
  static final int TOO_MANY = 1_000_000;

  private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;
  private static final Map<Integer, Integer> BLOCK_LENGTHS =
      Map.of(1, 102, 2, 126, 3, 152, 4, 17, 5, 0, 6, 4, 11, 73, 12, 40, 13, 9);
  private static final Map<Integer, Integer> ACCOUNT_CONTROL_LENGTHS =
      Map.of(14, 33, 15, 48, 16, 33);

  final NaiveMarket market = new NaiveMarket();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final Map<String, NaiveAccount> closed = new HashMap<>();
  private NaiveOrder accepted;

  /** Applies a command, and returns its reply. */
  byte[] command(final String principal, final long session, final byte[] bytes) {
    final NaiveAccount account = market.accounts.get(principal);
    accepted = new NaiveOrder();
    endDays(market.nowNs);
    final Reason reason = dispatch(principal, account, session, new UnsafeBuffer(bytes));
    market.reasons.add(reason);
    return result(reason, accepted, account == null ? 0 : account.lastSequence);
  }

  void openSession(final long session) {
    market.pushes.put(session, new ArrayList<>());
  }

  void closeSession(final long session) {
    market.pushes.remove(session);
    endDays(market.nowNs);
    cancelAll(order -> Long.valueOf(session).equals(order.cancelWithSession), Reason.DISCONNECTED);
  }

  /** Moves the clock. If it jumps, the orders expire at the new time instead of their own. */
  void moveTime(final long toNs, final boolean isJump) {
    market.select(order -> order.isGoodTillDate() && order.expireTimeNs <= toNs).stream()
        .sorted(Comparator.comparingLong(order -> order.expireTimeNs))
        .forEachOrdered(
            order -> {
              endDays(order.expireTimeNs - 1);
              market.nowNs = isJump ? toNs : order.expireTimeNs;
              market.close(order, OrderStatus.EXPIRED);
              market.report(order, ExecType.EXPIRED, Reason.NONE, order.id, "");
            });
    market.nowNs = toNs;
  }

  /** Returns the open or remembered order that has the given id or alias, or null. */
  NaiveOrder find(final NaiveAccount account, final String id) {
    return market.select(order -> order.owner.equals(account.name) && order.id.equals(id)).stream()
        .findAny()
        .orElse(account.pastIds.get(id));
  }

  private Stream<NaiveAccount> everyAccount() {
    return Stream.concat(market.accounts.values().stream(), closed.values().stream());
  }

  private void endDays(final long nowNs) {
    everyAccount().forEach(account -> account.passTime(nowNs));
  }

  static byte[] result(final Reason reason, final NaiveOrder order, final long lastSequence) {
    final byte[] bytes = new byte[BODY + ResultEncoder.BLOCK_LENGTH];
    new ResultEncoder()
        .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
        .orderId(order.orderId)
        .filledQuantity(order.filled)
        .leavesQuantity(order.leaves())
        .lastSequence(lastSequence)
        .reason(reason);
    return bytes;
  }

  static boolean isOperator(final String principal) {
    return principal.isEmpty() || principal.equals("operator");
  }

  private Reason dispatch(
      final String principal,
      final NaiveAccount account,
      final long session,
      final UnsafeBuffer in) {
    if (in.capacity() < BODY
        || header.wrap(in, 0).schemaId() != 7006
        || header.version() != 1
        || header.blockLength()
            != BLOCK_LENGTHS.getOrDefault(
                header.templateId(), ACCOUNT_CONTROL_LENGTHS.getOrDefault(header.templateId(), -1))
        || in.capacity() != BODY + header.blockLength()) {
      return Reason.MALFORMED;
    }
    if (header.templateId() > 10 ? !isOperator(principal) : account == null) {
      return header.templateId() > 10 ? Reason.NOT_AUTHORISED : Reason.UNKNOWN_ACCOUNT;
    }
    return switch (header.templateId()) {
      case 1 -> newOrder(account, session, new NewOrderDecoder().wrapAndApplyHeader(in, 0, header));
      case 2 -> cancel(account, new CancelOrderDecoder().wrapAndApplyHeader(in, 0, header));
      case 3 -> replace(account, new ReplaceOrderDecoder().wrapAndApplyHeader(in, 0, header));
      case 4 -> massCancel(account, new MassCancelDecoder().wrapAndApplyHeader(in, 0, header));
      case 5 -> {
        account.subscriber = session;
        yield Reason.NONE;
      }
      case 6 -> setDayEnd(account, new SetDayEndDecoder().wrapAndApplyHeader(in, 0, header));
      case 11 -> define(new DefineAccountDecoder().wrapAndApplyHeader(in, 0, header));
      case 12 -> list(new DefineInstrumentDecoder().wrapAndApplyHeader(in, 0, header));
      case 14 -> suspend(new SetSuspendedDecoder().wrapAndApplyHeader(in, 0, header));
      case 15 -> kill(new KillOrdersDecoder().wrapAndApplyHeader(in, 0, header));
      case 16 -> close(new CloseAccountDecoder().wrapAndApplyHeader(in, 0, header));
      default -> halt(new SetHaltedDecoder().wrapAndApplyHeader(in, 0, header));
    };
  }

  private Reason newOrder(
      final NaiveAccount account, final long session, final NewOrderDecoder in) {
    if (in.sideRaw() > 1
        || in.orderTypeRaw() > 2
        || in.timeInForceRaw() > 4
        || in.possResendRaw() > 1
        || in.selfTradePreventionRaw() > 3
        || in.cancelOnDisconnectRaw() > 1) {
      return Reason.MALFORMED;
    }
    if (isRepeated(account, in.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    }
    final NaiveOrder order = new NaiveOrder();
    order.owner = account.name;
    order.id = in.clientOrderId();
    order.symbol = in.symbol();
    order.price = in.price();
    order.quantity = in.quantity();
    order.expireTimeNs = in.expireTimeNs();
    order.label = in.label();
    order.side = in.side();
    order.type = in.orderType();
    order.timeInForce = in.timeInForce();
    order.prevention = in.selfTradePrevention();
    order.cancelWithSession = in.cancelOnDisconnect() == Flag.YES ? session : null;
    final Reason reason = checkNew(account, order);
    if (reason != Reason.NONE) {
      final NaiveOrder holder = find(account, order.id);
      if (holder != null && in.possResend() == Flag.YES) {
        return status(holder, order.id);
      }
      market.report(holder == null ? order : holder, ExecType.REJECTED, reason, order.id, "");
      return reason;
    }
    if (order.type == OrderType.MARKET) {
      final Listing listing = market.listings.get(order.symbol);
      order.price = order.side == Side.BUY ? listing.high() : listing.low();
    }
    market.enter(order);
    accepted = order;
    return Reason.NONE;
  }

  private Reason checkNew(final NaiveAccount account, final NaiveOrder order) {
    final Listing listing = market.listings.get(order.symbol);
    if (order.id.isEmpty()) {
      return Reason.MISSING_CLIENT_ORDER_ID;
    } else if (find(account, order.id) != null) {
      return Reason.DUPLICATE_CLIENT_ORDER_ID;
    } else if (listing == null) {
      return Reason.UNKNOWN_SYMBOL;
    } else if ((order.type == OrderType.POST_ONLY && order.isImmediate())
        || (order.type == OrderType.MARKET && !order.isImmediate())
        || isWrongExpiry(order.timeInForce, order.expireTimeNs)) {
      return Reason.INVALID_TIME_IN_FORCE;
    } else if (order.type == OrderType.MARKET && order.price != 0) {
      return Reason.INVALID_PRICE;
    }
    final long price = order.type == OrderType.MARKET ? listing.high() : order.price;
    final Reason reason = checkTerms(order, price, order.quantity);
    if (reason != Reason.NONE) {
      return reason;
    } else if (order.timeInForce == TimeInForce.FOK && market.nowNs < account.throttledUntilNs) {
      return Reason.THROTTLED;
    }
    return checkRisk(account, order, price, order.quantity);
  }

  private Reason checkTerms(final NaiveOrder order, final long price, final long quantity) {
    final Listing listing = market.listings.get(order.symbol);
    if (listing.isHalted()) {
      return Reason.HALTED;
    } else if (quantity < 1 || quantity > 1_000_000_000 || quantity % listing.lot() != 0) {
      return Reason.INVALID_QUANTITY;
    } else if (price < listing.low() || price > listing.high()) {
      return Reason.PRICE_BAND;
    } else if (price % listing.tick() != 0) {
      return Reason.INVALID_PRICE;
    }
    final boolean wouldTrade =
        order.type == OrderType.POST_ONLY
            && quantity > order.filled
            && market.counterparty(order, price) != null;
    return wouldTrade ? Reason.WOULD_TRADE : Reason.NONE;
  }

  /**
   * Rejects new terms of an order if they leave a total above its limit, unless they only reduce
   * it.
   */
  private Reason checkRisk(
      final NaiveAccount account, final NaiveOrder order, final long price, final long quantity) {
    final long leaves = quantity - order.filled;

    final NaiveOrder first = market.counterparty(order, price);
    final BigInteger value =
        NaiveMarket.product(first == null ? price : Math.max(price, first.price), leaves);
    int count = 1;
    BigInteger notional = value;
    BigInteger position =
        NaiveMarket.product(order.sign(), account.positions.getOrDefault(order.symbol, 0L))
            .add(BigInteger.valueOf(leaves));
    for (final NaiveOrder other : market.open) {
      if (other != order && other.owner.equals(account.name)) {
        count++;
        notional = notional.add(NaiveMarket.product(other.price, other.leaves()));
        if (other.symbol == order.symbol && other.side == order.side) {
          position = position.add(BigInteger.valueOf(other.leaves()));
        }
      }
    }
    if (account.isSuspended) {
      return Reason.SUSPENDED;
    } else if (!order.isImmediate() && count > account.maxOpenOrders) {
      return Reason.OPEN_ORDER_LIMIT;
    } else if (quantity > account.maxOrderQuantity) {
      return Reason.ORDER_QUANTITY_LIMIT;
    } else if (isAbove(value.add(order.filledNotional), account.maxOrderValue)) {
      return Reason.ORDER_VALUE_LIMIT;
    } else if (isAbove(position, account.maxPosition)) {
      return Reason.POSITION_LIMIT;
    }
    return isAbove(notional, account.maxNotional) ? Reason.NOTIONAL_LIMIT : Reason.NONE;
  }

  private boolean isWrongExpiry(final TimeInForce timeInForce, final long expireTimeNs) {
    final boolean expires = timeInForce == TimeInForce.GTD || timeInForce == TimeInForce.DAY;
    return expires ? expireTimeNs <= market.nowNs : expireTimeNs != 0;
  }

  /** The fields that a cancel and a replace have in common. */
  private record Amendment(
      String id,
      String origId,
      long orderId,
      long symbol,
      Side side,
      String label,
      int refusedTag,
      Flag possResend) {
    boolean keepsId() {
      return id.isEmpty() || id.equals(origId);
    }
  }

  private Reason cancel(final NaiveAccount account, final CancelOrderDecoder in) {
    if ((in.sideRaw() > 1 && in.sideRaw() != 255) || in.possResendRaw() > 1) {
      return Reason.MALFORMED;
    }
    final Amendment request =
        new Amendment(
            in.clientOrderId(),
            in.origClientOrderId(),
            in.orderId(),
            in.symbol(),
            in.side(),
            in.label(),
            in.refusedTag(),
            in.possResend());
    final Reason reason = check(account, request);
    if (isRepeated(account, in.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    } else if (reason != Reason.NONE) {
      return reject(account, ExecType.CANCEL_REJECTED, reason, request);
    }
    final String origId = rename(account, request);
    market.close(accepted, OrderStatus.CANCELLED);
    market.report(accepted, ExecType.CANCELLED, Reason.NONE, accepted.id, origId);
    return Reason.NONE;
  }

  private Reason replace(final NaiveAccount account, final ReplaceOrderDecoder in) {
    if ((in.sideRaw() > 1 && in.sideRaw() != 255)
        || in.possResendRaw() > 1
        || (in.orderTypeRaw() > 2 && in.orderTypeRaw() != 255)
        || (in.timeInForceRaw() > 4 && in.timeInForceRaw() != 255)) {
      return Reason.MALFORMED;
    }
    if (isRepeated(account, in.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    }
    final Amendment request =
        new Amendment(
            in.clientOrderId(),
            in.origClientOrderId(),
            in.orderId(),
            in.symbol(),
            in.side(),
            in.label(),
            in.refusedTag(),
            in.possResend());
    Reason reason = check(account, request);
    if (reason == Reason.NONE) {
      reason = checkReplace(account, find(account, request.origId), in);
    }
    if (reason != Reason.NONE) {
      return reject(account, ExecType.REPLACE_REJECTED, reason, request);
    }
    final String origId = rename(account, request);
    if (in.timeInForce() != TimeInForce.NULL_VAL) {
      accepted.timeInForce = in.timeInForce();
      accepted.expireTimeNs = in.expireTimeNs();
    }
    market.replace(accepted, in.price(), in.quantity(), origId);
    return Reason.NONE;
  }

  private Reason checkReplace(
      final NaiveAccount account, final NaiveOrder order, final ReplaceOrderDecoder in) {
    if (in.orderType() != OrderType.NULL_VAL && in.orderType() != order.type) {
      return Reason.TERMS_MISMATCH;
    } else if (in.timeInForce() == TimeInForce.IOC
        || in.timeInForce() == TimeInForce.FOK
        || isWrongExpiry(in.timeInForce(), in.expireTimeNs())) {
      return Reason.INVALID_TIME_IN_FORCE;
    }
    final Reason reason = checkTerms(order, in.price(), in.quantity());
    final long newEndNs = in.timeInForce() == TimeInForce.GTC ? Long.MAX_VALUE : in.expireTimeNs();
    final boolean isReduction =
        in.price() == order.price
            && in.quantity() <= order.quantity
            && (!order.isGoodTillDate() || newEndNs <= order.expireTimeNs);
    return reason != Reason.NONE || isReduction || in.quantity() <= order.filled
        ? reason
        : checkRisk(account, order, in.price(), in.quantity());
  }

  private Reason check(final NaiveAccount account, final Amendment request) {
    final NaiveOrder order = find(account, request.origId);
    if (!request.keepsId() && find(account, request.id) != null) {
      return Reason.DUPLICATE_CLIENT_ORDER_ID;
    } else if (order == null) {
      return Reason.UNKNOWN_ORDER;
    } else if (!order.isOpen()) {
      return Reason.ORDER_CLOSED;
    } else if (request.refusedTag != 0) {
      return Reason.UNSUPPORTED;
    }
    final boolean matches =
        List.of(0L, order.orderId).contains(request.orderId)
            && List.of(0L, order.symbol).contains(request.symbol)
            && List.of(Side.NULL_VAL, order.side).contains(request.side)
            && List.of("", order.label).contains(request.label);
    return matches ? Reason.NONE : Reason.TERMS_MISMATCH;
  }

  /** Accepts the request, and returns the id that its order had. */
  private String rename(final NaiveAccount account, final Amendment request) {
    accepted = find(account, request.origId);
    final String origId = accepted.id;
    if (!request.keepsId()) {
      account.pastIds.put(origId, accepted);
      accepted.id = request.id;
    }
    return origId;
  }

  private Reason reject(
      final NaiveAccount account,
      final ExecType type,
      final Reason reason,
      final Amendment request) {
    NaiveOrder order = find(account, request.origId);
    final NaiveOrder holder = request.keepsId() ? null : find(account, request.id);
    if (holder != null && request.possResend == Flag.YES) {
      return status(holder, request.id);
    } else if (holder != null && (order == null || (holder.isOpen() && !order.isOpen()))) {
      order = holder;
    } else if (order == null) {
      order = new NaiveOrder();
      order.owner = account.name;
      order.id = request.origId;
    }
    market
        .report(order, type, reason, request.keepsId() ? order.id : request.id, order.id)
        .refusedTag(reason == Reason.UNSUPPORTED ? request.refusedTag : 0);
    if (order.orderId != 0
        && !account.isSuspended
        && !request.keepsId()
        && find(account, request.id) == null) {
      account.pastIds.put(request.id, order);
    }
    return reason;
  }

  private Reason status(final NaiveOrder order, final String name) {
    market.report(order, ExecType.STATUS, Reason.NONE, order.id, name.equals(order.id) ? "" : name);
    return Reason.DUPLICATE_CLIENT_ORDER_ID;
  }

  private Reason massCancel(final NaiveAccount account, final MassCancelDecoder in) {
    if (in.sideRaw() > 1 && in.sideRaw() != 255) {
      return Reason.MALFORMED;
    }
    if (isRepeated(account, in.requestId())) {
      return Reason.DUPLICATE_REQUEST;
    } else if (in.symbol() != 0 && !market.listings.containsKey(in.symbol())) {
      return Reason.UNKNOWN_SYMBOL;
    }
    cancelAll(
        order ->
            order.owner.equals(account.name)
                && (in.symbol() == 0 || in.symbol() == order.symbol)
                && (in.sideRaw() == 255 || in.side() == order.side),
        Reason.NONE);
    return Reason.NONE;
  }

  private void cancelAll(final Predicate<NaiveOrder> filter, final Reason reason) {
    for (final long symbol : market.listings.keySet()) {
      for (final Side side : List.of(Side.BUY, Side.SELL)) {
        market
            .select(filter.and(order -> order.symbol == symbol && order.side == side))
            .forEach(order -> market.cancel(order, reason));
      }
    }
  }

  private Reason define(final DefineAccountDecoder in) {
    if (Math.min(in.maxOrderQuantity(), Math.min(in.maxPosition(), in.maxNotional())) < 0
        || in.maxOpenOrders() < 0
        || in.maxOrderValue() < 0
        || in.maxMessageRate() < 1
        || in.maxOpenOrders() > 1_048_576) {
      return Reason.INVALID_ARGUMENT;
    }
    NaiveAccount account = market.accounts.getOrDefault(in.name(), closed.remove(in.name()));
    if (account == null) {
      account = new NaiveAccount(in.name());
      account.endDaysAt(86_399, market.nowNs);
    }
    market.accounts.put(in.name(), account);
    account.maxOrderValue = in.maxOrderValue();
    account.maxMessageRate = in.maxMessageRate();
    account.maxOrderQuantity = in.maxOrderQuantity();
    account.maxPosition = in.maxPosition();
    account.maxNotional = in.maxNotional();
    account.maxOpenOrders = in.maxOpenOrders();
    return Reason.NONE;
  }

  private Reason suspend(final SetSuspendedDecoder in) {
    final NaiveAccount account = market.accounts.get(in.name());
    if (account == null) {
      return Reason.UNKNOWN_ACCOUNT;
    }
    account.isSuspended = in.suspended() == Flag.YES;
    cancelAll(order -> account.isSuspended && order.owner.equals(account.name), Reason.SUSPENDED);
    return Reason.NONE;
  }

  private Reason kill(final KillOrdersDecoder in) {
    final Predicate<NaiveOrder> filter =
        order ->
            order.owner.equals(in.name())
                && (in.symbol() == 0 || in.symbol() == order.symbol)
                && (in.orderId() == 0 || in.orderId() == order.orderId);
    if (!market.accounts.containsKey(in.name())) {
      return Reason.UNKNOWN_ACCOUNT;
    } else if (in.symbol() != 0 && !market.listings.containsKey(in.symbol())) {
      return Reason.UNKNOWN_SYMBOL;
    } else if (in.orderId() != 0 && market.select(filter).isEmpty()) {
      return Reason.UNKNOWN_ORDER;
    }
    cancelAll(filter, Reason.OPERATOR);
    return Reason.NONE;
  }

  private Reason close(final CloseAccountDecoder in) {
    final NaiveAccount account = market.accounts.get(in.name());
    if (account == null) {
      return Reason.UNKNOWN_ACCOUNT;
    }
    final boolean losesData = account.positions.values().stream().anyMatch(shares -> shares != 0);
    if (!market.select(order -> order.owner.equals(in.name())).isEmpty()
        || (losesData && in.force() == Flag.NO)) {
      return Reason.ACCOUNT_IN_USE;
    }
    account.positions.clear();
    account.isSuspended = false;
    if (in.force() == Flag.YES) {
      account.pastIds.clear();
    }
    closed.put(in.name(), market.accounts.remove(in.name()));
    return Reason.NONE;
  }

  private Reason list(final DefineInstrumentDecoder in) {
    final long symbol = in.symbol();
    final long tick = in.tickSize();
    final long low = in.lowPrice();
    final long high = in.highPrice();
    final Listing old = market.listings.get(symbol);
    if (!NaiveMarket.stock(symbol).matches("[!-~]+ *")
        || Math.min(tick, Math.min(in.lotSize(), low)) < 1
        || in.lotSize() > 1_000_000_000
        || high < low
        || high > 2_000_000_000
        || low % tick + high % tick != 0
        || (high - low) / tick >= 1_048_576
        || (old != null && (old.tick() != tick || old.lot() != in.lotSize()))) {
      return Reason.INVALID_ARGUMENT;
    } else if ((high - low) / tick >= TOO_MANY) {
      return Reason.NO_CAPACITY;
    }
    if (market.listings.isEmpty()) {
      market.itch('S', 0, "O");
    }
    market.listings.put(
        symbol, new Listing(tick, in.lotSize(), low, high, old != null && old.isHalted()));
    if (old == null) {
      final String stock = NaiveMarket.stock(symbol);
      market.itch(
          'R', symbol, stock, " ", " ", (int) in.lotSize(), "Y", "C", "Z ", "P", "    ", 0, "N");
      market.itch('H', symbol, stock, "T", " ", "    ");
    }
    for (final Side side : List.of(Side.BUY, Side.SELL)) {
      market.book(symbol, side).stream()
          .filter(order -> order.price < low || order.price > high)
          .forEachOrdered(order -> market.cancel(order, Reason.PRICE_BAND));
    }
    return Reason.NONE;
  }

  private Reason halt(final SetHaltedDecoder in) {
    final Listing old = market.listings.get(in.symbol());
    if (in.haltedRaw() > 1) {
      return Reason.MALFORMED;
    } else if (old == null) {
      return Reason.UNKNOWN_SYMBOL;
    }
    final boolean isHalted = in.halted() == Flag.YES;
    market.listings.put(
        in.symbol(), new Listing(old.tick(), old.lot(), old.low(), old.high(), isHalted));
    market.itch(
        'H', in.symbol(), NaiveMarket.stock(in.symbol()), isHalted ? "H" : "T", " ", "    ");
    return Reason.NONE;
  }

  private Reason setDayEnd(final NaiveAccount account, final SetDayEndDecoder in) {
    if (in.secondOfDay() < -1 || in.secondOfDay() > 86_399) {
      return Reason.INVALID_ARGUMENT;
    } else if (in.secondOfDay() == -1) {
      account.pastIds.clear();
    } else {
      account.endDaysAt(in.secondOfDay(), market.nowNs);
    }
    return Reason.NONE;
  }

  private static boolean isRepeated(final NaiveAccount account, final long requestId) {
    final long last = account.lastRequestId;
    account.lastRequestId = Math.max(last, requestId);
    return requestId != 0 && requestId <= last;
  }

  private static boolean isAbove(final BigInteger value, final long limit) {
    return value.compareTo(BigInteger.valueOf(limit)) > 0;
  }
}
