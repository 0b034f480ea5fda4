package io.synod.examples.exchange.fix;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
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
import quickfix.field.CashOrderQty;
import quickfix.field.ClOrdID;
import quickfix.field.DiscretionInst;
import quickfix.field.EffectiveTime;
import quickfix.field.ExecInst;
import quickfix.field.ExpireDate;
import quickfix.field.ExpireTime;
import quickfix.field.MassCancelRequestType;
import quickfix.field.MaxFloor;
import quickfix.field.MaxShow;
import quickfix.field.MinQty;
import quickfix.field.MsgType;
import quickfix.field.OrdRejReason;
import quickfix.field.OrdType;
import quickfix.field.OrderPercent;
import quickfix.field.OrderQty;
import quickfix.field.OrigClOrdID;
import quickfix.field.PegOffsetValue;
import quickfix.field.PossDupFlag;
import quickfix.field.Price;
import quickfix.field.StopPx;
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

  /** Ignoring one of these tags would execute an order differently than the client expects. */
  private static final int[] UNSUPPORTED_TAGS = {
    MinQty.FIELD,
    MaxFloor.FIELD,
    MaxShow.FIELD,
    StopPx.FIELD,
    CashOrderQty.FIELD,
    OrderPercent.FIELD,
    EffectiveTime.FIELD,
    PegOffsetValue.FIELD,
    DiscretionInst.FIELD
  };

  private final ExchangeCommands commands = new ExchangeCommands();
  private final SessionOptions options;
  private final ExchangeLink link;

  Requests(final SessionOptions options, final ExchangeLink link) {
    this.options = options;
    this.link = link;
  }

  /** Returns after the cluster has committed the request, or after the answer has been stored. */
  void handle(final Message request, final long requestId)
      throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
    switch (request.getHeader().getString(MsgType.FIELD)) {
      case MsgType.ORDER_SINGLE -> newOrder(request, requestId);
      case MsgType.ORDER_CANCEL_REQUEST -> {
        commands
            .cancel(id(request, ClOrdID.FIELD), id(request, OrigClOrdID.FIELD))
            .requestId(requestId);
        execute(request);
      }
      case MsgType.ORDER_CANCEL_REPLACE_REQUEST -> replace(request, requestId);
      case MsgType.ORDER_STATUS_REQUEST ->
          link.send(Outbound.status(request, link.find(id(request, ClOrdID.FIELD))));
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
      final OrderType type = orderType(request);
      final long price = type == OrderType.MARKET ? 0 : price(request);
      final TimeInForce timeInForce = timeInForce(request);
      commands
          .newOrder(id, symbol(request), side(request), price, quantity(request))
          .requestId(requestId)
          .orderType(type)
          .timeInForce(timeInForce)
          .expireTimeNs(timeInForce == TimeInForce.GTD ? expireTimeNs(request) : 0)
          .selfTradePrevention(options.selfTradePrevention())
          .cancelOnDisconnect(options.cancelOnDisconnect());
      execute(request);
    } catch (final Refusal refusal) {
      link.send(Outbound.orderReject(request, requestId, refusal));
    }
  }

  /** The exchange changes only the price and the quantity, so the other terms must be unchanged. */
  private void replace(final Message request, final long requestId)
      throws FieldNotFound, IncorrectTagValue {
    final ClientOrderId id = id(request, ClOrdID.FIELD);
    final ClientOrderId origId = id(request, OrigClOrdID.FIELD);
    final ExecutionReportDecoder order = link.find(origId);
    try {
      final OrderType type = orderType(request);
      if (type == OrderType.MARKET || (order != null && changesTerms(request, type, order))) {
        throw unsupported("only Price and OrderQty can be replaced");
      }
      commands.replace(id, origId, price(request), quantity(request)).requestId(requestId);
      execute(request);
    } catch (final Refusal refusal) {
      link.send(Outbound.replaceReject(request, order, refusal));
    }
  }

  private static boolean changesTerms(
      final Message request, final OrderType type, final ExecutionReportDecoder order)
      throws FieldNotFound, Refusal {
    return symbol(request) != order.symbol()
        || side(request) != order.side()
        || (request.isSetField(ExecInst.FIELD) && type != order.orderType())
        || (request.isSetField(TIME_IN_FORCE) && timeInForce(request) != order.timeInForce());
  }

  private void massCancel(final Message request, final long requestId) throws FieldNotFound {
    Refusal refusal = null;
    final char type = request.getChar(MassCancelRequestType.FIELD);
    final boolean isAll = type == MassCancelRequestType.CANCEL_ALL_ORDERS;
    final char side = request.isSetField(SIDE) ? request.getChar(SIDE) : 0;
    if ((!isAll && type != MassCancelRequestType.CANCEL_ORDERS_FOR_A_SECURITY) || side > '2') {
      refusal = new Refusal(0, "MassCancelRequestType must be 1 or 7, and Side must be 1 or 2");
    } else {
      try {
        commands
            .massCancel()
            .requestId(requestId)
            .symbol(isAll ? Symbols.NONE : symbol(request))
            .side(side == 0 ? Side.NULL_VAL : side(request));
        if (execute(request) == Reason.UNKNOWN_SYMBOL) {
          refusal = unknownSymbol();
        }
      } catch (final Refusal e) {
        refusal = e;
      }
    }
    link.send(Outbound.massCancelReport(request, requestId, refusal));
  }

  /** A resent request may have been applied before a crash. Any other duplicate is an error. */
  private Reason execute(final Message request) throws FieldNotFound {
    final Reason reason = link.execute(commands);
    final Message.Header header = request.getHeader();
    if (reason == Reason.DUPLICATE_REQUEST
        && !(header.isSetField(PossDupFlag.FIELD) && header.getBoolean(PossDupFlag.FIELD))) {
      // Otherwise the client would resend the request, which would then be dropped silently.
      link.demandReset();
      throw new IllegalStateException(
          "the account has used this request id: use one gateway for an account, and log on with"
              + " ResetSeqNumFlag=Y");
    }
    return reason;
  }

  private static ClientOrderId id(final Message request, final int tag)
      throws FieldNotFound, IncorrectTagValue {
    final String id = request.getString(tag);
    if (!ClientOrderId.isValid(id)) {
      throw new IncorrectTagValue(tag, id, "an id has at most 40 printable ASCII characters");
    }
    return ClientOrderId.of(id);
  }

  private static long symbol(final Message request) throws FieldNotFound, Refusal {
    final String symbol = request.getString(Symbol.FIELD);
    if (!Symbols.isValid(symbol)) {
      throw unknownSymbol();
    }
    return Symbols.pack(symbol);
  }

  private static Side side(final Message request) throws FieldNotFound, Refusal {
    return switch (request.getChar(SIDE)) {
      case quickfix.field.Side.BUY -> Side.BUY;
      case quickfix.field.Side.SELL -> Side.SELL;
      default -> throw unsupported("Side must be 1 or 2");
    };
  }

  private static OrderType orderType(final Message request) throws FieldNotFound, Refusal {
    for (final int tag : UNSUPPORTED_TAGS) {
      if (request.isSetField(tag)) {
        throw unsupported("tag " + tag + " is not supported");
      }
    }
    final char type = request.getChar(OrdType.FIELD);
    if (request.isSetField(ExecInst.FIELD)) {
      if (type != OrdType.LIMIT || !request.getString(ExecInst.FIELD).equals("6")) {
        throw unsupported("the only ExecInst is 6, for a limit order");
      }
      return OrderType.POST_ONLY;
    }
    return switch (type) {
      case OrdType.MARKET -> OrderType.MARKET;
      case OrdType.LIMIT -> OrderType.LIMIT;
      default -> throw unsupported("OrdType must be 1 or 2");
    };
  }

  /** A Day order, which is the default in FIX, is good till the end of the day. */
  private static TimeInForce timeInForce(final Message request) throws Refusal {
    return switch (request.getOptionalString(TIME_IN_FORCE).orElse("0")) {
      case "0", "6" -> TimeInForce.GTD;
      case "1" -> TimeInForce.GTC;
      case "3" -> TimeInForce.IOC;
      case "4" -> TimeInForce.FOK;
      default -> throw unsupported("TimeInForce must be 0, 1, 3, 4 or 6");
    };
  }

  private long expireTimeNs(final Message request) throws FieldNotFound {
    final LocalDateTime time;
    if (request.getOptionalString(TIME_IN_FORCE).orElse("0").equals("0")) {
      final LocalDateTime now = LocalDateTime.now(ZoneOffset.UTC);
      final LocalDateTime today = now.with(options.dayEnd());
      time = today.isAfter(now) ? today : today.plusDays(1);
    } else if (request.isSetField(ExpireDate.FIELD) && !request.isSetField(ExpireTime.FIELD)) {
      time = request.getUtcDateOnly(ExpireDate.FIELD).atTime(options.dayEnd());
    } else {
      time = request.getUtcTimeStamp(ExpireTime.FIELD);
    }
    // The conversion saturates, so a time after the year 2262 means never.
    return TimeUnit.NANOSECONDS.convert(
        Duration.between(Instant.EPOCH, time.toInstant(ZoneOffset.UTC)));
  }

  private static long price(final Message request) throws FieldNotFound, Refusal {
    try {
      return Prices.toUnits(request.getDecimal(Price.FIELD));
    } catch (final ArithmeticException e) {
      throw new Refusal(OrdRejReason.OTHER, Reason.INVALID_PRICE.name());
    }
  }

  private static long quantity(final Message request) throws FieldNotFound, Refusal {
    try {
      return request.getDecimal(OrderQty.FIELD).longValueExact();
    } catch (final ArithmeticException e) {
      throw new Refusal(OrdRejReason.INCORRECT_QUANTITY, Reason.INVALID_QUANTITY.name());
    }
  }

  /** The code is the same in OrdRejReason and in MassCancelRejectReason. */
  private static Refusal unknownSymbol() {
    return new Refusal(OrdRejReason.UNKNOWN_SYMBOL, Reason.UNKNOWN_SYMBOL.name());
  }

  private static Refusal unsupported(final String text) {
    return new Refusal(OrdRejReason.UNSUPPORTED_ORDER_CHARACTERISTIC, text);
  }
}
