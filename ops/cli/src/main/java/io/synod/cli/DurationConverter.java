package io.synod.cli;

import io.synod.server.internal.config.Quantity;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations as the settings do, such as 500ms, 1.5s, 2m, 1h or 7d, but in any case. A number
 * without a unit means seconds. The minimum is 100 ms.
 */
public class DurationConverter implements ITypeConverter<Duration> {
  private static final Duration MIN_DURATION = Duration.ofMillis(100);

  /** A converter without the minimum, which therefore accepts 0. */
  public static final class OrZero extends DurationConverter {
    @Override
    public Duration convert(final String text) {
      return parse(text);
    }
  }

  @Override
  public Duration convert(final String text) {
    final Duration duration = parse(text);
    if (duration.compareTo(MIN_DURATION) < 0) {
      throw new TypeConversionException("'" + text + "' is too short: use 100ms or more");
    }
    return duration;
  }

  private static Duration parse(final String text) {
    final long ms;
    try {
      ms =
          Quantity.DURATION.parse(
              text.matches(".*[0-9]") ? text + "s" : text.toLowerCase(Locale.ROOT));
    } catch (final IllegalArgumentException e) {
      throw new TypeConversionException(
          "'" + text + "' is not a duration such as 500ms, 15s or 2m");
    }
    if (ms < 0) {
      throw new TypeConversionException("'" + text + "' is negative: use a duration such as 15s");
    }
    return Duration.ofMillis(ms);
  }
}
