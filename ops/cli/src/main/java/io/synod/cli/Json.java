package io.synod.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParser;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads and writes the JSON output of commands. */
public final class Json {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private static final Gson COMPACT =
      new GsonBuilder()
          .disableHtmlEscaping()
          .registerTypeAdapter(Raw.class, new RawAdapter())
          .create();

  private static final char LINE_SEPARATOR = 0x2028;
  private static final char PARAGRAPH_SEPARATOR = 0x2029;

  /** A value that is JSON already, which {@link #line} and {@link #appendLine} copy unchanged. */
  public record Raw(String json) {}

  private static final class RawAdapter extends TypeAdapter<Raw> {
    @Override
    public void write(final JsonWriter out, final Raw value) throws IOException {
      out.jsonValue(value.json());
    }

    @Override
    public Raw read(final JsonReader in) {
      return new Raw(JsonParser.parseReader(in).toString());
    }
  }

  private Json() {}

  /** Appends a part of a text as a JSON string. Unlike Gson, this allocates nothing. */
  public static void appendString(
      final StringBuilder line, final CharSequence text, final int start, final int end) {
    line.append('"');
    for (int i = start; i < end; i++) {
      final char each = text.charAt(i);
      if (each == '"' || each == '\\') {
        line.append('\\').append(each);
      } else if (Character.isISOControl(each)
          || each == LINE_SEPARATOR
          || each == PARAGRAPH_SEPARATOR) {
        line.append("\\u");
        for (int shift = 12; shift >= 0; shift -= 4) {
          line.append(Character.forDigit((each >> shift) & 0xf, 16));
        }
      } else {
        line.append(each);
      }
    }
    line.append('"');
  }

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
