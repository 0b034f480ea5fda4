package io.synod.server.internal.config;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A kind of numeric setting whose value may carry a unit, such as {@code 256MiB} or {@code 200ms}.
 * A number without a unit counts bytes or milliseconds.
 */
public enum Quantity {
  /** There is no MB, because it means 10^6 bytes to some tools and 2^20 bytes to others. */
  SIZE(
      "bytes",
      List.of("B", "KiB", "MiB", "GiB", "TiB"),
      List.of(1L, 1L << 10, 1L << 20, 1L << 30, 1L << 40)),

  DURATION(
      "milliseconds",
      List.of("ms", "s", "m", "h", "d"),
      List.of(1L, 1_000L, 60_000L, 3_600_000L, 86_400_000L));

  private static final Pattern FORM = Pattern.compile("([+-]?[0-9]+(?:\\.[0-9]+)?) ?(\\p{L}*)");

  private final String baseUnit;

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<String> units;

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<Long> factors;

  Quantity(final String baseUnit, final List<String> units, final List<Long> factors) {
    this.baseUnit = baseUnit;
    this.units = units;
    this.factors = factors;
  }

  /** Returns the quantity that is counted in this unit, or null if the unit has no multiples. */
  static Quantity countedIn(final String unit) {
    for (final Quantity quantity : values()) {
      if (quantity.baseUnit.equals(unit)) {
        return quantity;
      }
    }
    return null;
  }

  /**
   * Converts text to bytes or milliseconds. It never rounds.
   *
   * @throws IllegalArgumentException with the requirement that the text violates.
   */
  public long parse(final String text) {
    final Matcher matcher = FORM.matcher(text);
    final String choices = String.join(", ", units);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "must be a whole number of "
              + baseUnit
              + ", or a number with one of the units "
              + choices);
    }
    final String unit = matcher.group(2);
    final int index = unit.isEmpty() ? 0 : units.indexOf(unit);
    if (index < 0) {
      throw new IllegalArgumentException("has the wrong unit " + unit + ": use one of " + choices);
    }
    final BigDecimal value =
        new BigDecimal(matcher.group(1))
            .multiply(BigDecimal.valueOf(factors.get(index)))
            .stripTrailingZeros();
    if (value.scale() > 0) {
      throw new IllegalArgumentException(
          "must be a whole number of " + baseUnit + ", but is " + value.toPlainString());
    }
    try {
      return value.longValueExact();
    } catch (final ArithmeticException e) {
      throw new IllegalArgumentException("is too large: it exceeds 2^63 - 1 " + baseUnit, e);
    }
  }
}
