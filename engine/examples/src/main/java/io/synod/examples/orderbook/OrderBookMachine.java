package io.synod.examples.orderbook;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.MetricRegistry;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.examples.orderbook.codec.CancelOrderDecoder;
import io.synod.examples.orderbook.codec.DepthQueryDecoder;
import io.synod.examples.orderbook.codec.EventKind;
import io.synod.examples.orderbook.codec.GoodTillDateDecoder;
import io.synod.examples.orderbook.codec.MessageHeaderDecoder;
import io.synod.examples.orderbook.codec.NewOrderDecoder;
import io.synod.examples.orderbook.codec.ReduceOrderDecoder;
import io.synod.examples.orderbook.codec.RejectReason;
import io.synod.examples.orderbook.codec.ReplaceOrderDecoder;
import io.synod.examples.orderbook.codec.Side;
import io.synod.examples.orderbook.codec.TimeInForce;
import io.synod.examples.orderbook.codec.TopOfBookQueryDecoder;
import org.agrona.DirectBuffer;

/**
 * A replicated state machine that holds the order books of all symbols. Its commands and replies
 * are the SBE messages of {@code orderbook.xml}. Clients encode them with {@link OrderBookCommands}
 * and decode them with {@link OrderBookReplies}.
 *
 * <p>Every command gets one reply of at most {@link OrderBookReplies#MAX_REPLY_LENGTH} bytes. A
 * command with the wrong schema, version or length is rejected as malformed, identically on every
 * replica. Queries do not change the state and are not counted.
 *
 * <p>The outcome of a command that trades, and of a good-till-date order that expires, is also
 * pushed to all sessions. Every trade and every change of the top of a book is published to the
 * event feed.
 */
public final class OrderBookMachine implements StateMachine {
  private static final int NO_SYMBOL = -1;
  private static final int MAX_EXPIRIES = 1 << 17;

  private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
  private final NewOrderDecoder newOrderDecoder = new NewOrderDecoder();
  private final CancelOrderDecoder cancelOrderDecoder = new CancelOrderDecoder();
  private final ReduceOrderDecoder reduceOrderDecoder = new ReduceOrderDecoder();
  private final ReplaceOrderDecoder replaceOrderDecoder = new ReplaceOrderDecoder();
  private final GoodTillDateDecoder goodTillDateDecoder = new GoodTillDateDecoder();
  private final TopOfBookQueryDecoder topOfBookQueryDecoder = new TopOfBookQueryDecoder();
  private final DepthQueryDecoder depthQueryDecoder = new DepthQueryDecoder();
  private final ReplyEncoder reply = new ReplyEncoder();
  private final BookMetrics metrics = new BookMetrics();
  private final MarketData market = new MarketData(reply, metrics);
  private final BookSnapshot snapshot = new BookSnapshot();
  private final BookTotals totals = new BookTotals();
  private OrderBooks books;

  /** Creates empty books. The limits must be the same on every replica. */
  public OrderBookMachine(final BookLimits limits) {
    books = new OrderBooks(limits);
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    switch (templateId(headerDecoder, buffer, offset, length)) {
      case NewOrderDecoder.TEMPLATE_ID -> onNewOrder(context, buffer, offset);
      case CancelOrderDecoder.TEMPLATE_ID -> onCancelOrder(context, buffer, offset);
      case ReduceOrderDecoder.TEMPLATE_ID -> onReduceOrder(context, buffer, offset);
      case ReplaceOrderDecoder.TEMPLATE_ID -> onReplaceOrder(context, buffer, offset);
      case GoodTillDateDecoder.TEMPLATE_ID -> onGoodTillDate(context, buffer, offset);
      case TopOfBookQueryDecoder.TEMPLATE_ID -> onTopOfBookQuery(buffer, offset);
      case DepthQueryDecoder.TEMPLATE_ID -> onDepthQuery(buffer, offset);
      default -> onMalformed();
    }
    context.reply(reply.buffer(), 0, reply.length());
  }

  /** Cancels a good-till-date order that has expired. The timer id is the order id. */
  @Override
  public void onTimer(final EventContext context, final long timerId) {
    final OrderBook book = books.bookOf(timerId);
    if (book != null) {
      reply.startOutcome(timerId, book.symbolId());
      market.begin(context, book, timerId);
      reply.endOutcome(book.cancel(timerId, market));
      market.end();
      metrics.restingOrders.set(books.orderCount());
      pushToAllSessions(context);
    }
  }

  /**
   * Answers {@link OrderBookCommands#topOfBook} and {@link OrderBookCommands#depth}. Both may also
   * be sent as commands.
   *
   * @throws IllegalArgumentException if the message is not one of these queries.
   */
  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    switch (templateId(headerDecoder, buffer, offset, length)) {
      case TopOfBookQueryDecoder.TEMPLATE_ID -> onTopOfBookQuery(buffer, offset);
      case DepthQueryDecoder.TEMPLATE_ID -> onDepthQuery(buffer, offset);
      default ->
          throw new IllegalArgumentException(
              "the order book answers only TopOfBookQuery and DepthQuery: length=" + length);
    }
    context.reply(reply.buffer(), 0, reply.length());
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    snapshot.save(books, totals, output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    // The heap need not hold two full sets of books. A failed load stops the node anyway.
    books = new OrderBooks(books.limits());
    snapshot.load(books, totals, input);
    metrics.restingOrders.set(books.orderCount());
  }

  @Override
  public void registerMetrics(final MetricRegistry registry) {
    metrics.register(registry);
  }

  @Override
  public long maxHeapBytes() {
    final BookLimits limits = books.limits();
    return OrderPool.maxHeapBytes(limits.maxOrders()) + LevelBudget.maxHeapBytes(limits);
  }

  /**
   * Each good-till-date order needs a timer. A GoodTillDate command beyond this limit is rejected.
   */
  @Override
  public int maxTimers() {
    return MAX_EXPIRIES;
  }

  @Override
  public long stateHash() {
    return StateHash.of(books, totals);
  }

  /** Returns the books, which the caller must not modify. Loading a snapshot replaces them. */
  public OrderBooks books() {
    return books;
  }

  /**
   * Returns the number of applied order commands, including rejected and malformed ones. Queries
   * are not counted.
   */
  public long commandCount() {
    return totals.commandCount;
  }

  /** Returns the number of rejected order commands, including malformed ones. */
  public long rejectedCount() {
    return totals.rejectedCount;
  }

  /** Returns the number of commands that could not be decoded. */
  public long malformedCount() {
    return totals.malformedCount;
  }

  /**
   * Returns the template id of a command or query with a valid header and length, and -1 for any
   * other message.
   */
  public static int templateId(
      final MessageHeaderDecoder headerDecoder,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
      return -1;
    }
    headerDecoder.wrap(buffer, offset);
    final int templateId = headerDecoder.templateId();
    final int blockLength = blockLength(templateId);
    final boolean isCommand =
        headerDecoder.schemaId() == MessageHeaderDecoder.SCHEMA_ID
            && headerDecoder.version() == MessageHeaderDecoder.SCHEMA_VERSION
            && headerDecoder.blockLength() == blockLength
            && length == MessageHeaderDecoder.ENCODED_LENGTH + blockLength;
    return isCommand ? templateId : -1;
  }

  private static int blockLength(final int templateId) {
    return switch (templateId) {
      case NewOrderDecoder.TEMPLATE_ID -> NewOrderDecoder.BLOCK_LENGTH;
      case CancelOrderDecoder.TEMPLATE_ID -> CancelOrderDecoder.BLOCK_LENGTH;
      case ReduceOrderDecoder.TEMPLATE_ID -> ReduceOrderDecoder.BLOCK_LENGTH;
      case ReplaceOrderDecoder.TEMPLATE_ID -> ReplaceOrderDecoder.BLOCK_LENGTH;
      case GoodTillDateDecoder.TEMPLATE_ID -> GoodTillDateDecoder.BLOCK_LENGTH;
      case TopOfBookQueryDecoder.TEMPLATE_ID -> TopOfBookQueryDecoder.BLOCK_LENGTH;
      case DepthQueryDecoder.TEMPLATE_ID -> DepthQueryDecoder.BLOCK_LENGTH;
      default -> -1;
    };
  }

  private void onNewOrder(
      final CommandContext context, final DirectBuffer buffer, final int offset) {
    final NewOrderDecoder decoder = newOrderDecoder;
    decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    final short side = decoder.sideRaw();
    final short timeInForce = decoder.timeInForceRaw();
    if (side < Side.BUY.value()
        || side > Side.SELL.value()
        || timeInForce < TimeInForce.GTC.value()
        || timeInForce > TimeInForce.FOK.value()) {
      onMalformed();
    } else if (startOrderCommand(context, decoder.orderId(), decoder.symbolId())) {
      endOrderCommand(
          context,
          books
              .book(decoder.symbolId())
              .add(
                  decoder.orderId(),
                  decoder.side(),
                  decoder.price(),
                  decoder.quantity(),
                  decoder.timeInForce(),
                  market));
      if (!reply.isRejected()) {
        // Cancel any timer that is left from an earlier order with the same id.
        context.cancel(decoder.orderId());
      }
    }
  }

  private void onCancelOrder(
      final CommandContext context, final DirectBuffer buffer, final int offset) {
    final CancelOrderDecoder decoder = cancelOrderDecoder;
    decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    if (startOrderCommand(context, decoder.orderId(), decoder.symbolId())) {
      endOrderCommand(context, books.book(decoder.symbolId()).cancel(decoder.orderId(), market));
      if (!reply.isRejected()) {
        context.cancel(decoder.orderId());
      }
    }
  }

  private void onReduceOrder(
      final CommandContext context, final DirectBuffer buffer, final int offset) {
    final ReduceOrderDecoder decoder = reduceOrderDecoder;
    decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    if (startOrderCommand(context, decoder.orderId(), decoder.symbolId())) {
      endOrderCommand(
          context,
          books.book(decoder.symbolId()).reduce(decoder.orderId(), decoder.reduceBy(), market));
    }
  }

  private void onReplaceOrder(
      final CommandContext context, final DirectBuffer buffer, final int offset) {
    final ReplaceOrderDecoder decoder = replaceOrderDecoder;
    decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    if (startOrderCommand(context, decoder.orderId(), decoder.symbolId())) {
      endOrderCommand(
          context,
          books
              .book(decoder.symbolId())
              .replace(decoder.orderId(), decoder.price(), decoder.quantity(), market));
    }
  }

  private void onGoodTillDate(
      final CommandContext context, final DirectBuffer buffer, final int offset) {
    final GoodTillDateDecoder decoder = goodTillDateDecoder;
    decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    final long orderId = decoder.orderId();
    if (startOrderCommand(context, orderId, decoder.symbolId())) {
      final long restingQuantity = books.book(decoder.symbolId()).restingQuantity(orderId);
      if (restingQuantity == 0) {
        reply.onEvent(EventKind.REJECTED, orderId, 0, 0, RejectReason.UNKNOWN_ORDER);
      } else if (!context.schedule(orderId, decoder.expiresNs())) {
        reply.onEvent(EventKind.REJECTED, orderId, 0, 0, RejectReason.ORDERS_FULL);
      }
      endOrderCommand(context, restingQuantity);
    }
  }

  private void onTopOfBookQuery(final DirectBuffer buffer, final int offset) {
    topOfBookQueryDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    final int symbolId = topOfBookQueryDecoder.symbolId();
    if (books.hasSymbol(symbolId)) {
      reply.topOfBook(books.book(symbolId));
    } else {
      reply.rejection(0, symbolId, RejectReason.UNKNOWN_SYMBOL);
    }
  }

  private void onDepthQuery(final DirectBuffer buffer, final int offset) {
    depthQueryDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    final int symbolId = depthQueryDecoder.symbolId();
    final int levels = depthQueryDecoder.levels();
    if (!books.hasSymbol(symbolId)) {
      reply.rejection(0, symbolId, RejectReason.UNKNOWN_SYMBOL);
    } else if (levels < 1 || levels > OrderBookReplies.MAX_DEPTH_LEVELS) {
      reply.rejection(0, symbolId, RejectReason.DEPTH_OUT_OF_RANGE);
    } else {
      reply.depth(books.book(symbolId), levels);
    }
  }

  private void onMalformed() {
    totals.commandCount++;
    totals.rejectedCount++;
    totals.malformedCount++;
    metrics.rejected.increment();
    reply.rejection(0, NO_SYMBOL, RejectReason.MALFORMED);
  }

  private boolean startOrderCommand(
      final EventContext context, final long orderId, final int symbolId) {
    totals.commandCount++;
    if (books.hasSymbol(symbolId)) {
      reply.startOutcome(orderId, symbolId);
      market.begin(context, books.book(symbolId), orderId);
      return true;
    }
    totals.rejectedCount++;
    metrics.rejected.increment();
    reply.rejection(orderId, symbolId, RejectReason.UNKNOWN_SYMBOL);
    return false;
  }

  private void endOrderCommand(final CommandContext context, final long restingQuantity) {
    reply.endOutcome(restingQuantity);
    if (reply.isRejected()) {
      totals.rejectedCount++;
      metrics.rejected.increment();
    } else {
      metrics.accepted.increment();
    }
    metrics.restingOrders.set(books.orderCount());
    market.end();
    if (reply.hasTrades()) {
      pushToAllSessions(context);
    }
  }

  private void pushToAllSessions(final EventContext context) {
    context.push(EventContext.ALL_SESSIONS, reply.buffer(), 0, reply.length());
  }
}
