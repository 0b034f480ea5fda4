package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.PacedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Keeps each object in a file that only the owner can read. */
class DirectoryStore implements ObjectStore {
  private static final int PAGE = 1000;
  private static final String PARTIAL = ".partial-";
  private static final Duration ABANDONED = Duration.ofHours(1);

  private final Path root;
  private final Disk disk;
  private volatile boolean isSwept;

  /** Why a folder could not be synced, or null. A second fsync would succeed, and prove nothing. */
  private volatile IOException failedSync;

  DirectoryStore(final Path root) {
    this(root, Disk.SYSTEM);
  }

  DirectoryStore(final Path root, final Disk disk) {
    this.disk = new WatchedDisk(disk);
    this.root = root.toAbsolutePath().normalize();
    if (Files.isRegularFile(root)) {
      throw new ArchiveException(root + " is a file: name a directory");
    }
  }

  @Override
  public void put(final String name, final long length, final Content content) {
    final Path file = root.resolve(name);
    try {
      checkSynced();
      Directories.create(disk, file.getParent());
      sweep();
      final Path partial = Files.createTempFile(root, PARTIAL, "");
      try (PacedWriter output = PacedWriter.create(partial);
          InputStream input = content.open()) {
        input.transferTo(output);
        output.sync();
        publish(partial, file);
      } finally {
        Files.deleteIfExists(partial);
      }
      disk.sync(file.getParent());
    } catch (final IOException e) {
      checkSynced();
      throw failure("write", name, e);
    }
    // Linux may have told only another thread that this name is lost.
    checkSynced();
  }

  private void checkSynced() {
    if (failedSync != null) {
      throw new ArchiveException(
          Kind.FATAL,
          "an fsync of a folder in "
              + locate("")
              + " has failed ("
              + failedSync.getMessage()
              + "), so objects that it shows may not be on the disk: repair the disk, mount it"
              + " again or reboot, and then run synod archive verify",
          failedSync);
    }
  }

  /** Unlike a rename, a link never replaces a file. */
  private static void publish(final Path partial, final Path file) throws IOException {
    try {
      Files.createLink(file, partial);
    } catch (final FileSystemException | UnsupportedOperationException e) {
      // Some network file systems have no hard links.
      if (!Files.exists(file)) {
        Files.move(partial, file);
      }
    }
  }

  /** Deletes the partial files of processes that were killed. */
  private void sweep() throws IOException {
    if (!isSwept) {
      final long limit = System.currentTimeMillis() - ABANDONED.toMillis();
      for (final String name : names(root)) {
        if (name.startsWith(PARTIAL) && root.resolve(name).toFile().lastModified() < limit) {
          Files.deleteIfExists(root.resolve(name));
        }
      }
      isSwept = true;
    }
  }

  @Override
  public <T> T get(final String name, final Reader<T> reader) {
    try (InputStream input = Files.newInputStream(root.resolve(name))) {
      return reader.read(input);
    } catch (final NoSuchFileException e) {
      throw ArchiveException.missing(locate(name));
    } catch (final IOException e) {
      throw failure("read", name, e);
    }
  }

  @Override
  public List<String> page(final String folder, final String after) {
    final List<String> page = new ArrayList<>();
    try {
      collect(folder, after, page);
    } catch (final IOException e) {
      throw failure("list", folder, e);
    }
    return page;
  }

  private void collect(final String folder, final String after, final List<String> page)
      throws IOException {
    for (final String child : names(root.resolve(folder))) {
      final String name = folder + child;
      if (page.size() < PAGE && (name.compareTo(after) > 0 || after.startsWith(name + "/"))) {
        if (Files.isDirectory(root.resolve(name))) {
          collect(name + "/", after, page);
        } else {
          page.add(name);
        }
      }
    }
  }

  private static List<String> names(final Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.equals("lost+found"))
          .sorted()
          .toList();
    } catch (final NoSuchFileException e) {
      return List.of();
    } catch (final UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void delete(final String name) {
    // The object that replaces this one may be lost.
    checkSynced();
    try {
      Path path = root.resolve(name);
      do {
        Files.deleteIfExists(path);
        path = path.getParent();
        // Deleting a link to a folder would succeed although the folder is not empty.
      } while (!path.equals(root) && !Files.isSymbolicLink(path));
    } catch (final DirectoryNotEmptyException expected) {
      // Only empty folders go with their last object.
    } catch (final IOException e) {
      throw failure("delete", name, e);
    }
  }

  @Override
  public String locate(final String name) {
    return root.resolve(name).toString();
  }

  @Override
  public void close() {}

  private ArchiveException failure(final String verb, final String name, final IOException e) {
    final boolean isFatal =
        e instanceof AccessDeniedException || e instanceof FileAlreadyExistsException;
    return new ArchiveException(
        isFatal ? Kind.FATAL : Kind.UNAVAILABLE,
        "cannot " + verb + " " + locate(name) + ": " + Directories.reason(e),
        e);
  }

  /**
   * Remembers a failed fsync of a folder. A file's is not repeated, because each is written anew.
   */
  private final class WatchedDisk implements Disk {
    private final Disk delegate;

    WatchedDisk(final Disk delegate) {
      this.delegate = delegate;
    }

    @Override
    public void sync(final Path file, final FileChannel channel) throws IOException {
      delegate.sync(file, channel);
    }

    @Override
    public void sync(final Path folder) throws IOException {
      try {
        delegate.sync(folder);
      } catch (final IOException e) {
        // A FileSystemException means that the folder could not be opened, so no fsync ran.
        if (!(e instanceof FileSystemException)) {
          failedSync = e;
        }
        throw e;
      }
    }
  }
}
