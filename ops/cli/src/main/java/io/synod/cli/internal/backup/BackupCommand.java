package io.synod.cli.internal.backup;

import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.AdminOptions;
import io.synod.cli.internal.ApplicationLoader;
import io.synod.cli.internal.ApplicationOptions;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.FileProblem;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.SnapshotVerifier;
import io.synod.cli.internal.Termination;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.status.ClusterFinder;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.datadir.Directories;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import io.synod.server.internal.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod backup}: backs up a running cluster. */
@Command(
    name = "backup",
    description = {
      "Backs up a running cluster, or verifies a backup (backup verify DIR).",
      "A backup is a snapshot that contains everything committed before this command"
          + " started. A follower takes it while the cluster keeps running."
    },
    exitCodeList = {
      "0:the backup is on disk and was read back",
      "1:the backup failed; the reason is printed",
      "2:invalid arguments"
    },
    subcommands = BackupCommand.VerifyCommand.class)
public final class BackupCommand implements Callable<Integer> {
  private static final long MIB = 1024 * 1024;

  @Spec private CommandSpec spec;

  @Mixin private AdminOptions admin;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "The destination, a new or empty directory.")
  private Path directory;

  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "The addresses of any members, separated by commas.")
  private List<String> nodes = List.of();

  @Option(
      names = "--rate",
      paramLabel = "MIB",
      defaultValue = "100",
      description = "The maximum download rate in MiB/s (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    if (directory == null || nodes.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "specify the destination and the cluster: backup DIR --nodes HOST:PORT,…");
    }
    Arguments.checkPositive(spec, "--rate", rate);
    final List<Endpoint> endpoints = admin.adminApis(nodes);
    checkEmpty();
    final AdminClient client = admin.client(null);
    final Backup backup =
        Termination.guard(
            () ->
                new BackupRun(
                        ClusterFinder.adminApis(client, endpoints),
                        client,
                        directory,
                        rate * MIB,
                        spec.commandLine().getErr())
                    .run());
    print(spec, backup, json, "backup in ");
    return 0;
  }

  private void checkEmpty() {
    try {
      if (Files.isRegularFile(directory)) {
        throw new UserException("DIR=" + directory + " is a file");
      }
      if (!Directories.contents(directory).isEmpty()) {
        throw new UserException("DIR=" + directory + " is not empty: use a new or empty directory");
      }
    } catch (final IOException e) {
      throw new UserException(
          "DIR=" + directory + " cannot be read: " + FileProblem.describe(e), e);
    }
  }

  private static void print(
      final CommandSpec spec, final Backup backup, final boolean isJson, final String intro) {
    final SnapshotMetadata head = SnapshotReader.head(backup.file());
    if (isJson) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("directory", backup.directory().toString());
      fields.put("application", head.application());
      fields.put("applicationVersion", head.applicationVersion());
      fields.put("clusterId", backup.clusterId());
      fields.put("instance", backup.instance());
      fields.put("stateHash", String.format(Locale.ROOT, "%016x", backup.stateHash()));
      fields.put("source", backup.source());
      fields.put("takenAt", backup.takenAt().toString());
      fields.put("bytes", backup.bytes());
      spec.commandLine().getOut().print(Json.text(fields));
    } else {
      spec.commandLine()
          .getOut()
          .printf(
              Locale.ROOT,
              "%s%s: cluster %d as of instance %d, state hash %016x, %,d bytes, application %s,"
                  + " version %d, from %s at %s%n",
              intro,
              backup.directory(),
              backup.clusterId(),
              backup.instance(),
              backup.stateHash(),
              backup.bytes(),
              head.application(),
              head.applicationVersion(),
              backup.source(),
              backup.takenAt());
    }
  }

  /** {@code synod backup verify}: verifies a backup. */
  @Command(
      name = "verify",
      description =
          "Verifies a backup's checksums. With --application, also loads it and compares"
              + " the state hash.",
      exitCodeList = {
        "0:the backup is intact",
        "1:the backup is corrupt, missing or cannot be loaded",
        "2:invalid arguments"
      })
  static final class VerifyCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "The backup's directory.")
    private Path directory;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Mixin private ApplicationOptions applications;

    @Override
    public Integer call() {
      final Backup backup = Backup.read(directory);
      try (ApplicationLoader loader = applications.open()) {
        SnapshotVerifier.checkLoads(backup.file(), backup.verify(), loader);
      }
      print(spec, backup, json, "intact: ");
      return 0;
    }
  }
}
