package io.synod.simulator.internal.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A sequence diagram of messages in the order in which they were sent, which renders as text,
 * Mermaid or SVG.
 */
public final class SequenceDiagram {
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

  /** These characters would begin an entity or end a statement. */
  private static final Pattern MERMAID_SYNTAX = Pattern.compile("[#;]");

  private static final int COLUMN_WIDTH = 210;
  private static final int ROW_HEIGHT = 26;
  private static final int TOP = 70;
  private static final String SVG_HEAD =
      """
      <svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" \
      font-family="sans-serif" font-size="11" text-anchor="middle">
      <rect width="100%%" height="100%%" fill="#ffffff"/>
      <text x="%d" y="20" font-size="14">%s</text>""";
  private static final String SVG_PARTICIPANT =
      """
      <line x1="%1$d" y1="56" x2="%1$d" y2="%2$d" stroke="#b0b0b0"/>
      <rect x="%3$d" y="32" width="110" height="24" rx="4" fill="#e8eef7" stroke="#4a6fa5"/>
      <text x="%1$d" y="48">%4$s</text>""";
  private static final String SVG_MESSAGE =
      """
      <line x1="%1$d" y1="%4$d" x2="%2$d" y2="%4$d" stroke="%7$s"/>
      <path d="M%2$d %4$d L%3$d %5$d L%3$d %6$d Z" fill="%7$s"/>
      <text x="%8$d" y="%5$d">%9$s</text>""";
  private static final String SVG_NOTE =
      "<text x=\"%d\" y=\"%d\" fill=\"#806000\" font-style=\"italic\">%s</text>";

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
    final StringBuilder out = new StringBuilder();
    print(out, "---\ntitle: '%s'\n---\nsequenceDiagram", title.replace("'", "''"));
    for (int i = 0; i < participants.size(); i++) {
      print(out, "  participant P%d as %s", i, participants.get(i));
    }
    for (final Line line : lines) {
      final String text =
          MERMAID_SYNTAX
              .matcher(line.text())
              .replaceAll(found -> "#" + (int) found.group().charAt(0) + ";");
      if (line.isNote()) {
        print(out, "  Note over P0,P%d: %s", participants.size() - 1, text);
      } else {
        final String arrow = line.isIntact() ? "->>" : "-x";
        print(out, "  P%d%sP%d: %s", at(line.from()), arrow, at(line.to()), text);
      }
    }
    return out.toString();
  }

  private String svg() {
    final int width = COLUMN_WIDTH * participants.size();
    final int height = TOP + ROW_HEIGHT * (lines.size() + 1);
    final StringBuilder out = new StringBuilder();
    print(out, SVG_HEAD, width, height, width / 2, xml(title));
    for (final String participant : participants) {
      final int x = x(participant);
      print(out, SVG_PARTICIPANT, x, height - 8, x - 55, xml(participant));
    }
    for (int i = 0; i < lines.size(); i++) {
      final Line line = lines.get(i);
      final int y = TOP + ROW_HEIGHT * (i + 1);
      if (line.isNote()) {
        print(out, SVG_NOTE, width / 2, y - 4, xml(line.text()));
      } else {
        svgMessage(out, line, y);
      }
    }
    return out.append("</svg>\n").toString();
  }

  private void svgMessage(final StringBuilder out, final Line line, final int y) {
    final int from = x(line.from());
    final int to = x(line.to());
    final int middle = (from + to) / 2;
    final int end = line.mark().equals("lost") ? middle : to;
    final int barb = from < to ? end - 7 : end + 7;
    final String colour = line.isIntact() ? "#203864" : "#c03030";
    print(out, SVG_MESSAGE, from, end, barb, y, y - 4, y + 4, colour, middle, xml(line.text()));
  }

  private int x(final String participant) {
    return COLUMN_WIDTH * at(participant) + COLUMN_WIDTH / 2;
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
  private static void print(final StringBuilder out, final String format, final Object... values) {
    out.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  private int at(final String participant) {
    return participants.indexOf(participant);
  }

  private static String xml(final String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
