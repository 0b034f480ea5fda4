package io.synod.examples.orderbook;

import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.examples.orderbook.codec.Side;
import io.synod.examples.orderbook.codec.TimeInForce;
import java.util.SplittableRandom;
import org.agrona.MutableDirectBuffer;

/** Warms up the order book with orders that rest, trade, change and are cancelled. */
public final class OrderBookWarmUp implements WarmUpWorkload {
  private static final int SYMBOLS = 4;

  /** The order ids repeat, which limits the number of resting orders. */
  private static final int ORDER_IDS = 2_048;

  private static final int PRICES = 32;

  private final OrderBookCommands commands = new OrderBookCommands();
  private final SplittableRandom random = new SplittableRandom(1);

  @Override
  public StateMachine createStateMachine() {
    return new OrderBookMachine(new BookLimits(SYMBOLS, ORDER_IDS, 2 * PRICES));
  }

  @Override
  public int encodeCommand(final long sequence, final MutableDirectBuffer buffer) {
    final int id = 1 + random.nextInt(ORDER_IDS);
    final int symbol = id % SYMBOLS;
    final Side side = id / SYMBOLS % 2 == 0 ? Side.BUY : Side.SELL;
    // The price ranges of the two sides overlap a little, so that some orders trade.
    final long price = (side == Side.BUY ? 1_000L : 1_000L + PRICES - 4) + random.nextInt(PRICES);
    final long quantity = 1L + random.nextInt(100);
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> commands.cancelOrder(buffer, 0, symbol, id);
      case 3 -> commands.reduceOrder(buffer, 0, symbol, id, quantity);
      case 4 -> commands.replaceOrder(buffer, 0, symbol, id, price, quantity);
      case 5 -> commands.newOrder(buffer, 0, symbol, id, side, price, quantity, TimeInForce.IOC);
      default -> commands.newOrder(buffer, 0, symbol, id, side, price, quantity, TimeInForce.GTC);
    };
  }

  @Override
  public int encodeQuery(final long number, final MutableDirectBuffer buffer) {
    final int symbol = random.nextInt(SYMBOLS);
    return number % 2 == 0
        ? commands.topOfBook(buffer, 0, symbol)
        : commands.depth(buffer, 0, symbol, 5);
  }
}
