package io.synod.examples.exchange.itch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.paritytrading.juncture.nasdaq.itch50.ITCH50;
import com.paritytrading.juncture.nasdaq.itch50.ITCH50Listener;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds order-by-order books from ITCH 5.0 as the specification describes, without any code of the
 * exchange. It fails if a message contradicts the books.
 */
final class ItchBooks implements ITCH50Listener {
  private record Resting(long reference, int locate, byte side, long price, long shares) {}

  private final Map<Integer, String> stocks = new TreeMap<>();
  private final Map<Integer, Long> lotSizes = new HashMap<>();
  private final Map<Integer, Boolean> halted = new HashMap<>();

  /** The order of insertion is the time priority. */
  private final Map<Long, Resting> orders = new LinkedHashMap<>();

  private long trades;

  private boolean isLate;

  /** Continues with the live stream after a snapshot, which does not count the trades. */
  void endSnapshot() {
    isLate = true;
  }

  /** Returns a line for each instrument, followed by its bids and asks in order of priority. */
  List<String> lines() {
    final List<String> lines = new ArrayList<>();
    stocks.forEach(
        (locate, stock) -> {
          lines.add(stock + " lot " + lotSizes.get(locate) + " halted " + halted.get(locate));
          queue(locate, ITCH50.BUY).forEach(order -> lines.add(line("BUY", order)));
          queue(locate, ITCH50.SELL).forEach(order -> lines.add(line("SELL", order)));
        });
    lines.add(trades + " trades");
    return lines;
  }

  @Override
  public void systemEvent(final ITCH50.SystemEvent message) {
    assertEquals(ITCH50.EVENT_CODE_START_OF_MESSAGES, message.eventCode);
    assertTrue(stocks.isEmpty());
  }

  @Override
  public void stockDirectory(final ITCH50.StockDirectory message) {
    assertNull(stocks.put(message.stockLocate, text(message.stock)));
    assertEquals('P', message.authenticity);
    assertEquals('N', message.inverseIndicator);
    lotSizes.put(message.stockLocate, message.roundLotSize);
  }

  @Override
  public void stockTradingAction(final ITCH50.StockTradingAction message) {
    assertEquals(stocks.get(message.stockLocate), text(message.stock));
    halted.put(message.stockLocate, message.tradingState != 'T');
  }

  @Override
  public void addOrder(final ITCH50.AddOrder message) {
    assertEquals(stocks.get(message.stockLocate), text(message.stock));
    add(
        new Resting(
            message.orderReferenceNumber,
            message.stockLocate,
            message.buySellIndicator,
            message.price,
            message.shares));
  }

  @Override
  public void orderExecuted(final ITCH50.OrderExecuted message) {
    final Resting order = find(message.stockLocate, message.orderReferenceNumber);
    assertEquals(queue(order.locate, order.side).get(0), order, "the first order trades first");
    assertFalse(halted.get(order.locate));
    if (isLate) {
      trades = message.matchNumber - 1;
    }
    isLate = false;
    assertEquals(++trades, message.matchNumber);
    reduce(order, message.executedShares);
  }

  @Override
  public void orderCancel(final ITCH50.OrderCancel message) {
    reduce(find(message.stockLocate, message.orderReferenceNumber), message.canceledShares);
  }

  @Override
  public void orderDelete(final ITCH50.OrderDelete message) {
    orders.remove(find(message.stockLocate, message.orderReferenceNumber).reference);
  }

  @Override
  public void orderReplace(final ITCH50.OrderReplace message) {
    final Resting old = find(message.stockLocate, message.originalOrderReferenceNumber);
    orders.remove(old.reference);
    add(
        new Resting(
            message.newOrderReferenceNumber, old.locate, old.side, message.price, message.shares));
  }

  @Override
  public void regSHORestriction(final ITCH50.RegSHORestriction message) {
    fail("unexpected message " + message);
  }

  @Override
  public void marketParticipantPosition(final ITCH50.MarketParticipantPosition message) {
    fail("unexpected message " + message);
  }

  @Override
  public void mwcbDeclineLevel(final ITCH50.MWCBDeclineLevel message) {
    fail("unexpected message " + message);
  }

  @Override
  public void mwcbStatus(final ITCH50.MWCBStatus message) {
    fail("unexpected message " + message);
  }

  @Override
  public void ipoQuotingPeriodUpdate(final ITCH50.IPOQuotingPeriodUpdate message) {
    fail("unexpected message " + message);
  }

  @Override
  public void luldAuctionCollar(final ITCH50.LULDAuctionCollar message) {
    fail("unexpected message " + message);
  }

  @Override
  public void operationalHalt(final ITCH50.OperationalHalt message) {
    fail("unexpected message " + message);
  }

  @Override
  public void addOrderMPID(final ITCH50.AddOrderMPID message) {
    fail("unexpected message " + message);
  }

  @Override
  public void orderExecutedWithPrice(final ITCH50.OrderExecutedWithPrice message) {
    fail("unexpected message " + message);
  }

  @Override
  public void trade(final ITCH50.Trade message) {
    fail("unexpected message " + message);
  }

  @Override
  public void crossTrade(final ITCH50.CrossTrade message) {
    fail("unexpected message " + message);
  }

  @Override
  public void brokenTrade(final ITCH50.BrokenTrade message) {
    fail("unexpected message " + message);
  }

  @Override
  public void noii(final ITCH50.NOII message) {
    fail("unexpected message " + message);
  }

  @Override
  public void rpii(final ITCH50.RPII message) {
    fail("unexpected message " + message);
  }

  private void add(final Resting order) {
    assertNull(orders.put(order.reference, order));
    final List<Resting> bids = queue(order.locate, ITCH50.BUY);
    final List<Resting> asks = queue(order.locate, ITCH50.SELL);
    assertTrue(bids.isEmpty() || asks.isEmpty() || bids.get(0).price < asks.get(0).price);
  }

  private Resting find(final int locate, final long reference) {
    final Resting order = orders.get(reference);
    assertNotNull(order, () -> "unknown reference " + reference);
    assertEquals(order.locate, locate);
    return order;
  }

  private void reduce(final Resting order, final long shares) {
    assertTrue(shares > 0 && shares <= order.shares);
    final long rest = order.shares - shares;
    orders.put(
        order.reference, new Resting(order.reference, order.locate, order.side, order.price, rest));
    if (rest == 0) {
      orders.remove(order.reference);
    }
  }

  private List<Resting> queue(final int locate, final byte side) {
    return orders.values().stream()
        .filter(order -> order.locate == locate && order.side == side)
        .sorted(Comparator.comparingLong(order -> side == ITCH50.BUY ? -order.price : order.price))
        .toList();
  }

  private static String line(final String side, final Resting order) {
    return side + " " + order.shares + " at " + order.price + " reference " + order.reference;
  }

  private static String text(final long stock) {
    final byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(stock).array();
    return new String(bytes, StandardCharsets.US_ASCII).stripTrailing();
  }
}
