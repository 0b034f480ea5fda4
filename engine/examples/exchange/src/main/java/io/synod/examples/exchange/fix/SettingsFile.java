package io.synod.examples.exchange.fix;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import quickfix.ConfigError;
import quickfix.SessionSettings;

/**
 * Reads a QuickFIX settings file. QuickFIX/J's own parser is not used, because it takes a line that
 * it does not understand as a part of the next key, skips an unknown section header, and lets a
 * repeated key or session replace the earlier one.
 */
final class SettingsFile {
  private static final Pattern COMMENT = Pattern.compile("([#;].*)?", Pattern.DOTALL);
  private static final Pattern SECTION = Pattern.compile("\\[\\h*(\\w+)\\h*]\\h*([#;].*)?");
  private static final Pattern ENTRY = Pattern.compile("([\\w.-]+)\\h*=(.*)", Pattern.DOTALL);

  final Map<String, String> defaults = new HashMap<>();

  /** The values of each session, by its TargetCompID. */
  final Map<String, Map<String, String>> sessions = new LinkedHashMap<>();

  private final Path file;

  /** The session sections, by the number of their first line. */
  private final Map<Integer, Map<String, String>> sections = new LinkedHashMap<>();

  private Map<String, String> section = defaults;

  /**
   * Reads the file.
   *
   * @throws IllegalArgumentException if it is malformed. The message names the line, but no value,
   *     because that may be a password.
   */
  SettingsFile(final Path file) throws IOException {
    this.file = file;
    final List<String> lines = lines(file);
    for (int i = 0; i < lines.size(); i++) {
      try {
        read(i + 1, lines.get(i));
      } catch (final IllegalArgumentException | ConfigError e) {
        throw problem(i + 1, e.getMessage());
      }
    }
    sections.forEach(this::addSession);
  }

  /** Returns the trimmed lines of a text file. */
  static List<String> lines(final Path file) throws IOException {
    try {
      // Files that were joined can have a byte order mark on any line.
      return Files.readAllLines(file).stream()
          .map(line -> line.replaceFirst("^[\\h\\uFEFF]+", "").trim())
          .toList();
    } catch (final CharacterCodingException e) {
      throw new IllegalArgumentException(file + " is not UTF-8 text: save it as UTF-8", e);
    }
  }

  private void read(final int number, final String line) throws ConfigError {
    final Matcher header = SECTION.matcher(line);
    final Matcher entry = ENTRY.matcher(line);
    if (header.matches()) {
      begin(number, header.group(1));
    } else if (entry.matches()) {
      put(entry.group(1), entry.group(2));
    } else if (!COMMENT.matcher(line).matches()) {
      throw new IllegalArgumentException(
          line.contains("\0")
              ? "this is not UTF-8 text: save the file as UTF-8"
              : "a line must be [default], [session], KEY=VALUE, or a comment that begins with #");
    }
  }

  private void begin(final int number, final String name) {
    if (name.equalsIgnoreCase("default")) {
      section = defaults;
    } else if (name.equalsIgnoreCase("session")) {
      section = new HashMap<>();
      sections.put(number, section);
    } else {
      throw new IllegalArgumentException(
          "there is no section [" + name + "]: write [default] or [session]");
    }
  }

  private void put(final String key, final String text) throws ConfigError {
    SettingKeys.check(key);
    // A password may contain any character, so no comment can follow it.
    final String value =
        key.endsWith("Password") ? text : text.replaceFirst("\\h+([#;].*)?$", "").strip();
    // QuickFIX/J replaces ${NAME} with a system property.
    final SessionSettings variables = new SessionSettings();
    variables.setString(key, value);
    final String earlier = section.put(key, variables.getString(key));
    if (earlier != null && !earlier.equals(section.get(key))) {
      throw new IllegalArgumentException(
          key + " is set twice in one section: delete one line, or add the missing [session]");
    }
  }

  private void addSession(final int number, final Map<String, String> values) {
    final String key = SessionSettings.TARGETCOMPID;
    final String compId = values.getOrDefault(key, defaults.get(key));
    if (compId == null) {
      throw problem(number, "this session has no TargetCompID: set it to the client's CompID");
    }
    if (sessions.put(compId, values) != null) {
      throw problem(
          number,
          "the session " + compId + " is described twice: merge the sections, or correct " + key);
    }
  }

  private IllegalArgumentException problem(final int number, final String text) {
    return new IllegalArgumentException(file + ", line " + number + ": " + text);
  }
}
