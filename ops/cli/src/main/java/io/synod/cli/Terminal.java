package io.synod.cli;

/**
 * The terminal on standard output, if there is one. The {@code ops/synod} script describes it in
 * system properties.
 */
public final class Terminal {
  private static final int MIN_COLUMNS = 20;
  private static final int DEFAULT_COLUMNS = 80;

  private Terminal() {}

  /** Returns the terminal's width, or 0 if the output goes to a file or a pipe. */
  public static int columns() {
    if (!Boolean.getBoolean("synod.terminal")) {
      return 0;
    }
    final int columns = Integer.getInteger("synod.columns", DEFAULT_COLUMNS);
    return columns < MIN_COLUMNS ? DEFAULT_COLUMNS : columns;
  }
}
