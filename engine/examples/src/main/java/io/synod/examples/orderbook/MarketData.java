package io.synod.examples.orderbook;

import io.synod.api.EventContext;
import io.synod.examples.orderbook.codec.EventKind;
import io.synod.examples.orderbook.codec.MessageHeaderEncoder;
import io.synod.examples.orderbook.codec.RejectReason;
import io.synod.examples.orderbook.codec.Side;
import io.synod.examples.orderbook.codec.TradeEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes the market data that a command causes: each trade, and then the top of the book if it
 * has changed. It also forwards every book event to the reply.
 */
final class MarketData implements BookEvents {
  private static final int TRADE_LENGTH =
      MessageHeaderEncoder.ENCODED_LENGTH + TradeEncoder.BLOCK_LENGTH;

  private final BookEvents reply;
  private final BookMetrics metrics;
  private final ReplyEncoder top = new ReplyEncoder();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final TradeEncoder trade = new TradeEncoder();
  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TRADE_LENGTH]);
  private EventContext context;
  private OrderBook book;
  private long orderId;
  private long bidPrice;
  private long bidQuantity;
  private long askPrice;
  private long askQuantity;

  MarketData(final BookEvents reply, final BookMetrics metrics) {
    this.reply = reply;
    this.metrics = metrics;
  }

  /** Records the top of the book before a command that may change it. */
  void begin(final EventContext newContext, final OrderBook newBook, final long newOrderId) {
    context = newContext;
    book = newBook;
    orderId = newOrderId;
    bidPrice = price(Side.BUY);
    bidQuantity = quantity(Side.BUY);
    askPrice = price(Side.SELL);
    askQuantity = quantity(Side.SELL);
  }

  @Override
  public void onEvent(
      final EventKind kind,
      final long restingOrderId,
      final long price,
      final long quantity,
      final RejectReason reason) {
    reply.onEvent(kind, restingOrderId, price, quantity, reason);
    if (kind == EventKind.TRADE) {
      trade
          .wrapAndApplyHeader(buffer, 0, header)
          .price(price)
          .quantity(quantity)
          .orderId(orderId)
          .restingOrderId(restingOrderId)
          .symbolId(book.symbolId());
      context.publish(buffer, 0, TRADE_LENGTH);
      metrics.trades.increment();
    }
  }

  /** Publishes the top of the book if the command has changed it. */
  void end() {
    if (bidPrice != price(Side.BUY)
        || bidQuantity != quantity(Side.BUY)
        || askPrice != price(Side.SELL)
        || askQuantity != quantity(Side.SELL)) {
      top.topOfBook(book);
      context.publish(top.buffer(), 0, top.length());
    }
  }

  private long price(final Side side) {
    return book.levels(side) > 0 ? book.price(side, 0) : 0;
  }

  private long quantity(final Side side) {
    return book.levels(side) > 0 ? book.quantity(side, 0) : 0;
  }
}
