package io.synod.bench.flow;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * An endless order flow that is generated from a seed. It tracks its own resting orders, so the
 * exchange rejects none of its commands: every cancel, replace and reduce names a resting order,
 * and every execution hits the order with the best price-time priority. Each book fills up to
 * between a quarter of {@code ordersPerSymbol} and all of it. The mid price follows a random walk.
 *
 * <p>Commands arrive in bursts of ten on average. Some symbols are busier than others.
 *
 * <p>The flow reads no replies, so it loses track of some orders if another client trades with them
 * or if several sessions reorder its commands. It therefore empties one book after another from
 * time to time, which keeps such orders from filling the account.
 */
public final class GeneratedFlow extends OrderFlow {
  /** The upper limit of {@code ordersPerSymbol}. */
  public static final int MAX_ORDERS_PER_SYMBOL = 1 << 12;

  private static final int BURST_LENGTH = 10;
  private static final double GAP_IN_BURST = 0.02;
  private static final double GAP_BETWEEN_BURSTS = BURST_LENGTH - (BURST_LENGTH - 1) * GAP_IN_BURST;
  private static final int WANDER_EVERY = 32;
  private static final long FIRST_MID = 10_000;
  private static final long LOWEST_MID = 9_000;
  private static final long HIGHEST_MID = 11_000;
  private static final int NEAR = 12;
  private static final int FAR = 200;
  private static final int LOTS = 10;
  private static final int LOT = 100;
  private static final int COMMANDS_PER_MASS_CANCEL = 1 << 16;
  private static final long MAX_POSITION = 10_000_000;
  private static final long MAX_ORDER_QUANTITY = 10_000;

  private final List<InstrumentSpec> instruments;
  private final FlowProfile profile;
  private final SplittableRandom random;
  private final int symbols;
  private final int capacity;
  private final long[] mids;
  private final int[] counts;

  /**
   * The resting orders, in {@code capacity} slots per symbol. Prices are in cents, and those of
   * sell orders are negated.
   */
  private final long[] ids;

  private final long[] prices;
  private final long[] quantities;
  private final long[] filled;
  private final long[] arrivals;
  private long commandCount;
  private long nextOrderId;
  private long nextArrival;
  private double gap;

  /**
   * Creates a flow. The same arguments always give the same flow.
   *
   * @param symbols the number of instruments, from 1 to {@value Exchange#MAX_INSTRUMENTS}.
   * @param ordersPerSymbol the maximum number of resting orders per book, from 8 to {@value
   *     #MAX_ORDERS_PER_SYMBOL}.
   * @param firstOrderId the first of the ascending client order ids, at least 1.
   * @throws IllegalArgumentException if an argument is out of range.
   */
  public GeneratedFlow(
      final FlowProfile profile,
      final int symbols,
      final int ordersPerSymbol,
      final long firstOrderId,
      final long seed) {
    if (symbols < 1 || symbols > Exchange.MAX_INSTRUMENTS) {
      throw new IllegalArgumentException(
          "symbols=" + symbols + " is not between 1 and " + Exchange.MAX_INSTRUMENTS);
    }
    if (ordersPerSymbol < 8 || ordersPerSymbol > MAX_ORDERS_PER_SYMBOL) {
      throw new IllegalArgumentException(
          "ordersPerSymbol=" + ordersPerSymbol + " is not between 8 and " + MAX_ORDERS_PER_SYMBOL);
    }
    if (firstOrderId < 1) {
      throw new IllegalArgumentException("firstOrderId=" + firstOrderId + " is less than 1");
    }
    this.profile = profile;
    this.symbols = symbols;
    capacity = ordersPerSymbol;
    nextOrderId = firstOrderId;
    random = new SplittableRandom(seed);
    mids = new long[symbols];
    Arrays.fill(mids, FIRST_MID);
    counts = new int[symbols];
    final int orders = Math.multiplyExact(symbols, ordersPerSymbol);
    ids = new long[orders];
    prices = new long[orders];
    quantities = new long[orders];
    filled = new long[orders];
    arrivals = new long[orders];
    instruments = IntStream.range(0, symbols).mapToObj(GeneratedFlow::instrument).toList();
  }

  @Override
  public List<InstrumentSpec> instruments() {
    return instruments;
  }

  /** The limits leave room for as many lost orders as the flow knows of. */
  @Override
  public AccountLimits limits() {
    final int orders = 2 * ids.length;
    final long notional = orders * FIRST_MID * CENT * LOTS * LOT;
    return new AccountLimits(
        MAX_ORDER_QUANTITY, MAX_POSITION, notional, orders, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  @Override
  boolean encodeNext() {
    gap =
        random.nextInt(BURST_LENGTH) == 0
            ? -Math.log(1 - random.nextDouble()) * GAP_BETWEEN_BURSTS
            : GAP_IN_BURST;
    if (++commandCount % COMMANDS_PER_MASS_CANCEL == 0) {
      final int emptied = (int) (commandCount / COMMANDS_PER_MASS_CANCEL % symbols);
      counts[emptied] = 0;
      cancelAll(packed(emptied));
      return true;
    }
    final int symbol = Math.min(random.nextInt(symbols), random.nextInt(symbols));
    if (random.nextInt(WANDER_EVERY) == 0) {
      wander(symbol);
    }
    switch (kind(symbol)) {
      case ADD -> add(symbol);
      case DELETE -> delete(symbol);
      case REPLACE -> move(symbol);
      case REDUCE -> reduce(symbol);
      case EXECUTE -> execute(symbol);
    }
    return true;
  }

  @Override
  double orderGap() {
    return gap;
  }

  private static InstrumentSpec instrument(final int symbol) {
    return new InstrumentSpec(
        Symbols.pack("SYN" + symbol),
        CENT,
        1,
        (LOWEST_MID - FAR) * CENT,
        (HIGHEST_MID + FAR) * CENT);
  }

  private long packed(final int symbol) {
    return instruments.get(symbol).symbol();
  }

  private CommandKind kind(final int symbol) {
    if (counts[symbol] <= capacity / 4) {
      return CommandKind.ADD;
    }
    final CommandKind kind = profile.kind(random.nextInt(FlowProfile.range()));
    return kind == CommandKind.ADD && counts[symbol] == capacity ? CommandKind.DELETE : kind;
  }

  private void add(final int symbol) {
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    final long price = randomPrice(symbol, side);
    final long size = randomQuantity();
    final long orderId = nextOrderId++;
    final int index = symbol * capacity + counts[symbol]++;
    ids[index] = orderId;
    filled[index] = 0;
    rest(index, side, price, size);
    newOrder(orderId, packed(symbol), side, price * CENT, size, TimeInForce.GTC);
  }

  private void delete(final int symbol) {
    final int index = randomOrder(symbol);
    cancel(ids[index]);
    remove(symbol, index);
  }

  private void move(final int symbol) {
    final int index = randomOrder(symbol);
    final Side side = prices[index] > 0 ? Side.BUY : Side.SELL;
    final long price = randomPrice(symbol, side);
    final long size = randomQuantity();
    if (price == Math.abs(prices[index]) && size <= quantities[index]) {
      quantities[index] = size;
    } else {
      rest(index, side, price, size);
    }
    replace(ids[index], price * CENT, filled[index] + size);
  }

  private void reduce(final int symbol) {
    final int index = randomOrder(symbol);
    final long by = Math.max(1, quantities[index] / 2);
    if (by == quantities[index]) {
      cancel(ids[index]);
    } else {
      replace(ids[index], Math.abs(prices[index]) * CENT, filled[index] + quantities[index] - by);
    }
    shrink(symbol, index, by);
  }

  private void execute(final int symbol) {
    final int index = bestOrder(symbol);
    final Side side = prices[index] > 0 ? Side.SELL : Side.BUY;
    final long price = Math.abs(prices[index]);
    final long size = random.nextBoolean() ? quantities[index] : Math.max(1, quantities[index] / 2);
    final TimeInForce timeInForce = random.nextInt(8) == 0 ? TimeInForce.FOK : TimeInForce.IOC;
    filled[index] += size;
    shrink(symbol, index, size);
    newOrder(nextOrderId++, packed(symbol), side, price * CENT, size, timeInForce);
  }

  /**
   * Picks the side of a random order, and returns the order with the best price-time priority on
   * that side.
   */
  private int bestOrder(final int symbol) {
    final int start = symbol * capacity;
    int first = randomOrder(symbol);
    final boolean isBuy = prices[first] > 0;
    for (int i = start; i < start + counts[symbol]; i++) {
      if (prices[i] > 0 == isBuy
          && (prices[i] > prices[first]
              || (prices[i] == prices[first] && arrivals[i] < arrivals[first]))) {
        first = i;
      }
    }
    return first;
  }

  /** Moves the mid price by one tick, unless an order rests at the new price. */
  private void wander(final int symbol) {
    final long mid = mids[symbol] + (random.nextBoolean() ? 1 : -1);
    if (mid < LOWEST_MID || mid > HIGHEST_MID) {
      return;
    }
    final int start = symbol * capacity;
    for (int i = start; i < start + counts[symbol]; i++) {
      if (Math.abs(prices[i]) == mid) {
        return;
      }
    }
    mids[symbol] = mid;
  }

  private int randomOrder(final int symbol) {
    return symbol * capacity + random.nextInt(counts[symbol]);
  }

  /**
   * Returns a price below the mid for a buy and above it for a sell. Most prices are close to the
   * mid.
   */
  private long randomPrice(final int symbol, final Side side) {
    final int reach = random.nextInt(8) == 0 ? FAR : NEAR;
    final int distance = 1 + Math.min(random.nextInt(reach), random.nextInt(reach));
    return side == Side.BUY ? mids[symbol] - distance : mids[symbol] + distance;
  }

  private long randomQuantity() {
    return random.nextInt(4) == 0 ? 1 + random.nextInt(LOT) : (1 + random.nextInt(LOTS)) * LOT;
  }

  private void rest(final int index, final Side side, final long price, final long size) {
    prices[index] = side == Side.BUY ? price : -price;
    quantities[index] = size;
    arrivals[index] = nextArrival++;
  }

  private void shrink(final int symbol, final int index, final long by) {
    quantities[index] -= by;
    if (quantities[index] == 0) {
      remove(symbol, index);
    }
  }

  private void remove(final int symbol, final int index) {
    final int last = symbol * capacity + --counts[symbol];
    ids[index] = ids[last];
    prices[index] = prices[last];
    quantities[index] = quantities[last];
    filled[index] = filled[last];
    arrivals[index] = arrivals[last];
  }
}
