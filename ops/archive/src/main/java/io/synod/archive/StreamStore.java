package io.synod.archive;

import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.PacedWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * An archive as one stream, which is a ZIP file of its objects. They are kept in a temporary
 * directory. The descriptor sorts last, so a stream that is cut between objects lacks it.
 */
final class StreamStore extends DirectoryStore {
  private final Path directory;
  private final String source;

  private StreamStore(final Path directory, final String source) {
    super(directory);
    this.directory = directory;
    this.source = source;
  }

  static StreamStore empty(final String source, final Path scratch) throws IOException {
    return new StreamStore(Files.createTempDirectory(scratch, "synod-archive-"), source);
  }

  static StreamStore unpack(final InputStream input, final String source, final Path scratch)
      throws IOException {
    final StreamStore store = empty(source, scratch);
    try (ZipInputStream zip = new ZipInputStream(input)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.getName().matches("([-\\w]+/){0,3}[-\\w]+")) {
          throw new IOException("it has a foreign entry, " + entry.getName());
        }
        final Path file = store.directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        try (OutputStream output = PacedWriter.create(file)) {
          zip.transferTo(output);
        }
      }
      // The writer of a pipe fails if the rest is not read.
      input.transferTo(OutputStream.nullOutputStream());
      return store;
    } catch (final IOException | IllegalArgumentException e) {
      store.close();
      throw new IOException(
          e instanceof EOFException || e instanceof ZipException
              ? "it is truncated or damaged: copy it again, or use another backup"
              : Directories.reason(e),
          e);
    }
  }

  void pack(final OutputStream output) throws IOException {
    final ZipOutputStream zip = new ZipOutputStream(output);
    zip.setLevel(Deflater.BEST_SPEED);
    for (final String name : list("", "")) {
      zip.putNextEntry(new ZipEntry(name));
      Files.copy(directory.resolve(name), zip);
    }
    zip.finish();
    zip.flush();
  }

  @Override
  public String locate(final String name) {
    return name.isEmpty() ? source : name + " in " + source;
  }

  @Override
  public void close() {
    try {
      Directories.delete(directory);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
