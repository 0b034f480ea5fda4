package io.synod.cli.migration;

import io.synod.aeron.internal.MemberRecording;
import io.synod.aeron.internal.MemberRecording.Extent;
import io.synod.aeron.internal.MemberSnapshot;
import io.synod.api.Application;
import io.synod.api.StateMachineException;
import io.synod.archive.Backup;
import io.synod.archive.LogWriter;
import io.synod.archive.StoreOptions;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.BackupStart;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.journal.Moment;
import io.synod.paxos.Configuration;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentTerminationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod import}: converts the files of an Aeron Cluster member into a backup. */
@Command(
    name = "import",
    description = {
      "Converts the snapshot and the log of a stopped Aeron Cluster member into a source for synod restore. The member's files are only read, and may be a copy.",
      "It starts from the beginning, or from the newest snapshot in which the service has saved something. If both are possible, you must choose. It applies the log with its original times, sessions and timers. It takes no snapshot of the service.",
      "Run synod trial first. Then stop the cluster with ClusterTool abort, and import the files of its leader."
    })
public final class ImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private MemberOptions source;

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "A new directory for the result.")
  private Path destination;

  @Option(
      names = "--from-beginning",
      description =
          "Ignore the snapshots, because they may be incomplete, and import the whole log.")
  private boolean isFromBeginning;

  @Option(
      names = "--from-snapshot",
      description = "Trust that the newest snapshot is complete, and import only the log after it.")
  private boolean isFromSnapshot;

  @Option(
      names = "--as-leader",
      description =
          "Tell the service that it leads. This keeps the timers and own messages that only a leader requests.")
  private boolean leads;

  @Mixin private ApplicationOptions applications;

  private MemberRecording member;
  private MemberSnapshot start;
  private Extent extent;

  @Override
  public Integer call() throws InterruptedException {
    Arguments.check(
        spec,
        !(isFromBeginning && isFromSnapshot),
        "--from-beginning and --from-snapshot exclude each other");
    if (Files.exists(destination)) {
      throw new UserException("--to=" + destination + " already exists: name a new directory");
    }
    try (ApplicationLoader loader = applications.openGiven()) {
      final Application application = loader.forNode("");
      readSource();
      print(convert(application), application);
      return 0;
    } catch (final IllegalArgumentException
        | SnapshotException
        | StateMachineException
        | AgentTerminationException e) {
      throw new UserException("nothing was imported: " + e.getMessage(), e);
    } catch (final IOException | UncheckedIOException e) {
      throw new UserException("nothing was imported: " + Directories.reason(e), e);
    }
  }

  private void readSource() throws IOException, InterruptedException {
    member = source.open();
    if (source.isRunning()) {
      throw new UserException(
          "the member is running, so its later commands would be lost: stop the clients, and stop the cluster with ClusterTool abort");
    }
    // The member may have written more while it was stopping.
    member = source.open();
    source.requireOutside("--to", destination);
    start = isFromBeginning ? member.beginning() : source.newestStart(member);
    extent = source.check(member, start);
    if (extent.endsAtHole()) {
      throw new UserException(
          MemberOptions.describeTail(member, extent)
              + ": copy it again, use another member, or drop the rest with --to-position="
              + extent.end());
    }
    if (isFromSnapshot && start.logPosition() == 0 && !start.hasContent()) {
      throw new UserException(
          "the member has no usable snapshot: omit --from-snapshot to import the whole log");
    }
    if (!isFromSnapshot && MemberOptions.needsChoice(member, start)) {
      throw new UserException(
          "nothing was imported, because there are two possible starts: "
              + MemberOptions.describeChoice(start));
    }
  }

  /** The result appears under its name only if it is complete and the service has applied it. */
  private RecordedReplay convert(final Application application) throws IOException {
    final Path parent = Files.createDirectories(destination.toAbsolutePath().getParent());
    final Path scratch = Files.createTempDirectory(parent, ".import-");
    final Path result = scratch.resolve("backup");
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> failIfUnfinished(scratch), "synod-import-exit"));
    try (Backup backup = new Backup(result.toString(), StoreOptions.DEFAULT, scratch)) {
      final Path first =
          RecordedReplay.saveStart(start, extent, application.name(), scratch.resolve("start"));
      final RecordedReplay recorded =
          new RecordedReplay(member, first, application, start.requests());
      if (leads) {
        recorded.calls().lead();
      }
      copyLog(
          recorded,
          BackupStart.store(
              backup,
              RecordedReplay.CLUSTER_ID,
              application.name(),
              Configuration.servers(1),
              first));
      backup.finish(OutputStream.nullOutputStream());
      Files.move(result, destination);
      return recorded;
    } finally {
      IoUtil.delete(scratch.toFile(), true);
    }
  }

  /** A service may exit with code 0, which must not look like a successful import. */
  private static void failIfUnfinished(final Path scratch) {
    if (Files.exists(scratch)) {
      System.err.println(
          "synod: the import did not finish, because a signal or the service has ended the process: delete "
              + scratch);
      Runtime.getRuntime().halt(1);
    }
  }

  private void copyLog(final RecordedReplay recorded, final LogWriter values) throws IOException {
    try (TaskProgress progress =
        new TaskProgress("importing", extent.end() - start.logPosition())) {
      recorded.afterValue(
          (instance, buffer, offset, length) -> {
            values.onValue(instance, buffer, offset, length);
            progress.to(recorded.calls().position() - start.logPosition());
          });
      recorded.converter().convertThrough(extent.end());
      recorded.converter().finish(start.requests());
    }
  }

  private void warn(final RecordedReplay recorded) {
    final PrintWriter err = spec.commandLine().getErr();
    recorded.replay().reportFailures(err);
    if (start.requests().unrequested() > 0) {
      err.println(
          "warning: the log has "
              + start.requests().unrequested()
              + " timers or own messages that the service has not requested in this replay. A late cancel explains"
              + " a few. Otherwise check that the old cluster ran this code, or try --as-leader");
    }
  }

  private void print(final RecordedReplay recorded, final Application application) {
    warn(recorded);
    final PrintWriter out = spec.commandLine().getOut();
    out.printf("imported %s into %s%n", application.name(), destination);
    out.println("from              " + start);
    final String skipped = MemberOptions.describeSkipped(member, start);
    if (skipped != null) {
      out.println("not used          " + skipped);
    }
    out.println("events            " + extent.events());
    out.println("log position      " + extent.end());
    out.println("tail              " + MemberOptions.describeTail(member, extent));
    out.println("cluster time      " + Moment.time(recorded.replay().head().clusterTimeNs()));
    out.println("timers            " + start.requests().timerCount());
    out.println("service messages  " + start.requests().messageCount());
    out.println("sessions to close " + recorded.calls().sessionCount());
    out.printf(
        "Run synod restore --from %s for every node of the new cluster, with its settings file and the same --class-path and --application.%n",
        destination);
  }
}
