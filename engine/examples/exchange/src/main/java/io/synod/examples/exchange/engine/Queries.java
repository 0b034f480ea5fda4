package io.synod.examples.exchange.engine;

import static io.synod.examples.exchange.protocol.Messages.decode;

import io.synod.api.QueryContext;
import io.synod.examples.exchange.codec.AccountQueryDecoder;
import io.synod.examples.exchange.codec.AccountStateEncoder;
import io.synod.examples.exchange.codec.AccountsEncoder;
import io.synod.examples.exchange.codec.AccountsQueryDecoder;
import io.synod.examples.exchange.codec.BookPageEncoder;
import io.synod.examples.exchange.codec.BookPageQueryDecoder;
import io.synod.examples.exchange.codec.CapacityEncoder;
import io.synod.examples.exchange.codec.CapacityQueryDecoder;
import io.synod.examples.exchange.codec.DepthEncoder;
import io.synod.examples.exchange.codec.DepthQueryDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.InstrumentsEncoder;
import io.synod.examples.exchange.codec.InstrumentsQueryDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.OpenOrdersEncoder;
import io.synod.examples.exchange.codec.OpenOrdersQueryDecoder;
import io.synod.examples.exchange.codec.OrderQueryDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultEncoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Answers queries without changing the state. A query that fails gets a Result with the reason. */
final class Queries {
  /** The number of accounts or orders in one result. */
  private static final int PAGE_LENGTH = 128;

  private static final int ORDERS_PER_BOOK_PAGE = 512;

  /** A page covers at most this many slots, which bounds the work of one query. */
  private static final int SLOTS_PER_PAGE = 4096;

  private final MessageHeaderDecoder request = new MessageHeaderDecoder();
  private final OrderQueryDecoder orderQuery = new OrderQueryDecoder();
  private final AccountQueryDecoder accountQuery = new AccountQueryDecoder();
  private final DepthQueryDecoder depthQuery = new DepthQueryDecoder();
  private final AccountsQueryDecoder accountsQuery = new AccountsQueryDecoder();
  private final OpenOrdersQueryDecoder openOrdersQuery = new OpenOrdersQueryDecoder();
  private final AccountsEncoder accounts = new AccountsEncoder();
  private final OpenOrdersEncoder openOrders = new OpenOrdersEncoder();
  private final BookPageQueryDecoder bookPageQuery = new BookPageQueryDecoder();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ResultEncoder result = new ResultEncoder();
  private final AccountStateEncoder accountState = new AccountStateEncoder();
  private final DepthEncoder depth = new DepthEncoder();
  private final InstrumentsEncoder instruments = new InstrumentsEncoder();
  private final BookPageEncoder bookPage = new BookPageEncoder();
  private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Messages.MAX_REPLY_LENGTH]);
  private final ClientOrderId id = new ClientOrderId();
  private final CapacityEncoder capacity = new CapacityEncoder();
  private final Order copy = new Order();
  private final Reporter reporter;
  private final Exchange exchange;

  Queries(final Exchange exchange, final Reporter reporter) {
    this.reporter = reporter;
    this.exchange = exchange;
  }

  void answer(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final Account account = exchange.account(context.principal());
    final int replyLength =
        switch (Messages.templateId(request, buffer, offset, length)) {
          case OrderQueryDecoder.TEMPLATE_ID ->
              order(context, account, decode(orderQuery, request));
          case AccountQueryDecoder.TEMPLATE_ID -> account(context, decode(accountQuery, request));
          case AccountsQueryDecoder.TEMPLATE_ID ->
              accounts(context, decode(accountsQuery, request));
          case OpenOrdersQueryDecoder.TEMPLATE_ID ->
              openOrders(context, decode(openOrdersQuery, request));
          case DepthQueryDecoder.TEMPLATE_ID -> depth(decode(depthQuery, request));
          case InstrumentsQueryDecoder.TEMPLATE_ID -> instruments();
          case BookPageQueryDecoder.TEMPLATE_ID ->
              bookPage(context, decode(bookPageQuery, request));
          case CapacityQueryDecoder.TEMPLATE_ID -> capacity(context);
          default -> fail(Reason.MALFORMED);
        };
    context.reply(reply, 0, replyLength);
  }

  private int order(
      final QueryContext context, final Account account, final OrderQueryDecoder query) {
    if (account == null) {
      return fail(Reason.UNKNOWN_ACCOUNT);
    }
    id.read(query.buffer(), query.offset() + OrderQueryDecoder.clientOrderIdEncodingOffset());
    final Order order = exchange.orders.find(account, id, copy);
    if (order == null) {
      return fail(Reason.UNKNOWN_ORDER);
    }
    reply.putBytes(
        0, reporter.encodeStatus(order, id, context.clusterTimeNs()), 0, Messages.REPORT_LENGTH);
    return Messages.REPORT_LENGTH;
  }

  private int account(final QueryContext context, final AccountQueryDecoder query) {
    final String name = query.name(0) == 0 ? context.principal() : query.name();
    final Account account = exchange.account(name);
    if (account == null || !mayRead(context, name)) {
      return fail(mayRead(context, name) ? Reason.UNKNOWN_ACCOUNT : Reason.NOT_AUTHORISED);
    }
    final AccountLimits limits = account.limits();
    accountState
        .wrapAndApplyHeader(reply, 0, header)
        .lastRequestId(account.lastRequestId)
        .putName(account.encodedName, 0)
        .lastSequence(account.lastSequence)
        .lastEvent(exchange.lastEvent)
        .dayEndNs(account.dayEndNs)
        .remainingIds(exchange.orders.quota.remainingIds(account))
        .usedIds(account.history.size())
        .openNotional(account.openNotional)
        .maxOrderQuantity(limits.maxOrderQuantity())
        .maxPosition(limits.maxPosition())
        .maxNotional(limits.maxNotional())
        .maxOpenOrders(limits.maxOpenOrders())
        .maxOrderValue(limits.maxOrderValue())
        .maxMessageRate(limits.maxMessageRate())
        .suspended(account.isSuspended ? Flag.YES : Flag.NO)
        .openOrders(account.openOrders);
    final AccountStateEncoder.PositionsEncoder positions =
        accountState.positionsCount(Exchange.MAX_INSTRUMENTS);
    for (int i = 0; i < exchange.instruments.size(); i++) {
      final Position position = account.findPosition(exchange.instruments.get(i));
      if (position != null) {
        positions
            .next()
            .symbol(position.instrument.spec.symbol())
            .netQuantity(position.netQuantity)
            .openBuyQuantity(position.openQuantity(Side.BUY))
            .openSellQuantity(position.openQuantity(Side.SELL));
      }
    }
    positions.resetCountToIndex();
    return accountState.limit();
  }

  private int accounts(final QueryContext context, final AccountsQueryDecoder query) {
    if (!ExchangeMachine.isOperator(context.principal())) {
      return fail(Reason.NOT_AUTHORISED);
    }
    final AccountsEncoder.EntriesEncoder entries =
        accounts.wrapAndApplyHeader(reply, 0, header).entriesCount(PAGE_LENGTH);
    int next = 0;
    for (int i = 0, count = 0; i < exchange.accounts.size() && next == 0; i++) {
      final Account account = exchange.accounts.get(i);
      if (count == PAGE_LENGTH) {
        next = account.number;
      } else if (account.number >= query.cursor()) {
        entries.next().name(account.name()).openOrders(account.openOrders);
        entries.suspended(account.isSuspended ? Flag.YES : Flag.NO);
        count++;
      }
    }
    entries.resetCountToIndex();
    return accounts.nextCursor(next).limit();
  }

  /** An order keeps its slot, so the pages include each order that stays open exactly once. */
  private int openOrders(final QueryContext context, final OpenOrdersQueryDecoder query) {
    final String name = query.name(0) == 0 ? context.principal() : query.name();
    final Account account = exchange.account(name);
    if (account == null || !mayRead(context, name)) {
      return fail(mayRead(context, name) ? Reason.UNKNOWN_ACCOUNT : Reason.NOT_AUTHORISED);
    }
    final OpenOrdersEncoder.EntriesEncoder entries =
        openOrders.wrapAndApplyHeader(reply, 0, header).entriesCount(PAGE_LENGTH);
    final OrderSlots slots = exchange.orders.open;
    final int first = Math.min(Math.max(0, query.cursor()), slots.end);
    final int end = Math.min(slots.end, first + SLOTS_PER_PAGE);
    int slot = first;
    for (int count = 0; slot < end && count < PAGE_LENGTH; slot++) {
      final Order order = slots.get(slot);
      if (order != null && order.owner == account) {
        order.clientOrderId.write(
            reply,
            openOrders.limit() + OpenOrdersEncoder.EntriesEncoder.clientOrderIdEncodingOffset());
        entries.next().orderId(order.orderId).symbol(order.symbol).side(order.side);
        entries.price(order.price).leavesQuantity(order.leavesQuantity());
        count++;
      }
    }
    entries.resetCountToIndex();
    return openOrders.nextCursor(slot < slots.end ? slot : 0).limit();
  }

  /** Only a query may depend on the node's own JVM, because its result is not replicated. */
  private int capacity(final QueryContext context) {
    if (!ExchangeMachine.isOperator(context.principal())) {
      return fail(Reason.NOT_AUTHORISED);
    }
    return capacity
        .wrapAndApplyHeader(reply, 0, header)
        .heapBytes(exchange.heapBytes)
        .jvmHeapBytes(Runtime.getRuntime().maxMemory())
        .usedPercent(exchange.orders.quota.usedPercent())
        .limit();
  }

  private int depth(final DepthQueryDecoder query) {
    final Instrument instrument = exchange.instrument(query.symbol());
    if (instrument == null) {
      return fail(Reason.UNKNOWN_SYMBOL);
    }
    if (query.levels() < 1 || query.levels() > Messages.MAX_DEPTH) {
      return fail(Reason.INVALID_ARGUMENT);
    }
    final DepthEncoder.LevelsEncoder levels =
        depth
            .wrapAndApplyHeader(reply, 0, header)
            .symbol(query.symbol())
            .levelsCount(2 * query.levels());
    encodeLevels(levels, instrument.book, Side.BUY, query.levels());
    encodeLevels(levels, instrument.book, Side.SELL, query.levels());
    levels.resetCountToIndex();
    return depth.limit();
  }

  private static void encodeLevels(
      final DepthEncoder.LevelsEncoder levels, final Book book, final Side side, final int limit) {
    int level = book.bestLevel(side);
    for (int i = 0; i < limit && level != Book.NO_LEVEL; i++) {
      levels
          .next()
          .price(book.price(level))
          .quantity(book.quantity(level))
          .orders(book.orderCount(level))
          .side(side);
      level = book.nextLevel(side, level);
    }
  }

  private int instruments() {
    final InstrumentsEncoder.EntriesEncoder entries =
        instruments.wrapAndApplyHeader(reply, 0, header).entriesCount(exchange.instruments.size());
    for (int i = 0; i < exchange.instruments.size(); i++) {
      final Instrument instrument = exchange.instruments.get(i);
      final InstrumentSpec spec = instrument.spec;
      entries
          .next()
          .symbol(spec.symbol())
          .tickSize(spec.tickSize())
          .lotSize(spec.lotSize())
          .lowPrice(spec.lowPrice())
          .highPrice(spec.highPrice())
          .halted(instrument.isHalted ? Flag.YES : Flag.NO);
    }
    return instruments.limit();
  }

  private int bookPage(final QueryContext context, final BookPageQueryDecoder query) {
    bookPage
        .wrapAndApplyHeader(reply, 0, header)
        .lastEvent(exchange.lastEvent)
        .lastSequence(exchange.lastMarketDataSequence)
        .timeNs(context.clusterTimeNs());
    final long next = encodeOrders(query.cursor());
    final int count = next == 0 ? exchange.instruments.size() : 0;
    final BookPageEncoder.InstrumentsEncoder entries =
        bookPage.nextCursor(next).instrumentsCount(count);
    for (int i = 0; i < count; i++) {
      final Instrument instrument = exchange.instruments.get(i);
      final int bestBid = instrument.book.bestLevel(Side.BUY);
      entries
          .next()
          .symbol(instrument.spec.symbol())
          .lotSize((int) instrument.spec.lotSize())
          .bestBid(bestBid == Book.NO_LEVEL ? -1 : (int) instrument.book.price(bestBid))
          .halted(instrument.isHalted ? Flag.YES : Flag.NO);
    }
    return bookPage.limit();
  }

  /** Encodes the orders of a book page, and returns the next cursor or 0. */
  private int encodeOrders(final long cursor) {
    final BookPageEncoder.OrdersEncoder orders = bookPage.ordersCount(ORDERS_PER_BOOK_PAGE);
    final OrderSlots slots = exchange.orders.open;
    int slot = (int) Math.min(Math.max(0, cursor), slots.end);
    final int end = Math.min(slots.end, slot + SLOTS_PER_PAGE);
    for (int count = 0; slot < end && count < ORDERS_PER_BOOK_PAGE; slot++) {
      final Order order = slots.get(slot);
      if (order != null) {
        orders.next().reference(order.reference).stockLocate(order.position.instrument.index + 1);
        orders.price((int) order.price).shares((int) order.leavesQuantity());
        count++;
      }
    }
    orders.resetCountToIndex();
    return slot < slots.end ? slot : 0;
  }

  private static boolean mayRead(final QueryContext context, final String account) {
    return account.equals(context.principal()) || ExchangeMachine.isOperator(context.principal());
  }

  private int fail(final Reason reason) {
    reply.setMemory(Messages.HEADER_LENGTH, ResultEncoder.BLOCK_LENGTH, (byte) 0);
    return result.wrapAndApplyHeader(reply, 0, header).reason(reason).limit();
  }
}
