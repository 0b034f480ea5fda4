package io.synod.server.internal.config;

import java.nio.file.Path;

/** The values of the setting {@code feed.max.bytes}. */
final class FeedBudget {
  static final String AUTO = "auto";
  static final long MIN_BYTES = 16L << 20;

  /** After a host crash a node reads all its events before it votes, so the default is capped. */
  private static final long MAX_AUTO_BYTES = 1L << 30;

  private static final int HISTORY_DIVISOR = 4;

  private FeedBudget() {}

  /** Returns the requirement that a text violates, or null. */
  static String check(final String text) {
    try {
      return text.equals(AUTO) || parse(text) == 0 || parse(text) >= MIN_BYTES
          ? null
          : "must be 0 or at least " + MIN_BYTES + ", or auto";
    } catch (final IllegalArgumentException e) {
      return e.getMessage() + ", or auto";
    }
  }

  static boolean isZero(final String text) {
    return !text.equals(AUTO) && parse(text) == 0;
  }

  /** Returns the budget for a data directory, which need not exist yet. */
  static long bytes(final String text, final Path directory) {
    if (!text.equals(AUTO)) {
      return parse(text);
    }
    final long share = HistoryBudget.bytes(HistoryBudget.AUTO, directory) / HISTORY_DIVISOR;
    return Math.max(MIN_BYTES, Math.min(MAX_AUTO_BYTES, Long.highestOneBit(share)));
  }

  private static long parse(final String text) {
    return Quantity.countedIn("bytes").parse(text);
  }
}
