package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.InstrumentSpec;

/** A listed instrument and its book. */
public final class Instrument {
  final int index;
  InstrumentSpec spec;
  Book book;
  boolean isHalted;

  Instrument(final int index, final InstrumentSpec spec) {
    this.index = index;
    this.spec = spec;
    book = new Book(spec);
  }

  /** Returns the current definition. */
  public InstrumentSpec spec() {
    return spec;
  }

  /** Returns the book, which is replaced if the price band moves. */
  public Book book() {
    return book;
  }

  /** Returns true if the operator has halted trading. */
  public boolean isHalted() {
    return isHalted;
  }

  /** Returns true if an order may have this price. See {@link #fitBook}. */
  boolean allows(final long price) {
    return spec.isInBand(price) && book.spec.isInBand(price);
  }

  /** Replaces the book after the band has moved, as soon as no order is outside the new band. */
  void fitBook() {
    if (book.spec.equals(spec) || !book.isWithin(spec)) {
      return;
    }
    final Book newBook = new Book(spec);
    book.orders(Side.BUY).forEach(newBook::add);
    book.orders(Side.SELL).forEach(newBook::add);
    book = newBook;
  }
}
