package io.synod.bench.flow;

import io.synod.cli.UserException;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;

/** Finds the tick size and the price band of an instrument from the prices in LOBSTER files. */
public final class PriceBand {
  private long low = Long.MAX_VALUE;
  private long high;
  private long tickSize = OrderFlow.CENT;

  /**
   * Widens the band to a positive price in units of 0.0001.
   *
   * @param message is named in the exception.
   * @throws UserException if no instrument can have such a band.
   */
  public void include(final long price, final LobsterMessages message) {
    low = Math.min(low, price);
    high = Math.max(high, price);
    if (price % tickSize != 0) {
      tickSize = 1;
    }
    if (high > InstrumentSpec.MAX_PRICE || (high - low) / tickSize >= InstrumentSpec.MAX_TICKS) {
      throw message.error(
          "price=%d does not fit into a price band, which has at most %d ticks and ends at %d"
              .formatted(price, InstrumentSpec.MAX_TICKS, InstrumentSpec.MAX_PRICE));
    }
  }

  /**
   * Returns the instrument with this band and a number. The tick size of a listed instrument cannot
   * change, so each tick size has its own symbols.
   */
  public InstrumentSpec instrument(final int number) {
    final long symbol = Symbols.pack((tickSize == 1 ? "SUB" : "LOB") + number);
    final long top = Math.max(high, tickSize);
    return new InstrumentSpec(symbol, tickSize, 1, Math.min(low, top), top);
  }
}
