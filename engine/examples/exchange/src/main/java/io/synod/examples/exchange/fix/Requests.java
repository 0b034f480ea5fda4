package io.synod.examples.exchange.fix;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.CancelOrderEncoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderEncoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;
import quickfix.FieldNotFound;
import quickfix.IncorrectTagValue;
import quickfix.Message;
import quickfix.UnsupportedMessageType;
import quickfix.field.Account;
import quickfix.field.ClOrdID;
import quickfix.field.ExecInst;
import quickfix.field.ExpireDate;
import quickfix.field.ExpireTime;
import quickfix.field.HandlInst;
import quickfix.field.MassCancelRequestType;
import quickfix.field.MsgType;
import quickfix.field.OrdType;
import quickfix.field.OrderID;
import quickfix.field.OrderQty;
import quickfix.field.OrigClOrdID;
import quickfix.field.PossResend;
import quickfix.field.Price;
import quickfix.field.Symbol;

/**
 * Translates the application messages of one session into commands and queries.
 *
 * <p>QuickFIX/J has already checked each message against the FIX 4.4 dictionary. It answers {@link
 * FieldNotFound} and {@link UnsupportedMessageType} with a BusinessMessageReject, and {@link
 * IncorrectTagValue} with a session-level Reject.
 */
final class Requests {
  private static final int SIDE = quickfix.field.Side.FIELD;
  private static final int TIME_IN_FORCE = quickfix.field.TimeInForce.FIELD;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final SessionOptions options;
  private final ExchangeLink link;

  Requests(final SessionOptions options, final ExchangeLink link) {
    this.options = options;
    this.link = link;
  }

  /** Queues one command, query or response in the link, unless it throws. */
  void handle(final Message request, final long requestId)
      throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
    switch (request.getHeader().getString(MsgType.FIELD)) {
      case MsgType.ORDER_SINGLE -> newOrder(request, requestId);
      case MsgType.ORDER_CANCEL_REQUEST -> cancel(request, requestId);
      case MsgType.ORDER_CANCEL_REPLACE_REQUEST -> replace(request, requestId);
      case MsgType.ORDER_STATUS_REQUEST -> status(request);
      case MsgType.ORDER_MASS_CANCEL_REQUEST -> massCancel(request, requestId);
      // Rejecting a reject could start an endless exchange of rejects.
      case MsgType.BUSINESS_MESSAGE_REJECT -> {}
      default -> throw new UnsupportedMessageType();
    }
  }

  private void newOrder(final Message request, final long requestId)
      throws FieldNotFound, IncorrectTagValue {
    final ClientOrderId id = id(request, ClOrdID.FIELD);
    try {
      Fields.check(request);
      final OrderType type = orderType(request);
      final boolean isMarket = type == OrderType.MARKET;
      final long price = isMarket && !request.isSetField(Price.FIELD) ? 0 : price(request);
      final TimeInForce timeInForce = timeInForce(request, isMarket);
      commands
          .newOrder(id, symbol(request), side(request), price, quantity(request))
          .requestId(requestId)
          .orderType(type)
          .timeInForce(timeInForce)
          .expireTimeNs(expireTimeNs(request, timeInForce))
          .label(label(request))
          .possResend(possResend(request))
          .selfTradePrevention(options.selfTradePrevention())
          .cancelOnDisconnect(options.cancelOnDisconnect());
      link.execute(commands);
    } catch (final Refusal refusal) {
      // The id may belong to an order, whose state the rejection must then show.
      link.find(id, order -> Outbound.orderReject(request, requestId, refusal, order));
    }
  }

  /** A refused request also goes to the exchange, which links its ClOrdID to the order. */
  private void cancel(final Message request, final long requestId)
      throws FieldNotFound, IncorrectTagValue {
    final CancelOrderEncoder cancel =
        commands.cancel(id(request, ClOrdID.FIELD), id(request, OrigClOrdID.FIELD));
    cancel.requestId(requestId).possResend(possResend(request)).orderId(orderId(request));
    try {
      checkAmendment(request);
      cancel.symbol(symbol(request)).side(side(request)).label(label(request));
    } catch (final Refusal refusal) {
      cancel.refusedTag(refusal.tag);
    }
    link.execute(commands);
  }

  /** A replace states all terms anew, so one without a TimeInForce asks for a Day order. */
  private void replace(final Message request, final long requestId)
      throws FieldNotFound, IncorrectTagValue {
    final ReplaceOrderEncoder replace =
        commands.replace(id(request, ClOrdID.FIELD), id(request, OrigClOrdID.FIELD), 0, 0);
    replace.requestId(requestId).possResend(possResend(request)).orderId(orderId(request));
    try {
      checkAmendment(request);
      final OrderType type = orderType(request);
      final TimeInForce timeInForce = timeInForce(request, false);
      replace
          .symbol(symbol(request))
          .side(side(request))
          .label(label(request))
          .orderType(type)
          .price(type == OrderType.MARKET ? 0 : price(request))
          .quantity(quantity(request))
          .timeInForce(timeInForce)
          .expireTimeNs(expireTimeNs(request, timeInForce));
    } catch (final Refusal refusal) {
      replace.refusedTag(refusal.tag);
    }
    link.execute(commands);
  }

  private void status(final Message request) throws FieldNotFound, IncorrectTagValue {
    try {
      Fields.check(request);
      link.find(id(request, ClOrdID.FIELD), order -> Outbound.checkedStatus(request, order));
    } catch (final Refusal refusal) {
      link.send(Outbound.businessReject(request, refusal.getMessage()));
    }
  }

  private void massCancel(final Message request, final long requestId) throws FieldNotFound {

    try {
      Fields.check(request);
      final char type = request.getChar(MassCancelRequestType.FIELD);
      final boolean isAll = type == MassCancelRequestType.CANCEL_ALL_ORDERS;
      require(
          isAll
              ? !request.isSetField(Symbol.FIELD)
              : type == MassCancelRequestType.CANCEL_ORDERS_FOR_A_SECURITY,
          MassCancelRequestType.FIELD);
      // A repetition would also cancel the orders that were entered after the original.
      require(possResend(request) == Flag.NO, PossResend.FIELD);
      commands
          .massCancel()
          .requestId(requestId)
          .symbol(isAll ? Symbols.NONE : symbol(request))
          .side(request.isSetField(SIDE) ? side(request) : Side.NULL_VAL);
      link.execute(
          commands,
          reason ->
              Outbound.massCancelReport(
                  request,
                  requestId,
                  reason == Reason.UNKNOWN_SYMBOL ? new Refusal(Symbol.FIELD) : null));
    } catch (final Refusal refusal) {
      link.send(Outbound.massCancelReport(request, requestId, refusal));
    }
  }

  private static ClientOrderId id(final Message request, final int tag)
      throws FieldNotFound, IncorrectTagValue {
    final String id = request.getString(tag);
    if (!ClientOrderId.isValid(id)) {
      throw new IncorrectTagValue(tag, id, "an id has at most 40 printable ASCII characters");
    }
    return ClientOrderId.of(id);
  }

  private static void checkAmendment(final Message request) throws FieldNotFound, Refusal {
    Fields.check(request);
    require(
        !request.getString(ClOrdID.FIELD).equals(request.getString(OrigClOrdID.FIELD)),
        ClOrdID.FIELD);
  }

  /** Returns 0 if the request has no OrderID, and -1 if no order can have it. */
  private static long orderId(final Message request) {
    return request
        .getOptionalString(OrderID.FIELD)
        .map(id -> id.matches("[1-9]\\d{0,17}") ? Long.parseLong(id) : -1)
        .orElse(0L);
  }

  private static Flag possResend(final Message request) throws FieldNotFound {
    final Message.Header header = request.getHeader();
    return header.isSetField(PossResend.FIELD) && header.getBoolean(PossResend.FIELD)
        ? Flag.YES
        : Flag.NO;
  }

  private static String label(final Message request) throws Refusal {
    final String label = request.getOptionalString(Account.FIELD).orElse("");
    require(
        label.length() <= NewOrderEncoder.labelLength() && ClientOrderId.isValid(label),
        Account.FIELD);
    return label;
  }

  private static long symbol(final Message request) throws FieldNotFound, Refusal {
    final String symbol = request.getString(Symbol.FIELD);
    require(Symbols.isValid(symbol), Symbol.FIELD);
    return Symbols.pack(symbol);
  }

  private static Side side(final Message request) throws FieldNotFound, Refusal {
    return switch (request.getChar(SIDE)) {
      case quickfix.field.Side.BUY -> Side.BUY;
      case quickfix.field.Side.SELL -> Side.SELL;
      default -> throw new Refusal(SIDE);
    };
  }

  private static OrderType orderType(final Message request) throws FieldNotFound, Refusal {
    require(!request.getOptionalString(HandlInst.FIELD).orElse("").equals("3"), HandlInst.FIELD);
    final char type = request.getChar(OrdType.FIELD);
    if (request.isSetField(ExecInst.FIELD)) {
      require(
          type == OrdType.LIMIT && request.getString(ExecInst.FIELD).equals("6"), ExecInst.FIELD);
      return OrderType.POST_ONLY;
    }
    return switch (type) {
      case OrdType.MARKET -> OrderType.MARKET;
      case OrdType.LIMIT -> OrderType.LIMIT;
      default -> throw new Refusal(OrdType.FIELD);
    };
  }

  /** Day is the default in FIX. A market order cannot rest, so Day and GTC make it IOC. */
  private static TimeInForce timeInForce(final Message request, final boolean isMarket)
      throws Refusal {
    return switch (request.getOptionalString(TIME_IN_FORCE).orElse("0")) {
      case "0" -> isMarket ? TimeInForce.IOC : TimeInForce.DAY;
      case "1" -> isMarket ? TimeInForce.IOC : TimeInForce.GTC;
      case "3" -> TimeInForce.IOC;
      case "4" -> TimeInForce.FOK;
      case "6" -> TimeInForce.GTD;
      default -> throw new Refusal(TIME_IN_FORCE);
    };
  }

  private long expireTimeNs(final Message request, final TimeInForce timeInForce)
      throws FieldNotFound, Refusal {
    final boolean hasTime = request.isSetField(ExpireTime.FIELD);
    final boolean hasDate = request.isSetField(ExpireDate.FIELD);
    final LocalDateTime time;
    if (timeInForce == TimeInForce.GTD) {
      require(!hasTime || !hasDate, ExpireDate.FIELD);
      time =
          hasDate
              ? request.getUtcDateOnly(ExpireDate.FIELD).atTime(options.dayEnd())
              : request.getUtcTimeStamp(ExpireTime.FIELD);
    } else {
      require(!hasTime && !hasDate, ExpireTime.FIELD);
      if (timeInForce != TimeInForce.DAY) {
        return 0;
      }
      final LocalDateTime now = LocalDateTime.now(ZoneOffset.UTC);
      final LocalDateTime today = now.with(options.dayEnd());
      time = today.isAfter(now) ? today : today.plusDays(1);
    }
    // The conversion saturates, so a time after the year 2262 means never.
    return TimeUnit.NANOSECONDS.convert(
        Duration.between(Instant.EPOCH, time.toInstant(ZoneOffset.UTC)));
  }

  private static long price(final Message request) throws FieldNotFound, Refusal {
    try {
      return Prices.toUnits(request.getDecimal(Price.FIELD));
    } catch (final ArithmeticException e) {
      throw new Refusal(Price.FIELD);
    }
  }

  private static long quantity(final Message request) throws FieldNotFound, Refusal {
    try {
      return request.getDecimal(OrderQty.FIELD).longValueExact();
    } catch (final ArithmeticException e) {
      throw new Refusal(OrderQty.FIELD);
    }
  }

  private static void require(final boolean isHonoured, final int tag) throws Refusal {
    if (!isHonoured) {
      throw new Refusal(tag);
    }
  }
}
