package io.synod.examples.exchange;

import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.SplittableRandom;
import org.agrona.MutableDirectBuffer;

/**
 * Warms up the exchange with orders that rest, trade, and are replaced and cancelled. The temporary
 * cluster has no authentication, so its client is the operator and the only account.
 */
final class ExchangeWarmUp implements WarmUpWorkload {
  private static final long SYMBOL = Symbols.pack("WARM");
  private static final int RECENT_ORDERS = 128;
  private static final int PRICES = 32;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final ClientOrderId id = new ClientOrderId();
  private final ClientOrderId origId = new ClientOrderId();
  private final SplittableRandom random = new SplittableRandom(1);

  @Override
  public StateMachine createStateMachine() {
    return new ExchangeMachine(8L << 20);
  }

  @Override
  public int encodeCommand(final long sequence, final MutableDirectBuffer buffer) {
    if (sequence == 1) {
      commands.defineAccount("", AccountLimits.ofOpenOrders(1024));
    } else if (sequence == 2) {
      commands.defineInstrument(new InstrumentSpec(SYMBOL, 1, 1, 1, 4L * PRICES));
    } else if (sequence == 3) {
      commands.subscribe();
    } else if (sequence % 1024 == 0) {
      commands.massCancel();
    } else if (sequence % 1024 == 1) {
      commands.setDayEnd(Messages.END_DAY_NOW);
    } else {
      encodeOrder(sequence);
    }
    return copyTo(buffer);
  }

  @Override
  public int encodeQuery(final long number, final MutableDirectBuffer buffer) {
    if (number % 2 == 0) {
      commands.depthQuery(SYMBOL, 5);
    } else {
      commands.accountQuery("");
    }
    return copyTo(buffer);
  }

  private void encodeOrder(final long sequence) {
    id.set(sequence);
    origId.set(sequence - 1 - random.nextInt(RECENT_ORDERS));
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    // The price ranges of the two sides overlap a little, so that some orders trade.
    final long price = (side == Side.BUY ? 4L : PRICES) + random.nextInt(PRICES);
    final long quantity = 1L + random.nextInt(100);
    switch (random.nextInt(10)) {
      case 0, 1 -> commands.cancel(id, origId);
      case 2, 3 -> commands.replace(id, origId, price, quantity);
      case 4 ->
          commands
              .newOrder(id, SYMBOL, side, price, quantity)
              .timeInForce(random.nextBoolean() ? TimeInForce.IOC : TimeInForce.FOK);
      case 5 ->
          commands
              .newOrder(id, SYMBOL, side, price, quantity)
              .timeInForce(TimeInForce.GTD)
              .expireTimeNs(Long.MAX_VALUE);
      default -> commands.newOrder(id, SYMBOL, side, price, quantity);
    }
  }

  private int copyTo(final MutableDirectBuffer buffer) {
    buffer.putBytes(0, commands.buffer(), 0, commands.length());
    return commands.length();
  }
}
