package io.synod.bench.book;

import io.synod.examples.exchange.codec.Side;

/**
 * Tracks the prices of one side whose quantities follow from the opening depth and the later
 * messages. They always form a range from the best price to some worst price.
 *
 * <p>The range initially ends at the worst level of the first row. If that row has empty levels, it
 * shows the whole side, and every price is known. Two ranges are then maintained:
 *
 * <ul>
 *   <li>The <em>opening</em> range holds the prices that the opening depth covered.
 *   <li>The <em>in view</em> range holds the prices that have been visible ever since. A file with
 *       N levels omits all activity below level N. A price that better levels push out of view
 *       therefore becomes unknown, even if it returns later.
 * </ul>
 *
 * <p>Both ranges grow if a message proves that better prices are empty. An order that rests on the
 * other side rules out the prices that it would cross, and an execution rules out all better
 * prices.
 */
final class KnownRange {
  private final Side side;

  /** The worst known prices. Ask prices are negated, so that a better price is always greater. */
  private long openingWorst;

  private long viewWorst;

  KnownRange(final Side side) {
    this.side = side;
  }

  /** Marks all prices as known. */
  void openAll() {
    openingWorst = Long.MIN_VALUE;
    viewWorst = Long.MIN_VALUE;
  }

  /** Marks the prices from the best to the given one as known. */
  void open(final long worstPrice) {
    openingWorst = key(worstPrice);
    viewWorst = openingWorst;
  }

  /**
   * Records a resting order on the other side, which proves that the prices it would cross are
   * empty.
   */
  void onOtherSide(final long price) {
    extend(key(price));
  }

  /** Records an execution on this side, which proves that all better prices are empty. */
  void onExecution(final long price) {
    extend(key(price) + 1);
  }

  /** Records the price of the file's last level. All worse prices are out of view. */
  void onLastLevel(final long price) {
    viewWorst = Math.max(viewWorst, key(price));
  }

  boolean isOpening(final long price) {
    return key(price) >= openingWorst;
  }

  /** Returns true if the price was known at the opening and has been in view ever since. */
  boolean isInView(final long price) {
    return key(price) >= viewWorst;
  }

  private void extend(final long key) {
    openingWorst = Math.min(openingWorst, key);
    viewWorst = Math.min(viewWorst, key);
  }

  private long key(final long price) {
    return side == Side.BUY ? price : -price;
  }
}
