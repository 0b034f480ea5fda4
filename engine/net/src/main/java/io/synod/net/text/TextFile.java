package io.synod.net.text;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.CloseHelper;

/** Reads UTF-8 text without the byte order mark that Windows editors and spreadsheets write. */
public final class TextFile {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private TextFile() {}

  /** Opens a file that may be too long for {@link #lines}. */
  public static BufferedReader open(final Path file) throws IOException {
    final BufferedReader reader = Files.newBufferedReader(file);
    try {
      reader.mark(1);
      if (reader.read() != BYTE_ORDER_MARK) {
        reader.reset();
      }
      return reader;
    } catch (final IOException e) {
      CloseHelper.quietClose(reader);
      throw e;
    }
  }

  /**
   * Returns the lines of a file.
   *
   * @throws IllegalArgumentException with the {@link #problem}, if the file cannot be read.
   */
  public static List<String> lines(final Path file) {
    try (BufferedReader reader = open(file)) {
      // Files that were joined, such as a chain of certificates, can have a mark on any line.
      return reader.lines().map(line -> line.replaceFirst("^" + BYTE_ORDER_MARK, "")).toList();
    } catch (final UncheckedIOException e) {
      throw new IllegalArgumentException(problem(file, e.getCause()), e.getCause());
    } catch (final IOException e) {
      throw new IllegalArgumentException(problem(file, e), e);
    }
  }

  /** Tells the user why a file cannot be read. */
  public static String problem(final Path file, final IOException error) {
    if (error instanceof NoSuchFileException) {
      return "there is no such file: " + file;
    }
    if (error instanceof CharacterCodingException) {
      return file + " is not UTF-8 text: save it as UTF-8";
    }
    if (error instanceof AccessDeniedException) {
      return file + " cannot be read: permission denied";
    }
    return file
        + " cannot be read: "
        + (error instanceof FileSystemException e ? e.getReason() : error.getMessage());
  }
}
