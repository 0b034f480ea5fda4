package io.synod.bench.book;

import io.synod.bench.flow.LobsterMessages;
import io.synod.examples.exchange.codec.Side;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares the replayed book with each row of the order-book file, and keeps the first differences.
 * {@link KnownRange} defines the terms "opening" and "in view".
 */
final class DepthComparison {
  private static final int NONE = -1;

  private final BookReplay replay;
  private final int maxShown;
  private final List<String> inViewDifferences = new ArrayList<>();
  private final List<String> otherDifferences = new ArrayList<>();

  /**
   * The side, price and size error of each reported difference, so that a persistent one is
   * reported once.
   */
  private final Set<String> reported = new HashSet<>();

  private int rows;
  private int bestEqual;
  private int inViewEqual;
  private int openingEqual;
  private int bestInView;
  private int bestInViewEqual;
  private long levelsCompared;

  DepthComparison(final BookReplay replay, final int maxShown) {
    this.replay = replay;
    this.maxShown = maxShown;
  }

  /** Compares the book with the row that describes the state after the message. */
  void compare(final LobsterDepths depths, final LobsterMessages message) {
    rows++;
    final int ask = firstDifference(Side.SELL, depths);
    final int bid = firstDifference(Side.BUY, depths);
    final boolean isBestEqual = isBestEqual(Side.SELL, depths) && isBestEqual(Side.BUY, depths);
    bestEqual += isBestEqual ? 1 : 0;
    if (isBestInView(Side.SELL, depths) && isBestInView(Side.BUY, depths)) {
      bestInView++;
      bestInViewEqual += isBestEqual ? 1 : 0;
    }
    openingEqual += ask == NONE && bid == NONE ? 1 : 0;
    final boolean isAskInView = ask != NONE && isInView(Side.SELL, depths, ask);
    final boolean isBidInView = bid != NONE && isInView(Side.BUY, depths, bid);
    inViewEqual += isAskInView || isBidInView ? 0 : 1;
    keep(Side.SELL, ask, isAskInView, depths, message);
    keep(Side.BUY, bid, isBidInView, depths, message);
  }

  int rows() {
    return rows;
  }

  int bestEqual() {
    return bestEqual;
  }

  /** Returns the number of rows whose best prices have always been in view. */
  int bestInView() {
    return bestInView;
  }

  int bestInViewEqual() {
    return bestInViewEqual;
  }

  /** Returns the number of rows that match at all levels that have always been in view. */
  int inViewEqual() {
    return inViewEqual;
  }

  /**
   * Returns the number of rows that match at all prices of the opening range, including those that
   * were out of view.
   */
  int openingEqual() {
    return openingEqual;
  }

  /** Returns the number of matching levels, over all rows, that have always been in view. */
  long levelsCompared() {
    return levelsCompared;
  }

  /**
   * Returns the first differences. Those at known levels precede those at levels that were out of
   * view.
   */
  List<String> differences() {
    final List<String> all = new ArrayList<>(inViewDifferences);
    all.addAll(otherDifferences);
    return List.copyOf(all.subList(0, Math.min(maxShown, all.size())));
  }

  /** Returns the index of the first level in the opening range that differs, or -1 if none does. */
  private int firstDifference(final Side side, final LobsterDepths depths) {
    final ReplayedBook book = replay.book();
    final KnownRange range = replay.range(side);
    for (int level = 0; level < depths.levels(); level++) {
      final long filePrice = filePrice(side, depths, level);
      final long ourPrice = ourPrice(side, book, level);
      final boolean isFileKnown = filePrice != 0 && range.isOpening(filePrice);
      final boolean isOursKnown = ourPrice != 0 && range.isOpening(ourPrice);
      if (!isFileKnown && !isOursKnown) {
        return NONE;
      }
      if (filePrice != ourPrice || depths.size(side, level) != book.quantity(side, level)) {
        return level;
      }
      levelsCompared += range.isInView(filePrice) ? 1 : 0;
    }
    return NONE;
  }

  private boolean isInView(final Side side, final LobsterDepths depths, final int level) {
    final KnownRange range = replay.range(side);
    final long filePrice = filePrice(side, depths, level);
    final long ourPrice = ourPrice(side, replay.book(), level);
    return (filePrice != 0 && range.isInView(filePrice))
        || (ourPrice != 0 && range.isInView(ourPrice));
  }

  private boolean isBestInView(final Side side, final LobsterDepths depths) {
    return depths.levels(side) == 0 || replay.range(side).isInView(depths.price(side, 0));
  }

  private boolean isBestEqual(final Side side, final LobsterDepths depths) {
    final ReplayedBook book = replay.book();
    return filePrice(side, depths, 0) == ourPrice(side, book, 0)
        && (!book.hasLevel(side, 0) || depths.size(side, 0) == book.quantity(side, 0));
  }

  private void keep(
      final Side side,
      final int level,
      final boolean isInView,
      final LobsterDepths depths,
      final LobsterMessages message) {
    final List<String> kept = isInView ? inViewDifferences : otherDifferences;
    if (level == NONE || kept.size() == maxShown) {
      return;
    }
    final long price =
        better(side, filePrice(side, depths, level), ourPrice(side, replay.book(), level));
    final long error =
        sizeAt(side, replay.book(), level, price) - sizeAt(side, depths, level, price);
    if (reported.add(side + " " + price + " " + error)) {
      kept.add(
          "row "
              + depths.row()
              + " "
              + describeLevel(side, level, depths)
              + ": "
              + reason(side, price, isInView, depths, message));
    }
  }

  private String describeLevel(final Side side, final int level, final LobsterDepths depths) {
    final ReplayedBook book = replay.book();
    return (side == Side.BUY ? "bid" : "ask")
        + " level "
        + (level + 1)
        + ": file "
        + (level < depths.levels(side)
            ? depths.price(side, level) + " x " + depths.size(side, level)
            : "empty")
        + ", replayed "
        + (book.hasLevel(side, level)
            ? book.price(side, level) + " x " + book.quantity(side, level)
            : "empty");
  }

  private String reason(
      final Side side,
      final long price,
      final boolean isInView,
      final LobsterDepths depths,
      final LobsterMessages message) {
    if (!isInView) {
      return "this price was outside the file's "
          + depths.levels()
          + " levels for a time and may have changed meanwhile";
    }
    final String note = replay.noteAt(side, price);
    if (!note.isEmpty()) {
      return note;
    }
    final boolean isTouched =
        message.isOfVisibleOrder() && BookReplay.side(message) == side && message.price() == price;
    return isTouched
        ? "this row's message has a different outcome in the file than in the replayed book"
        : "this row's message does not affect this level";
  }

  private static long better(final Side side, final long price, final long otherPrice) {
    if (price == 0 || otherPrice == 0) {
      return Math.max(price, otherPrice);
    }
    return side == Side.BUY ? Math.max(price, otherPrice) : Math.min(price, otherPrice);
  }

  /** Returns the size of the file's level if it has the given price, and 0 otherwise. */
  private static long sizeAt(
      final Side side, final LobsterDepths depths, final int level, final long price) {
    return filePrice(side, depths, level) == price ? depths.size(side, level) : 0;
  }

  /** Returns the size of the replayed level if it has the given price, and 0 otherwise. */
  private static long sizeAt(
      final Side side, final ReplayedBook book, final int level, final long price) {
    return ourPrice(side, book, level) == price ? book.quantity(side, level) : 0;
  }

  /** Returns the price of the file's level, or 0 if the level is empty. */
  private static long filePrice(final Side side, final LobsterDepths depths, final int level) {
    return level < depths.levels(side) ? depths.price(side, level) : 0;
  }

  /** Returns the price of the replayed level, or 0 if there is no such level. */
  private static long ourPrice(final Side side, final ReplayedBook book, final int level) {
    return book.hasLevel(side, level) ? book.price(side, level) : 0;
  }
}
