package io.synod.net.text;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the settings files of nodes and clients. */
public final class NameValueLines {
  private NameValueLines() {}

  /**
   * Parses lines of the form {@code name=value}. Lines that start with # are comments.
   *
   * @param file names the file in the messages.
   * @param problems receives a message for each malformed line and each repeated name.
   * @return a new map with the last value of each name, in the order of the file.
   */
  public static Map<String, String> parse(
      final String file, final List<String> lines, final List<String> problems) {
    final Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      final String line = lines.get(i).strip();
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      final int equals = line.indexOf('=');
      final String location = file + " line " + (i + 1) + ": ";
      if (equals < 1) {
        problems.add(location + "'" + line + "' is not of the form name=value");
        continue;
      }
      final String name = line.substring(0, equals).strip();
      if (values.put(name, line.substring(equals + 1).strip()) != null) {
        problems.add(location + name + " is set twice: keep one of the lines");
      }
    }
    return values;
  }
}
