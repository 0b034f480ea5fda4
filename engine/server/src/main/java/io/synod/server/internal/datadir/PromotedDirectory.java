package io.synod.server.internal.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Predicate;

/**
 * Replaces the contents of a data directory with those of a new cluster, after an observer was
 * promoted. The directory itself stays, because it may be a mount point. The former contents move
 * into a subdirectory, and nothing is deleted. A crash at any step is repaired by repeating the
 * call.
 */
public final class PromotedDirectory {
  private static final String PENDING = ".promoted";
  private static final String FORMER_PREFIX = "cluster-";

  private PromotedDirectory() {}

  /** Returns the place in which a running node creates its next data directory. */
  public static Path pending(final Path directory) {
    return directory.resolve(PENDING);
  }

  /** Returns true if the next data directory is complete, and has not been activated yet. */
  public static boolean isPending(final Path directory) {
    return StoredMembership.exists(pending(directory));
  }

  /** Returns the place that keeps the data of the former cluster. */
  public static Path former(final Path directory, final long clusterId) {
    return directory.resolve(FORMER_PREFIX + clusterId);
  }

  /**
   * Activates the pending data directory of a stopped node.
   *
   * @param stays selects further names that do not belong to the former cluster.
   * @throws JournalException if the node is running or a file cannot be moved.
   */
  @SuppressWarnings("try") // The lock is only held.
  public static void activate(final Path directory, final Predicate<String> stays) {
    final Path manifest = directory.resolve(NodeManifest.FILE_NAME);
    final Path pending = pending(directory);
    try (DirectoryLock lock = DirectoryLock.take(directory)) {
      // The manifest is replaced last, so until then it names the former cluster.
      final Path former = former(directory, NodeManifest.read(directory).clusterId());
      if (!StoredMembership.exists(former)) {
        Directories.create(Disk.SYSTEM, former);
        moveContents(directory, former, stays.or(name -> name.startsWith(FORMER_PREFIX)));
        final Path copy = former.resolve("." + NodeManifest.FILE_NAME);
        Files.copy(manifest, copy, StandardCopyOption.REPLACE_EXISTING);
        Disk.SYSTEM.sync(copy);
        moveDurably(copy, former.resolve(NodeManifest.FILE_NAME));
      }
      moveContents(pending, directory, name -> false);
      moveDurably(pending.resolve(NodeManifest.FILE_NAME), manifest);
      Directories.delete(pending);
    } catch (final IOException e) {
      throw new JournalException(
          "the promotion cannot be completed: directory="
              + directory
              + " reason="
              + Directories.reason(e)
              + "; correct that and start the node again",
          e);
    }
  }

  private static void moveContents(final Path from, final Path to, final Predicate<String> stays)
      throws IOException {
    for (final String name : Directories.contents(from)) {
      if (!name.equals(NodeManifest.FILE_NAME)
          && !name.equals(DirectoryLock.FILE_NAME)
          && !stays.test(name)) {
        Files.move(from.resolve(name), to.resolve(name));
      }
    }
    Disk.SYSTEM.sync(to);
    Disk.SYSTEM.sync(from);
  }

  private static void moveDurably(final Path from, final Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    Disk.SYSTEM.sync(to.getParent());
  }
}
