package io.synod.cli.feed;

import io.synod.cli.Json;
import io.synod.cli.MessageText;
import io.synod.cli.TimeText;
import io.synod.cli.message.MessagePrinter;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Prints an event on one line, in hex if the printer does not recognise it. This runs for every
 * event, so it appends to the output without building strings or maps.
 */
record EventText(MessagePrinter printer, boolean isJson) {
  private static final List<String> KEYS = List.of("number", "clusterTimeNs", "event");
  private static final Set<String> TAKEN_KEYS = Set.copyOf(KEYS);

  void append(
      final StringBuilder lines,
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (!isJson) {
      TimeText.append(lines.append(number).append(' '), clusterTimeNs).append(' ');
      if (!printer.appendText(lines, MessagePrinter.Use.EVENT, buffer, offset, length)) {
        MessageText.appendHex(lines, buffer, offset, length);
      }
      lines.append('\n');
      return;
    }
    lines.append("{\"number\":").append(number);
    lines.append(",\"clusterTimeNs\":").append(clusterTimeNs).append(',');
    final String text = printer.format(MessagePrinter.Use.EVENT, buffer, offset, length);
    if (text != null) {
      appendFields(lines.append("\"event\":"), text);
    } else if (!printer
        .schemas()
        .appendJsonMembers(lines, "event", TAKEN_KEYS, buffer, offset, length)) {
      MessageText.appendHex(lines.append("\"payload\":\""), buffer, offset, length).append('"');
    }
    lines.append("}\n");
  }

  /** Splits {@code Name key=value ...} into fields. Any other text is kept as it is. */
  private static void appendFields(final StringBuilder lines, final String text) {
    final int start = lines.length();
    int end = endOfWord(text, 0);
    Json.appendString(lines, text, 0, end);
    while (end < text.length()) {
      final int key = end + 1;
      final int equals = endOfKey(text, key);
      if (equals < 0) {
        lines.setLength(start);
        Json.appendString(lines, text, 0, text.length());
        return;
      }
      end = endOfWord(text, equals);
      if (!isRepeated(text, key, equals, end)) {
        lines.append(",\"").append(text, key, equals).append("\":");
        if (isInteger(text, equals + 1, end)) {
          lines.append(text, equals + 1, end);
        } else {
          Json.appendString(lines, text, equals + 1, end);
        }
      }
    }
  }

  private static int endOfWord(final String text, final int start) {
    final int space = text.indexOf(' ', start);
    return space < 0 ? text.length() : space;
  }

  /** Returns the index of the equals sign after a key, or -1 if there is no key that is free. */
  private static int endOfKey(final String text, final int start) {
    int end = start;
    while (end < text.length() && isOfKey(text.charAt(end))) {
      end++;
    }
    for (int i = 0; i < KEYS.size(); i++) {
      if (KEYS.get(i).length() == end - start && text.startsWith(KEYS.get(i), start)) {
        return -1;
      }
    }
    return end > start && text.startsWith("=", end) ? end : -1;
  }

  private static boolean isOfKey(final char each) {
    return each == '_' || (each < 128 && Character.isLetterOrDigit(each));
  }

  /** A JSON object has each key once, so only the last value of a key is printed. */
  private static boolean isRepeated(
      final String text, final int key, final int equals, final int end) {
    for (int space = end; space < text.length(); space = endOfWord(text, space + 1)) {
      if (text.regionMatches(space + 1, text, key, equals + 1 - key)) {
        return true;
      }
    }
    return false;
  }

  /** A number with a leading zero is not valid JSON, and is probably an identifier. */
  private static boolean isInteger(final String text, final int start, final int end) {
    final int first = text.startsWith("-", start) ? start + 1 : start;
    for (int i = first; i < end; i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return first < end && (text.charAt(first) != '0' || end - start == 1);
  }
}
