package io.synod.server.internal.config;

import io.synod.server.internal.runtime.HostLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The values of the setting {@code history.max.bytes}. */
final class HistoryBudget {
  static final String AUTO = "auto";
  static final long MIN_BYTES = 1L << 20;

  private static final int FILE_SYSTEM_DIVISOR = 4;

  /** Files on tmpfs take memory, which its free space does not promise. */
  private static final long MAX_IN_MEMORY_BYTES = 256L << 20;

  private HistoryBudget() {}

  /** Returns the requirement that a text violates, or null. */
  static String check(final String text) {
    try {
      return text.equals(AUTO) ? null : Setting.checkBudget(parse(text), MIN_BYTES);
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
    final Path existing = HostLimits.nearestExisting(directory);
    final long share = Math.max(1, existing.toFile().getTotalSpace() / FILE_SYSTEM_DIVISOR);
    try {
      return Files.getFileStore(existing).type().equals("tmpfs")
          ? Math.min(share, MAX_IN_MEMORY_BYTES)
          : share;
    } catch (final IOException e) {
      // A chroot may hide the mount point.
      return share;
    }
  }

  private static long parse(final String text) {
    return Quantity.countedIn("bytes").parse(text);
  }
}
