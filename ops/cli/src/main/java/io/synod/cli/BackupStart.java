package io.synod.cli;

import io.synod.archive.Backup;
import io.synod.archive.LogWriter;
import io.synod.paxos.Configuration;
import java.nio.file.Path;

/** Stores the first state of a backup, with a progress bar. */
public final class BackupStart {
  private BackupStart() {}

  /** Calls {@link Backup#begin}. The snapshot may be null. */
  public static LogWriter store(
      final Backup backup,
      final long clusterId,
      final String application,
      final Configuration origin,
      final Path snapshot) {
    final long length = snapshot == null ? 0 : snapshot.toFile().length();
    try (TaskProgress progress = TaskProgress.onTerminal("storing", length)) {
      return backup.begin(clusterId, application, origin, snapshot, progress::to);
    }
  }
}
