package io.synod.cli;

import java.util.Locale;

/** Formats latencies for tables. */
public final class Durations {
  private Durations() {}

  /** Formats microseconds with a suitable unit, such as {@code 41.3 µs} or {@code 12.00 ms}. */
  public static String format(final double us) {
    if (us < 1_000) {
      return String.format(Locale.ROOT, "%.1f µs", us);
    }
    if (us < 1_000_000) {
      return String.format(Locale.ROOT, us < 100_000 ? "%.2f ms" : "%.0f ms", us / 1_000);
    }
    return String.format(Locale.ROOT, "%.2f s", us / 1_000_000);
  }
}
