package io.synod.server.internal.config;

import io.synod.net.text.NameValueLines;
import io.synod.net.text.TextFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads settings files and converts text to values. Problems are collected, not thrown. */
final class SettingsParser {
  private static final int LETTERS_PER_TYPO = 4;

  /** The required settings that a joining node may omit. */
  private static final List<Setting<?>> FROM_SEED =
      List.of(NodeSettings.CLUSTER_ID, NodeSettings.NODE_ID, NodeSettings.MEMBERS);

  private SettingsParser() {}

  /**
   * Reads the lines {@code name=value} of a file. Lines that start with # are comments.
   *
   * @throws IllegalArgumentException if the file cannot be read.
   */
  static Map<String, String> read(final Path file, final List<String> problems) {
    final Map<String, String> texts =
        NameValueLines.parse(file.toString(), TextFile.lines(file), problems);
    texts.replaceAll((name, text) -> locate(file, name, text));
    return texts;
  }

  /**
   * Converts and checks each setting on its own.
   *
   * @return the value of every setting by name. A setting that is absent or cannot be parsed has
   *     its default, which is null if it is required.
   */
  static Map<String, Object> parse(final Map<String, String> texts, final List<String> problems) {
    final Map<String, Object> values = new LinkedHashMap<>();
    final boolean isJoining = !texts.getOrDefault(NodeSettings.JOIN.name(), "").isEmpty();
    for (final Setting<?> setting : NodeSettings.all()) {
      final String text = texts.get(setting.name());
      final boolean isFromSeed = isJoining && text == null && FROM_SEED.contains(setting);
      values.put(setting.name(), isFromSeed ? null : parse(setting, text, problems));
    }
    for (final String name : texts.keySet()) {
      if (!values.containsKey(name)) {
        problems.add("there is no setting " + name + suggestion(name));
      }
    }
    return values;
  }

  /** Converts and checks one setting, whose text is null if it is absent. */
  static <T> T parse(final Setting<T> setting, final String text, final List<String> problems) {
    if (text == null) {
      if (setting.defaultValue() == null) {
        problems.add(setting.name() + " is required: " + setting.help());
      }
      return setting.defaultValue();
    }
    try {
      final T value = setting.parser().apply(text);
      final String problem = setting.check().apply(value);
      if (problem != null) {
        problems.add(setting.name() + "=" + text + " " + problem);
      }
      return value;
    } catch (final IllegalArgumentException e) {
      problems.add(setting.name() + "=" + text + " " + e.getMessage() + syntaxHint(text));
      return setting.defaultValue();
    }
  }

  /**
   * Resolves the path in a setting such as tls.key.file against the directory of the settings file,
   * so that the directory can be copied or mounted anywhere.
   */
  private static String locate(final Path settingsFile, final String name, final String text) {
    if (!name.endsWith(".file") || text.isEmpty()) {
      return text;
    }
    try {
      return settingsFile.resolveSibling(text).toString();
    } catch (final InvalidPathException e) {
      // The setting's own check reports this.
      return text;
    }
  }

  /** The format has neither quotes nor trailing comments, which other formats allow. */
  private static String syntaxHint(final String text) {
    if (text.matches(".*\\h[#;].*")) {
      return "; give a comment its own line";
    }
    return text.matches("[\"'].*") ? "; remove the quotes" : "";
  }

  private static String suggestion(final String unknownName) {
    final String nearest =
        nearest(unknownName, NodeSettings.all().stream().map(Setting::name).toList());
    return nearest == null ? "" : "; did you mean " + nearest + "?";
  }

  /** Returns the candidate of which a name is probably a misspelling, or null if there is none. */
  static String nearest(final String unknownName, final List<String> candidates) {
    String nearest = null;
    int minDistance = 1 + Math.max(1, unknownName.length() / LETTERS_PER_TYPO);
    for (final String candidate : candidates) {
      final int distance = distance(unknownName, candidate);
      if (distance < minDistance) {
        minDistance = distance;
        nearest = candidate;
      }
    }
    return nearest;
  }

  /** The Levenshtein distance. */
  private static int distance(final String from, final String to) {
    int[] previous = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      final int[] current = new int[to.length() + 1];
      current[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        final int changed = from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1;
        current[j] = Math.min(previous[j - 1] + changed, Math.min(previous[j], current[j - 1]) + 1);
      }
      previous = current;
    }
    return previous[to.length()];
  }
}
