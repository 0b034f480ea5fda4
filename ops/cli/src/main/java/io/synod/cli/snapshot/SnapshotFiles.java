package io.synod.cli.snapshot;

import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Resolves a command's argument to snapshot files. */
final class SnapshotFiles {
  private SnapshotFiles() {}

  /** Returns a snapshot's metadata as JSON fields. */
  static Map<String, Object> fields(final SnapshotMetadata head) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("application", head.application());
    fields.put("applicationVersion", head.applicationVersion());
    fields.put("configuration", head.change() == null ? 1 : head.change().number());
    fields.put("clusterId", head.clusterId());
    fields.put("instance", head.instance());
    fields.put("clusterTimeNs", head.clusterTimeNs());
    fields.put("logBytes", head.logBytes());
    fields.put("stateHash", String.format(Locale.ROOT, "%016x", head.stateHash()));
    fields.put("hashVersion", head.hashVersion());
    return fields;
  }

  /**
   * Returns at least one snapshot file, newest first.
   *
   * @param path a node's data directory, the directory of its snapshots, or one snapshot.
   * @throws UserException if there is none.
   */
  static List<Path> of(final Path path) {
    if (Files.isRegularFile(path)) {
      return List.of(path);
    }
    if (Files.notExists(path)) {
      throw new UserException(path + " does not exist");
    }
    try {
      final Path inside = path.resolve("snapshots");
      final List<Path> files =
          Files.isDirectory(inside)
              ? SnapshotDirectory.listWithHistory(path)
              : SnapshotDirectory.list(path);
      if (files.isEmpty()) {
        throw new UserException("there are no snapshots in " + path);
      }
      return files;
    } catch (final IOException e) {
      throw new UserException(path + " cannot be read: " + FileProblem.describe(e), e);
    }
  }
}
