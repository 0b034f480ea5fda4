package io.synod.cli.journal;

import io.synod.cli.FileProblem;
import io.synod.cli.SettingsSources;
import io.synod.cli.UserException;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.HistoryFiles;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The DIR argument of the journal commands, and access to the files in that data directory. */
final class JournalFiles {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "A node's data.dir (default: this host's).")
  private Path directory;

  JournalFiles() {}

  JournalFiles(final Path directory) {
    this.directory = directory;
  }

  Path directory() {
    directory = SettingsSources.orDataDirectory(directory, spec);
    return directory;
  }

  JournalReader open() {
    if (!Files.isDirectory(directory())) {
      throw new UserException(
          directory
              + (Files.exists(directory)
                  ? " is a file"
                  : Files.notExists(directory) ? " does not exist" : ": permission denied"));
    }
    try {
      return JournalReader.withHistory(directory);
    } catch (final JournalException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /** Returns null if the directory's manifest is unreadable. */
  StoredMembership membership() {
    try {
      return StoredMembership.read(directory());
    } catch (final JournalException e) {
      return null;
    }
  }

  /** The directory's snapshots, newest first. */
  List<Path> snapshots() {
    try {
      return SnapshotDirectory.listWithHistory(directory());
    } catch (final IOException e) {
      throw new UserException(
          "the snapshots in " + directory + " cannot be listed: " + FileProblem.describe(e), e);
    }
  }

  /** Follows a snapshot that a running node has moved to the history. */
  Path located(final Path snapshot) {
    final Path moved = directory().resolve(HistoryFiles.DIRECTORY).resolve(snapshot.getFileName());
    return Files.exists(moved) ? moved : snapshot;
  }

  /** Returns a file's path relative to the data directory. */
  String name(final Path file) {
    return directory().relativize(file).toString();
  }
}
