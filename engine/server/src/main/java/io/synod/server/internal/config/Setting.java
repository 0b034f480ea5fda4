package io.synod.server.internal.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.agrona.BitUtil;

/**
 * One row of the table in {@link NodeSettings}.
 *
 * @param name the name in files and on the command line.
 * @param values the type, unit and bounds, as they are shown in the documentation.
 * @param defaultValue the default, or null if the setting is required.
 * @param parser converts text, or throws an IllegalArgumentException that says what it expects.
 * @param check returns the requirement that a value violates, or null if the value is valid.
 * @param help complete sentences that describe the setting.
 */
public record Setting<T>(
    String name,
    String values,
    T defaultValue,
    Function<String, T> parser,
    Function<T, String> check,
    String help) {

  /**
   * An integer with inclusive bounds. The unit is a plural noun, or empty. A number of "bytes" or
   * "milliseconds" may be written with a unit; see {@link Quantity}.
   */
  static Setting<Long> number(
      final String name,
      final String unit,
      final Long defaultValue,
      final long min,
      final long max) {
    final String bounds = max == Long.MAX_VALUE ? "at least " + min : "from " + min + " to " + max;
    return new Setting<>(
        name,
        (unit.isEmpty() ? "integer" : unit) + ", " + bounds,
        defaultValue,
        numberParser(unit),
        value -> value >= min && value <= max ? null : "must be " + bounds,
        "");
  }

  /** A number of bytes that is 0, or not so small that its unit has surely been forgotten. */
  static Setting<Long> budget(final String name, final long defaultValue, final long min) {
    return new Setting<>(
        name,
        "bytes, 0 or at least " + min,
        defaultValue,
        numberParser("bytes"),
        value -> checkBudget(value, min),
        "");
  }

  static String checkBudget(final long bytes, final long min) {
    return bytes == 0 || bytes >= min
        ? null
        : "must be 0 or at least " + min + " bytes: add a unit, such as MiB or GiB";
  }

  static Setting<Long> powerOfTwo(
      final String name,
      final String unit,
      final long defaultValue,
      final long min,
      final long max) {
    return number(name, unit, defaultValue, min, max)
        .mustBe("a power of two", value -> BitUtil.isPowerOfTwo(value));
  }

  static Setting<Boolean> flag(final String name, final boolean defaultValue) {
    return new Setting<>(
        name, "true or false", defaultValue, Setting::parseFlag, value -> null, "");
  }

  static <E extends Enum<E>> Setting<E> choice(final String name, final E defaultValue) {
    final E[] constants = defaultValue.getDeclaringClass().getEnumConstants();
    final String values =
        Arrays.stream(constants)
            .map(Setting::format)
            .collect(Collectors.joining(", ", "one of ", ""));
    final Function<String, E> parser =
        text ->
            Arrays.stream(constants)
                .filter(constant -> format(constant).equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("must be " + values));
    return new Setting<>(name, values, defaultValue, parser, value -> null, "");
  }

  static Setting<String> text(
      final String name,
      final String values,
      final String defaultValue,
      final Function<String, String> check) {
    return new Setting<>(name, values, defaultValue, text -> text, check, "");
  }

  /** A path that is empty by default. */
  static Setting<String> optionalPath(final String name) {
    return text(name, "path", "", PathSyntax::check);
  }

  Setting<T> withHelp(final String text) {
    return new Setting<>(name, values, defaultValue, parser, check, text);
  }

  /** Returns a copy with a further requirement, which is checked after the existing ones. */
  Setting<T> mustBe(final String requirement, final Predicate<T> isMet) {
    final Function<T, String> both =
        value -> {
          final String problem = check.apply(value);
          return problem != null || isMet.test(value) ? problem : "must be " + requirement;
        };
    return new Setting<>(name, values + ", " + requirement, defaultValue, parser, both, help);
  }

  /**
   * Converts and checks a value.
   *
   * @throws IllegalArgumentException with the name, the text and the violated requirement.
   */
  public T parse(final String text) {
    String problem;
    try {
      final T value = parser.apply(text);
      problem = check.apply(value);
      if (problem == null) {
        return value;
      }
    } catch (final IllegalArgumentException e) {
      problem = e.getMessage();
    }
    throw new IllegalArgumentException(name + "=" + text + " " + problem);
  }

  /** Formats a value as it is written in a settings file. */
  public static String format(final Object value) {
    return value instanceof Enum<?> constant
        ? constant.name().toLowerCase(Locale.ROOT).replace('_', '-')
        : value.toString();
  }

  private static Function<String, Long> numberParser(final String unit) {
    final Quantity quantity = Quantity.countedIn(unit);
    return quantity == null ? Setting::parseNumber : quantity::parse;
  }

  private static Long parseNumber(final String text) {
    try {
      return Long.valueOf(text);
    } catch (final NumberFormatException e) {
      throw new IllegalArgumentException("must be a whole number", e);
    }
  }

  private static Boolean parseFlag(final String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("must be true or false");
    }
    return Boolean.valueOf(text);
  }
}
