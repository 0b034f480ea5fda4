package io.synod.bench.flow;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.synod.cli.UserException;
import io.synod.net.text.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;

/**
 * Reads a table of numbers from a CSV file, also after a spreadsheet has saved it. Blank rows and
 * the titles above the first number are skipped. Errors name the file, line and column.
 */
public final class CsvRows implements AutoCloseable {
  /** The maximum length of a row in characters. */
  static final int MAX_ROW_LENGTH = 1 << 16;

  private static final int MAX_SHOWN_LENGTH = 40;

  /** A table has at least four columns, so a single semicolon in a title does not match. */
  private static final Pattern OTHER_SEPARATOR = Pattern.compile("([;\t])(?:.*?\\1){2}");

  private static final Pattern PADDING = Pattern.compile("^\\h+|\\h+$");
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?[0-9]+([.,][0-9]+)?([eE][-+]?[0-9]{1,2})?");
  private static final Pattern GROUPED =
      Pattern.compile("[-+]?[0-9]{1,3}([.,'\\h][0-9]{3}){1,6}([.,][0-9]+)?");

  /** Such a number, as 1.000 or 34,200, has either a fraction or a thousands separator. */
  private static final Pattern AMBIGUOUS = Pattern.compile("[-+]?[0-9]{1,3}[.,][0-9]{3}");

  /** The columns that could change places without any value becoming invalid. */
  private static final Map<String, String> OPPOSITES =
      Map.of("price", "size", "size", "price", "ask", "bid", "bid", "ask");

  private static final String PLAIN =
      ": save the numbers without formatting, as LOBSTER writes them";

  private final Path file;
  private final String separator;
  private final Iterator<CsvRecord> records;
  private final List<String> fields = new ArrayList<>();
  private BufferedReader text;
  private List<String> titles = List.of();
  private long line;
  private int row;

  /**
   * Opens a file.
   *
   * @throws UserException if it cannot be read.
   */
  public CsvRows(final Path file) {
    this.file = file;
    try {
      text = TextFile.open(file);
      separator = separator(text);
    } catch (final IOException e) {
      close();
      throw new UserException(TextFile.problem(file, e), e);
    }
    records =
        CsvReader.builder()
            .fieldSeparator(separator)
            .trimWhitespacesAroundQuotes(true)
            .allowExtraFields(true)
            .allowMissingFields(true)
            .maxBufferSize(MAX_ROW_LENGTH)
            .ofCsvRecord(text)
            .iterator();
  }

  /**
   * Reads the next row, and returns false at the end of the file.
   *
   * @throws UserException if the file has no numbers, is malformed, or cannot be read.
   */
  public boolean next() {
    while (readFields()) {
      if (fields.isEmpty()) {
        continue;
      }
      if (row > 0
          || fields.stream().anyMatch(NUMBER.asMatchPredicate().or(GROUPED.asMatchPredicate()))) {
        row++;
        return true;
      }
      titles = List.copyOf(fields);
    }
    if (row == 0) {
      final String problem =
          titles.isEmpty()
              ? " is empty"
              : " has no row of numbers: separate the columns with commas, semicolons or tabs";
      throw new UserException("file=" + file + problem);
    }
    return false;
  }

  /** Returns the number of the current row, starting at 1. Skipped lines do not count. */
  public int row() {
    return row;
  }

  /** Returns the number of columns in the current row, without the empty ones at its end. */
  public int columns() {
    return fields.size();
  }

  /**
   * Parses a field as an integer.
   *
   * @param column the column, starting at 1.
   * @param name the column's name in error messages.
   * @throws UserException if the field is not an integer or is too large, or its title names
   *     another column.
   */
  public long integer(final int column, final String name) {
    if (row == 1 && titles.size() == fields.size()) {
      checkTitle(column, name);
    }
    final BigDecimal number = number(column, name, false);
    if (number.scale() > 0 && number.stripTrailingZeros().scale() > 0) {
      throw error(column, name, "is not a whole number" + PLAIN);
    }
    try {
      return number.longValueExact();
    } catch (final ArithmeticException e) {
      throw error(column, name, "is too large");
    }
  }

  /**
   * Parses a non-negative decimal number of seconds, and returns it truncated to nanoseconds.
   *
   * @param column the column, starting at 1.
   * @param name the column's name in error messages.
   * @throws UserException if the field is not such a number or is too large.
   */
  public long secondsAsNanos(final int column, final String name) {
    final BigDecimal number = number(column, name, separator.equals(","));
    if (number.signum() < 0) {
      throw error(column, name, "is less than 0");
    }
    try {
      return number.movePointRight(9).setScale(0, RoundingMode.DOWN).longValueExact();
    } catch (final ArithmeticException e) {
      throw error(column, name, "is too large");
    }
  }

  /**
   * Returns an exception that describes a problem with a field of the current row. Columns start at
   * 1.
   */
  public UserException error(final int column, final String name, final String problem) {
    return new UserException(
        "file=%s line=%s column=%s (%s): %s %s"
            .formatted(file, line, column, name, quote(fields.get(column - 1)), problem));
  }

  /** Returns an exception that describes a problem with the current row. */
  public UserException error(final String problem) {
    return new UserException("file=" + file + " line=" + line + ": " + problem);
  }

  @Override
  public void close() {
    CloseHelper.quietClose(text);
  }

  private static String separator(final BufferedReader text) throws IOException {
    final char[] start = new char[MAX_ROW_LENGTH];
    text.mark(start.length + 1);
    final int length = Math.max(0, text.read(start));
    text.reset();
    final Matcher other = OTHER_SEPARATOR.matcher(new String(start, 0, length));
    return other.find() ? other.group(1) : ",";
  }

  private boolean readFields() {
    try {
      if (!records.hasNext()) {
        return false;
      }
    } catch (final UncheckedIOException e) {
      throw new UserException(TextFile.problem(file, e.getCause()), e);
    } catch (final CsvParseException e) {
      throw new UserException(
          "file=%s is not a CSV file after line %s: look for a stray quote or an endless line"
              .formatted(file, line),
          e);
    }
    final CsvRecord record = records.next();
    line = record.getStartingLineNumber();
    fields.clear();
    record.getFields().forEach(field -> fields.add(PADDING.matcher(field).replaceAll("")));
    while (!fields.isEmpty() && fields.get(fields.size() - 1).isEmpty()) {
      fields.remove(fields.size() - 1);
    }
    return true;
  }

  private void checkTitle(final int column, final String name) {
    final String title = titles.get(column - 1);
    final String words = title.toLowerCase(Locale.ROOT);
    OPPOSITES.forEach(
        (word, opposite) -> {
          if (name.contains(word) && words.contains(opposite) && !words.contains(word)) {
            throw error(
                column,
                name,
                "is under the title " + quote(title) + ": keep LOBSTER's order of columns");
          }
        });
  }

  /** If {@code hasDecimalPoint} is true, a point is known not to separate thousands. */
  private BigDecimal number(final int column, final String name, final boolean hasDecimalPoint) {
    final String field = fields.get(column - 1);
    if (!NUMBER.matcher(field).matches()) {
      final boolean isGrouped = GROUPED.matcher(field).matches();
      throw error(
          column, name, isGrouped ? "has a thousands separator" + PLAIN : "is not a number");
    }
    final BigDecimal number = new BigDecimal(field.replace(',', '.'));
    if (number.scale() < 0) {
      throw error(column, name, "has an exponent in place of its last digits" + PLAIN);
    }
    if (number.scale() == 3
        && AMBIGUOUS.matcher(field).matches()
        && !(hasDecimalPoint && field.contains("."))) {
      throw error(column, name, "may have a thousands separator" + PLAIN);
    }
    return number;
  }

  private static String quote(final String field) {
    final String shown = field.replaceAll("[^ -~]", "?");
    return "'"
        + (shown.length() > MAX_SHOWN_LENGTH ? shown.substring(0, MAX_SHOWN_LENGTH) + "…" : shown)
        + "'";
  }
}
