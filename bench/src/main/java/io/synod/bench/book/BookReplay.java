package io.synod.bench.book;

import io.synod.bench.book.ReplayedBook.Resting;
import io.synod.bench.flow.LobsterMessages;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;

/**
 * Applies LOBSTER messages to an order book. The ids of the orders in the opening depth are
 * unknown, so one synthetic order represents each of its price levels.
 *
 * <p>A message describes an outcome at the exchange. The replay compares that outcome with the
 * result of its own matching. If they differ, it counts the difference and corrects the book
 * according to the message, so that one difference does not cause all later rows to differ. The
 * book is never corrected from the order-book file.
 */
final class BookReplay {
  private static final long AGGRESSOR_ID = Long.MAX_VALUE;
  private static final long FIRST_OPENING_ID = 1L << 62;
  private static final long NO_ORDER = 0;

  private final ReplayedBook book;

  /** The last anomaly at each price, which explains a difference there. Bid prices are negated. */
  private final Map<Long, String> notes = new HashMap<>();

  private final KnownRange bids = new KnownRange(Side.BUY);
  private final KnownRange asks = new KnownRange(Side.SELL);
  private final Picks picks;

  /** The id of the synthetic order at each price of the opening depth. Bid prices are negated. */
  private final Long2LongHashMap openingOrders = new Long2LongHashMap(NO_ORDER);

  private long nextOpeningId = FIRST_OPENING_ID;
  private int levels;
  private int droppedOrders;
  private int unknownOrders;

  BookReplay(final InstrumentSpec instrument, final Picks picks) {
    book = new ReplayedBook(instrument);
    this.picks = picks;
  }

  /**
   * Fills the book from the first row. If the first message adds an order, that order is known and
   * is the youngest at its level. All other quantity is anonymous.
   */
  void open(final LobsterDepths depths, final LobsterMessages first) {
    levels = depths.levels();
    for (final Side side : List.of(Side.BUY, Side.SELL)) {
      final int used = depths.levels(side);
      for (int level = 0; level < used; level++) {
        openLevel(side, depths.price(side, level), depths.size(side, level), first);
      }
      if (used < levels) {
        range(side).openAll();
      } else {
        range(side).open(depths.price(side, used - 1));
      }
    }
  }

  void apply(final LobsterMessages message) {
    if (message.isOfVisibleOrder()) {
      final Side side = side(message);
      range(opposite(side)).onOtherSide(message.price());
      drop(opposite(side), message.price(), message);
      switch (message.type()) {
        case LobsterMessages.ADD -> add(message, side);
        case LobsterMessages.REDUCE -> reduce(message, side, message.size());
        case LobsterMessages.DELETE -> delete(message, side);
        default -> execute(message, side);
      }
    }
    shrinkToView(Side.BUY);
    shrinkToView(Side.SELL);
  }

  ReplayedBook book() {
    return book;
  }

  KnownRange range(final Side side) {
    return side == Side.BUY ? bids : asks;
  }

  /** Returns the last anomaly at a price, or an empty string. */
  String noteAt(final Side side, final long price) {
    return notes.getOrDefault(key(side, price), "");
  }

  /**
   * Returns the number of orders that were removed because a message proved that they were gone.
   */
  int droppedOrders() {
    return droppedOrders;
  }

  /**
   * Returns the number of messages about orders that were neither added nor part of the opening
   * depth.
   */
  int unknownOrders() {
    return unknownOrders;
  }

  static Side side(final LobsterMessages message) {
    return message.isBuy() ? Side.BUY : Side.SELL;
  }

  private void openLevel(
      final Side side, final long price, final long size, final LobsterMessages first) {
    final boolean isOfFirst =
        first.type() == LobsterMessages.ADD
            && side(first) == side
            && first.price() == price
            && first.size() <= size;
    final long unknownSize = isOfFirst ? size - first.size() : size;
    if (unknownSize > 0) {
      final long orderId = nextOpeningId++;
      rest(orderId, side, price, unknownSize, first);
      openingOrders.put(key(side, price), orderId);
    }
    if (isOfFirst) {
      rest(first.orderId(), side, price, first.size(), first);
    }
  }

  private void add(final LobsterMessages message, final Side side) {
    if (book.restingQuantity(message.orderId()) > 0) {
      note(message, side, "adds an order that is already resting");
      book.cancel(message.orderId());
    }
    rest(message.orderId(), side, message.price(), message.size(), message);
  }

  private void delete(final LobsterMessages message, final Side side) {
    final long rests = book.restingQuantity(message.orderId());
    if (rests > 0 && rests != message.size()) {
      note(message, side, "deletes size=" + message.size() + " but size=" + rests + " is resting");
    }
    reduce(message, side, rests > 0 ? rests : message.size());
  }

  /** Reduces the named order, or the opening depth at its price if the order is unknown. */
  private void reduce(final LobsterMessages message, final Side side, final long size) {
    final long orderId = message.orderId();
    final long rests = book.restingQuantity(orderId);
    if (rests > 0) {
      if (size > rests) {
        note(message, side, "removes size=" + size + " from size=" + rests);
      }
      final long price = book.reduce(orderId, size);
      if (price != message.price()) {
        note(message, side, "names an order that rests at price=" + price);
      }
      return;
    }

    final long openingId = openingOrders.get(key(side, message.price()));
    final long openingSize = openingId == NO_ORDER ? 0 : book.restingQuantity(openingId);
    if (openingSize > 0) {
      book.reduce(openingId, Math.min(size, openingSize));
    }
    if (openingSize < size) {
      unknownOrders++;
      note(
          message,
          side,
          "names an order that was never added, and the opening depth has only size="
              + openingSize);
    }
  }

  /**
   * Sends the aggressive order that the execution implies, and checks which resting order it trades
   * with.
   */
  private void execute(final LobsterMessages message, final Side side) {
    final long openingId = openingOrders.get(key(side, message.price()));
    final long expectedId =
        book.restingQuantity(message.orderId()) > 0 ? message.orderId() : openingId;
    checkAccepted(
        book.add(AGGRESSOR_ID, opposite(side), message.price(), message.size(), TimeInForce.IOC),
        message);
    final List<Resting> trades = book.trades();
    range(side).onExecution(message.price());

    final boolean isAsNamed =
        trades.size() == 1
            && trades.get(0).orderId() == expectedId
            && trades.get(0).size() == message.size();
    if (isAsNamed && expectedId == openingId) {
      picks.onOpening();
    } else if (isAsNamed) {
      picks.onNamed();
    } else {
      final String reason = reason(message, trades, expectedId);
      picks.onOther(range(side).isInView(message.price()), message(message) + ": " + reason);
      restore(message, trades, side);
      drop(side, message.price(), message);
      reduce(message, side, message.size());
    }
  }

  private static String reason(
      final LobsterMessages message, final List<Resting> trades, final long expectedId) {
    if (trades.isEmpty()) {
      return "the replayed book has no order at this price";
    }
    final Resting first = trades.get(0);
    if (first.price() != message.price()) {
      return "the replayed book has a better price="
          + first.price()
          + " orderId="
          + name(first.orderId());
    }
    if (first.orderId() != expectedId) {
      return "the replayed book has an older order first, orderId=" + name(first.orderId());
    }
    return "only size=" + first.size() + " of that order rests in the replayed book";
  }

  /** Undoes the trades at the message's price, and restores the time priority of the orders. */
  private void restore(final LobsterMessages message, final List<Resting> trades, final Side side) {
    final long price = message.price();
    final List<Resting> resting = new ArrayList<>();
    for (final Resting trade : trades) {
      if (trade.price() == price) {
        resting.add(trade);
      }
    }
    final int traded = resting.size();
    resting.addAll(book.orders(side, price));
    for (int i = traded; i < resting.size(); i++) {
      book.cancel(resting.get(i).orderId());
    }
    if (traded > 0
        && traded < resting.size()
        && resting.get(traded).orderId() == resting.get(traded - 1).orderId()) {
      final Resting left = resting.remove(traded);
      final Resting part = resting.get(traded - 1);
      resting.set(traded - 1, new Resting(left.orderId(), price, left.size() + part.size()));
    }
    for (final Resting order : resting) {
      rest(order.orderId(), side, price, order.size(), message);
    }
  }

  /**
   * Removes the orders that the message proves to be gone. On the opposite side, these are the
   * orders that the message's order would cross. On its own side, they are the orders at a better
   * price than the one that traded.
   */
  private void drop(final Side side, final long price, final LobsterMessages message) {
    final boolean isOwnSide = side == side(message);
    while (book.hasLevel(side, 0)) {
      final long best = book.price(side, 0);
      final boolean isBetter = side == Side.BUY ? best > price : best < price;
      if (!isBetter && (isOwnSide || best != price)) {
        return;
      }
      for (final Resting order : book.orders(side, best)) {
        book.cancel(order.orderId());
        droppedOrders++;
      }
      notes.put(key(side, best), message(message) + " shows that this level must be empty");
    }
  }

  private void shrinkToView(final Side side) {
    if (book.hasLevel(side, levels - 1)) {
      range(side).onLastLevel(book.price(side, levels - 1));
    }
  }

  private void rest(
      final long orderId,
      final Side side,
      final long price,
      final long size,
      final LobsterMessages message) {
    checkAccepted(book.add(orderId, side, price, size, TimeInForce.GTC), message);
  }

  private static void checkAccepted(final Reason reason, final LobsterMessages message) {
    if (reason != Reason.NONE) {
      throw message.error("the exchange rejects this order: " + reason);
    }
  }

  private void note(final LobsterMessages message, final Side side, final String what) {
    notes.put(key(side, message.price()), message(message) + " " + what);
  }

  private static String message(final LobsterMessages message) {
    return String.format(
        "message %s (type %s, order %s, size %s, price %s, %s)",
        message.row(),
        message.type(),
        message.orderId(),
        message.size(),
        message.price(),
        message.isBuy() ? "buy" : "sell");
  }

  private static String name(final long orderId) {
    return orderId >= FIRST_OPENING_ID ? "of the opening depth" : Long.toString(orderId);
  }

  private static Side opposite(final Side side) {
    return side == Side.BUY ? Side.SELL : Side.BUY;
  }

  private static long key(final Side side, final long price) {
    return side == Side.BUY ? -price : price;
  }
}
