package io.synod.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads and writes the JSON output of commands. */
public final class Json {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private static final Gson COMPACT = new GsonBuilder().disableHtmlEscaping().create();

  private Json() {}

  /**
   * Formats a record, or nested maps and lists, as indented JSON that ends with a line separator.
   */
  public static String text(final Object value) {
    return GSON.toJson(value) + System.lineSeparator();
  }

  /** Formats a value as one line of JSON without a line separator. */
  public static String line(final Object value) {
    return COMPACT.toJson(value);
  }

  /** Appends a {@link #line} and a line feed. */
  public static void appendLine(final StringBuilder lines, final Object value) {
    COMPACT.toJson(value, lines);
    lines.append('\n');
  }

  /** Writes a value to a file in the format of {@link #text}. */
  public static void write(final Path file, final Object value) throws IOException {
    Files.writeString(file, text(value));
  }

  /** Reads a record that {@link #write} has written. */
  public static <T> T read(final Path file, final Class<T> type) throws IOException {
    return parse(Files.readString(file), type);
  }

  /** Parses a value that {@link #text} has formatted. */
  public static <T> T parse(final String text, final Class<T> type) {
    return GSON.fromJson(text, type);
  }
}
