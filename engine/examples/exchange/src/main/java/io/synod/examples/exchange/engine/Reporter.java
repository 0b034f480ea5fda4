package io.synod.examples.exchange.engine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.api.EventContext;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportEncoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes execution reports to the event feed, which is their only record. The account's
 * subscriber also gets each one as a push, which is faster but may be lost.
 */
final class Reporter {
  private static final ClientOrderId EMPTY = new ClientOrderId();

  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Messages.REPORT_LENGTH]);
  private final ExecutionReportEncoder encoder =
      new ExecutionReportEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
  private final Exchange exchange;

  Reporter(final Exchange exchange) {
    this.exchange = exchange;
  }

  /** Reports an event that no cancel or replace request has caused. */
  void report(
      final EventContext context, final Order order, final ExecType type, final Reason reason) {
    report(context, order, type, reason, order.clientOrderId, EMPTY, 0);
  }

  /** Reports the outcome of a request, with the ids that the request had. */
  void report(
      final EventContext context,
      final Order order,
      final ExecType type,
      final Reason reason,
      final ClientOrderId id,
      final ClientOrderId origId,
      final int refusedTag) {
    encode(order, id, origId, context.clusterTimeNs())
        .execType(type)
        .reason(reason)
        .refusedTag(refusedTag);
    publish(context, order.owner);
  }

  /** Reports the state of an order that a resent request has named. */
  void reportStatus(final EventContext context, final Order order, final ClientOrderId name) {
    encodeStatus(order, name, context.clusterTimeNs());
    publish(context, order.owner);
  }

  /** Reports one side of the latest trade. */
  void reportTrade(
      final EventContext context,
      final Order order,
      final long price,
      final long shares,
      final Flag aggressor) {
    encode(order, order.clientOrderId, EMPTY, context.clusterTimeNs())
        .execType(ExecType.TRADE)
        .tradeId(exchange.lastTradeId)
        .lastPrice(price)
        .lastQuantity(shares)
        .aggressor(aggressor);
    publish(context, order.owner);
  }

  /**
   * Encodes the state of an order without publishing it. The result is valid until the next call.
   */
  DirectBuffer encodeStatus(final Order order, final ClientOrderId name, final long nowNs) {
    encode(order, order.clientOrderId, name.equals(order.clientOrderId) ? EMPTY : name, nowNs)
        .execType(ExecType.STATUS)
        .sequence(order.owner.lastSequence)
        .eventNumber(exchange.lastEvent);
    return buffer;
  }

  private ExecutionReportEncoder encode(
      final Order order, final ClientOrderId id, final ClientOrderId origId, final long nowNs) {
    final int offset = encoder.offset();
    id.write(buffer, offset + ExecutionReportEncoder.clientOrderIdEncodingOffset());
    origId.write(buffer, offset + ExecutionReportEncoder.origClientOrderIdEncodingOffset());
    final int label = offset + ExecutionReportEncoder.labelEncodingOffset();
    buffer.putLong(label, order.label0, LITTLE_ENDIAN);
    buffer.putLong(label + Long.BYTES, order.label1, LITTLE_ENDIAN);
    return encoder
        .putAccount(order.owner.encodedName, 0)
        .timeNs(nowNs)
        .orderId(order.orderId)
        .reference(order.reference)
        .symbol(order.symbol)
        .price(order.price)
        .quantity(order.quantity)
        .filledQuantity(order.filledQuantity)
        .filledNotional(order.filledNotional)
        .leavesQuantity(order.leavesQuantity())
        .tradeId(0)
        .lastPrice(0)
        .lastQuantity(0)
        .status(order.status)
        .reason(Reason.NONE)
        .side(order.side)
        .orderType(order.type)
        .timeInForce(order.timeInForce)
        .aggressor(Flag.NO)
        .expireTimeNs(order.expireTimeNs)
        .refusedTag(0);
  }

  private void publish(final EventContext context, final Account account) {
    encoder.sequence(++account.lastSequence).eventNumber(++exchange.lastEvent);
    context.publish(buffer, 0, Messages.REPORT_LENGTH);
    if (account.subscriber != Order.NO_SESSION) {
      context.push(account.subscriber, buffer, 0, Messages.REPORT_LENGTH);
    }
  }
}
