package io.synod.cli;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations such as 500ms, 15s, 2m, 1h or 7d. A number without a unit means seconds. The
 * minimum is 100 ms.
 */
public class DurationConverter implements ITypeConverter<Duration> {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d|)");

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
    final Matcher matcher = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!matcher.matches()) {
      throw new TypeConversionException(
          "'" + text + "' is not a duration such as 500ms, 15s or 2m");
    }
    final long number = Long.parseLong(matcher.group(1));
    return switch (matcher.group(2)) {
      case "ms" -> Duration.ofMillis(number);
      case "m" -> Duration.ofMinutes(number);
      case "h" -> Duration.ofHours(number);
      case "d" -> Duration.ofDays(number);
      default -> Duration.ofSeconds(number);
    };
  }
}
