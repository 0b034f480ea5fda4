package io.synod.examples.exchange.model;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.CancelOrderEncoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MassCancelEncoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.ReplaceOrderEncoder;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.SetHaltedEncoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Generates messages, most of which are valid in the model's current state. */
final class RandomMessages {
  static final List<String> TRADERS = List.of("alice", "bob", "carol", "");

  /**
   * The expiry times of a run differ in their low bits, because their ties have no defined order.
   */
  static final int MAX_COMMANDS = 4096;

  private static final long[] SYMBOLS = {Symbols.pack("A"), Symbols.pack("LONGNAME")};
  private static final long[] EXTREMES = {
    0, -1, Long.MIN_VALUE, Long.MAX_VALUE, (1L << 32) + 100, 1_000_000_001, 2_000_000_001
  };

  /** The kinds of market that a run can have. */
  enum Style {
    /** Small limits, which commands often reach. */
    TIGHT(5, 10, 100),
    /** Hundreds of resting orders on thousands of levels, and rare large sweeps. */
    DEEP(1, 1, 10_000),
    /** The highest prices and quantities, whose sums overflow. */
    HUGE(1_000_000, 100_000_000, 1_990);

    private final long tick;
    private final long lot;
    private final long midTicks;

    Style(final long tick, final long lot, final long midTicks) {
      this.tick = tick;
      this.lot = lot;
      this.midTicks = midTicks;
    }
  }

  private final ExchangeCommands commands = new ExchangeCommands();
  private final SplittableRandom random;
  private final NaiveMarket market;
  private final Style style;
  private int count;

  RandomMessages(final SplittableRandom random, final NaiveMarket market, final Style style) {
    this.random = random;
    this.market = market;
    this.style = style;
  }

  /** Returns valid definitions of all accounts and instruments. */
  List<byte[]> opening() {
    final byte[][] all = new byte[TRADERS.size() + SYMBOLS.length][];
    for (int i = 0; i < all.length; i++) {
      if (i < SYMBOLS.length) {
        commands.defineInstrument(spec(SYMBOLS[i]));
      } else {
        commands.defineAccount(TRADERS.get(i - SYMBOLS.length), limits());
      }
      all[i] = commands.toBytes();
    }
    return List.of(all);
  }

  byte[] traderCommand(final String principal) {
    count++;
    final NaiveAccount account = market.accounts.getOrDefault(principal, new NaiveAccount(""));
    final long requestId = oneIn(3) ? account.lastRequestId + random.nextInt(-1, 20) : 0;
    final int kind = style == Style.DEEP && !oneIn(4) ? 99 : random.nextInt(100);
    if (kind < 2) {
      commands.subscribe();
    } else if (kind < 4) {
      final int soon = (int) (market.nowNs / 1_000_000_000 % 86_400) + random.nextInt(3);
      commands.setDayEnd(oneIn(3) ? random.nextInt(-2, 0) : oneIn(10) ? 86_400 : soon);
    } else if (kind < 6 && (style != Style.DEEP || oneIn(20))) {
      commands
          .massCancel()
          .requestId(requestId)
          .symbol(oneIn(2) ? 0 : symbol())
          .side(oneIn(2) ? Side.NULL_VAL : side());
    } else if (kind < 20) {
      cancel(target(principal)).requestId(requestId);
    } else if (kind < 40) {
      replace(target(principal)).requestId(requestId);
    } else {
      newOrder().requestId(requestId);
    }
    return corrupted(commands.toBytes());
  }

  byte[] operatorCommand() {
    final int kind = random.nextInt(15);
    if (kind >= 12) {
      controlAccount();
    } else if (kind < 3) {
      commands.setHalted(symbol(), oneIn(5));
    } else if (kind < 6) {
      commands.defineAccount(trader(), limits());
    } else if (kind < 9) {
      commands.defineInstrument(spec(SYMBOLS[random.nextInt(SYMBOLS.length)]));
    } else if (kind == 9) {
      final int[] counts = {-1, 0, 5, 5, AccountLimits.MAX_COUNT, AccountLimits.MAX_COUNT + 1};
      commands.defineAccount(
          trader(),
          new AccountLimits(
              extreme(50, 3),
              extreme(500, 3),
              extreme(50_000, 3),
              counts[random.nextInt(6)],
              Long.MAX_VALUE,
              Integer.MAX_VALUE));
    } else {
      final long high = oneIn(3) ? InstrumentSpec.MAX_TICKS + random.nextLong(2) : 10;
      final long symbol = extreme(oneIn(2) ? symbol() : Symbols.pack("NEW"), 8);
      commands.defineInstrument(
          new InstrumentSpec(
              symbol, extreme(1, 8), extreme(1, 8), extreme(1, 8), extreme(high, 8)));
    }
    return corrupted(commands.toBytes());
  }

  /** Undoes a suspension or a closing soon, so that most accounts can trade most of the time. */
  private void controlAccount() {
    for (final String name : TRADERS) {
      if (!market.accounts.containsKey(name)) {
        commands.defineAccount(name, limits());
        return;
      }
      if (market.accounts.get(name).isSuspended) {
        if (oneIn(2)) {
          commands.closeAccount(name, oneIn(2));
        } else {
          commands.setSuspended(name, false);
        }
        return;
      }
    }
    final String name = oneIn(10) ? "nobody" : trader();
    switch (random.nextInt(4)) {
      case 0 -> commands.setSuspended(name, true);
      case 1 -> commands.closeAccount(name, oneIn(2));
      default ->
          commands
              .killOrders(name)
              .symbol(oneIn(2) ? 0 : symbol())
              .orderId(oneIn(2) ? 0 : target(oneIn(4) ? trader() : name).orderId);
    }
  }

  byte[] query(final String principal) {
    switch (random.nextInt(5)) {
      case 0, 1 -> commands.orderQuery(id(target(principal).id));
      case 2 -> commands.accountQuery(oneIn(2) ? "" : oneIn(8) ? "nobody" : trader());
      case 3 ->
          commands.depthQuery(symbol(), oneIn(8) ? random.nextInt(256, 258) : random.nextInt(6));
      default -> commands.instrumentsQuery();
    }
    return commands.toBytes();
  }

  String trader() {
    return TRADERS.get(random.nextInt(TRADERS.size()));
  }

  private CancelOrderEncoder cancel(final NaiveOrder old) {
    return commands
        .cancel(oneIn(2) ? id("") : newId(), id(old.id))
        .orderId(oneIn(2) ? 0 : extreme(old.orderId, 20))
        .symbol(oneIn(2) ? 0 : extreme(old.symbol, 20))
        .side(oneIn(10) ? side() : Side.NULL_VAL)
        .label(oneIn(10) ? label() : old.label)
        .refusedTag(oneIn(30) ? 110 : 0)
        .possResend(oneIn(4) ? Flag.YES : Flag.NO);
  }

  private ReplaceOrderEncoder replace(final NaiveOrder old) {
    final TimeInForce timeInForce = oneIn(4) ? timeInForce() : TimeInForce.NULL_VAL;
    return commands
        .replace(
            oneIn(2) ? id("") : newId(),
            id(old.id),
            oneIn(2) ? old.price : price(old.side),
            oneIn(4) ? old.quantity : quantity())
        .orderId(oneIn(2) ? 0 : extreme(old.orderId, 20))
        .symbol(oneIn(2) ? 0 : extreme(old.symbol, 20))
        .side(oneIn(10) ? side() : Side.NULL_VAL)
        .label(oneIn(10) ? label() : old.label)
        .refusedTag(oneIn(30) ? 110 : 0)
        .possResend(oneIn(4) ? Flag.YES : Flag.NO)
        .orderType(oneIn(10) ? OrderType.LIMIT : OrderType.NULL_VAL)
        .timeInForce(timeInForce)
        .expireTimeNs(expiry(timeInForce));
  }

  private NewOrderEncoder newOrder() {
    final Side side = style == Style.DEEP && !oneIn(8) ? Side.SELL : side();
    final NewOrderEncoder order =
        commands
            .newOrder(newId(), symbol(), side, price(side), quantity())
            .label(label())
            .possResend(oneIn(4) ? Flag.YES : Flag.NO)
            .selfTradePrevention(
                SelfTradePrevention.get((short) (oneIn(2) ? 0 : random.nextInt(4))))
            .cancelOnDisconnect(oneIn(4) ? Flag.YES : Flag.NO);
    if (style == Style.DEEP && oneIn(25)) {
      final long shares = oneIn(10) ? random.nextLong(1, 3_000) : 100_000;
      return order
          .side(Side.BUY)
          .orderType(OrderType.MARKET)
          .price(0)
          .timeInForce(TimeInForce.FOK)
          .quantity(shares);
    }
    final int rarity = style == Style.DEEP ? 12 : 2;
    final OrderType type = OrderType.get((short) (oneIn(rarity) ? random.nextInt(3) : 0));
    TimeInForce timeInForce = oneIn(rarity) ? timeInForce() : TimeInForce.GTC;
    if (type == OrderType.MARKET && !oneIn(10)) {
      order.price(extreme(0, 20));
      timeInForce = oneIn(4) ? TimeInForce.FOK : TimeInForce.IOC;
    }
    return order.orderType(type).timeInForce(timeInForce).expireTimeNs(expiry(timeInForce));
  }

  private TimeInForce timeInForce() {
    return TimeInForce.get((short) random.nextInt(5));
  }

  private String label() {
    return oneIn(2) ? "" : "a-label-of-16-b" + random.nextInt(2);
  }

  private long expiry(final TimeInForce timeInForce) {
    if ((timeInForce == TimeInForce.GTD || timeInForce == TimeInForce.DAY) == oneIn(50)) {
      return 0;
    }
    final long grid = market.nowNs / MAX_COMMANDS + random.nextInt(-20, 2_000);
    return oneIn(30) ? market.nowNs : grid * MAX_COMMANDS + count;
  }

  private AccountLimits limits() {
    return switch (style) {
      case TIGHT ->
          new AccountLimits(
              10 * random.nextLong(6, 12),
              10 * random.nextLong(10, 60),
              5_000 * random.nextLong(10, 80),
              random.nextInt(1, 12),
              5_000 * random.nextLong(7, 20),
              oneIn(6) ? random.nextInt(50, 200) : 100_000);
      case DEEP -> AccountLimits.ofOpenOrders(400);
      case HUGE -> AccountLimits.ofOpenOrders(20);
    };
  }

  private InstrumentSpec spec(final long symbol) {
    final long below = style == Style.DEEP ? random.nextLong(8_000, 9_999) : random.nextLong(2, 11);
    final long above = style == Style.DEEP ? random.nextLong(8_000, 9_999) : random.nextLong(2, 11);
    return new InstrumentSpec(
        symbol,
        style.tick,
        style.lot,
        (style.midTicks - below) * style.tick,
        (style.midTicks + above) * style.tick);
  }

  /** Returns an open order of the principal in most cases, and otherwise any recent id. */
  private NaiveOrder target(final String principal) {
    final List<NaiveOrder> own = market.select(order -> order.owner.equals(principal));
    if (!own.isEmpty() && !oneIn(5)) {
      return own.get(random.nextInt(own.size()));
    }
    final NaiveOrder unknown = new NaiveOrder();
    unknown.id = recentId();
    return unknown;
  }

  private ClientOrderId newId() {
    return id(oneIn(100) ? "" : oneIn(8) ? recentId() : text(count));
  }

  private String recentId() {
    return text(count - random.nextInt(oneIn(2) ? 10 : 200));
  }

  private long symbol() {
    return extreme(SYMBOLS[oneIn(style == Style.DEEP ? 20 : 4) ? 1 : 0], 100);
  }

  private Side side() {
    return oneIn(2) ? Side.BUY : Side.SELL;
  }

  private long price(final Side side) {
    final long away =
        style == Style.DEEP && !oneIn(4) ? random.nextLong(9_000) : random.nextLong(-2, 5);
    final long price = (style.midTicks + (side == Side.BUY ? -away : away)) * style.tick;
    return extreme(price + (oneIn(50) ? 1 : 0), 100);
  }

  private long quantity() {
    return extreme(random.nextLong(1, 11) * style.lot + (oneIn(50) ? 1 : 0), 100);
  }

  /** Rarely changes the length, the header or an enum. */
  private byte[] corrupted(final byte[] message) {
    if (!oneIn(60)) {
      return message;
    }
    final int template = message[2];
    final int enumOffset =
        switch (template) {
          case 1 -> NewOrderEncoder.sideEncodingOffset() + random.nextInt(6);
          case 2 -> CancelOrderEncoder.sideEncodingOffset() + random.nextInt(2);
          case 3 -> ReplaceOrderEncoder.sideEncodingOffset() + random.nextInt(4);
          case 4 -> MassCancelEncoder.sideEncodingOffset();
          case 13 -> SetHaltedEncoder.haltedEncodingOffset();
          default -> -1;
        };
    if (oneIn(2) && enumOffset >= 0) {
      message[Messages.HEADER_LENGTH + enumOffset] = (byte) random.nextInt(-2, 6);
    } else if (oneIn(2)) {
      message[random.nextInt(8)] ^= (byte) 0x80;
    } else {
      return Arrays.copyOf(message, random.nextInt(message.length + 2));
    }
    return message;
  }

  private long extreme(final long usual, final int rarity) {
    return oneIn(rarity) ? EXTREMES[random.nextInt(EXTREMES.length)] : usual;
  }

  private boolean oneIn(final int chances) {
    return random.nextInt(chances) == 0;
  }

  /** Spreads the digits that distinguish ids over all 40 bytes. */
  private static String text(final int number) {
    return "x".repeat(Math.floorMod(number, 5) * 9) + Math.abs(number / 5);
  }

  private static ClientOrderId id(final String text) {
    return ClientOrderId.of(text);
  }
}
