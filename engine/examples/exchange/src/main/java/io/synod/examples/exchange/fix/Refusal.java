package io.synod.examples.exchange.fix;

import quickfix.field.Account;
import quickfix.field.ClOrdID;
import quickfix.field.ExecInst;
import quickfix.field.ExpireDate;
import quickfix.field.ExpireTime;
import quickfix.field.HandlInst;
import quickfix.field.MassCancelRequestType;
import quickfix.field.OrdRejReason;
import quickfix.field.OrdType;
import quickfix.field.OrderQty;
import quickfix.field.PossResend;
import quickfix.field.Price;
import quickfix.field.Side;
import quickfix.field.Symbol;
import quickfix.field.TimeInForce;

/** A request is valid FIX, but the exchange cannot honour one of its fields. */
final class Refusal extends Exception {
  private static final long serialVersionUID = 1L;

  final int tag;

  Refusal(final int tag) {
    super(text(tag), null, false, false);
    this.tag = tag;
  }

  /** Returns the OrdRejReason. */
  int reason() {
    return switch (tag) {
      case Symbol.FIELD -> OrdRejReason.UNKNOWN_SYMBOL;
      case OrderQty.FIELD -> OrdRejReason.INCORRECT_QUANTITY;
      case Price.FIELD -> OrdRejReason.OTHER;
      default -> OrdRejReason.UNSUPPORTED_ORDER_CHARACTERISTIC;
    };
  }

  static String text(final int tag) {
    return switch (tag) {
      case Symbol.FIELD -> "UNKNOWN_SYMBOL";
      case OrderQty.FIELD -> "INVALID_QUANTITY";
      case Price.FIELD -> "INVALID_PRICE";
      case ClOrdID.FIELD -> "DUPLICATE_CLIENT_ORDER_ID";
      case Account.FIELD -> "Account (1) must have at most 16 printable ASCII characters";
      case Side.FIELD -> "Side (54) must be 1 or 2";
      case OrdType.FIELD -> "OrdType (40) must be 1 or 2";
      case HandlInst.FIELD -> "HandlInst (21) must be 1 or 2";
      case ExecInst.FIELD -> "the only ExecInst (18) is 6, for a limit order";
      case TimeInForce.FIELD -> "TimeInForce (59) must be 0, 1, 3, 4 or 6";
      case ExpireTime.FIELD, ExpireDate.FIELD ->
          "send either ExpireTime (126) or ExpireDate (432), and only with TimeInForce 6";
      case MassCancelRequestType.FIELD ->
          "MassCancelRequestType (530) must be 1 with a Symbol, or 7 without one";
      case PossResend.FIELD -> "PossResend (97) cannot be checked: send a new request";
      default -> "tag " + tag + " is not supported";
    };
  }
}
