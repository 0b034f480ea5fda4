package io.synod.cli.archive;

import io.synod.archive.Archive;
import io.synod.archive.Backup;
import io.synod.archive.SnapshotEntry;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.FileProblem;
import io.synod.cli.Json;
import io.synod.cli.StoreArguments;
import io.synod.cli.TaskProgress;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.Rehearsal;
import io.synod.cli.journal.ReplayStart;
import io.synod.cli.members.SeedOptions;
import io.synod.server.internal.clients.export.ExportClient;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod backup}: writes a running cluster's state as a small archive. */
@Command(
    name = "backup",
    description = {
      "Backs up a running cluster once.",
      "A backup is an archive with one snapshot, which contains everything that was committed"
          + " before this command started. synod archive verify checks it.",
      "If it is given the application, it then rehearses a restart: it loads the snapshot in its own process, follows the cluster's log for a few seconds, and compares with the recorded hashes."
    },
    exitCodeList = {
      "0:the backup is stored and was read back",
      "1:the backup or the rehearsal failed; the reason is printed",
      "2:invalid arguments"
    })
public final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "DESTINATION",
      description = "A new or empty directory, s3://BUCKET/PREFIX, or - for standard output.")
  private String location;

  @Mixin private SeedOptions seeds;
  @Mixin private ExportOptions cluster;
  @Mixin private StoreArguments store;

  @Mixin private ApplicationOptions applications;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    final boolean isStream = location.equals(Archive.STREAM);
    final PrintWriter err = spec.commandLine().getErr();
    final Path workDirectory = cluster.workDirectory();
    return Termination.guard(
        () -> {
          final Path file = Files.createTempFile(workDirectory, "synod-snapshot-", "");
          try (ExportClient log =
                  cluster.subscribe(seeds.cluster(), seeds.identity(), err::println);
              Backup backup = new Backup(location, store.options(), workDirectory)) {
            final ExportClient.Cluster source = log.cluster();
            if (source.appliedThrough() == 0) {
              throw new UserException("the cluster has committed nothing yet, so it has no state");
            }
            // The snapshot's length is not known in advance.
            try (TaskProgress progress = new TaskProgress("backup", -1)) {
              log.downloadSnapshot(source.appliedThrough(), file, progress::to);
            }
            final SnapshotEntry entry = backup.write(source, file, System.out);
            if (isStream && System.out.checkError()) {
              throw new UserException(
                  "the backup is incomplete: standard output cannot be written");
            }
            final SnapshotMetadata head = SnapshotReader.head(file);
            final Rehearsal rehearsal =
                applications.isGiven()
                    ? rehearse(new LiveHistory(log, source), new ReplayStart(file, head))
                    : null;
            print(isStream ? err : spec.commandLine().getOut(), head, entry, rehearsal);
            return 0;
          } catch (final IOException e) {
            throw new UserException("the backup failed: " + FileProblem.describe(e), e);
          } finally {
            Files.deleteIfExists(file);
          }
        });
  }

  /** A backup that fails the rehearsal is kept, because corrected code may be able to use it. */
  private Rehearsal rehearse(final ClusterHistory history, final ReplayStart start) {
    try (ApplicationLoader loader = applications.open()) {
      return Rehearsal.run(history, start, loader.forData(history.application(), "the backup"));
    } catch (final UserException e) {
      throw new UserException("the backup is stored, but " + e.getMessage(), e);
    }
  }

  private void print(
      final PrintWriter out,
      final SnapshotMetadata head,
      final SnapshotEntry entry,
      final Rehearsal rehearsal) {
    final String hash = String.format(Locale.ROOT, "%016x", head.stateHash());
    if (json) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("location", location);
      fields.put("application", head.application());
      fields.put("applicationVersion", head.applicationVersion());
      fields.put("clusterId", head.clusterId());
      fields.put("instance", head.instance());
      fields.put("stateHash", hash);
      fields.put("bytes", entry.bytes());
      fields.put("checked", rehearsal == null ? "bytes" : "restart");
      fields.put("rehearsal", rehearsal);
      out.print(Json.text(fields));
      out.flush();
    } else {
      out.printf(
          Locale.ROOT,
          "backup in %s: cluster %d as of instance %d, state hash %s, %,d bytes, application %s, version %d%n",
          location,
          head.clusterId(),
          head.instance(),
          hash,
          entry.bytes(),
          head.application(),
          head.applicationVersion());
      out.println(rehearsal == null ? Rehearsal.BYTES_ONLY : rehearsal);
    }
  }
}
