package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.config.Remedies;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The layout of a data directory, and the checks that it is empty or belongs to a given node. */
public final class DataDirectory {
  public static final String SEGMENTS = "segments";
  public static final String QUEUE_VIEW = "journal";
  public static final String SEGMENT_SUFFIX = ".cq4";
  public static final String QUEUE_METADATA = "metadata.cq4t";
  private static final String INCARNATION_PATTERN = "[0-9]{19}";

  private DataDirectory() {}

  /**
   * Returns true if a data directory has a file of the given name.
   *
   * @throws JournalException if the file system cannot tell.
   */
  public static boolean has(final Path directory, final String name) {
    try {
      return Directories.exists(directory.resolve(name));
    } catch (final IOException ex) {
      throw new JournalException(
          "the data directory "
              + directory
              + " cannot be read: "
              + Directories.reason(ex)
              + "; check the disk, and the owner and mode of the volume",
          ex);
    }
  }

  /** Refuses a directory without a manifest that has other files, or that cannot be listed. */
  public static void checkEmpty(final Path directory, final int nodeId) throws IOException {
    if (Files.isDirectory(directory) && !Files.isExecutable(directory)) {
      throw new AccessDeniedException(directory.toString());
    }
    final List<String> others = new ArrayList<>(Directories.contents(directory));
    others.removeAll(List.of(DirectoryLock.FILE_NAME, NodeManifest.NEW_FILE_NAME));
    // Chronicle creates the directory that it is asked to read, even before the node's first start.
    final Path view = directory.resolve(QUEUE_VIEW);
    if (Files.isDirectory(view)
        && Directories.contents(view).stream().allMatch(QUEUE_METADATA::equals)) {
      others.remove(QUEUE_VIEW);
    }
    if (!others.isEmpty()) {
      throw new JournalException(
          "the data directory "
              + directory
              + " has no manifest file but contains other files, such as "
              + others.get(0)
              + "; either it is not a data directory or its manifest was lost. For a new"
              + " node, use an empty directory or a new subdirectory. If the manifest was lost, "
              + Remedies.replace(nodeId));
    }
  }

  /** Checks that the ids which a directory records are those in the settings. */
  public static void checkOwner(
      final Path directory,
      final long clusterId,
      final long nodeId,
      final long wantedClusterId,
      final long wantedNodeId) {
    if (clusterId != wantedClusterId || nodeId != wantedNodeId) {
      throw new JournalException(
          "the data directory "
              + directory
              + " belongs to clusterId="
              + clusterId
              + " nodeId="
              + nodeId
              + ", not to clusterId="
              + wantedClusterId
              + " nodeId="
              + wantedNodeId
              + "; check data.dir. If this node's own directory is lost, "
              + Remedies.replace(wantedNodeId));
    }
  }

  /** Lists the segment directories of all incarnations, oldest first. */
  public static List<Path> incarnations(final Path directory) throws IOException {
    final Path segments = directory.resolve(SEGMENTS);
    if (Files.notExists(segments)) {
      return List.of();
    }
    try (Stream<Path> paths = Files.list(segments)) {
      return paths
          .filter(path -> path.getFileName().toString().matches(INCARNATION_PATTERN))
          .sorted()
          .toList();
    }
  }

  public static long incarnationOf(final Path path) {
    return Long.parseLong(path.getFileName().toString());
  }

  /** Lists the segment files of all incarnations, in no particular order within an incarnation. */
  public static List<Path> segmentFiles(final Path directory) throws IOException {
    final List<Path> files = new ArrayList<>();
    for (final Path incarnation : incarnations(directory)) {
      try (Stream<Path> paths = Files.list(incarnation)) {
        paths.filter(path -> path.toString().endsWith(SEGMENT_SUFFIX)).forEach(files::add);
      } catch (final NoSuchFileException ex) {
        // A running node has compacted the last segment of this incarnation.
        if (Files.isSymbolicLink(incarnation)) {
          throw ex;
        }
      }
    }
    return files;
  }
}
