package io.synod.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Aligns the output of a command in columns, which two spaces separate. A command either adds rows
 * and then prints the table, whose columns grow to fit them, or prints one {@link #line} at a time.
 */
public final class Table {
  private static final int GAP = 2;

  /** A column. If all headings of a table are empty, its text has no header. */
  public record Column(String heading, int minWidth, boolean isRightAligned) {}

  private record Row(List<String> cells, boolean endsWithNote) {}

  private final List<Column> columns;
  private final int[] widths;
  private final List<Row> rows = new ArrayList<>();

  public Table(final Column... columns) {
    this.columns = List.of(columns);
    widths =
        Stream.of(columns)
            .mapToInt(column -> Math.max(column.minWidth(), column.heading().length()))
            .toArray();
  }

  /** Creates a table whose first column is aligned to the left, and the others to the right. */
  public Table(final String... headings) {
    this(List.of(headings));
  }

  /** Creates a table whose first column is aligned to the left, and the others to the right. */
  public Table(final List<String> headings) {
    this(
        IntStream.range(0, headings.size())
            .mapToObj(i -> new Column(headings.get(i), 0, i > 0))
            .toArray(Column[]::new));
  }

  /** Returns a column that is aligned to the left. */
  public static Column left(final String heading, final int minWidth) {
    return new Column(heading, minWidth, false);
  }

  /** Returns a column that is aligned to the right. */
  public static Column right(final String heading, final int minWidth) {
    return new Column(heading, minWidth, true);
  }

  /** Creates a table without a header, for a label of this width and a text beside it. */
  public static Table labelled(final int minWidth) {
    return new Table(left("", minWidth), left("", 0));
  }

  /** Adds a row, which may have fewer cells than the table has columns. */
  public void row(final Object... cells) {
    row(texts(cells));
  }

  /** Adds a row, which may have fewer cells than the table has columns. */
  public void row(final List<String> cells) {
    add(new Row(List.copyOf(cells), false));
  }

  /** Adds a row whose last cell is a text that runs across the remaining columns. */
  public void note(final Object... cells) {
    add(new Row(texts(cells), true));
  }

  /**
   * Formats a row without adding it, and without a line separator. A cell that is too wide pushes
   * the next one to the right.
   */
  public String line(final Object... cells) {
    return format(new Row(texts(cells), false));
  }

  /** Formats the headings as a {@link #line}. */
  public String header() {
    return format(new Row(headings(), false));
  }

  public String toMarkdown() {
    return Stream.concat(
            Stream.of(headings(), Collections.nCopies(columns.size(), "---")),
            rows.stream().map(Row::cells))
        .map(cells -> "| " + String.join(" | ", cells) + " |")
        .collect(Collectors.joining("\n"));
  }

  /** Returns the header and the rows. Every line is terminated. */
  @Override
  public String toString() {
    return Stream.concat(
            Stream.of(header()).filter(header -> !header.isEmpty()),
            rows.stream().map(this::format))
        .map(line -> line + System.lineSeparator())
        .collect(Collectors.joining());
  }

  private void add(final Row row) {
    rows.add(row);
    for (int i = 0; i < row.cells().size() - (row.endsWithNote() ? 1 : 0); i++) {
      widths[i] = Math.max(widths[i], row.cells().get(i).length());
    }
  }

  private String format(final Row row) {
    final StringBuilder line = new StringBuilder();
    int columnStart = 0;
    for (int i = 0; i < row.cells().size(); i++) {
      final String cell = row.cells().get(i);
      final boolean isNote = row.endsWithNote() && i == row.cells().size() - 1;
      final int indent = columns.get(i).isRightAligned() && !isNote ? widths[i] - cell.length() : 0;
      line.append(" ".repeat(Math.max(i == 0 ? 0 : 1, columnStart + indent - line.length())));
      line.append(cell);
      columnStart += widths[i] + GAP;
    }
    return line.toString().stripTrailing();
  }

  private List<String> headings() {
    return columns.stream().map(Column::heading).toList();
  }

  private static List<String> texts(final Object[] cells) {
    return Arrays.stream(cells).map(String::valueOf).toList();
  }
}
