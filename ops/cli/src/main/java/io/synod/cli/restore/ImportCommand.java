package io.synod.cli.restore;

import io.synod.aeron.ClusteredServiceMachine;
import io.synod.aeron.internal.MemberSnapshot;
import io.synod.api.Application;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.archive.Archive;
import io.synod.archive.StoreOptions;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.journal.Moment;
import io.synod.paxos.Configuration;
import io.synod.server.internal.replica.rsm.CommandApplier;
import io.synod.server.internal.replica.rsm.SystemState;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod import}: converts the snapshot of an Aeron Cluster member into a backup. */
@Command(
    name = "import",
    description = {
      "Converts the newest snapshot of a stopped Aeron Cluster member, with its timers, into a source for synod restore. The member's files are only read.",
      "Stop the cluster with ClusterTool shutdown first. The command checks that the service of --application loads the result."
    })
public final class ImportCommand implements Callable<Integer> {
  /** The cluster id of the backup. A cluster that is restored from it must have another one. */
  private static final long CLUSTER_ID = 1_000_000_000;

  private static final String CATALOG = "archive.catalog";

  @Spec private CommandSpec spec;

  @Option(
      names = "--cluster-dir",
      paramLabel = "DIR",
      required = true,
      description = "The consensus module's directory, which has the file recording.log.")
  private Path cluster;

  @Option(
      names = "--archive-dir",
      paramLabel = "DIR",
      required = true,
      description =
          "The directory of the same member's archive, which has the file " + CATALOG + ".")
  private Path archive;

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "A new directory for the result.")
  private Path destination;

  @Mixin private ApplicationOptions applications;

  @Override
  public Integer call() {
    requireFile("--cluster-dir", cluster, "recording.log");
    requireFile("--archive-dir", archive, CATALOG);
    if (Files.exists(destination)) {
      throw new UserException("--to=" + destination + " already exists: name a new directory");
    }
    try (ApplicationLoader loader = applications.openGiven()) {
      final Application application = loader.forNode("");
      final MemberSnapshot source = MemberSnapshot.open(cluster, archive);
      convert(source, application);
      print(source, application);
      return 0;
    } catch (final IllegalArgumentException | SnapshotException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final IOException | UncheckedIOException e) {
      throw new UserException("nothing was imported: " + Directories.reason(e), e);
    }
  }

  /** The result appears under its name only if it is complete and the service has loaded it. */
  private void convert(final MemberSnapshot source, final Application application)
      throws IOException {
    final StateMachine machine = application.createStateMachine();
    if (!(machine instanceof ClusteredServiceMachine)) {
      throw new UserException("name the class of your ClusteredService with --application");
    }
    final Path parent = Files.createDirectories(destination.toAbsolutePath().getParent());
    final Path scratch = Files.createTempDirectory(parent, ".import-");
    try {
      final SystemState empty = new SystemState();
      final SnapshotMetadata head = metadata(source, application.name(), empty);
      final SnapshotDirectory snapshots =
          new SnapshotDirectory(scratch.resolve("snapshots"), CLUSTER_ID, 1);
      snapshots.save(head, output -> write(source, output), empty::save);
      final Path file = snapshots.file(head.instance());
      SnapshotVerifier.load(file, head, application.name(), machine, empty);
      machine.lifecycle().orElseThrow().onStop();

      final Path result = scratch.resolve("backup");
      try (Archive backup =
          Archive.create(
              result.toString(),
              StoreOptions.DEFAULT,
              CLUSTER_ID,
              application.name(),
              Configuration.servers(1))) {
        backup.addSnapshot(file);
      }
      Files.move(result, destination);
    } finally {
      IoUtil.delete(scratch.toFile(), true);
    }
  }

  /**
   * A session's id exceeds its instance, so the new sessions get ids that the state cannot hold.
   */
  private static SnapshotMetadata metadata(
      final MemberSnapshot source, final String application, final SystemState systemState) {
    final long instance = source.nextSessionId();
    final long hash = CommandApplier.stateHash(0, systemState.hash(false));
    return new SnapshotMetadata(
        CLUSTER_ID, null, instance, source.clusterTimeNs(), 0, hash, 1, application, 1, 1);
  }

  private static void write(final MemberSnapshot source, final SnapshotOutput output) {
    try (TaskProgress progress = new TaskProgress("importing", source.length())) {
      source.writeTo(output, progress::to);
    } catch (final IOException e) {
      throw new UserException("nothing was imported: " + Directories.reason(e), e);
    }
  }

  private static void requireFile(final String option, final Path directory, final String name) {
    if (!Files.isReadable(directory.resolve(name))) {
      throw new UserException(
          option + "=" + directory + " has no readable file " + name + ": check the path");
    }
  }

  private void print(final MemberSnapshot source, final Application application) {
    final PrintWriter out = spec.commandLine().getOut();
    out.printf("imported %s into %s%n", application.name(), destination);
    out.println("log position      " + source.logPosition());
    out.println("cluster time      " + Moment.time(source.clusterTimeNs()));
    out.println("timers            " + source.timerCount());
    out.println("service messages  " + source.messageCount());
    out.println("sessions to close " + source.sessionCount());
    out.printf("Run synod restore --from %s for every node of the new cluster.%n", destination);
  }
}
