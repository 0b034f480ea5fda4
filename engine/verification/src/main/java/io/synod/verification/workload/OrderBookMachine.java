package io.synod.verification.workload;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.verification.workload.Book.Order;
import io.synod.verification.workload.BookOutcome.Event;
import io.synod.verification.workload.BookOutcome.Kind;
import io.synod.verification.workload.BookOutcome.Reason;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Naive limit order books, as a workload with replies of varying length, pushes and events. It
 * pushes every outcome with a trade to all sessions, and publishes trades and changed quotes.
 *
 * <p>The schedule of a simulation depends on the bytes of the messages, the snapshots and the state
 * hash, and on how a snapshot is split into writes. A change to any of them invalidates the trace
 * hashes and the recorded seeds of the mutants.
 */
@SuppressWarnings("ByteBufferBackingArray") // BookCommand.allocate returns a whole array.
public final class OrderBookMachine implements StateMachine {
  /** The position of the command counts in a snapshot. No reply reveals them. */
  static final int COUNTS_OFFSET = 24;

  static final int COUNTS_LENGTH = 24;

  private static final int BOOK_LENGTH = 16;
  private static final int ORDER_LENGTH = 24;
  private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;
  private static final long NEIGHBOURS = 0xC2B2_AE3D_27D4_EB4FL;

  /** The number of books, of resting orders in all books, and of price levels on one side. */
  public record Limits(int symbols, int orders, int levels) {}

  private final Limits limits;
  private final List<Book> books = new ArrayList<>();
  private long commandCount;
  private long rejectedCount;
  private long malformedCount;

  public OrderBookMachine(final Limits limits) {
    this.limits = limits;
    while (books.size() < limits.symbols) {
      books.add(new Book());
    }
  }

  /** Returns the number of resting orders in all books. */
  public int orderCount() {
    return books.stream().mapToInt(book -> book.bids.size() + book.asks.size()).sum();
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    final BookCommand command = decode(buffer, offset, length);
    final byte[] reply = command.type().isQuery() ? answer(command) : apply(context, command);
    context.reply(new UnsafeBuffer(reply), 0, reply.length);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final BookCommand query = decode(buffer, offset, length);
    if (!query.type().isQuery()) {
      throw new IllegalArgumentException(
          "the order book answers only TopOfBookQuery and DepthQuery: length=" + length);
    }
    final byte[] reply = answer(query);
    context.reply(new UnsafeBuffer(reply), 0, reply.length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    final ByteBuffer head = BookCommand.allocate(31, 40, 0);
    head.putInt(limits.symbols).putInt(limits.orders).putInt(limits.levels).putInt(orderCount());
    write(output, head.putLong(commandCount).putLong(rejectedCount).putLong(malformedCount));
    for (final Book book : books) {
      final ByteBuffer counts = allocate(BOOK_LENGTH).putLong(book.tradeCount);
      write(output, counts.putInt(book.bids.size()).putInt(book.asks.size()));
      for (final List<Order> side : List.of(book.bids, book.asks)) {
        final ByteBuffer out = allocate(side.size() * ORDER_LENGTH);
        side.forEach(each -> out.putLong(each.id()).putLong(each.price()).putLong(each.quantity()));
        write(output, out);
      }
    }
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    final ByteBuffer head = read(input, COUNTS_OFFSET + COUNTS_LENGTH);
    if (head.getLong(0) != BookCommand.header(31, 40)) {
      throw new IllegalArgumentException("this is not a snapshot of the order book");
    }
    commandCount = head.position(COUNTS_OFFSET).getLong();
    rejectedCount = head.getLong();
    malformedCount = head.getLong();
    for (final Book book : books) {
      final ByteBuffer counts = read(input, BOOK_LENGTH);
      book.tradeCount = counts.getLong();
      for (final boolean isBuy : new boolean[] {true, false}) {
        book.side(isBuy).clear();
        final ByteBuffer in = read(input, counts.getInt() * ORDER_LENGTH);
        while (in.hasRemaining()) {
          book.side(isBuy).add(new Order(in.getLong(), isBuy, in.getLong(), in.getLong()));
        }
      }
    }
  }

  @Override
  public long stateHash() {
    long hash = mix(mix(mix(MULTIPLIER, commandCount), rejectedCount), malformedCount);
    for (final Book book : books) {
      hash = mix(mix(mix(hash, book.tradeCount), hash(book.bids)), hash(book.asks));
    }
    return hash;
  }

  private byte[] answer(final BookCommand query) {
    if (!hasBook(query)) {
      return outcome(query, rejection(query, Reason.UNKNOWN_SYMBOL)).encode();
    }
    final Book book = books.get(query.symbol());
    return query.type() == BookCommand.Type.DEPTH
        ? book.encodeDepth(query.symbol(), query.quantity())
        : book.encodeTop(query.symbol());
  }

  private byte[] apply(final CommandContext context, final BookCommand command) {
    commandCount++;
    final Reason reason = check(command);
    if (reason != Reason.NONE) {
      rejectedCount++;
      malformedCount += reason == Reason.MALFORMED ? 1 : 0;
      return outcome(command, rejection(command, reason)).encode();
    }
    final Book book = books.get(command.symbol());
    if (command.type() == BookCommand.Type.NEW_ORDER || command.type() == BookCommand.Type.CANCEL) {
      // The book sets no timers, but the simulator's wrapper sets some with small ids.
      context.cancel(command.orderId());
    }
    final List<Long> quote = book.quote();
    final BookOutcome outcome = outcome(command, change(book, command));
    for (final Event trade : outcome.trades()) {
      final ByteBuffer out = BookCommand.allocate(24, 36, 0);
      out.putLong(trade.price()).putLong(trade.quantity()).putLong(command.orderId());
      publish(context, out.putLong(trade.orderId()).putInt(command.symbol()).array());
    }
    if (!quote.equals(book.quote())) {
      publish(context, book.encodeTop(command.symbol()));
    }
    final byte[] reply = outcome.encode();
    if (!outcome.trades().isEmpty()) {
      context.push(EventContext.ALL_SESSIONS, new UnsafeBuffer(reply), 0, reply.length);
    }
    return reply;
  }

  private Reason check(final BookCommand command) {
    if (!hasBook(command)) {
      return command.type() == BookCommand.Type.MALFORMED
          ? Reason.MALFORMED
          : Reason.UNKNOWN_SYMBOL;
    }
    final Book book = books.get(command.symbol());
    final Order old = book.find(command.orderId());
    if (command.type() != BookCommand.Type.NEW_ORDER) {
      if (old == null) {
        return Reason.UNKNOWN_ORDER;
      }
      return command.type() == BookCommand.Type.REPLACE
          ? checkLevels(book, order(command, old.isBuy()))
          : Reason.NONE;
    }
    if (command.orderId() < 1) {
      return Reason.INVALID_ORDER_ID;
    }
    if (books.stream().anyMatch(each -> each.find(command.orderId()) != null)) {
      return Reason.DUPLICATE_ORDER;
    }
    if (command.isImmediate()) {
      return Reason.NONE;
    }
    return orderCount() == limits.orders
        ? Reason.ORDERS_FULL
        : checkLevels(book, order(command, command.isBuy()));
  }

  private Reason checkLevels(final Book book, final Order order) {
    return book.levelsWith(order) > limits.levels ? Reason.LEVELS_FULL : Reason.NONE;
  }

  private static List<Event> change(final Book book, final BookCommand command) {
    final List<Event> events = new ArrayList<>();
    final Order old = book.find(command.orderId());
    final long quantity = command.quantity();
    if (command.type() == BookCommand.Type.NEW_ORDER) {
      final Order order = order(command, command.isBuy());
      events.add(order.event(Kind.ACCEPTED));
      book.enter(order, command.isImmediate(), events);
    } else if (command.type() != BookCommand.Type.REPLACE) {
      final boolean isCancel =
          command.type() == BookCommand.Type.CANCEL || quantity >= old.quantity();
      final long by = isCancel ? old.quantity() : quantity;
      events.add(old.withQuantity(by).event(isCancel ? Kind.CANCELLED : Kind.REDUCED));
      book.reduce(old, by);
    } else if (command.price() == old.price() && quantity <= old.quantity()) {
      events.add(old.withQuantity(old.quantity() - quantity).event(Kind.REDUCED));
      book.reduce(old, old.quantity() - quantity);
    } else {
      final Order order = order(command, old.isBuy());
      events.add(order.event(Kind.REPLACED));
      book.reduce(old, old.quantity());
      book.enter(order, false, events);
    }
    return events;
  }

  private BookOutcome outcome(final BookCommand command, final List<Event> events) {
    final boolean isRejected = events.get(0).kind() == Kind.REJECTED;
    final Order order = isRejected ? null : books.get(command.symbol()).find(command.orderId());
    return new BookOutcome(
        command.orderId(), command.symbol(), order == null ? 0 : order.quantity(), events);
  }

  private boolean hasBook(final BookCommand command) {
    return command.symbol() >= 0 && command.symbol() < books.size();
  }

  private static List<Event> rejection(final BookCommand command, final Reason reason) {
    return List.of(new Event(Kind.REJECTED, command.orderId(), 0, 0, reason));
  }

  private static Order order(final BookCommand command, final boolean isBuy) {
    return new Order(command.orderId(), isBuy, command.price(), command.quantity());
  }

  private static void publish(final EventContext context, final byte[] event) {
    context.publish(new UnsafeBuffer(event), 0, event.length);
  }

  private static BookCommand decode(final DirectBuffer buffer, final int offset, final int length) {
    final byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    return BookCommand.decode(bytes);
  }

  private static ByteBuffer allocate(final int length) {
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static void write(final SnapshotOutput output, final ByteBuffer bytes) {
    output.write(new UnsafeBuffer(bytes.array()), 0, bytes.capacity());
  }

  private static ByteBuffer read(final SnapshotInput input, final int length) {
    final byte[] bytes = new byte[length];
    if (length > 0) {
      input.read(new UnsafeBuffer(bytes), 0, length);
    }
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Sums a term for each order, and one for each pair of neighbours at the same price. */
  private static long hash(final List<Order> side) {
    long hash = 0;
    Order ahead = null;
    for (final Order order : side) {
      hash += mix(mix(mix(MULTIPLIER, order.id()), order.price()), order.quantity());
      if (ahead != null && ahead.price() == order.price()) {
        hash += mix(mix(NEIGHBOURS, ahead.id()), order.id());
      }
      ahead = order;
    }
    return hash;
  }

  private static long mix(final long hash, final long value) {
    final long product = (hash ^ value) * MULTIPLIER;
    return product ^ (product >>> 32);
  }
}
