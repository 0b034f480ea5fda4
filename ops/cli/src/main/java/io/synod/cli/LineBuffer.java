package io.synod.cli;

import java.io.PrintWriter;

/**
 * Collects the lines of a long listing, and writes them in large pieces. On a terminal it writes
 * them at once, because the user is watching.
 */
public final class LineBuffer implements AutoCloseable {
  private static final int PIECE_LENGTH = 32 * 1024;

  private final StringBuilder text = new StringBuilder();
  private final char[] characters = new char[2 * PIECE_LENGTH];
  private final int pieceLength = Terminal.columns() == 0 ? PIECE_LENGTH : 1;
  private final PrintWriter out;
  private boolean hasFailed;

  public LineBuffer(final PrintWriter out) {
    this.out = out;
  }

  /** Returns the unwritten text, to which the caller appends whole lines. */
  public StringBuilder text() {
    return text;
  }

  /** Like {@link #flush}, but writes only if enough text has been collected. */
  public boolean flushIfFull() {
    return text.length() < pieceLength ? !hasFailed : flush();
  }

  /**
   * Writes the collected lines.
   *
   * @return false if a write has ever failed, for example because the reader has closed the pipe.
   */
  public boolean flush() {
    if (!text.isEmpty()) {
      TaskProgress.printAbove(this::write);
    }
    return !hasFailed;
  }

  /** Writes the remaining lines, and leaves the writer open. */
  @Override
  public void close() {
    flush();
  }

  private void write() {
    for (int start = 0; start < text.length(); start += characters.length) {
      final int end = Math.min(text.length(), start + characters.length);
      text.getChars(start, end, characters, 0);
      out.write(characters, 0, end - start);
    }
    text.setLength(0);
    // The check flushes the writer.
    hasFailed = out.checkError();
  }
}
