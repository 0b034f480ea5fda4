package io.synod.acceptance.chaos;

import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Text files that one process appends to while another reads them. */
final class LineFile {
  private LineFile() {}

  /** Appends each line with one system call, so that written lines survive SIGKILL. */
  static final class Writer implements Closeable {
    private final FileOutputStream output;

    /** Opens the file. A write that spans two pages can be torn, so this removes a partial line. */
    Writer(final Path file) throws IOException {
      final Reader reader = new Reader(file);
      reader.poll();
      output = new FileOutputStream(file.toFile(), true);
      output.getChannel().truncate(reader.position);
    }

    void append(final String line) {
      try {
        output.write((line + "\n").getBytes(StandardCharsets.ISO_8859_1));
      } catch (final IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      output.close();
    }
  }

  /** Follows a file, which need not exist yet. */
  static final class Reader {
    private final Path file;
    private long position;

    Reader(final Path file) {
      this.file = file;
    }

    /** Returns the complete lines that were appended since the last call. */
    List<String> poll() throws IOException {
      if (!Files.exists(file)) {
        return List.of();
      }
      try (RandomAccessFile input = new RandomAccessFile(file.toFile(), "r")) {
        final byte[] bytes = new byte[Math.toIntExact(input.length() - position)];
        input.seek(position);
        final int length = Math.max(0, input.read(bytes));
        final String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
        final int end = text.lastIndexOf('\n') + 1;
        position += end;
        return text.substring(0, end).lines().toList();
      }
    }
  }
}
