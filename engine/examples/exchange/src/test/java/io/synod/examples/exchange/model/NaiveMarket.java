package io.synod.examples.exchange.model;

import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportEncoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MarketDataEncoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/** The state and the matching of the {@link NaiveExchange}. All open orders are in one list. */
final class NaiveMarket {
  static final long DAY_NS = 86_400_000_000_000L;

  record Listing(long tick, long lot, long low, long high, boolean isHalted) {}

  final Map<String, NaiveAccount> accounts = new HashMap<>();
  final Map<Long, Listing> listings = new LinkedHashMap<>();
  final List<NaiveOrder> open = new ArrayList<>();
  final Map<Long, List<byte[]>> pushes = new HashMap<>();
  final List<byte[]> events = new ArrayList<>();
  final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
  long nowNs;
  long trades;
  private long messages;
  private long orderIds;
  private long references;
  private int examined;
  private Reason lastCancelReason;

  /** Returns the open orders that match a filter, in the order of their references. */
  List<NaiveOrder> select(final Predicate<NaiveOrder> filter) {
    return open.stream().filter(filter).toList();
  }

  /** Returns one side of a book in price-time priority. */
  List<NaiveOrder> book(final long symbol, final Side side) {
    return open.stream()
        .filter(order -> order.isInBook && order.symbol == symbol && order.side == side)
        .sorted(Comparator.comparingLong(order -> -order.sign() * order.price))
        .toList();
  }

  /** Returns the resting order with which an order would trade first at a price, or null. */
  NaiveOrder counterparty(final NaiveOrder order, final long price) {
    NaiveOrder best = null;
    for (final NaiveOrder other : open) {
      if (other.symbol == order.symbol
          && other.side != order.side
          && order.sign() * (price - other.price) >= 0
          && (best == null || order.sign() * (best.price - other.price) > 0)) {
        best = other;
      }
    }
    return best;
  }

  void enter(final NaiveOrder order) {
    order.orderId = ++orderIds;
    order.reference = ++references;
    order.status = OrderStatus.NEW;
    open.add(order);
    report(order, ExecType.NEW, Reason.NONE, order.id, "");
    if (order.timeInForce == TimeInForce.FOK) {
      // Try the order on a copy of the market, whose last open order it is.
      final NaiveMarket trial = copy();
      final NaiveOrder tried = trial.open.get(open.size() - 1);
      trial.match(tried);
      if (tried.status != OrderStatus.FILLED) {
        if (trial.examined > 256) {
          accounts.get(order.owner).throttledUntilNs = nowNs + trial.examined * 1_000L;
        }
        cancel(order, trial.lastCancelReason);
      }
    }
    match(order);
  }

  void replace(final NaiveOrder order, final long price, final long quantity, final String origId) {
    if (quantity <= order.filled) {
      itch('D', order.symbol, order.reference);
      close(order, OrderStatus.FILLED);
      order.price = price;
      order.quantity = order.filled;
      report(order, ExecType.REPLACED, Reason.NONE, order.id, origId);
      return;
    }
    final long reference = order.reference;
    final long reduction = order.quantity - quantity;
    final boolean keepsPriority = price == order.price && reduction >= 0;
    order.price = price;
    order.quantity = quantity;
    if (!keepsPriority) {
      order.reference = ++references;
      open.remove(order);
      open.add(order);
    }
    if (keepsPriority && reduction > 0) {
      itch('X', order.symbol, reference, (int) reduction);
    }
    report(order, ExecType.REPLACED, Reason.NONE, order.id, origId);
    if (keepsPriority) {
      return;
    } else if (counterparty(order, price) == null) {
      itch('U', order.symbol, reference, order.reference, (int) order.leaves(), (int) price);
    } else {
      itch('D', order.symbol, reference);
      order.isInBook = false;
      match(order);
    }
  }

  void cancel(final NaiveOrder order, final Reason reason) {
    lastCancelReason = reason;
    close(order, OrderStatus.CANCELLED);
    report(order, ExecType.CANCELLED, reason, order.id, "");
  }

  void close(final NaiveOrder order, final OrderStatus status) {
    if (order.isInBook && status != OrderStatus.FILLED) {
      itch('D', order.symbol, order.reference);
    }
    order.status = status;
    open.remove(order);
    accounts.get(order.owner).pastIds.put(order.id, order);
  }

  /** Appends a report. The caller may complete it through the returned encoder. */
  ExecutionReportEncoder report(
      final NaiveOrder order,
      final ExecType type,
      final Reason reason,
      final String id,
      final String origId) {
    final NaiveAccount account = accounts.get(order.owner);
    final ExecutionReportEncoder report = describe(order, ++account.lastSequence);
    events.add(report.buffer().byteArray());
    report.eventNumber(events.size());
    if (pushes.containsKey(account.subscriber)) {
      pushes.get(account.subscriber).add(report.buffer().byteArray());
    }
    reasons.add(reason);
    return report.execType(type).reason(reason).clientOrderId(id).origClientOrderId(origId);
  }

  ExecutionReportEncoder describe(final NaiveOrder order, final long sequence) {
    final byte[] bytes =
        new byte[MessageHeaderEncoder.ENCODED_LENGTH + ExecutionReportEncoder.BLOCK_LENGTH];
    return new ExecutionReportEncoder()
        .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
        .sequence(sequence)
        .eventNumber(events.size())
        .account(order.owner)
        .timeNs(nowNs)
        .orderId(order.orderId)
        .reference(order.reference)
        .symbol(order.symbol)
        .price(order.price)
        .quantity(order.quantity)
        .filledQuantity(order.filled)
        .filledNotional(order.filledNotional.longValueExact())
        .leavesQuantity(order.leaves())
        .status(order.status)
        .side(order.side)
        .orderType(order.type)
        .timeInForce(order.timeInForce)
        .expireTimeNs(order.expireTimeNs)
        .label(order.label);
  }

  /** Publishes an ITCH message, whose fields are of the types Long, Integer and String. */
  void itch(final char type, final long symbol, final Object... fields) {
    final int locate = new ArrayList<>(listings.keySet()).indexOf(symbol) + 1;
    final ByteBuffer out = ByteBuffer.allocate(80).position(16);
    new MarketDataEncoder()
        .wrapAndApplyHeader(new UnsafeBuffer(out.array()), 0, new MessageHeaderEncoder())
        .sequence(++messages);
    out.put((byte) type).putShort((short) locate);
    out.putShort((short) 0).putShort((short) (nowNs % DAY_NS >> 32)).putInt((int) (nowNs % DAY_NS));
    for (final Object field : fields) {
      if (field instanceof Long number) {
        out.putLong(number);
      } else if (field instanceof Integer number) {
        out.putInt(number);
      } else {
        out.put(((String) field).getBytes(StandardCharsets.US_ASCII));
      }
    }
    events.add(Arrays.copyOf(out.array(), out.position()));
  }

  /** Returns the eight characters of a symbol. */
  static String stock(final long symbol) {
    final byte[] bytes = ByteBuffer.allocate(8).putLong(Long.reverseBytes(symbol)).array();
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static BigInteger product(final long price, final long quantity) {
    return BigInteger.valueOf(price).multiply(BigInteger.valueOf(quantity));
  }

  private void match(final NaiveOrder order) {
    while (order.isOpen() && !order.isInBook) {
      final NaiveOrder resting = counterparty(order, order.price);
      if (resting != null) {
        meet(order, resting);
      } else if (order.isImmediate()) {
        cancel(order, Reason.NO_LIQUIDITY);
      } else {
        order.isInBook = true;
        final String side = order.side == Side.BUY ? "B" : "S";
        final int shares = (int) order.leaves();
        itch(
            'A',
            order.symbol,
            order.reference,
            side,
            shares,
            stock(order.symbol),
            (int) order.price);
      }
    }
  }

  private void meet(final NaiveOrder order, final NaiveOrder resting) {
    examined++;
    final SelfTradePrevention mode =
        resting.owner.equals(order.owner) ? order.prevention : SelfTradePrevention.NONE;
    if (mode == SelfTradePrevention.NONE) {
      final long shares = Math.min(order.leaves(), resting.leaves());
      itch('E', order.symbol, resting.reference, (int) shares, ++trades);
      fill(resting, resting.price, shares);
      fill(order, resting.price, shares);
    }
    if (mode == SelfTradePrevention.CANCEL_RESTING || mode == SelfTradePrevention.CANCEL_BOTH) {
      cancel(resting, Reason.SELF_TRADE);
    }
    if (mode == SelfTradePrevention.CANCEL_INCOMING || mode == SelfTradePrevention.CANCEL_BOTH) {
      cancel(order, Reason.SELF_TRADE);
    }
  }

  private void fill(final NaiveOrder order, final long price, final long shares) {
    accounts.get(order.owner).positions.merge(order.symbol, order.sign() * shares, Math::addExact);
    order.filled += shares;
    order.filledNotional = order.filledNotional.add(product(price, shares));
    order.status = OrderStatus.PARTIALLY_FILLED;
    if (order.leaves() == 0) {
      close(order, OrderStatus.FILLED);
    }
    report(order, ExecType.TRADE, Reason.NONE, order.id, "")
        .tradeId(trades)
        .lastPrice(price)
        .lastQuantity(shares)
        .aggressor(order.isInBook ? Flag.NO : Flag.YES);
  }

  private NaiveMarket copy() {
    final NaiveMarket copy = new NaiveMarket();
    accounts.forEach((name, account) -> copy.accounts.put(name, new NaiveAccount(name)));
    open.forEach(order -> copy.open.add(order.copy()));
    return copy;
  }
}
