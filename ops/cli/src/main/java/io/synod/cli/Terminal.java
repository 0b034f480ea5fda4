package io.synod.cli;

/**
 * The terminal on standard output, if there is one. The {@code ops/synod} script describes it in
 * system properties.
 */
public final class Terminal {
  private static final String COLUMNS = "synod.columns";
  private static final int MIN_COLUMNS = 20;
  private static final int DEFAULT_COLUMNS = 80;

  private Terminal() {}

  /** Returns the terminal's width, or 0 if the output goes to a file or a pipe. */
  public static int columns() {
    return Boolean.getBoolean("synod.terminal") ? width() : 0;
  }

  /** Returns the width for a progress bar, which is also shown while the output goes to a file. */
  static int progressColumns() {
    return System.getProperty(COLUMNS) == null ? columns() : width();
  }

  private static int width() {
    final int columns = Integer.getInteger(COLUMNS, DEFAULT_COLUMNS);
    return columns < MIN_COLUMNS ? DEFAULT_COLUMNS : columns;
  }
}
