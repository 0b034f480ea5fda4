package io.synod.bench.flow;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;

/** Prepares and reports the trading days of the exchange's benchmarks. */
public final class TradingDays {
  private TradingDays() {}

  /** Returns an exchange that has had a full day, and so has allocated the pages of its history. */
  public static ExchangeMachine afterFirstDay() {
    final ExchangeMachine machine = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
    final NoOpCommandContext context = new NoOpCommandContext();
    final ExchangeCommands commands = new ExchangeCommands();
    final Runnable apply =
        () -> machine.onCommand(context, commands.buffer(), 0, commands.length());
    final long symbol = Symbols.pack("PAST");
    final ClientOrderId id = new ClientOrderId();
    commands.defineInstrument(new InstrumentSpec(symbol, 1, 1, 1, 1));
    apply.run();
    commands.defineAccount("", AccountLimits.ofOpenOrders(0));
    apply.run();
    for (long number = 1; context.reason() == Reason.NONE; number++) {
      commands
          .newOrder(id.set(number), symbol, Side.BUY, 1, 1)
          .timeInForce(TimeInForce.IOC)
          .label("the previous day");
      apply.run();
    }
    commands.closeAccount("", true);
    apply.run();
    return machine;
  }

  /** Adds a note to the output of JMH. */
  public static void reportEnded(final long days) {
    if (days > 0) {
      System.out.println("  trading days that were ended for lack of ids: " + days);
    }
  }
}
