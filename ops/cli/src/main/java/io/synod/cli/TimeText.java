package io.synod.cli;

import java.time.Instant;

/**
 * Formats a cluster time exactly as {@link Instant#toString} does. That method takes longer than
 * the rest of a line, so the text of the latest second is reused.
 */
public final class TimeText {
  private static final int SECOND_NS = 1_000_000_000;

  private record Second(long epochSecond, String text) {}

  private static volatile Second latest = second(0);

  private TimeText() {}

  /** Formats nanoseconds since the epoch. */
  public static String of(final long timeNs) {
    return append(new StringBuilder(32), timeNs).toString();
  }

  /** Like {@link #of}, but appends to a line and returns that line. */
  public static StringBuilder append(final StringBuilder line, final long timeNs) {
    final long epochSecond = Math.floorDiv(timeNs, SECOND_NS);
    Second second = latest;
    if (second.epochSecond() != epochSecond) {
      second = second(epochSecond);
      latest = second;
    }
    // The fraction has 0, 3, 6 or 9 digits. The 1 before them preserves their leading zeros.
    int fraction = SECOND_NS + Math.floorMod(timeNs, SECOND_NS);
    while (fraction % 1000 == 0) {
      fraction /= 1000;
    }
    line.append(second.text());
    if (fraction != 1) {
      final int point = line.length();
      line.append(fraction).setCharAt(point, '.');
    }
    return line.append('Z');
  }

  private static Second second(final long epochSecond) {
    return new Second(epochSecond, Instant.ofEpochSecond(epochSecond).toString().replace("Z", ""));
  }
}
