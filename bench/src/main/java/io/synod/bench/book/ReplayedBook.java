package io.synod.bench.book;

import io.synod.bench.flow.NoOpCommandContext;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.Book;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * One instrument of an exchange that runs in this thread, whose orders are named by their ids in a
 * LOBSTER file. It changes the exchange only through commands, and learns the state of each order
 * from the execution reports. The depth is read from the exchange's own book.
 */
final class ReplayedBook {
  /** An order, or the part of it that has traded. */
  record Resting(long orderId, long price, long size) {}

  /** The state of an open order. The quantity includes the filled shares. */
  private record Open(long fileId, long clientId, long price, long quantity, long leaves) {}

  /** This holds more than 250,000 resting orders and 20 million ids. */
  private static final long HEAP_BYTES = 2L << 30;

  private final ExchangeMachine machine = new ExchangeMachine(HEAP_BYTES);
  private final Reports reports = new Reports();
  private final ExchangeCommands commands = new ExchangeCommands();
  private final ClientOrderId id = new ClientOrderId();
  private final Long2ObjectHashMap<Open> byFileId = new Long2ObjectHashMap<>();
  private final Long2ObjectHashMap<Open> byExchangeId = new Long2ObjectHashMap<>();
  private final List<Resting> trades = new ArrayList<>();
  private final IntArrayList bidLevels = new IntArrayList();
  private final IntArrayList askLevels = new IntArrayList();
  private final long symbol;
  private final Book book;
  private long newFileId;

  /** The replay may add an order again, but a client order id must be new each time. */
  private long lastClientId;

  ReplayedBook(final InstrumentSpec spec) {
    symbol = spec.symbol();
    commands.defineInstrument(spec);
    apply();
    commands.defineAccount("", AccountLimits.ofOpenOrders(AccountLimits.MAX_COUNT));
    apply();
    commands.subscribe();
    apply();
    book = machine.exchange().instrument(symbol).book();
  }

  /** Enters a limit order, and returns the reason for its rejection or {@link Reason#NONE}. */
  Reason add(
      final long orderId,
      final Side side,
      final long price,
      final long size,
      final TimeInForce timeInForce) {
    newFileId = orderId;
    commands.newOrder(id.set(++lastClientId), symbol, side, price, size).timeInForce(timeInForce);
    return trade();
  }

  void cancel(final long orderId) {
    reduce(orderId, Long.MAX_VALUE);
  }

  /** Reduces or cancels a resting order, which keeps its priority, and returns its price. */
  long reduce(final long orderId, final long size) {
    final Open order = byFileId.get(orderId);
    id.set(order.clientId);
    if (size >= order.leaves) {
      commands.cancel(id, id);
    } else {
      commands.replace(id, id, order.price, order.quantity - size);
    }
    final Reason reason = trade();
    if (reason != Reason.NONE) {
      throw new IllegalStateException("the exchange does not reduce " + order + ": " + reason);
    }
    return order.price;
  }

  /** Returns the resting orders with which the latest command traded. */
  List<Resting> trades() {
    return List.copyOf(trades);
  }

  /** Returns the open quantity of an order, or 0 if it does not rest. */
  long restingQuantity(final long orderId) {
    final Open order = byFileId.get(orderId);
    return order == null ? 0 : order.leaves;
  }

  /** Returns the orders at a price, oldest first. */
  List<Resting> orders(final Side side, final long price) {
    return book.orders(side).stream()
        .filter(order -> order.price() == price)
        .map(o -> new Resting(byExchangeId.get(o.orderId()).fileId, price, o.leavesQuantity()))
        .toList();
  }

  /** Returns true if a side has a level with this index. Level 0 is the best. */
  boolean hasLevel(final Side side, final int level) {
    return find(side, level) != Book.NO_LEVEL;
  }

  long price(final Side side, final int level) {
    return book.price(find(side, level));
  }

  long quantity(final Side side, final int level) {
    return book.quantity(find(side, level));
  }

  /** Returns the book's number of a level, and remembers those before it until the next command. */
  private int find(final Side side, final int level) {
    final IntArrayList known = side == Side.BUY ? bidLevels : askLevels;
    while (known.size() <= level) {
      final int next =
          known.isEmpty()
              ? book.bestLevel(side)
              : book.nextLevel(side, known.getInt(known.size() - 1));
      if (next == Book.NO_LEVEL) {
        return next;
      }
      known.addInt(next);
    }
    return known.getInt(level);
  }

  private Reason trade() {
    trades.clear();
    bidLevels.clear();
    askLevels.clear();
    apply();
    return reports.reason();
  }

  private void apply() {
    machine.onCommand(reports, commands.buffer(), 0, commands.length());
  }

  private final class Reports extends NoOpCommandContext {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ExecutionReportDecoder report = new ExecutionReportDecoder();

    @Override
    public void push(
        final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
      report.wrapAndApplyHeader(buffer, offset, header);
      final Open old = byExchangeId.remove(report.orderId());
      final long fileId = old == null ? newFileId : old.fileId;
      final long clientId = old == null ? lastClientId : old.clientId;
      byFileId.remove(fileId);
      if (report.leavesQuantity() > 0) {
        final Open order =
            new Open(fileId, clientId, report.price(), report.quantity(), report.leavesQuantity());
        byFileId.put(fileId, order);
        byExchangeId.put(report.orderId(), order);
      }
      if (report.execType() == ExecType.TRADE && report.aggressor() == Flag.NO) {
        trades.add(new Resting(fileId, report.lastPrice(), report.lastQuantity()));
      }
    }
  }
}
