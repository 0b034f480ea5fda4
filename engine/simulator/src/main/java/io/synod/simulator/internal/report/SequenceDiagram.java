package io.synod.simulator.internal.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A sequence diagram of messages in the order in which they were sent, which renders as text,
 * Mermaid or SVG.
 */
public final class SequenceDiagram {
  /** The output format. */
  public enum Format {
    /** ASCII lifelines and arrows. */
    TEXT,
    /** Mermaid's sequenceDiagram. */
    MERMAID,
    /** An SVG image. */
    SVG
  }

  private record Line(String from, String to, String text, String mark) {
    boolean isIntact() {
      return mark.isEmpty();
    }

    boolean isNote() {
      return to == null;
    }
  }

  private static final int GAP = 3;

  private final String title;
  private final List<String> participants;
  private final List<Line> lines = new ArrayList<>();

  /** Creates an empty diagram with the participants from left to right. */
  public SequenceDiagram(final String title, final List<String> participants) {
    this.title = title;
    this.participants = List.copyOf(participants);
  }

  /**
   * Adds a message between two participants.
   *
   * @param mark one word for a fault of the message, such as "lost", or empty if it arrived intact.
   */
  public void message(final String from, final String to, final String text, final String mark) {
    lines.add(new Line(from, to, mark.isEmpty() ? text : text + "  (" + mark + ")", mark));
  }

  /** Adds a note. */
  public void note(final String text) {
    lines.add(new Line(null, null, text, ""));
  }

  /** Renders the diagram. The result ends with a line feed. */
  public String render(final Format format) {
    return switch (format) {
      case TEXT -> text();
      case MERMAID -> mermaid();
      case SVG -> svg();
    };
  }

  private String text() {
    final int[] columns = new int[participants.size()];
    final StringBuilder out = new StringBuilder(title).append("\n\n");
    final StringBuilder head = new StringBuilder();
    for (int i = 0; i < columns.length; i++) {
      columns[i] = head.length() + participants.get(i).length() / 2;
      head.append(participants.get(i)).append(" ".repeat(GAP));
    }
    final int width = head.length();
    out.append(head.toString().stripTrailing()).append('\n');
    for (final Line line : lines) {
      final StringBuilder row = new StringBuilder(" ".repeat(width));
      for (final int column : columns) {
        row.setCharAt(column, '|');
      }
      if (!line.isNote()) {
        arrow(row, columns[at(line.from())], columns[at(line.to())], line.isIntact());
        row.append(line.text());
      } else {
        row.append("-- ").append(line.text());
      }
      out.append(row.toString().stripTrailing()).append('\n');
    }
    return out.toString();
  }

  private static void arrow(
      final StringBuilder row, final int from, final int to, final boolean isIntact) {
    final int step = from < to ? 1 : -1;
    for (int i = from + step; i != to; i += step) {
      row.setCharAt(i, '-');
    }
    row.setCharAt(to - step, !isIntact ? 'x' : from < to ? '>' : '<');
  }

  private String mermaid() {
    final StringBuilder out = new StringBuilder("---\ntitle: ").append(title).append("\n---\n");
    out.append("sequenceDiagram\n");
    for (int i = 0; i < participants.size(); i++) {
      out.append("  participant P").append(i).append(" as ").append(participants.get(i));
      out.append('\n');
    }
    final String all = "P0,P" + (participants.size() - 1);
    for (final Line line : lines) {
      if (line.isNote()) {
        out.append("  Note over ").append(all).append(": ").append(line.text()).append('\n');
      } else {
        out.append("  P").append(at(line.from())).append(line.isIntact() ? "->>" : "-x");
        out.append('P').append(at(line.to())).append(": ").append(line.text()).append('\n');
      }
    }
    return out.toString();
  }

  private String svg() {
    final int columnWidth = 210;
    final int rowHeight = 26;
    final int top = 70;
    final int width = columnWidth * participants.size();
    final int height = top + rowHeight * (lines.size() + 1);
    final StringBuilder out = new StringBuilder();
    out.append(
        String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\"",
            width,
            height));
    out.append(" font-family=\"sans-serif\" font-size=\"11\" text-anchor=\"middle\">\n");
    out.append("<rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n");
    out.append(
        String.format(
            Locale.ROOT,
            "<text x=\"%d\" y=\"20\" font-size=\"14\">%s</text>\n",
            width / 2,
            xml(title)));
    for (int i = 0; i < participants.size(); i++) {
      final int x = columnWidth * i + columnWidth / 2;
      out.append(
          String.format(
              Locale.ROOT,
              "<line x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\" stroke=\"#b0b0b0\"/>\n",
              x,
              56,
              x,
              height - 8));
      out.append(
          String.format(
              Locale.ROOT,
              "<rect x=\"%d\" y=\"32\" width=\"110\" height=\"24\" rx=\"4\" fill=\"#e8eef7\" stroke=\"#4a6fa5\"/>\n",
              x - 55));
      out.append(
          String.format(
              Locale.ROOT, "<text x=\"%d\" y=\"48\">%s</text>\n", x, xml(participants.get(i))));
    }
    for (int i = 0; i < lines.size(); i++) {
      svgLine(out, lines.get(i), top + rowHeight * (i + 1), columnWidth, width);
    }
    return out.append("</svg>\n").toString();
  }

  private void svgLine(
      final StringBuilder out,
      final Line line,
      final int y,
      final int columnWidth,
      final int width) {
    if (line.isNote()) {
      out.append(
          String.format(
              Locale.ROOT,
              "<text x=\"%d\" y=\"%d\" fill=\"#806000\" font-style=\"italic\">%s</text>\n",
              width / 2,
              y - 4,
              xml(line.text())));
      return;
    }
    final int from = columnWidth * at(line.from()) + columnWidth / 2;
    final int to = columnWidth * at(line.to()) + columnWidth / 2;
    final int head = from < to ? -7 : 7;
    final String colour = line.isIntact() ? "#203864" : "#c03030";
    final int end = line.mark().equals("lost") ? (from + to) / 2 : to;
    out.append(
        String.format(
            Locale.ROOT,
            "<line x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\" stroke=\"%s\"/>\n",
            from,
            y,
            end,
            y,
            colour));
    out.append(
        String.format(
            Locale.ROOT,
            "<path d=\"M%d %d L%d %d L%d %d Z\" fill=\"%s\"/>\n",
            end,
            y,
            end + head,
            y - 4,
            end + head,
            y + 4,
            colour));
    out.append(
        String.format(
            Locale.ROOT,
            "<text x=\"%d\" y=\"%d\">%s</text>\n",
            (from + to) / 2,
            y - 4,
            xml(line.text())));
  }

  private int at(final String participant) {
    return participants.indexOf(participant);
  }

  private static String xml(final String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
