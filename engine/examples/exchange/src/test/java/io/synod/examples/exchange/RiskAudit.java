package io.synod.examples.exchange;

import io.synod.examples.exchange.codec.CloseAccountDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.KillOrdersDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.SetSuspendedDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Account;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.Instrument;
import io.synod.examples.exchange.engine.Order;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Checks the risk controls against the trades in the market data and the orders in the book, and
 * uses none of the engine's totals. It checks each command against the limits of that moment, so it
 * holds even if the operator lowers them. It knows one instrument.
 */
final class RiskAudit {
  /** The controls that a command can break. */
  enum Control {
    SUSPENSION,
    KILL,
    HALT,
    PRICE_BAND,
    ORDER_QUANTITY,
    ORDER_VALUE,
    OPEN_ORDERS,
    POSITION,
    NOTIONAL
  }

  private record Resting(long orderId, String owner, Side side, long price, long shares) {}

  final Set<Control> broken = EnumSet.noneOf(Control.class);
  final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
  private final Exchange exchange;
  private final Instrument instrument;
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();

  // The audit starts again after a snapshot, so these may lack history, which only weakens it.
  private final Map<Long, Long> tradedValues = new HashMap<>();
  private final Set<String> suspended = new HashSet<>();

  // The current command.
  private final List<Resting> trades = new ArrayList<>();
  private Map<Long, Resting> bookBefore;
  private DirectBuffer command;
  private int offset;
  private String sender;
  private Reason reason;
  private long orderId;
  private long filledQuantity;

  RiskAudit(final Exchange exchange) {
    this.exchange = exchange;
    instrument = exchange.instrument(Venue.ACME);
    exchange.accounts().stream()
        .filter(Account::isSuspended)
        .forEach(account -> suspended.add(account.name()));
  }

  void before(final String principal, final DirectBuffer buffer, final int bufferOffset) {
    sender = principal;
    command = buffer;
    offset = bufferOffset;
    bookBefore = book();
    trades.clear();
  }

  void onTrade(final long reference, final long shares) {
    final Resting resting = bookBefore.get(reference);
    trades.add(new Resting(resting.orderId, resting.owner, resting.side, resting.price, shares));
    tradedValues.merge(resting.orderId, resting.price * shares, Long::sum);
    check(Control.SUSPENSION, !suspended.contains(resting.owner) && !suspended.contains(sender));

    check(Control.HALT, !instrument.isHalted());
    check(Control.PRICE_BAND, instrument.spec().isInBand(resting.price));
  }

  void onResult(final ResultDecoder result) {
    reason = result.reason();
    orderId = result.orderId();
    filledQuantity = result.filledQuantity();
  }

  void after() {
    reasons.add(reason);
    if (reason != Reason.NONE) {
      return;
    }
    switch (header.wrap(command, offset).templateId()) {
      case NewOrderDecoder.TEMPLATE_ID, ReplaceOrderDecoder.TEMPLATE_ID -> checkOrder();
      case CloseAccountDecoder.TEMPLATE_ID ->
          suspended.remove(
              new CloseAccountDecoder().wrapAndApplyHeader(command, offset, header).name());
      case SetSuspendedDecoder.TEMPLATE_ID ->
          onSetSuspended(new SetSuspendedDecoder().wrapAndApplyHeader(command, offset, header));
      case KillOrdersDecoder.TEMPLATE_ID -> {
        final KillOrdersDecoder kill =
            new KillOrdersDecoder().wrapAndApplyHeader(command, offset, header);
        checkKilled(kill.name(), kill.orderId());
      }
      default -> {}
    }
  }

  private void onSetSuspended(final SetSuspendedDecoder message) {
    if (message.suspended() == Flag.YES) {
      suspended.add(message.name());
      checkKilled(message.name(), 0);
    } else {
      suspended.remove(message.name());
    }
  }

  /** These accounts have so few orders that the cancellation takes one step. */
  private void checkKilled(final String owner, final long onlyOrderId) {
    for (final Resting order : book().values()) {
      check(
          Control.KILL,
          !order.owner.equals(owner) || (onlyOrderId != 0 && onlyOrderId != order.orderId));
    }
  }

  private void checkOrder() {
    final List<Resting> own =
        book().values().stream().filter(order -> order.owner.equals(sender)).toList();
    final Resting old = find(List.copyOf(bookBefore.values()));
    final Resting rest = find(own);
    final boolean isReduction =
        old != null && rest != null && rest.price == old.price && rest.shares <= old.shares;
    if (trades.isEmpty() && (rest == null || isReduction)) {
      return;
    }
    final Account account = exchange.account(sender);
    final AccountLimits limits = account.limits();
    final long traded = value(trades);
    final long tradedEver = tradedValues.merge(orderId, traded, Long::sum);
    final long open = rest == null ? 0 : rest.shares;
    final Side side =
        rest != null ? rest.side : trades.get(0).side == Side.BUY ? Side.SELL : Side.BUY;
    final long position =
        (side == Side.BUY ? 1 : -1) * account.netQuantity(instrument)
            + own.stream().filter(order -> order.side == side).mapToLong(Resting::shares).sum();
    check(Control.SUSPENSION, !suspended.contains(sender));

    check(Control.PRICE_BAND, rest == null || instrument.spec().isInBand(rest.price));
    check(Control.ORDER_QUANTITY, filledQuantity + open <= limits.maxOrderQuantity());
    check(
        Control.ORDER_VALUE,
        tradedEver + (rest == null ? 0 : rest.price * open) <= limits.maxOrderValue());
    check(Control.OPEN_ORDERS, rest == null || own.size() <= limits.maxOpenOrders());
    check(Control.POSITION, position <= limits.maxPosition());
    check(Control.NOTIONAL, traded + value(own) <= limits.maxNotional());
  }

  private Resting find(final List<Resting> orders) {
    return orders.stream().filter(order -> order.orderId == orderId).findAny().orElse(null);
  }

  private Map<Long, Resting> book() {
    final Map<Long, Resting> book = new HashMap<>();
    for (final Side side : List.of(Side.BUY, Side.SELL)) {
      for (final Order order : instrument.book().orders(side)) {
        final String owner = order.owner().name();
        book.put(
            order.reference(),
            new Resting(order.orderId(), owner, side, order.price(), order.leavesQuantity()));
      }
    }
    return book;
  }

  private void check(final Control control, final boolean holds) {
    if (!holds) {
      broken.add(control);
    }
  }

  private static long value(final List<Resting> orders) {
    return orders.stream().mapToLong(order -> order.price * order.shares).sum();
  }
}
