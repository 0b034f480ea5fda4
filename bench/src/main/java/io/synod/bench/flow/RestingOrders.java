package io.synod.bench.flow;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.List;
import java.util.stream.IntStream;

/** Generates orders that never trade, for benchmarks that need large books of a constant size. */
public final class RestingOrders extends OrderFlow {
  /** The largest number of orders, which nearly fills the share that one account has by default. */
  public static final int MAX_COUNT = 100_000;

  private static final int SYMBOLS = 100;
  private static final int LEVELS = 50;
  private static final long BEST_BID = 1000;
  private static final int MAX_QUANTITY = 1000;
  private static final List<InstrumentSpec> INSTRUMENTS =
      IntStream.range(0, SYMBOLS)
          .mapToObj(
              i ->
                  new InstrumentSpec(
                      Symbols.pack("REST" + i), 1, 1, BEST_BID - LEVELS, BEST_BID + LEVELS))
          .toList();

  private final int count;
  private int added;

  private RestingOrders(final int count) {
    if (count < 1 || count > MAX_COUNT) {
      throw new IllegalArgumentException("count=" + count + " is not between 1 and " + MAX_COUNT);
    }
    this.count = count;
  }

  /**
   * Returns a finite flow of {@code count} new orders, spread over 100 symbols and up to 50 levels
   * per side.
   */
  public static OrderFlow fill(final int count) {
    return new RestingOrders(count);
  }

  @Override
  public List<InstrumentSpec> instruments() {
    return INSTRUMENTS;
  }

  @Override
  public AccountLimits limits() {
    return AccountLimits.ofOpenOrders(count);
  }

  @Override
  boolean encodeNext() {
    if (added == count) {
      return false;
    }
    final int orderId = ++added;
    newOrder(
        orderId,
        INSTRUMENTS.get(orderId % SYMBOLS).symbol(),
        isBuy(orderId) ? Side.BUY : Side.SELL,
        price(orderId, orderId / (2 * SYMBOLS) % LEVELS),
        1 + orderId % MAX_QUANTITY,
        TimeInForce.GTC);
    return true;
  }

  private static boolean isBuy(final int orderId) {
    return orderId / SYMBOLS % 2 == 0;
  }

  private static long price(final int orderId, final int level) {
    return isBuy(orderId) ? BEST_BID - level : BEST_BID + 1 + level;
  }
}
