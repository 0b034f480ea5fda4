package io.synod.cli.archive;

import io.synod.archive.Archive;
import io.synod.archive.Backup;
import io.synod.archive.LogWriter;
import io.synod.cli.AdminOptions;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.BackupStart;
import io.synod.cli.ClusterOptions;
import io.synod.cli.FileProblem;
import io.synod.cli.Json;
import io.synod.cli.StoreArguments;
import io.synod.cli.TaskProgress;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.Rehearsal;
import io.synod.cli.journal.ReplayStart;
import io.synod.server.internal.node.export.ExportClient;
import io.synod.server.internal.node.export.LogCompactedException;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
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
      "No snapshot is taken of an Aeron Cluster service. Its backup has the newest snapshot that exists, if any, and the log after it.",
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

  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;
  @Mixin private ExportOptions export;
  @Mixin private StoreArguments store;

  @Mixin private ApplicationOptions applications;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    final PrintWriter err = spec.commandLine().getErr();
    final Path workDirectory = export.workDirectory();
    return Termination.guard(
        () -> {
          final Path file = Files.createTempFile(workDirectory, "synod-snapshot-", "");
          try (ExportClient log = export.subscribe(cluster, admin.identity(), err::println);
              Backup backup = new Backup(location, store.options(), workDirectory)) {
            write(log, backup, file);
            return 0;
          } catch (final IOException e) {
            throw new UserException("the backup failed: " + FileProblem.describe(e), e);
          } catch (final LogCompactedException e) {
            throw new UserException("the backup failed: " + e.getMessage() + "; repeat it", e);
          } finally {
            Files.deleteIfExists(file);
          }
        });
  }

  private void write(final ExportClient log, final Backup backup, final Path file)
      throws IOException, LogCompactedException {
    final ExportClient.Cluster source = log.cluster();
    if (source.appliedThrough() == 0) {
      throw new UserException("the cluster has committed nothing yet, so it has no state");
    }
    final ReplayStart start = download(log, source.snapshotFor(source.appliedThrough()), file);
    final LiveHistory history = new LiveHistory(log, source);
    final LogWriter values =
        BackupStart.store(
            backup, source.clusterId(), source.application(), source.origin(), start.file());
    history.readApplied(start.instance(), values::onValue);
    final long bytes = backup.finish(System.out);
    if (isStream() && System.out.checkError()) {
      throw new UserException("the backup is incomplete: standard output cannot be written");
    }
    final Rehearsal rehearsal = applications.isGiven() ? rehearse(history, start) : null;
    print(source, start, values.lastInstance(), bytes, rehearsal);
  }

  private static ReplayStart download(
      final ExportClient log, final long minInstance, final Path file) throws IOException {
    if (minInstance == 0) {
      return ReplayStart.EMPTY;
    }
    // The snapshot's length is not known in advance.
    try (TaskProgress progress = new TaskProgress("backup", -1)) {
      log.downloadSnapshot(minInstance, file, progress::to);
    }
    return new ReplayStart(file, SnapshotReader.head(file));
  }

  private boolean isStream() {
    return location.equals(Archive.STREAM);
  }

  /** A backup that fails the rehearsal is kept, because corrected code may be able to use it. */
  private Rehearsal rehearse(final ClusterHistory history, final ReplayStart start) {
    try (ApplicationLoader loader = applications.open()) {
      return Rehearsal.run(history, start, loader.forData(history.application(), "the backup"));
    } catch (final UserException e) {
      throw new UserException("the backup is stored, but " + e.getMessage(), e);
    }
  }

  /** The hash and the version are known only if the backup ends with its snapshot. */
  private void print(
      final ExportClient.Cluster source,
      final ReplayStart start,
      final long instance,
      final long bytes,
      final Rehearsal rehearsal) {
    final PrintWriter out = isStream() ? spec.commandLine().getErr() : spec.commandLine().getOut();
    final boolean hasLog = instance > start.instance();
    final String hash = hasLog ? null : HexFormat.of().toHexDigits(start.head().stateHash());
    final Integer version = hasLog ? null : start.head().applicationVersion();
    if (json) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("location", location);
      fields.put("application", source.application());
      fields.put("applicationVersion", version);
      fields.put("clusterId", source.clusterId());
      fields.put("instance", instance);
      fields.put("snapshot", start.instance());
      fields.put("stateHash", hash);
      fields.put("bytes", bytes);
      fields.put("checked", rehearsal == null ? "bytes" : "restart");
      fields.put("rehearsal", rehearsal);
      out.print(Json.text(fields));
      out.flush();
    } else {
      out.printf(
          Locale.ROOT,
          "backup in %s: cluster %d as of instance %d, %s, %,d bytes, application %s%s%n",
          location,
          source.clusterId(),
          instance,
          hasLog ? "with the log from instance " + (start.instance() + 1) : "state hash " + hash,
          bytes,
          source.application(),
          hasLog ? "" : ", version " + version);
      out.println(rehearsal == null ? Rehearsal.BYTES_ONLY : rehearsal);
    }
  }
}
