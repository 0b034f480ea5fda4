package io.synod.bench.flow;

import io.synod.cli.UserException;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Converts a LOBSTER message file into commands of the exchange. An added order becomes a new
 * order, and an execution becomes an IOC order from the other side with the same price and size.
 * Hidden executions, crosses, halts and messages about orders that the file never added are
 * skipped.
 *
 * <p>The file is read once, into memory. At the end of each pass the flow cancels all resting
 * orders, and then starts again with new order ids in the next symbol's book.
 */
public final class LobsterFlow extends OrderFlow {
  /** The maximum number of commands that a file may produce. */
  public static final int MAX_COMMANDS = 1 << 24;

  private static final int INITIAL_COMMANDS = 1 << 16;

  /** Matching may execute another order than the file names, which then stays in the book. */
  private static final int SPARE_ORDERS = 4096;

  /** An order of the file. The quantity includes the shares that have been filled. */
  private record Resting(int order, long price, long quantity, long leaves) {}

  private final List<InstrumentSpec> instruments;
  private final int symbols;
  private final boolean repeats;
  private CommandKind[] kinds = new CommandKind[INITIAL_COMMANDS];
  private int[] orders = new int[INITIAL_COMMANDS];
  private long[] prices = new long[INITIAL_COMMANDS];
  private int[] quantities = new int[INITIAL_COMMANDS];
  private float[] gaps = new float[INITIAL_COMMANDS];
  private int commandCount;
  private int orderCount;
  private int maxResting;
  private long firstOrderId;
  private int symbol;
  private int position;

  /**
   * Reads a message file.
   *
   * @param symbols the number of books to cycle through, one per pass.
   * @param firstOrderId the first order id, at least 1. Each pass uses new ids.
   * @param repeats true to start again at the end of the file.
   * @throws UserException if the file is invalid, or produces no commands or too many.
   */
  public LobsterFlow(
      final Path file, final int symbols, final long firstOrderId, final boolean repeats) {
    if (symbols < 1) {
      throw new IllegalArgumentException("symbols=" + symbols + " is less than 1");
    }
    if (firstOrderId < 1) {
      throw new IllegalArgumentException("firstOrderId=" + firstOrderId + " is less than 1");
    }
    this.symbols = symbols;
    this.firstOrderId = firstOrderId;
    this.repeats = repeats;
    final PriceBand band = new PriceBand();
    try (LobsterMessages messages = new LobsterMessages(file)) {
      read(messages, band);
    }
    if (commandCount == 0) {
      throw new UserException("file=" + file + " adds no order: there is nothing to replay");
    }
    scaleGaps();
    instruments = IntStream.range(0, symbols).mapToObj(band::instrument).toList();
  }

  @Override
  public List<InstrumentSpec> instruments() {
    return instruments;
  }

  /** Every pass adds the same amount to the positions, so they cannot have a limit. */
  @Override
  public AccountLimits limits() {
    return AccountLimits.ofOpenOrders(Math.min(maxResting + SPARE_ORDERS, AccountLimits.MAX_COUNT));
  }

  @Override
  boolean encodeNext() {
    if (position > commandCount) {
      if (!repeats) {
        return false;
      }
      position = 0;
      symbol = (symbol + 1) % symbols;
      firstOrderId += orderCount;
    }
    final int at = position++;
    final long packed = instruments.get(symbol).symbol();
    if (at == commandCount) {
      cancelAll(packed);
      return true;
    }
    final long orderId = firstOrderId + orders[at];
    final Side side = prices[at] > 0 ? Side.BUY : Side.SELL;
    final long price = Math.abs(prices[at]);
    switch (kinds[at]) {
      case ADD -> newOrder(orderId, packed, side, price, quantities[at], TimeInForce.GTC);
      case EXECUTE -> newOrder(orderId, packed, side, price, quantities[at], TimeInForce.IOC);
      case REDUCE, REPLACE -> replace(orderId, price, quantities[at]);
      case DELETE -> cancel(orderId);
    }
    return true;
  }

  @Override
  double orderGap() {
    return position == 0 || position > commandCount ? 1 : gaps[position - 1];
  }

  private void read(final LobsterMessages messages, final PriceBand band) {
    final Long2ObjectHashMap<Resting> resting = new Long2ObjectHashMap<>();
    long lastTimeNs = -1;
    while (messages.next()) {
      final boolean isAdd = messages.type() == LobsterMessages.ADD;
      if (!messages.isOfVisibleOrder() || !(isAdd || resting.containsKey(messages.orderId()))) {
        continue;
      }
      band.include(messages.price(), messages);
      final long size = messages.size();
      if (size > InstrumentSpec.MAX_QUANTITY) {
        throw messages.error("size=" + size + " exceeds " + InstrumentSpec.MAX_QUANTITY);
      }
      final float gapNs = lastTimeNs < 0 ? 0 : Math.max(0, messages.timeNs() - lastTimeNs);
      if (isAdd) {
        resting.put(messages.orderId(), new Resting(orderCount, messages.price(), size, size));
        maxResting = Math.max(maxResting, resting.size());
        append(CommandKind.ADD, orderCount++, signedPrice(messages, messages.isBuy()), size, gapNs);
      } else {
        final Resting changed = readChange(messages, resting.remove(messages.orderId()), gapNs);
        if (changed.leaves > 0) {
          resting.put(messages.orderId(), changed);
        }
      }
      lastTimeNs = messages.timeNs();
    }
  }

  /** Appends the command for a message about a resting order, and returns the changed order. */
  private Resting readChange(final LobsterMessages messages, final Resting old, final float gapNs) {
    final long size = messages.size();
    final long leaves = messages.type() == LobsterMessages.DELETE ? 0 : old.leaves - size;
    if (messages.type() == LobsterMessages.EXECUTE) {
      append(
          CommandKind.EXECUTE, orderCount++, signedPrice(messages, !messages.isBuy()), size, gapNs);
      return new Resting(old.order, old.price, old.quantity, leaves);
    }
    final CommandKind kind = leaves > 0 ? CommandKind.REDUCE : CommandKind.DELETE;
    append(kind, old.order, old.price, old.quantity - size, gapNs);
    return new Resting(old.order, old.price, old.quantity - size, leaves);
  }

  private static long signedPrice(final LobsterMessages messages, final boolean isBuy) {
    return isBuy ? messages.price() : -messages.price();
  }

  private void append(
      final CommandKind kind, final int order, final long price, final long size, final float gap) {
    if (commandCount == kinds.length) {
      grow();
    }
    kinds[commandCount] = kind;
    orders[commandCount] = order;
    prices[commandCount] = price;
    quantities[commandCount] = (int) size;
    gaps[commandCount] = gap;
    commandCount++;
  }

  private void grow() {
    if (commandCount == MAX_COMMANDS) {
      throw new UserException("the message file produces more than " + MAX_COMMANDS + " commands");
    }
    final int capacity = commandCount * 2;
    kinds = Arrays.copyOf(kinds, capacity);
    orders = Arrays.copyOf(orders, capacity);
    prices = Arrays.copyOf(prices, capacity);
    quantities = Arrays.copyOf(quantities, capacity);
    gaps = Arrays.copyOf(gaps, capacity);
  }

  private void scaleGaps() {
    double sum = 0;
    for (int i = 0; i < commandCount; i++) {
      sum += gaps[i];
    }
    final double mean = sum / commandCount;
    for (int i = 0; i < commandCount; i++) {
      gaps[i] = mean > 0 ? (float) (gaps[i] / mean) : 1;
    }
  }
}
