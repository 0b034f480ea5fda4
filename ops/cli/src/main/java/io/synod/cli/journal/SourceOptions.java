package io.synod.cli.journal;

import io.synod.archive.Archive;
import io.synod.archive.ArchiveException;
import io.synod.archive.StoreOptions;
import io.synod.cli.StoreArguments;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say how to read a {@link ClusterHistory}. */
public final class SourceOptions {
  @Option(
      names = "--include-unchosen",
      description = "From a data directory, also apply the votes that are not known to be chosen.")
  private boolean includesUnchosen;

  @Mixin private StoreArguments store;

  /**
   * Opens an archive or a data directory.
   *
   * @param scratch an existing directory, in which downloaded snapshots are kept until the history
   *     is closed.
   */
  public ClusterHistory open(final String source, final Path scratch) {
    if (!source.startsWith("s3://")
        && !source.equals(Archive.STREAM)
        && !Archive.isArchive(Path.of(source))) {
      return new DirectoryHistory(Path.of(source), includesUnchosen);
    }
    Archive archive = null;
    try {
      archive =
          TaskProgress.during("opening", () -> Archive.open(source, store.options(), scratch));
      return new ArchiveHistory(archive, scratch);
    } catch (final ArchiveException e) {
      CloseHelper.quietClose(archive);
      throw new UserException(e.getMessage(), e);
    }
  }

  public StoreOptions storeOptions() {
    return store.options();
  }

  public boolean includesUnchosen() {
    return includesUnchosen;
  }
}
