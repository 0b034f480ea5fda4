package io.synod.bench.book;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.bench.flow.LobsterMessages;
import io.synod.bench.flow.PriceBand;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Replays a LOBSTER message file through the exchange, and compares the result with the matching
 * order-book file. Row k of the order-book file is the book after message k. Row 1 therefore serves
 * as the opening depth, and the replay starts at message 2.
 */
final class BookCheck {
  /**
   * The result of a check. A price level counts as known if the opening depth covered it and it has
   * been within the file's levels ever since.
   *
   * @param levels the levels per side in the order-book file.
   * @param replay counts the messages that the book could not follow.
   * @param picks compares the executed orders with those that the file names.
   * @param comparison compares the depth with every row but the first.
   */
  record Report(int levels, BookReplay replay, Picks picks, DepthComparison comparison) {
    private static final Table COLUMNS = new Table(left("", 49), right("", 12), left("", 0));

    /**
     * Returns true if the replayed book matches the recorded one at every known price, in both
     * depth and executed orders.
     */
    boolean isEqual() {
      return comparison.inViewEqual() == comparison.rows() && picks.otherInView() == 0;
    }

    /** Prints the report as a table. */
    void print(final PrintWriter out) {
      line(out, "rows compared (row 1 is the opening depth)", comparison.rows());
      share(out, "rows equal at the best level", comparison.bestEqual(), comparison.rows());
      share(
          out,
          "  among rows whose best level is known",
          comparison.bestInViewEqual(),
          comparison.bestInView());
      share(out, "rows equal at all known levels", comparison.inViewEqual(), comparison.rows());
      line(out, "  known levels compared", comparison.levelsCompared());
      share(
          out,
          "rows equal at all prices of the opening depth",
          comparison.openingEqual(),
          comparison.rows());
      out.println(
          "  (includes prices that left the file's "
              + levels
              + " levels for a time and may have changed meanwhile)");
      final int byName = picks.named() + picks.other();
      share(out, "executions of the order that the file names", picks.named(), byName);
      line(out, "  of another order, or of no order", picks.other());
      line(out, "    of these, at a known price", picks.otherInView());
      line(out, "  of the opening depth, whose ids are unknown", picks.opening());
      line(out, "messages about unknown orders", replay.unknownOrders());
      line(out, "orders dropped because a message rules them out", replay.droppedOrders());
      list(out, "first differences in rows:", comparison.differences());
      list(out, "first differences in executions:", picks.others());
    }

    private static void line(final PrintWriter out, final String what, final long count) {
      share(out, what, count, 0);
    }

    private static void share(
        final PrintWriter out, final String what, final long count, final long whole) {
      final String percent =
          whole == 0
              ? ""
              : String.format(Locale.ROOT, "%.3f %% of %,d", percent(count, whole), whole);
      out.println(COLUMNS.line(what, String.format(Locale.ROOT, "%,d", count), percent));
    }

    /** Rounds down, so that only a complete match is shown as 100%. */
    private static double percent(final long count, final long whole) {
      return Math.floor(count * 100_000.0 / whole) / 1000.0;
    }

    private static void list(final PrintWriter out, final String title, final List<String> lines) {
      if (!lines.isEmpty()) {
        out.println(title);
        lines.forEach(line -> out.println("  " + line));
      }
    }
  }

  private BookCheck() {}

  /**
   * Replays the messages and compares the book after each one.
   *
   * @param maxDifferences the maximum number of differences to report, for rows and for executions
   *     each.
   * @throws UserException if a file is unreadable or invalid, or if the files have different
   *     numbers of rows.
   */
  static Report run(final Path messageFile, final Path bookFile, final int maxDifferences) {
    try (LobsterMessages messages = new LobsterMessages(messageFile);
        LobsterDepths depths = new LobsterDepths(bookFile)) {
      final Picks picks = new Picks(maxDifferences);
      messages.next();
      depths.next();
      final BookReplay replay = new BookReplay(instrument(messageFile, depths), picks);
      final DepthComparison comparison = new DepthComparison(replay, maxDifferences);
      replay.open(depths, messages);

      boolean hasMessage = messages.next();
      boolean hasRow = depths.next();
      while (hasMessage && hasRow) {
        replay.apply(messages);
        comparison.compare(depths, messages);
        hasMessage = messages.next();
        hasRow = depths.next();
      }
      if (hasMessage || hasRow) {
        throw unequal(messageFile, messages, bookFile, depths);
      }
      return new Report(depths.levels(), replay, picks, comparison);
    }
  }

  /** Returns an instrument whose band has the prices of the opening depth and of all messages. */
  private static InstrumentSpec instrument(final Path messageFile, final LobsterDepths opening) {
    final PriceBand band = new PriceBand();
    try (LobsterMessages messages = new LobsterMessages(messageFile)) {
      messages.next();
      for (final Side side : List.of(Side.BUY, Side.SELL)) {
        for (int level = 0; level < opening.levels(side); level++) {
          band.include(opening.price(side, level), messages);
        }
      }
      while (messages.next()) {
        if (messages.isOfVisibleOrder()) {
          band.include(messages.price(), messages);
        }
      }
    }
    return band.instrument(0);
  }

  private static UserException unequal(
      final Path messageFile,
      final LobsterMessages messages,
      final Path bookFile,
      final LobsterDepths depths) {
    while (messages.next()) {
      // Count the remaining rows.
    }
    while (depths.next()) {
      // Count the remaining rows.
    }
    return new UserException(
        String.format(
            "the files must have the same number of rows: messages=%s rows=%s, book=%s rows=%s",
            messageFile, messages.row(), bookFile, depths.row()));
  }
}
