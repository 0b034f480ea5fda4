package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.Side;

/** The net position and the open orders of one account in one instrument. */
final class Position {
  /** An upper bound of the heap that a position takes with its lists. */
  static final int HEAP_BYTES = 136;

  final Instrument instrument;
  long netQuantity;
  private final IntrusiveList<Order> buys = new IntrusiveList<>();
  private final IntrusiveList<Order> sells = new IntrusiveList<>();
  private long openBuyQuantity;
  private long openSellQuantity;

  Position(final Instrument instrument) {
    this.instrument = instrument;
  }

  /** Returns the open orders of a side, in ascending order of their references. */
  IntrusiveList<Order> orders(final Side side) {
    return side == Side.BUY ? buys : sells;
  }

  long openQuantity(final Side side) {
    return side == Side.BUY ? openBuyQuantity : openSellQuantity;
  }

  /** Returns the long or short position that results if all open orders of a side are filled. */
  long worstCase(final Side side) {
    return side == Side.BUY ? netQuantity + openBuyQuantity : openSellQuantity - netQuantity;
  }

  boolean isEmpty() {
    return netQuantity == 0 && openBuyQuantity == 0 && openSellQuantity == 0;
  }

  void addOpenQuantity(final Side side, final long shares) {
    if (side == Side.BUY) {
      openBuyQuantity += shares;
    } else {
      openSellQuantity += shares;
    }
  }
}
