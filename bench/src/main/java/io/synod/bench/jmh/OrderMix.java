package io.synod.bench.jmh;

import io.synod.bench.flow.NoOpCommandContext;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Records the trading commands of 100 accounts. The same mix always gives the same recording. It
 * ends with empty books, so it can be repeated with other ids.
 */
public final class OrderMix {
  /** The shares of the commands in percent. The remainder changes the price of a resting order. */
  public enum Shares {
    /** Resembles market makers, who mostly change the prices of their orders. */
    MOVES(9, 3, 6),
    /** Resembles an exchange feed, in which nearly every order is added and later cancelled. */
    ADDS(48, 1, 46);

    private final int adds;
    private final int takes;
    private final int cancels;

    Shares(final int adds, final int takes, final int cancels) {
      this.adds = adds;
      this.takes = takes;
      this.cancels = cancels;
    }
  }

  /** An encoded command. */
  record Step(String principal, byte[] command) {}

  private record Order(long id, int account, int symbol, Side side, long price, long quantity) {}

  private static final int ACCOUNTS = 100;
  private static final int SYMBOLS = 4;
  private static final int RESTING_ORDERS = 4000;
  private static final int COMMANDS = 1 << 18;
  private static final long MID = 10_000;
  private static final int REACH = 400;
  private static final AccountLimits LIMITS =
      new AccountLimits(1000, 1L << 40, 1L << 40, 128, Long.MAX_VALUE, Integer.MAX_VALUE);
  static final List<String> PRINCIPALS =
      IntStream.range(0, ACCOUNTS).mapToObj(i -> "account" + i).toList();

  private final List<Step> definitions = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final ExchangeMachine machine = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
  private final Recorder recorder = new Recorder();
  private final ExchangeCommands commands = new ExchangeCommands();
  private final ClientOrderId id = new ClientOrderId();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Long2ObjectHashMap<Order> open = new Long2ObjectHashMap<>();

  /** The ids of the open orders, and of closed ones that have not been picked since. */
  private final List<Long> candidates = new ArrayList<>();

  private long lastId;
  private int commandCount;

  OrderMix(final Shares shares) {
    define();
    while (open.size() < RESTING_ORDERS) {
      add(TimeInForce.GTC);
    }
    while (commandCount < COMMANDS) {
      final int share = random.nextInt(100) - shares.takes;
      if (share < 0) {
        add(TimeInForce.IOC);
      } else if (share >= shares.adds + shares.cancels) {
        move(pick());
      } else if (open.size() < RESTING_ORDERS + (share < shares.adds ? 100 : -100)) {
        add(TimeInForce.GTC);
      } else {
        cancel(pick());
      }
    }
    while (!open.isEmpty()) {
      cancel(pick());
    }
  }

  /** Returns the commands that prepare a new exchange. */
  List<Step> definitions() {
    return definitions;
  }

  List<Step> steps() {
    return steps;
  }

  long idCount() {
    return lastId;
  }

  long tradeCount() {
    return machine.exchange().tradeCount();
  }

  private void define() {
    for (int symbol = 0; symbol < SYMBOLS; symbol++) {
      commands.defineInstrument(new InstrumentSpec(packed(symbol), 1, 1, MID / 2, 2 * MID));
      definitions.add(apply(ExchangeMachine.OPERATOR));
    }
    for (final String principal : PRINCIPALS) {
      commands.defineAccount(principal, LIMITS);
      definitions.add(apply(ExchangeMachine.OPERATOR));
      commands.subscribe();
      definitions.add(apply(principal));
    }
  }

  /** No command is rejected, so the exchange's order ids equal the client order ids. */
  private void add(final TimeInForce timeInForce) {
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    final long price = timeInForce == TimeInForce.GTC ? price(side) : away(side, -REACH);
    final int account = random.nextInt(ACCOUNTS);
    final int symbol = random.nextInt(SYMBOLS);
    final Order order = new Order(++lastId, account, symbol, side, price, 1 + random.nextInt(100));
    commands
        .newOrder(id.set(order.id), packed(symbol), side, price, order.quantity)
        .timeInForce(timeInForce);
    candidates.add(order.id);
    record(order);
  }

  /** The price always changes, so that the order moves to another level. */
  private void move(final Order old) {
    long price = old.price;
    while (price == old.price) {
      price = price(old.side);
    }
    commands.replace(id.set(old.id), id, price, old.quantity);
    record(new Order(old.id, old.account, old.symbol, old.side, price, old.quantity));
  }

  private void cancel(final Order order) {
    commands.cancel(id.set(order.id), id);
    record(order);
  }

  private Order pick() {
    while (true) {
      final int index = random.nextInt(candidates.size());
      final Order order = open.get(candidates.get(index).longValue());
      if (order != null) {
        return order;
      }
      candidates.set(index, candidates.get(candidates.size() - 1));
      candidates.remove(candidates.size() - 1);
    }
  }

  /** Most prices are close to the mid price, and a few are beyond it and may trade. */
  private long price(final Side side) {
    return away(side, Math.min(random.nextInt(REACH), random.nextInt(REACH)) - 4);
  }

  private static long away(final Side side, final int ticks) {
    return side == Side.BUY ? MID - ticks : MID + ticks;
  }

  private static long packed(final int symbol) {
    return Symbols.pack("MIX" + symbol);
  }

  private void record(final Order order) {
    commandCount++;
    open.put(order.id, order);
    steps.add(apply(PRINCIPALS.get(order.account)));
  }

  private Step apply(final String principal) {
    recorder.principal(principal);
    machine.onCommand(recorder, commands.buffer(), 0, commands.length());
    if (recorder.reason() != Reason.NONE) {
      throw new IllegalStateException("the exchange rejects the mix: " + recorder.reason());
    }
    return new Step(principal, commands.toBytes());
  }

  private final class Recorder extends NoOpCommandContext {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ExecutionReportDecoder report = new ExecutionReportDecoder();

    @Override
    public void push(
        final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
      final long orderId = report.wrapAndApplyHeader(buffer, offset, header).orderId();
      if (report.leavesQuantity() == 0) {
        open.remove(orderId);
      }
    }
  }
}
