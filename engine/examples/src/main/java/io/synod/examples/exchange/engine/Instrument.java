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

  /** Applies a new definition. All resting orders must be within its band. */
  void redefine(final InstrumentSpec newSpec) {
    final Book newBook = new Book(newSpec);
    book.orders(Side.BUY).forEach(newBook::add);
    book.orders(Side.SELL).forEach(newBook::add);
    spec = newSpec;
    book = newBook;
  }
}
