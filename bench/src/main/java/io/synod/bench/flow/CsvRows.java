package io.synod.bench.flow;

import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A strict reader for files of comma-separated numbers, without a header, quoting or empty lines.
 * Errors name the file, line and column.
 */
public final class CsvRows implements AutoCloseable {
  /** The maximum length of a line in bytes. */
  public static final int MAX_LINE_LENGTH = 1 << 16;

  private static final int MAX_COLUMNS = 1 << 12;
  private static final Pattern SECONDS = Pattern.compile("[0-9]+(\\.[0-9]+)?");
  private static final int MAX_SHOWN_LENGTH = 40;

  private final Path file;
  private final InputStream input;
  private final byte[] chunk = new byte[1 << 16];
  private final byte[] line = new byte[MAX_LINE_LENGTH];
  private int chunkPosition;
  private int chunkLength;
  private String[] fields = {};
  private int row;

  /**
   * Opens a file.
   *
   * @throws UserException if it cannot be read.
   */
  public CsvRows(final Path file) {
    this.file = file;
    try {
      if (Files.isDirectory(file)) {
        throw new UserException("file=" + file + " is a directory");
      }
      input = Files.newInputStream(file);
    } catch (final NoSuchFileException e) {
      throw new UserException("file=" + file + " does not exist", e);
    } catch (final IOException e) {
      throw unreadable(e);
    }
  }

  /**
   * Reads the next row, and returns false at the end of the file.
   *
   * @throws UserException if the file is empty, a line is empty or too long, or reading fails.
   */
  public boolean next() {
    final int length = readLine();
    if (length < 0) {
      if (row == 0) {
        throw new UserException("file=" + file + " is empty");
      }
      return false;
    }
    row++;
    if (length == 0) {
      throw error("is empty");
    }
    fields = new String(line, 0, length, StandardCharsets.US_ASCII).split(",", -1);
    if (fields.length > MAX_COLUMNS) {
      throw error("has more than " + MAX_COLUMNS + " columns");
    }
    return true;
  }

  /** Returns the number of the current row, starting at 1. */
  public int row() {
    return row;
  }

  /** Returns the number of columns in the current row. */
  public int columns() {
    return fields.length;
  }

  /**
   * Parses a field as an integer.
   *
   * @param column the column, starting at 1.
   * @param name the column's name in error messages.
   * @throws UserException if the field is not an integer or is too large.
   */
  public long integer(final int column, final String name) {
    final String field = fields[column - 1];
    try {
      return Long.parseLong(field);
    } catch (final NumberFormatException e) {
      throw error(column, name, field.matches("-?[0-9]+") ? "is too large" : "is not a number");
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
    final String field = fields[column - 1];
    if (!SECONDS.matcher(field).matches()) {
      throw error(column, name, "is not a number");
    }
    try {
      return new BigDecimal(field)
          .movePointRight(9)
          .setScale(0, RoundingMode.DOWN)
          .longValueExact();
    } catch (final ArithmeticException e) {
      throw error(column, name, "is too large");
    }
  }

  /**
   * Returns an exception that describes a problem with a field of the current row. Columns start at
   * 1.
   */
  public UserException error(final int column, final String name, final String problem) {
    final String field = fields[column - 1].replaceAll("[^ -~]", "?");
    final String shown =
        field.length() > MAX_SHOWN_LENGTH ? field.substring(0, MAX_SHOWN_LENGTH) + "…" : field;
    return new UserException(
        "file=%s line=%s column=%s (%s): '%s' %s"
            .formatted(file, row, column, name, shown, problem));
  }

  /** Returns an exception that describes a problem with the current row. */
  public UserException error(final String problem) {
    return new UserException("file=" + file + " line=" + row + ": " + problem);
  }

  @Override
  public void close() {
    try {
      input.close();
    } catch (final IOException e) {
      throw unreadable(e);
    }
  }

  /** Reads a line and returns its length without the terminator, or -1 at the end of the file. */
  private int readLine() {
    int length = 0;
    while (true) {
      if (chunkPosition == chunkLength && !fill()) {
        return length == 0 ? -1 : withoutReturn(length);
      }
      final byte next = chunk[chunkPosition++];
      if (next == '\n') {
        return withoutReturn(length);
      }
      if (length == MAX_LINE_LENGTH) {
        row++;
        throw error("is longer than " + MAX_LINE_LENGTH + " bytes; is this a file of numbers?");
      }
      line[length++] = next;
    }
  }

  private int withoutReturn(final int length) {
    return length > 0 && line[length - 1] == '\r' ? length - 1 : length;
  }

  private boolean fill() {
    try {
      chunkPosition = 0;
      chunkLength = Math.max(0, input.read(chunk));
      return chunkLength > 0;
    } catch (final IOException e) {
      throw unreadable(e);
    }
  }

  private UserException unreadable(final IOException cause) {

    return new UserException(
        "file=" + file + " cannot be read: " + FileProblem.describe(cause), cause);
  }
}
