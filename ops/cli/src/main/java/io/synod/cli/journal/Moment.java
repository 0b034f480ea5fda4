package io.synod.cli.journal;

import io.synod.cli.TimeText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A point in a cluster's history, which is either an instance or a cluster time. The other
 * component is {@link Long#MAX_VALUE}.
 */
public record Moment(long instance, long timeNs) {
  /** The end of the history, wherever that is. */
  public static final Moment END = new Moment(Long.MAX_VALUE, Long.MAX_VALUE);

  public static Moment ofInstance(final long instance) {
    return new Moment(instance, Long.MAX_VALUE);
  }

  public boolean isTime() {
    return timeNs != Long.MAX_VALUE;
  }

  /** Whether an instance with this cluster time is at or before the moment. */
  boolean includes(final long other, final long otherTimeNs) {
    return other <= instance && otherTimeNs <= timeNs;
  }

  /** Returns the last moment before this one. */
  Moment previous() {
    return isTime() ? new Moment(instance, timeNs - 1) : ofInstance(instance - 1);
  }

  /** Formats a cluster time, which is 0 before the first batch. */
  public static String time(final long timeNs) {
    return appendTime(new StringBuilder(), timeNs).toString();
  }

  /** Like {@link #time}, but appends to a line and returns that line. */
  static StringBuilder appendTime(final StringBuilder line, final long timeNs) {
    return timeNs == 0 ? line.append('-') : TimeText.append(line, timeNs);
  }

  @Override
  public String toString() {
    return isTime() ? "cluster time " + time(timeNs) : "instance " + instance;
  }

  /** Parses an instance or an ISO-8601 time. */
  public static final class Converter implements ITypeConverter<Moment> {
    @Override
    public Moment convert(final String text) {
      try {
        return text.matches("[1-9][0-9]{0,17}")
            ? ofInstance(Long.parseLong(text))
            : new Moment(
                Long.MAX_VALUE,
                ChronoUnit.NANOS.between(Instant.EPOCH, OffsetDateTime.parse(text).toInstant()));
      } catch (final DateTimeException | ArithmeticException e) {
        throw new TypeConversionException(
            "'"
                + text
                + "' is neither an instance from 1 nor a time with a zone, such as 2026-12-26T17:30:00Z");
      }
    }
  }
}
