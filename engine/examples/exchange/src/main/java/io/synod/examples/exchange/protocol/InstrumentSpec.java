package io.synod.examples.exchange.protocol;

/**
 * The definition of an instrument. Prices are in units of 0.0001. Prices and quantities fit into
 * the 32-bit fields of ITCH, so their product cannot overflow a {@code long}.
 *
 * @param symbol a result of {@link Symbols#pack}.
 * @param tickSize every price is a multiple of this positive number.
 * @param lotSize every quantity is a multiple of this positive number of shares.
 * @param lowPrice the lowest price of the band, which must be positive.
 * @param highPrice the highest price of the band, at most {@value #MAX_PRICE}. The band may contain
 *     up to {@value #MAX_TICKS} prices.
 */
public record InstrumentSpec(
    long symbol, long tickSize, long lotSize, long lowPrice, long highPrice) {
  /** The highest price in ITCH, which is 200,000.0000. */
  public static final long MAX_PRICE = 2_000_000_000L;

  /** The largest quantity of an order in shares. */
  public static final long MAX_QUANTITY = 1_000_000_000L;

  /** The largest number of prices in a band. */
  public static final int MAX_TICKS = 1 << 20;

  /** Returns true if all values are within their bounds. */
  public boolean isValid() {
    return Symbols.isValid(symbol)
        && tickSize > 0
        && lotSize > 0
        && lotSize <= MAX_QUANTITY
        && lowPrice > 0
        && lowPrice <= highPrice
        && highPrice <= MAX_PRICE
        && lowPrice % tickSize == 0
        && highPrice % tickSize == 0
        && ticks() <= MAX_TICKS;
  }

  /** Returns the number of prices in the band. */
  public int ticks() {
    return (int) ((highPrice - lowPrice) / tickSize) + 1;
  }

  /** Returns true if the price is within the band. */
  public boolean isInBand(final long price) {
    return price >= lowPrice && price <= highPrice;
  }
}
