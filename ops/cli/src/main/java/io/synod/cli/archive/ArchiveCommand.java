package io.synod.cli.archive;

import io.synod.archive.Archive;
import io.synod.archive.Archiver;
import io.synod.archive.Gap;
import io.synod.archive.Retention;
import io.synod.archive.SnapshotEntry;
import io.synod.archive.Verifier;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.DurationConverter;
import io.synod.cli.IdentityOption;
import io.synod.cli.Json;
import io.synod.cli.LoggingOptions;
import io.synod.cli.StoreArguments;
import io.synod.cli.TaskProgress;
import io.synod.cli.Termination;
import io.synod.cli.TimeText;
import io.synod.cli.UserException;
import io.synod.cli.journal.ArchiveHistory;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.Rehearsal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod archive}: writes and maintains an archive. */
@Command(
    name = "archive",
    description = "Keeps a cluster's whole history in a directory or in S3.",
    subcommands = {
      ArchiveCommand.RunCommand.class,
      ArchiveCommand.ListArchiveCommand.class,
      ArchiveCommand.VerifyArchiveCommand.class,
      ArchiveCommand.PruneCommand.class,
      ArchiveCommand.AcknowledgeCommand.class
    })
public final class ArchiveCommand {
  private ArchiveCommand() {}

  @Command(
      name = "run",
      description = {
        "Copies the chosen log and snapshots to an archive until it is stopped.",
        "It waits for a cluster or a store that is down. Two archivers may share a destination."
            + " The archive holds every command and the session tokens, so keep it private."
      })
  static final class RunCommand implements Callable<Integer> {
    private static final Duration MERGE_INTERVAL = Duration.ofMinutes(1);

    @Mixin private ClusterOptions.Positional cluster;
    @Mixin private IdentityOption identity;
    @Mixin private ExportOptions source;
    @Mixin private LoggingOptions logs;
    @Mixin private StoreArguments store;

    @Option(
        names = "--to",
        paramLabel = "ARCHIVE",
        required = true,
        description = "A directory or s3://BUCKET/PREFIX.")
    private String location;

    @Option(
        names = "--snapshot-interval",
        paramLabel = "DURATION",
        defaultValue = "1h",
        converter = DurationConverter.class,
        description = "The cluster time between two snapshots (default: ${DEFAULT-VALUE}).")
    private Duration snapshotInterval;

    @Override
    public Integer call() throws Exception {
      logs.apply(System.getenv());
      return logs.reportingErrors(this::archive);
    }

    private int archive() throws Exception {
      final Archiver.Settings settings =
          new Archiver.Settings(snapshotInterval, MERGE_INTERVAL, source.workDirectory());
      final Archiver archiver =
          new Archiver(
              location,
              store.options(),
              source.subscribe(cluster, identity, LoggerFactory.getLogger(Archiver.class)::info),
              settings);
      return Termination.guard(
          () -> {
            archiver.run();
            return 0;
          });
    }
  }

  /** A command that works on an existing archive. */
  abstract static class OnArchive implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Mixin private StoreArguments store;

    @Parameters(
        index = "0",
        paramLabel = "ARCHIVE",
        description = "A directory, s3://BUCKET/PREFIX, a backup's file, or - for standard input.")
    String location;

    abstract int run(Archive archive, PrintWriter out) throws IOException;

    @Override
    public final Integer call() throws IOException {
      try (Archive archive =
          TaskProgress.during("opening", () -> Archive.open(location, store.options()))) {
        return run(archive, spec.commandLine().getOut());
      }
    }

    final void checkWritable() {
      if (location.equals(Archive.STREAM) || Files.isRegularFile(Path.of(location))) {
        throw new UserException("a backup in a stream or a file cannot be changed: unzip it first");
      }
    }
  }

  @Command(name = "list", description = "Prints an archive's range, snapshots and gaps.")
  static final class ListArchiveCommand extends OnArchive {
    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    private record Snapshot(long instance, String time, long bytes) {}

    private record Missing(long first, long last, boolean acknowledged) {}

    private record Listing(
        long clusterId,
        String application,
        long startInstance,
        long lastInstance,
        String lastTime,
        List<Snapshot> snapshots,
        List<Missing> gaps) {}

    @Override
    int run(final Archive archive, final PrintWriter out) {
      final long start = archive.startInstance();
      final long last = archive.lastInstance();
      final Listing listing =
          new Listing(
              archive.clusterId(),
              archive.application(),
              start,
              last,
              TimeText.of(archive.lastTimeNs()),
              archive.snapshots().stream()
                  .map(
                      each ->
                          new Snapshot(
                              each.instance(), TimeText.of(each.clusterTimeNs()), each.bytes()))
                  .toList(),
              archive.gaps(start, last).stream()
                  .map(gap -> new Missing(gap.first(), gap.last(), archive.isAcknowledged(gap)))
                  .toList());
      if (json) {
        out.print(Json.text(listing));
        return 0;
      }
      out.printf(
          "cluster %d, application %s: from instance %d to instance %d at %s%n",
          listing.clusterId(),
          listing.application(),
          listing.startInstance(),
          listing.lastInstance(),
          listing.lastTime());
      for (final Snapshot each : listing.snapshots()) {
        out.printf(
            "snapshot of instance %d at %s, %,d bytes%n",
            each.instance(), each.time(), each.bytes());
      }
      for (final Missing gap : listing.gaps()) {
        out.printf(
            "%sgap: instances %d to %d%n",
            gap.acknowledged() ? "acknowledged " : "", gap.first(), gap.last());
      }
      return 0;
    }
  }

  @Command(
      name = "verify",
      description =
          "Reads every object of an archive or a backup, and names each one that is damaged or"
              + " missing. If it is given the application, it also rehearses a restart from the newest snapshot, as synod snapshot verify does.",
      exitCodeList = {
        "0:the archive is intact, except for acknowledged gaps",
        "1:it has problems or cannot be read, or the rehearsal failed",
        "2:invalid arguments"
      })
  static final class VerifyArchiveCommand extends OnArchive {
    @Mixin private ApplicationOptions applications;

    @Override
    int run(final Archive archive, final PrintWriter out) throws IOException {
      final Verifier verifier = new Verifier(archive, out::println);
      final List<SnapshotEntry> snapshots = archive.snapshots();
      final long start = archive.startInstance();
      final long last = archive.lastInstance();
      final long bytes = snapshots.stream().mapToLong(SnapshotEntry::bytes).sum();
      try (TaskProgress progress = new TaskProgress("snapshots", bytes)) {
        verifier.verify(snapshots, progress::to);
      }
      try (TaskProgress progress = TaskProgress.ofSteps("log", last - start)) {
        verifier.verify(start, last, progress::to);
      }
      if (verifier.problems() > 0) {
        throw new UserException(
            "the archive has "
                + verifier.problems()
                + (verifier.problems() == 1 ? " problem" : " problems")
                + ": put back copies, or accept each loss with synod archive acknowledge");
      }
      out.printf(
          "intact: cluster %d from instance %d to instance %d%n", archive.clusterId(), start, last);
      out.println(applications.isGiven() ? rehearse(archive) : Rehearsal.BYTES_ONLY);
      return 0;
    }

    private Rehearsal rehearse(final Archive archive) {
      try (ApplicationLoader loader = applications.open();
          ClusterHistory history =
              new ArchiveHistory(archive, Path.of(System.getProperty("java.io.tmpdir")))) {
        return Rehearsal.ofNewest(
            history, loader.forData(history.application(), location), spec.commandLine().getErr());
      }
    }
  }

  @Command(
      name = "prune",
      description =
          "Deletes the log and the snapshots that no restore to a recent time needs. The newest"
              + " snapshot always stays.")
  static final class PruneCommand extends OnArchive {
    @Option(
        names = "--keep",
        paramLabel = "DURATION",
        required = true,
        converter = DurationConverter.OrZero.class,
        description =
            "How far back a restore must remain possible, such as 90d. It is 0 or at least 1h.")
    private Duration keep;

    @Option(names = "--dry-run", description = "Only print where the archive would begin.")
    private boolean isDryRun;

    @Override
    int run(final Archive archive, final PrintWriter out) {
      checkWritable();
      if (!keep.isZero() && keep.toHours() == 0) {
        throw new UserException(
            "--keep is less than an hour, so nearly the whole archive would be deleted: give the"
                + " time in hours or days, such as 90d, or use 0 to keep only the newest snapshot");
      }
      final long limitMs = Math.max(0, System.currentTimeMillis() - keep.toMillis());
      final SnapshotEntry base = Retention.baseFor(archive, Duration.ofMillis(limitMs).toNanos());
      if (base == null) {
        out.println(
            "nothing to delete: no snapshot is older than " + Instant.ofEpochMilli(limitMs));
        return 0;
      }
      final String start =
          " with the snapshot of instance "
              + base.instance()
              + " at "
              + TimeText.of(base.clusterTimeNs());
      if (isDryRun) {
        out.println("the archive would begin" + start);
        return 0;
      }
      final long from = archive.startInstance();
      final long deleted;
      try (TaskProgress progress = TaskProgress.ofSteps("pruning", base.instance() - from)) {
        deleted = Retention.prune(archive, base, done -> progress.to(Math.max(0, done - from)));
      }
      out.printf(
          "deleted %d object%s; the archive begins%s%n", deleted, deleted == 1 ? "" : "s", start);
      return 0;
    }
  }

  @Command(
      name = "acknowledge",
      description =
          "Accepts the loss of a part of the log or of a snapshot. It then no longer fails verify or"
              + " raises an alert. A restore still cannot replay across a gap.")
  static final class AcknowledgeCommand extends OnArchive {
    @Parameters(
        index = "1",
        paramLabel = "INSTANCE",
        description = "Any instance in the gap, or the instance of the missing snapshot.")
    private long instance;

    @Override
    int run(final Archive archive, final PrintWriter out) {
      checkWritable();
      final Gap gap = Retention.acknowledgeGap(archive, instance);
      if (gap != null) {
        out.println("acknowledged gap: " + gap);
      }
      if (Retention.acknowledgeSnapshot(archive, instance)) {
        out.println("acknowledged the loss of the snapshot of instance " + instance);
      } else if (gap == null) {
        throw new UserException(
            "nothing is missing at instance "
                + instance
                + ": synod archive verify names what is. To accept the loss of a damaged object, remove it first");
      }
      return 0;
    }
  }
}
