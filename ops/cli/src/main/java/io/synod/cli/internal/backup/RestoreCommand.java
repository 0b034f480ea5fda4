package io.synod.cli.internal.backup;

import io.synod.cli.internal.JvmSetup;
import io.synod.cli.internal.TaskProgress;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.node.SettingsOptions;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.snapshot.SnapshotException;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import io.synod.server.internal.startup.RestoredData;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod restore}: creates a node's data directory from a backup. */
@Command(
    name = "restore",
    description = {
      "Creates the data directory of one node of a new cluster from a backup.",
      "Run it for every node, with that node's settings and a new cluster.id. Then"
          + " start all nodes with bootstrap=false and the application that the backup"
          + " records."
    },
    exitCodeList = {
      "0:the directory is on disk",
      "1:nothing was created; the reason is printed",
      "2:invalid arguments"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "The backup's directory.")
  private Path directory;

  @Mixin private SettingsOptions settings;

  @Override
  public Integer call() {
    final Backup backup = Backup.read(directory);
    backup.verify();
    final NodeConfig config = SettingsOptions.build(settings.builder());
    final SnapshotMetadata head;
    try {
      head = restored(config, backup.file());
    } catch (final IllegalArgumentException | SnapshotException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final UncheckedIOException e) {
      throw new UserException(
          "the data directory cannot be written: " + e.getCause().getMessage(), e);
    }
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "node %d of cluster %d starts after instance %d with state hash %016x: %s%n",
            config.nodeId(),
            config.clusterId(),
            head.instance(),
            head.stateHash(),
            config.dataDirectory());
    return 0;
  }

  private static SnapshotMetadata restored(final NodeConfig config, final Path file) {
    try (TaskProgress progress = new TaskProgress("restoring", 2 * file.toFile().length())) {
      JvmSetup.allowNativeLibrariesIn(config.dataDirectory());
      return RestoredData.create(config, file, progress::to);
    }
  }
}
