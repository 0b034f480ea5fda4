package io.synod.examples.exchange.protocol;

import java.math.BigDecimal;

/** Converts prices and notional amounts to and from units of 0.0001, as in ITCH. */
public final class Prices {
  /** The number of decimal places. */
  public static final int SCALE = 4;

  private Prices() {}

  /**
   * Converts a decimal amount into units of 0.0001.
   *
   * @throws ArithmeticException if the amount has more than four decimal places or overflows.
   */
  public static long toUnits(final BigDecimal amount) {
    return amount.scaleByPowerOfTen(SCALE).longValueExact();
  }

  /** Formats units of 0.0001 as a decimal number without trailing zeros. */
  public static String format(final long units) {
    return BigDecimal.valueOf(units, SCALE).stripTrailingZeros().toPlainString();
  }
}
