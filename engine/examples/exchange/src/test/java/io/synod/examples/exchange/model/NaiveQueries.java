package io.synod.examples.exchange.model;

import io.synod.examples.exchange.codec.AccountQueryDecoder;
import io.synod.examples.exchange.codec.AccountStateEncoder;
import io.synod.examples.exchange.codec.DepthEncoder;
import io.synod.examples.exchange.codec.DepthQueryDecoder;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportEncoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.InstrumentsEncoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.OrderQueryDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Answers the well-formed queries of exchange.xml from the state of a {@link NaiveExchange}. */
final class NaiveQueries {
  private final MessageHeaderDecoder request = new MessageHeaderDecoder();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
  private final NaiveExchange exchange;
  private final NaiveMarket market;

  NaiveQueries(final NaiveExchange exchange) {
    this.exchange = exchange;
    market = exchange.market;
  }

  byte[] answer(final String principal, final byte[] query) {
    final UnsafeBuffer in = new UnsafeBuffer(query);
    final NaiveAccount own = market.accounts.get(principal);
    return switch (request.wrap(in, 0).templateId()) {
      case 21 -> order(own, new OrderQueryDecoder().wrapAndApplyHeader(in, 0, request));
      case 23 -> account(principal, new AccountQueryDecoder().wrapAndApplyHeader(in, 0, request));
      case 24 -> depth(new DepthQueryDecoder().wrapAndApplyHeader(in, 0, request));
      default -> instruments();
    };
  }

  private byte[] order(final NaiveAccount account, final OrderQueryDecoder query) {
    final NaiveOrder order = account == null ? null : exchange.find(account, query.clientOrderId());
    if (order == null) {
      return failure(account == null ? Reason.UNKNOWN_ACCOUNT : Reason.UNKNOWN_ORDER);
    }
    final ExecutionReportEncoder report = market.describe(order, account.lastSequence);
    report.origClientOrderId(order.id.equals(query.clientOrderId()) ? "" : query.clientOrderId());
    return report.execType(ExecType.STATUS).clientOrderId(order.id).buffer().byteArray();
  }

  private byte[] account(final String principal, final AccountQueryDecoder query) {
    final String name = query.name().isEmpty() ? principal : query.name();
    final NaiveAccount account = market.accounts.get(name);
    if (!name.equals(principal) && !NaiveExchange.isOperator(principal)) {
      return failure(Reason.NOT_AUTHORISED);
    } else if (account == null) {
      return failure(Reason.UNKNOWN_ACCOUNT);
    }
    final List<NaiveOrder> orders = market.select(order -> order.owner.equals(name));
    final List<long[]> rows = new ArrayList<>();
    for (final long symbol : market.listings.keySet()) {
      final long net = account.positions.getOrDefault(symbol, 0L);
      final long buys = leaves(orders, each -> each.symbol == symbol && each.side == Side.BUY);
      final long sells = leaves(orders, each -> each.symbol == symbol && each.side == Side.SELL);
      if (net != 0 || buys + sells > 0) {
        rows.add(new long[] {symbol, net, buys, sells});
      }
    }
    final AccountStateEncoder state = new AccountStateEncoder().wrapAndApplyHeader(out, 0, header);
    final AccountStateEncoder.PositionsEncoder positions =
        state
            .lastRequestId(account.lastRequestId)
            .name(name)
            .lastSequence(account.lastSequence)
            .lastEvent(market.events.size())
            .dayEndNs(account.dayEndNs)
            .remainingIds(0)
            .usedIds(account.pastIds.size())
            .openNotional(
                orders.stream().mapToLong(o -> o.price * o.leaves()).reduce(0, Math::addExact))
            .maxOrderQuantity(account.maxOrderQuantity)
            .maxPosition(account.maxPosition)
            .maxNotional(account.maxNotional)
            .maxOpenOrders(account.maxOpenOrders)
            .openOrders(orders.size())
            .maxOrderValue(account.maxOrderValue)
            .maxMessageRate(account.maxMessageRate)
            .suspended(account.isSuspended ? Flag.YES : Flag.NO)
            .positionsCount(rows.size());
    for (final long[] row : rows) {
      positions
          .next()
          .symbol(row[0])
          .netQuantity(row[1])
          .openBuyQuantity(row[2])
          .openSellQuantity(row[3]);
    }
    return bytes(state.limit());
  }

  private byte[] depth(final DepthQueryDecoder query) {
    if (!market.listings.containsKey(query.symbol())) {
      return failure(Reason.UNKNOWN_SYMBOL);
    } else if (query.levels() < 1 || query.levels() > 256) {
      return failure(Reason.INVALID_ARGUMENT);
    }
    final List<List<NaiveOrder>> queues = new ArrayList<>();
    for (final Side side : List.of(Side.BUY, Side.SELL)) {
      final List<NaiveOrder> book = market.book(query.symbol(), side);
      book.stream()
          .map(order -> order.price)
          .distinct()
          .limit(query.levels())
          .forEachOrdered(
              price -> queues.add(book.stream().filter(o -> o.price == price).toList()));
    }
    final DepthEncoder depth = new DepthEncoder().wrapAndApplyHeader(out, 0, header);
    final DepthEncoder.LevelsEncoder levels =
        depth.symbol(query.symbol()).levelsCount(queues.size());
    for (final List<NaiveOrder> queue : queues) {
      levels.next().price(queue.get(0).price).side(queue.get(0).side);
      levels.quantity(leaves(queue, order -> true)).orders(queue.size());
    }
    return bytes(depth.limit());
  }

  private byte[] instruments() {
    final InstrumentsEncoder reply = new InstrumentsEncoder().wrapAndApplyHeader(out, 0, header);
    final InstrumentsEncoder.EntriesEncoder entries = reply.entriesCount(market.listings.size());
    market.listings.forEach(
        (symbol, listing) -> {
          entries.next().symbol(symbol).tickSize(listing.tick()).lotSize(listing.lot());
          entries.lowPrice(listing.low()).highPrice(listing.high());
          entries.halted(listing.isHalted() ? Flag.YES : Flag.NO);
        });
    return bytes(reply.limit());
  }

  private byte[] bytes(final int length) {
    return Arrays.copyOf(out.byteArray(), length);
  }

  private static long leaves(final List<NaiveOrder> orders, final Predicate<NaiveOrder> filter) {
    return orders.stream().filter(filter).mapToLong(NaiveOrder::leaves).sum();
  }

  private static byte[] failure(final Reason reason) {
    return NaiveExchange.result(reason, new NaiveOrder(), 0);
  }
}
