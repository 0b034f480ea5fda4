package io.synod.cli.feed;

import io.synod.api.ApplicationFormatter;
import io.synod.cli.Json;
import io.synod.cli.MessageText;
import io.synod.cli.TimeText;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;

/** Prints an event on one line, in hex if the application's formatter does not recognise it. */
record EventText(ApplicationFormatter formatter, boolean isJson) {
  private static final Pattern FIELD = Pattern.compile("(?!(number|clusterTimeNs|event)=)\\w+=.*");
  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d*");

  void append(
      final StringBuilder lines,
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String text = MessageText.format(formatter::formatEvent, buffer, offset, length);
    final String body = text == null ? MessageText.hex(buffer, offset, length) : text;
    if (!isJson) {
      lines.append(number).append(' ').append(TimeText.of(clusterTimeNs));
      lines.append(' ').append(body).append('\n');
      return;
    }
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("number", number);
    fields.put("clusterTimeNs", clusterTimeNs);
    if (text == null) {
      fields.put("payload", body);
    } else {
      addFields(text, fields);
    }
    Json.appendLine(lines, fields);
  }

  /** Splits {@code Name key=value ...} into fields. Any other text is kept as it is. */
  private static void addFields(final String text, final Map<String, Object> fields) {
    final String[] words = text.split(" ", -1);
    final boolean hasFields =
        Arrays.stream(words).skip(1).allMatch(each -> FIELD.matcher(each).matches());
    fields.put("event", hasFields ? words[0] : text);
    for (int i = 1; hasFields && i < words.length; i++) {
      final String[] field = words[i].split("=", 2);
      fields.put(
          field[0], INTEGER.matcher(field[1]).matches() ? new BigInteger(field[1]) : field[1]);
    }
  }
}
