package io.synod.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** A table that renders as aligned text for the console and as Markdown for a page. */
public final class Table {
  private final List<List<String>> rows = new ArrayList<>();

  public Table(final String... header) {
    this(List.of(header));
  }

  public Table(final List<String> header) {
    rows.add(List.copyOf(header));
  }

  /** Adds a row, which may have fewer cells than the header. */
  public void row(final String... cells) {
    row(List.of(cells));
  }

  /** Adds a row, which may have fewer cells than the header. */
  public void row(final List<String> cells) {
    rows.add(List.copyOf(cells));
  }

  public String toMarkdown() {
    final List<List<String>> lines = new ArrayList<>(rows);
    lines.add(1, Collections.nCopies(rows.get(0).size(), "---"));
    return lines.stream()
        .map(cells -> "| " + String.join(" | ", cells) + " |")
        .collect(Collectors.joining("\n"));
  }

  /** Aligns the first column to the left and the others to the right. Every line is terminated. */
  @Override
  public String toString() {
    final int[] widths = new int[rows.get(0).size()];
    for (final List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    final StringBuilder text = new StringBuilder();
    for (final List<String> row : rows) {
      final StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        final String padding = " ".repeat(widths[i] - row.get(i).length());
        line.append(i == 0 ? row.get(i) + padding : "  " + padding + row.get(i));
      }
      text.append(line.toString().stripTrailing()).append(System.lineSeparator());
    }
    return text.toString();
  }
}
