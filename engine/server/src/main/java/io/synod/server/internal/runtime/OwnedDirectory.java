package io.synod.server.internal.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * A directory whose lifetime is tied to the process that owns it. The owner holds a lock on a
 * sibling file, and the operating system releases that lock however the process dies. The next
 * process to start can therefore identify the leftovers of a killed process reliably, and removes
 * them.
 */
public final class OwnedDirectory implements AutoCloseable {
  private static final String LOCK_SUFFIX = ".lock";
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");
  private static final int MAX_ATTEMPTS = 16;

  /**
   * The lock files that this process holds. They must never be opened a second time, because
   * closing any channel of a file drops the process's locks on that file.
   */
  private static final Set<Path> HELD_LOCKS = ConcurrentHashMap.newKeySet();

  /**
   * Ends the unique names of this process. A copy of this class in another class loader has its own
   * {@link #HELD_LOCKS}, and recognises by this mark the lock files that it must not open.
   */
  private static final String PROCESS_MARK =
      HexFormat.of()
          .toHexDigits(
              Objects.hash(
                  ProcessHandle.current().pid(), ProcessHandle.current().info().startInstant()));

  private final Path path;
  private final Path lockPath;
  private final FileChannel lock;

  private OwnedDirectory(final Path path, final Path lockPath, final FileChannel lock) {
    this.path = path;
    this.lockPath = lockPath;
    this.lock = lock;
  }

  /**
   * Acquires a directory with a unique name, and removes the directories of dead processes from the
   * same parent. The directory itself is not created.
   *
   * @param name describes the owner, and becomes part of the directory's name.
   * @throws UncheckedIOException if the parent cannot be listed or no lock can be acquired.
   */
  public static OwnedDirectory unique(final Path parent, final String name) {
    removeLeftovers(parent);
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      final String suffix =
          Integer.toHexString(ThreadLocalRandom.current().nextInt()) + PROCESS_MARK;
      final OwnedDirectory directory = lock(parent.resolve(prefix() + name + "-" + suffix));
      if (directory != null) {
        return directory;
      }
    }
    throw new UncheckedIOException(new IOException("cannot create a directory in " + parent));
  }

  /**
   * Acquires the directory at an absolute path, and deletes it if a dead owner has left it behind.
   *
   * @return the directory, or null if a live process owns it.
   * @throws UncheckedIOException if the lock file cannot be opened.
   */
  public static OwnedDirectory take(final Path path) {
    final boolean wasOwned = Files.exists(lockPathOf(path));
    final OwnedDirectory directory = lock(path);
    if (directory != null && wasOwned) {
      delete(path);
    }
    return directory;
  }

  /**
   * Acquires a directory as {@link #unique} does, and creates it for its owner only.
   *
   * @throws IOException if the directory cannot be created.
   */
  public static OwnedDirectory temporary(final Path parent, final String name) throws IOException {
    OwnedDirectory owned = null;
    try {
      owned = unique(parent, name);
      Files.createDirectory(owned.path);
      restrict(owned.path);
      return owned;
    } catch (final IOException | UncheckedIOException e) {
      CloseHelper.quietClose(owned);
      throw e instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) e;
    }
  }

  /**
   * Returns the preferred location for buffers: {@code /dev/shm} if it is writable, or else the
   * temporary directory.
   */
  public static Path memory() {
    return Files.isWritable(SHARED_MEMORY)
        ? SHARED_MEMORY
        : Path.of(System.getProperty("java.io.tmpdir"));
  }

  public Path path() {
    return path;
  }

  /**
   * Restricts access to the directory's owner. A media driver creates its directory world-readable,
   * and its log buffers hold messages in clear text.
   *
   * @throws UncheckedIOException if the permissions cannot be changed.
   */
  public void restrict() {
    try {
      restrict(path);
    } catch (final IOException ex) {
      throw new UncheckedIOException(
          "cannot restrict the permissions of the directory " + path, ex);
    }
  }

  private static void restrict(final Path path) throws IOException {
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }
  }

  /** Releases the lock without deleting the directory. */
  public void release() {
    try {
      Files.deleteIfExists(lockPath);
    } catch (final IOException ignore) {
      // The file remains unlocked, and the next start removes it.
    }
    unlock();
  }

  /** Deletes the directory and releases the lock. */
  @Override
  public void close() {
    delete(path);
    if (!Files.notExists(path)) {
      // A thread or a child process is still writing there. Keep the lock file, so that the next
      // start tries again.
      unlock();
    } else {
      release();
    }
  }

  private static OwnedDirectory lock(final Path path) {
    final Path lockPath = lockPathOf(path);
    final FileChannel lock = tryLock(lockPath);
    return lock == null ? null : new OwnedDirectory(path, lockPath, lock);
  }

  private static Path lockPathOf(final Path path) {
    return path.resolveSibling(path.getFileName() + LOCK_SUFFIX);
  }

  private static FileChannel tryLock(final Path lockPath) {
    if (!HELD_LOCKS.add(lockPath)) {
      return null;
    }
    FileChannel channel = null;
    boolean isLocked = false;
    try {
      Files.createDirectories(lockPath.getParent());
      channel = FileChannel.open(lockPath, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      final FileLock lock = channel.tryLock();
      // Another process's clean-up may have deleted the file after it was opened and before it was
      // locked.
      isLocked = lock != null && Files.exists(lockPath);
      return isLocked ? channel : null;
    } catch (final OverlappingFileLockException ex) {
      return null;
    } catch (final IOException ex) {
      throw new UncheckedIOException(
          "cannot lock a directory: file=" + lockPath + " reason=" + ex, ex);
    } finally {
      if (!isLocked) {
        CloseHelper.quietClose(channel);
        HELD_LOCKS.remove(lockPath);
      }
    }
  }

  private static String prefix() {
    return "synod-" + System.getProperty("user.name").replaceAll("[^A-Za-z0-9]", "_") + "-";
  }

  /** Removes the unique directories of this user's dead processes. */
  static void removeLeftovers(final Path parent) {
    try (DirectoryStream<Path> locks =
        Files.newDirectoryStream(parent, prefix() + "*" + LOCK_SUFFIX)) {
      for (final Path lockPath : locks) {
        removeIfDead(lockPath);
      }
    } catch (final IOException ex) {
      throw new UncheckedIOException("cannot list a directory: directory=" + parent, ex);
    }
  }

  private static void removeIfDead(final Path lockPath) {
    final String name = lockPath.getFileName().toString();
    if (name.endsWith(PROCESS_MARK + LOCK_SUFFIX)) {
      return;
    }
    try {
      CloseHelper.close(
          lock(lockPath.resolveSibling(name.substring(0, name.length() - LOCK_SUFFIX.length()))));
    } catch (final UncheckedIOException ignore) {
      // This process may not open the lock file, so it must not remove the directory.
    }
  }

  private void unlock() {
    CloseHelper.quietClose(lock);
    HELD_LOCKS.remove(lockPath);
  }

  /**
   * Deletes a tree without following symbolic links, which another user may have planted in a
   * shared parent.
   */
  private static void delete(final Path path) {
    try (Stream<Path> walk = Files.walk(path)) {
      walk.sorted(Comparator.reverseOrder()).forEach(each -> each.toFile().delete());
    } catch (final IOException | UncheckedIOException ignore) {
      // The directory does not exist, or another process is deleting it.
    }
  }
}
