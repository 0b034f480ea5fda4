package io.synod.examples.exchange.engine;

import io.synod.api.EventContext;
import io.synod.examples.exchange.codec.MarketDataEncoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.Messages;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes each change of a book to the event feed, as one message of Nasdaq TotalView-ITCH 5.0.
 * It has its own sequence number, because the feed also has the execution reports. Every subscriber
 * can read the messages, so they name no accounts. Timestamps count from midnight UTC.
 */
final class MarketData {
  private final ByteBuffer message = ByteBuffer.allocate(Messages.ITCH_OFFSET + 64);
  private final UnsafeBuffer view = new UnsafeBuffer(message.array());
  private final MarketDataEncoder envelope =
      new MarketDataEncoder().wrapAndApplyHeader(view, 0, new MessageHeaderEncoder());
  private final Exchange exchange;

  MarketData(final Exchange exchange) {
    this.exchange = exchange;
  }

  /** Publishes a System Event with the code Start of Messages. */
  void startOfMessages(final EventContext context) {
    begin(context, 'S', 0).put((byte) 'O');
    publish(context);
  }

  /** Publishes a Stock Directory message. Fields that only Nasdaq defines are "not available". */
  void stockDirectory(final EventContext context, final Instrument instrument) {
    begin(context, 'R', instrument).putLong(stock(instrument));
    putText("  ").putInt((int) instrument.spec.lotSize());
    // Round lots only, common stock, no sub-type, and production data.
    putText("YCZ P    ").putInt(0).put((byte) 'N');
    publish(context);
  }

  void tradingAction(final EventContext context, final Instrument instrument) {
    begin(context, 'H', instrument).putLong(stock(instrument));
    putText(instrument.isHalted ? "H     " : "T     ");
    publish(context);
  }

  void addOrder(final EventContext context, final Order order) {
    begin(context, 'A', order, order.reference)
        .put((byte) (order.side == Side.BUY ? 'B' : 'S'))
        .putInt((int) order.leavesQuantity())
        .putLong(stock(order.position.instrument))
        .putInt((int) order.price);
    publish(context);
  }

  /** Publishes a trade of a resting order. */
  void orderExecuted(
      final EventContext context, final Order order, final long shares, final long tradeId) {
    begin(context, 'E', order, order.reference).putInt((int) shares).putLong(tradeId);
    publish(context);
  }

  /** Publishes an Order Cancel message, which reduces an order by this many shares. */
  void orderCancel(final EventContext context, final Order order, final long shares) {
    begin(context, 'X', order, order.reference).putInt((int) shares);
    publish(context);
  }

  void orderDelete(final EventContext context, final Order order, final long reference) {
    begin(context, 'D', order, reference);
    publish(context);
  }

  void orderReplace(final EventContext context, final Order order, final long oldReference) {
    begin(context, 'U', order, oldReference)
        .putLong(order.reference)
        .putInt((int) order.leavesQuantity())
        .putInt((int) order.price);
    publish(context);
  }

  private ByteBuffer begin(
      final EventContext context, final char type, final Order order, final long reference) {
    return begin(context, type, order.position.instrument).putLong(reference);
  }

  private ByteBuffer begin(
      final EventContext context, final char type, final Instrument instrument) {
    return begin(context, type, instrument.index + 1);
  }

  /** The last eight bytes are a tracking number of zero and a timestamp of six bytes. */
  private ByteBuffer begin(final EventContext context, final char type, final int stockLocate) {
    final long timestamp = Math.floorMod(context.clusterTimeNs(), Account.DAY_NS);
    return message
        .position(Messages.ITCH_OFFSET)
        .put((byte) type)
        .putShort((short) stockLocate)
        .putLong(timestamp);
  }

  private ByteBuffer putText(final String text) {
    return message.put(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void publish(final EventContext context) {
    exchange.lastEvent++;
    envelope.sequence(++exchange.lastMarketDataSequence);
    context.publish(view, 0, message.position());
  }

  private static long stock(final Instrument instrument) {
    return Long.reverseBytes(instrument.spec.symbol());
  }
}
