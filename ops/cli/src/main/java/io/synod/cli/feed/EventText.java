package io.synod.cli.feed;

import io.synod.api.ApplicationFormatter;
import io.synod.cli.Json;
import io.synod.cli.MessageText;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Prints an event on one line, in hex if the application's formatter does not recognise it. */
record EventText(ApplicationFormatter formatter, boolean isJson) {
  String line(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String text = MessageText.format(formatter::formatEvent, buffer, offset, length);
    final String body = text == null ? MessageText.hex(buffer, offset, length) : text;
    if (!isJson) {
      return number + " " + Instant.ofEpochSecond(0, clusterTimeNs) + " " + body;
    }
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("number", number);
    fields.put("clusterTimeNs", clusterTimeNs);
    if (text == null) {
      fields.put("payload", body);
    } else {
      addFields(text, fields);
    }
    return Json.line(fields);
  }

  /** Splits {@code Name key=value ...} into fields. Any other text is kept as it is. */
  private static void addFields(final String text, final Map<String, Object> fields) {
    final String[] words = text.split(" ", -1);
    final boolean hasFields =
        Arrays.stream(words)
            .skip(1)
            .allMatch(each -> each.matches("(?!(number|clusterTimeNs|event)=)\\w+=.*"));
    fields.put("event", hasFields ? words[0] : text);
    for (int i = 1; hasFields && i < words.length; i++) {
      final String[] field = words[i].split("=", 2);
      fields.put(field[0], field[1].matches("0|-?[1-9]\\d*") ? new BigInteger(field[1]) : field[1]);
    }
  }
}
