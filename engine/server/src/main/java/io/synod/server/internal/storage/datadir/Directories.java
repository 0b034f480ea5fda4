package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates, lists and publishes directories so that they survive a host crash. */
public final class Directories {
  /** Entries that file systems and volume managers create. Hidden names count as such too. */
  private static final Pattern VOLUME_ENTRY =
      Pattern.compile(
          "\\..*|lost\\+found|a?quota\\.(user|group)|System Volume Information|\\$RECYCLE\\.BIN"
              + "|[#@](recycle|snapshot|eaDir)|~snapshot");

  private Directories() {}

  /** Unlike {@link Files#exists}, this throws if the file system cannot tell. */
  public static boolean exists(final Path path) throws IOException {
    return attributes(path).isPresent();
  }

  /** Unlike {@link Files#isDirectory}, this throws if the file system cannot tell. */
  public static boolean isDirectory(final Path path) throws IOException {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  private static Optional<BasicFileAttributes> attributes(final Path path) throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (final NoSuchFileException ex) {
      return Optional.empty();
    } catch (final IOException ex) {
      // Nothing exists below a regular file, but that error has no exception of its own.
      if (path.getParent() == null || isDirectory(path.getParent())) {
        throw ex;
      }
      return Optional.empty();
    }
  }

  /**
   * Returns the sorted names in a directory, without the entries that a fresh volume has, such as
   * {@code lost+found}. A missing directory is empty.
   */
  public static List<String> contents(final Path directory) throws IOException {
    if (!exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !VOLUME_ENTRY.matcher(name).matches())
          .sorted()
          .toList();
    }
  }

  /**
   * Returns a hidden path on the target's file system in which to assemble contents for {@link
   * #publish}. An existing directory may be a mount point, which cannot be replaced, so the path is
   * then inside it.
   *
   * @param target the absolute path of a directory that is missing or has no {@link #contents}.
   */
  public static Path staging(final Path target) {
    final String name = "." + target.getFileName() + ".part";
    return Files.isDirectory(target) ? target.resolve(name) : target.resolveSibling(name);
  }

  /**
   * Moves assembled contents to the target directory, durably.
   *
   * @param staging the path from {@link #staging}. Its files must already be synced.
   * @param last the name of the file that marks the contents as complete. It is moved last.
   */
  public static void publish(final Path staging, final Path target, final String last)
      throws IOException {
    if (!staging.startsWith(target)) {
      Files.move(staging, target, StandardCopyOption.ATOMIC_MOVE);
      Disk.SYSTEM.sync(target.getParent());
      return;
    }
    for (final String name : contents(staging)) {
      if (!name.equals(last)) {
        movePrivately(staging.resolve(name), target);
      }
    }
    Disk.SYSTEM.sync(target);
    movePrivately(staging.resolve(last), target);
    Disk.SYSTEM.sync(target);
  }

  /**
   * Replaces a small file atomically, through a sibling whose name ends in {@code .new}, and syncs
   * it before returning.
   *
   * @throws IOException if that fails. The file then holds either the old or the new text.
   */
  public static void replace(final Disk disk, final Path file, final String text)
      throws IOException {
    final Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel channel =
        UninterruptibleFiles.protect(
            FileChannel.open(
                fresh,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE))) {
      final ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      disk.sync(fresh, channel);
    }
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    disk.sync(file.getParent());
  }

  /** Unlike the staging directory, an existing target may be readable by others. */
  private static void movePrivately(final Path entry, final Path target) throws IOException {
    if (entry.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(
          entry, PosixFilePermissions.fromString(isDirectory(entry) ? "rwx------" : "rw-------"));
    }
    Files.move(entry, target.resolve(entry.getFileName()));
  }

  /** Returns true if an existing file or directory is on tmpfs. */
  public static boolean isInMemory(final Path path) throws IOException {
    return Files.getFileStore(path).type().equals("tmpfs");
  }

  /** Names the cause of an I/O error. Some exceptions have only a path as their message. */
  public static String reason(final Exception problem) {
    final Throwable cause = problem instanceof UncheckedIOException ? problem.getCause() : problem;
    if (cause instanceof AccessDeniedException) {
      return "permission denied";
    }
    return cause instanceof FileAlreadyExistsException || cause instanceof NotDirectoryException
        ? "a file of that name exists"
        : cause.getMessage();
  }

  /**
   * Creates a directory and any missing parents with owner-only access, and syncs their entries.
   * The entry of an existing directory is synced too, because the process that created it may have
   * died before it did so.
   */
  public static void create(final Disk disk, final Path directory) throws IOException {
    final Path parent = directory.toAbsolutePath().getParent();
    if (Files.isDirectory(directory)) {
      // A mount point in a read-only image has a parent that may not support fsync.
      if (parent != null && Files.isWritable(parent) && Files.isReadable(parent)) {
        disk.sync(parent);
      }
      return;
    }
    create(disk, parent);
    try {
      createForOwner(directory);
    } catch (final FileAlreadyExistsException ex) {
      // Nodes that start at the same time may race to create a shared parent.
      if (!Files.isDirectory(directory)) {
        throw ex;
      }
    }
    disk.sync(parent);
  }

  /** Creates a directory with owner-only access, unless it exists. Its parent must exist. */
  public static void createForOwner(final Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectory(directory);
    }
  }

  /**
   * Deletes a file or a directory tree, if it exists. Unlike Agrona's {@code IoUtil.delete}, it
   * removes dangling links, which a data directory has.
   */
  public static void delete(final Path root) throws IOException {
    if (!exists(root)) {
      return;
    }
    final List<Path> paths;
    try (Stream<Path> walk = Files.walk(root)) {
      paths = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (final Path path : paths) {
      Files.delete(path);
    }
  }
}
