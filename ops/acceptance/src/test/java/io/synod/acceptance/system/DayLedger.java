package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.client.FeedListener;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.Messages;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import org.agrona.DirectBuffer;

/** Reconciles the events of the {@link WholeDayTest} as they arrive, with a few bytes per order. */
final class DayLedger implements FeedListener {
  private static final int EXECUTED_SHARES_OFFSET = Messages.ITCH_OFFSET + 19;

  final long[] positions;
  long acceptedOrders;
  long trades;

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ExecutionReportDecoder report = new ExecutionReportDecoder();
  private final BitSet accepted = new BitSet();
  private final long[] sequences;
  private final short[] filledShares;

  /** A checksum of each order's state in its latest report. */
  private final int[] states;

  /** The latest trade of the market data, and how many of its two reports are still to come. */
  private long tradedShares;

  private int missingFills;
  private long cash;

  DayLedger(final int members, final int orders) {
    positions = new long[members];
    sequences = new long[members];
    filledShares = new short[orders];
    states = new int[orders];
  }

  @Override
  public void onEvent(
      final long number,
      final long timeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (Messages.marketDataSequence(buffer, offset, length) == 0) {
      onReport(decode(buffer, offset));
    } else if (buffer.getByte(offset + Messages.ITCH_OFFSET) == 'E') {
      checkSettled();
      trades++;
      missingFills = 2;
      tradedShares = buffer.getInt(offset + EXECUTED_SHARES_OFFSET, ByteOrder.BIG_ENDIAN);
    }
  }

  /** Lets a new day use the id of an order again, if that order has never traded. */
  void forget(final int order) {
    accepted.clear(order);
  }

  boolean isAccepted(final int order) {
    return accepted.get(order);
  }

  void checkSettled() {
    assertEquals(0, missingFills, "fills without a report");
    assertEquals(0, cash, "the buyers' cash against the sellers'");
  }

  /** Compares the answer to a status query with the order's latest report. */
  void checkStatus(final DirectBuffer buffer, final int offset) {
    assertEquals(states[decode(buffer, offset)], state(), report::toString);
  }

  private void onReport(final int order) {
    final int member = order % sequences.length;
    assertEquals(++sequences[member], report.sequence());
    if (report.execType() == ExecType.NEW) {
      assertFalse(accepted.get(order), report::toString);
      accepted.set(order);
      acceptedOrders++;
    } else if (report.execType() == ExecType.TRADE) {
      assertEquals(trades, report.tradeId());
      assertEquals(tradedShares, report.lastQuantity());
      final long bought = report.side() == Side.BUY ? tradedShares : -tradedShares;
      positions[member] += bought;
      cash -= bought * report.lastPrice();
      filledShares[order] += (short) tradedShares;
      missingFills--;
    }
    assertEquals(filledShares[order], report.filledQuantity());
    states[order] = state();
  }

  /** Returns the number of the report's order, with which its id starts. */
  private int decode(final DirectBuffer buffer, final int offset) {
    report.wrapAndApplyHeader(buffer, offset, header);
    return buffer.parseNaturalIntAscii(
        report.offset() + ExecutionReportDecoder.clientOrderIdEncodingOffset(),
        WholeDayTest.DIGITS);
  }

  private int state() {
    return Arrays.hashCode(
        new long[] {
          report.orderId(),
          report.statusRaw(),
          report.sideRaw(),
          report.price(),
          report.quantity(),
          report.filledQuantity(),
          report.filledNotional(),
          report.expireTimeNs()
        });
  }
}
