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
import org.agrona.MutableDirectBuffer;

/**
 * Appends execution reports to the log of an account, and pushes them to its subscriber. A push may
 * be lost, in which case the client fetches the report from the log.
 */
final class Reporter {
  private static final ClientOrderId EMPTY = new ClientOrderId();

  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ExecutionReportEncoder encoder = new ExecutionReportEncoder();

  /** Reports an event that no cancel or replace request has caused. */
  void report(
      final EventContext context,
      final Account account,
      final Order order,
      final ExecType type,
      final Reason reason) {
    report(context, account, order, type, reason, order.clientOrderId, EMPTY, 0);
  }

  /** Reports the outcome of a request, with the ids that the request had. */
  void report(
      final EventContext context,
      final Account account,
      final Order order,
      final ExecType type,
      final Reason reason,
      final ClientOrderId id,
      final ClientOrderId origId,
      final int refusedTag) {
    begin(context, account, order, id, origId).execType(type).reason(reason).refusedTag(refusedTag);
    commit(context, account);
  }

  /** Reports the state of an order that a resent request has named. */
  void reportStatus(
      final EventContext context,
      final Account account,
      final Order order,
      final ClientOrderId name) {
    begin(context, account, order, order.clientOrderId, other(order, name))
        .execType(ExecType.STATUS);
    commit(context, account);
  }

  /** Reports the fills of an order that have no report yet. */
  void reportTrade(
      final EventContext context,
      final Account account,
      final Order order,
      final long price,
      final Flag aggressor) {
    begin(context, account, order, order.clientOrderId, EMPTY)
        .execType(ExecType.TRADE)
        .tradeId(order.lastTradeId)
        .lastPrice(price)
        .lastQuantity(order.unreportedQuantity)
        .aggressor(aggressor);
    commit(context, account);
  }

  /** Encodes the state of an order at index 0 of a buffer, without appending it to the log. */
  void encodeStatus(
      final MutableDirectBuffer buffer,
      final Account account,
      final Order order,
      final ClientOrderId name,
      final long nowNs) {
    encoder.wrapAndApplyHeader(buffer, 0, header).sequence(account.reports.lastSequence());
    encode(order, order.clientOrderId, other(order, name), nowNs).execType(ExecType.STATUS);
  }

  private static ClientOrderId other(final Order order, final ClientOrderId name) {
    return name.equals(order.clientOrderId) ? EMPTY : name;
  }

  private ExecutionReportEncoder begin(
      final EventContext context,
      final Account account,
      final Order order,
      final ClientOrderId id,
      final ClientOrderId origId) {
    final ReportRing log = account.reports;
    encoder.wrapAndApplyHeader(log.buffer(), log.claim(), header).sequence(log.lastSequence() + 1);
    return encode(order, id, origId, context.clusterTimeNs());
  }

  private ExecutionReportEncoder encode(
      final Order order, final ClientOrderId id, final ClientOrderId origId, final long nowNs) {
    final int offset = encoder.offset();
    id.write(encoder.buffer(), offset + ExecutionReportEncoder.clientOrderIdEncodingOffset());
    origId.write(
        encoder.buffer(), offset + ExecutionReportEncoder.origClientOrderIdEncodingOffset());
    final int label = offset + ExecutionReportEncoder.labelEncodingOffset();
    encoder.buffer().putLong(label, order.label0, LITTLE_ENDIAN);
    encoder.buffer().putLong(label + Long.BYTES, order.label1, LITTLE_ENDIAN);
    return encoder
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

  private void commit(final EventContext context, final Account account) {
    final int offset = encoder.offset() - Messages.HEADER_LENGTH;
    account.reports.commit();
    if (account.subscriber != Order.NO_SESSION) {
      context.push(account.subscriber, encoder.buffer(), offset, Messages.REPORT_LENGTH);
    }
  }
}
