package io.synod.examples.exchange.fix;

import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import quickfix.FieldNotFound;
import quickfix.Message;
import quickfix.field.Account;
import quickfix.field.AvgPx;
import quickfix.field.BusinessRejectReason;
import quickfix.field.BusinessRejectRefID;
import quickfix.field.ClOrdID;
import quickfix.field.CumQty;
import quickfix.field.CxlRejReason;
import quickfix.field.CxlRejResponseTo;
import quickfix.field.ExecID;
import quickfix.field.ExecInst;
import quickfix.field.ExpireDate;
import quickfix.field.ExpireTime;
import quickfix.field.LastLiquidityInd;
import quickfix.field.LastPx;
import quickfix.field.LastQty;
import quickfix.field.LeavesQty;
import quickfix.field.MassCancelRejectReason;
import quickfix.field.MassCancelRequestType;
import quickfix.field.MassCancelResponse;
import quickfix.field.MsgSeqNum;
import quickfix.field.MsgType;
import quickfix.field.OrdRejReason;
import quickfix.field.OrdStatus;
import quickfix.field.OrdStatusReqID;
import quickfix.field.OrdType;
import quickfix.field.OrderID;
import quickfix.field.OrderQty;
import quickfix.field.OrigClOrdID;
import quickfix.field.PossResend;
import quickfix.field.Price;
import quickfix.field.RefMsgType;
import quickfix.field.RefSeqNum;
import quickfix.field.SecondaryExecID;
import quickfix.field.Symbol;
import quickfix.field.Text;
import quickfix.field.TransactTime;

/** An application message for the client. */
final class Outbound extends Message {
  private static final long serialVersionUID = 1L;
  private static final String NONE = "NONE";
  private static final int AVERAGE_PRICE_SCALE = 8;

  /** The fields of a request that its rejection repeats. */
  private static final int[] TERMS = {
    ClOrdID.FIELD,
    Account.FIELD,
    Symbol.FIELD,
    quickfix.field.Side.FIELD,
    OrderQty.FIELD,
    OrdType.FIELD,
    Price.FIELD,
    quickfix.field.TimeInForce.FIELD,
    ExpireTime.FIELD,
    ExpireDate.FIELD,
    ExecInst.FIELD
  };

  private Outbound(final String type) {
    getHeader().setString(MsgType.FIELD, type);
  }

  /** Translates a report of the exchange into an ExecutionReport or an OrderCancelReject. */
  static Outbound of(final ExecutionReportDecoder report) {
    final long sequence = report.sequence();
    final boolean isCancel = report.execType() == ExecType.CANCEL_REJECTED;
    if (isCancel || report.execType() == ExecType.REPLACE_REJECTED) {
      final Outbound reject = new Outbound(MsgType.ORDER_CANCEL_REJECT);
      reject.setOrder(report);
      reject.setCancelReject(isCancel, cancelRejectReason(report));
      return reject;
    }
    final Outbound message = new Outbound(MsgType.EXECUTION_REPORT);
    message.setExecution(
        report, report.execType() == ExecType.STATUS ? "0" : Long.toString(sequence));
    return message;
  }

  /** Answers an OrderStatusRequest. The order is null if it is unknown. */
  static Outbound status(final Message request, final ExecutionReportDecoder order)
      throws FieldNotFound {
    final Outbound message = answer(MsgType.EXECUTION_REPORT, request, OrdStatusReqID.FIELD);
    if (order == null) {
      message.setRejection(request, 'I', "0", OrdRejReason.UNKNOWN_ORDER, "UNKNOWN_ORDER");
    } else {
      message.setExecution(order, "0");
    }
    return message;
  }

  /** Answers an OrderStatusRequest, unless it repeats a term that differs from the order's. */
  static Outbound checkedStatus(final Message request, final ExecutionReportDecoder order)
      throws FieldNotFound {
    final Outbound status = status(request, order);
    for (final int tag :
        new int[] {OrderID.FIELD, Account.FIELD, Symbol.FIELD, quickfix.field.Side.FIELD}) {
      if (order != null
          && request.isSetField(tag)
          && !request.getOptionalString(tag).equals(status.getOptionalString(tag))) {
        return businessReject(request, "tag " + tag + " differs from the order's");
      }
    }
    return status;
  }

  /**
   * Rejects a NewOrderSingle that the exchange's protocol cannot express. If an order has its
   * ClOrdID, the request is a duplicate or a resend, and the answer describes that order.
   */
  static Outbound orderReject(
      final Message request,
      final long requestId,
      final Refusal refusal,
      final ExecutionReportDecoder order)
      throws FieldNotFound {
    if (order != null
        && request.getHeader().getOptionalString(PossResend.FIELD).orElse("N").equals("Y")) {
      return status(request, order);
    }
    final Outbound message = answer(MsgType.EXECUTION_REPORT, request);
    if (order == null) {
      message.setRejection(request, '8', "R" + requestId, refusal.reason(), refusal.getMessage());
    } else {
      message.setExecution(order, "R" + requestId);
      message.copy(request, ClOrdID.FIELD);
      message.removeField(OrigClOrdID.FIELD);
      message.setChar(quickfix.field.ExecType.FIELD, quickfix.field.ExecType.REJECTED);
      message.setInt(OrdRejReason.FIELD, OrdRejReason.DUPLICATE_ORDER);
      message.setString(Text.FIELD, Refusal.text(ClOrdID.FIELD));
    }
    return message;
  }

  /** Rejects a request without saying anything about an order. */
  static Outbound businessReject(final Message request, final String text) throws FieldNotFound {
    final Outbound message = answer(MsgType.BUSINESS_MESSAGE_REJECT, request);
    message.setInt(RefSeqNum.FIELD, request.getHeader().getInt(MsgSeqNum.FIELD));
    message.setString(RefMsgType.FIELD, request.getHeader().getString(MsgType.FIELD));
    message.setString(BusinessRejectRefID.FIELD, request.getString(ClOrdID.FIELD));
    message.setInt(BusinessRejectReason.FIELD, BusinessRejectReason.OTHER);
    message.setString(Text.FIELD, text);
    return message;
  }

  /** Answers an OrderMassCancelRequest. The refusal is null if the request was accepted. */
  static Outbound massCancelReport(
      final Message request, final long requestId, final Refusal refusal) throws FieldNotFound {
    final int type = MassCancelRequestType.FIELD;
    final Outbound message =
        answer(
            MsgType.ORDER_MASS_CANCEL_REPORT,
            request,
            ClOrdID.FIELD,
            type,
            Symbol.FIELD,
            quickfix.field.Side.FIELD);
    message.setString(OrderID.FIELD, "M" + requestId);
    message.setChar(MassCancelResponse.FIELD, refusal == null ? request.getChar(type) : '0');
    if (refusal != null) {
      message.setInt(MassCancelRejectReason.FIELD, refusal.tag == Symbol.FIELD ? 1 : 0);
      message.setString(Text.FIELD, refusal.getMessage());
    }
    return message;
  }

  /** Creates an answer that repeats some tags of the request, if they are present. */
  private static Outbound answer(final String type, final Message request, final int... tags)
      throws FieldNotFound {
    final Outbound message = new Outbound(type);
    message.copy(request, tags);
    return message;
  }

  private void copy(final Message request, final int... tags) {
    for (final int tag : tags) {
      request.getOptionalString(tag).ifPresent(value -> setString(tag, value));
    }
  }

  private void setRejection(
      final Message request,
      final char type,
      final String id,
      final int reason,
      final String text) {
    copy(request, TERMS);
    setString(OrderID.FIELD, NONE);
    setString(ExecID.FIELD, id);
    setChar(quickfix.field.ExecType.FIELD, type);
    setChar(OrdStatus.FIELD, OrdStatus.REJECTED);
    setInt(OrdRejReason.FIELD, reason);
    setString(Text.FIELD, text);
    setInt(LeavesQty.FIELD, 0);
    setInt(CumQty.FIELD, 0);
    setInt(AvgPx.FIELD, 0);
  }

  private void setCancelReject(final boolean isCancel, final int reason) {
    setChar(CxlRejResponseTo.FIELD, isCancel ? '1' : '2');
    setInt(CxlRejReason.FIELD, reason);
    if (!isSetField(OrigClOrdID.FIELD)) {
      setString(OrigClOrdID.FIELD, NONE);
    }
  }

  private void setOrder(final ExecutionReportDecoder report) {
    final String id = printable(report.clientOrderId());
    final String origId = printable(report.origClientOrderId());
    setString(OrderID.FIELD, report.orderId() == 0 ? NONE : Long.toString(report.orderId()));
    setString(ClOrdID.FIELD, id.isEmpty() ? NONE : id);
    if (!origId.isEmpty()) {
      setString(OrigClOrdID.FIELD, origId);
    }
    setChar(OrdStatus.FIELD, status(report.status()));
    setTime(TransactTime.FIELD, report.timeNs());
    if (report.label(0) != 0) {
      setString(Account.FIELD, printable(report.label()));
    }
    if (report.reason() != Reason.NONE) {
      final int tag = report.refusedTag();
      setString(Text.FIELD, tag == 0 ? report.reason().name() : Refusal.text(tag));
    }
  }

  private void setTime(final int tag, final long timeNs) {
    setUtcTimeStamp(
        tag, LocalDateTime.ofInstant(Instant.EPOCH.plusNanos(timeNs), ZoneOffset.UTC), true);
  }

  private void setExecution(final ExecutionReportDecoder report, final String id) {
    final String symbol = Symbols.unpack(report.symbol());
    setOrder(report);
    setString(ExecID.FIELD, id);
    setChar(quickfix.field.ExecType.FIELD, execType(report.execType()));
    setString(Symbol.FIELD, symbol.isEmpty() ? "[N/A]" : symbol);
    setChar(quickfix.field.Side.FIELD, report.side() == Side.BUY ? '1' : '2');
    setString(OrderQty.FIELD, Long.toString(report.quantity()));
    setString(LeavesQty.FIELD, Long.toString(report.leavesQuantity()));
    setString(CumQty.FIELD, Long.toString(report.filledQuantity()));
    setString(AvgPx.FIELD, averagePrice(report));
    setChar(OrdType.FIELD, report.orderType() == OrderType.MARKET ? OrdType.MARKET : OrdType.LIMIT);
    if (report.orderType() != OrderType.MARKET) {
      setString(Price.FIELD, Prices.format(report.price()));
    }
    if (report.orderType() == OrderType.POST_ONLY) {
      setChar(ExecInst.FIELD, '6');
    }
    setChar(quickfix.field.TimeInForce.FIELD, timeInForce(report.timeInForce()));
    if (report.timeInForce() == TimeInForce.GTD) {
      setTime(ExpireTime.FIELD, report.expireTimeNs());
    }
    if (report.execType() == ExecType.TRADE) {
      setString(LastPx.FIELD, Prices.format(report.lastPrice()));
      setString(LastQty.FIELD, Long.toString(report.lastQuantity()));
      setString(SecondaryExecID.FIELD, Long.toString(report.tradeId()));
      setInt(LastLiquidityInd.FIELD, report.aggressor() == Flag.YES ? 2 : 1);
    } else if (report.execType() == ExecType.REJECTED) {
      setInt(OrdRejReason.FIELD, orderRejectReason(report.reason()));
    }
  }

  /** A native client of the same account can put any byte into an id, including the delimiter. */
  private static String printable(final String id) {
    return ClientOrderId.isValid(id) ? id : id.replaceAll("[^ -~]", "?");
  }

  private static String averagePrice(final ExecutionReportDecoder report) {
    final BigDecimal shares = BigDecimal.valueOf(Math.max(1, report.filledQuantity()));
    return BigDecimal.valueOf(report.filledNotional(), Prices.SCALE)
        .divide(shares, AVERAGE_PRICE_SCALE, RoundingMode.HALF_EVEN)
        .stripTrailingZeros()
        .toPlainString();
  }

  private static char execType(final ExecType type) {
    return switch (type) {
      case NEW -> quickfix.field.ExecType.NEW;
      case TRADE -> quickfix.field.ExecType.TRADE;
      case REPLACED -> quickfix.field.ExecType.REPLACED;
      case CANCELLED -> quickfix.field.ExecType.CANCELED;
      case EXPIRED -> quickfix.field.ExecType.EXPIRED;
      case STATUS -> quickfix.field.ExecType.ORDER_STATUS;
      default -> quickfix.field.ExecType.REJECTED;
    };
  }

  private static char timeInForce(final TimeInForce timeInForce) {
    return switch (timeInForce) {
      case GTC -> quickfix.field.TimeInForce.GOOD_TILL_CANCEL;
      case IOC -> quickfix.field.TimeInForce.IMMEDIATE_OR_CANCEL;
      case FOK -> quickfix.field.TimeInForce.FILL_OR_KILL;
      case GTD -> quickfix.field.TimeInForce.GOOD_TILL_DATE;
      default -> quickfix.field.TimeInForce.DAY;
    };
  }

  private static char status(final OrderStatus status) {
    return switch (status) {
      case NEW -> OrdStatus.NEW;
      case PARTIALLY_FILLED -> OrdStatus.PARTIALLY_FILLED;
      case FILLED -> OrdStatus.FILLED;
      case CANCELLED -> OrdStatus.CANCELED;
      case EXPIRED -> OrdStatus.EXPIRED;
      default -> OrdStatus.REJECTED;
    };
  }

  private static int orderRejectReason(final Reason reason) {
    return switch (reason) {
      case UNKNOWN_SYMBOL -> OrdRejReason.UNKNOWN_SYMBOL;
      case HALTED -> OrdRejReason.EXCHANGE_CLOSED;
      case ORDER_QUANTITY_LIMIT,
          ORDER_VALUE_LIMIT,
          OPEN_ORDER_LIMIT,
          POSITION_LIMIT,
          NOTIONAL_LIMIT,
          NO_CAPACITY ->
          OrdRejReason.ORDER_EXCEEDS_LIMIT;
      case DUPLICATE_CLIENT_ORDER_ID -> OrdRejReason.DUPLICATE_ORDER;
      case INVALID_QUANTITY -> OrdRejReason.INCORRECT_QUANTITY;
      default -> OrdRejReason.OTHER;
    };
  }

  private static int cancelRejectReason(final ExecutionReportDecoder report) {
    return switch (report.refusedTag() == ClOrdID.FIELD
        ? Reason.DUPLICATE_CLIENT_ORDER_ID
        : report.reason()) {
      case ORDER_CLOSED -> CxlRejReason.TOO_LATE_TO_CANCEL;
      case UNKNOWN_ORDER -> CxlRejReason.UNKNOWN_ORDER;
      case DUPLICATE_CLIENT_ORDER_ID -> CxlRejReason.DUPLICATE_CLORDID_RECEIVED;
      default -> CxlRejReason.OTHER;
    };
  }
}
