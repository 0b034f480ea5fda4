package io.synod.cli.restore;

import io.synod.api.SnapshotPolicy;
import io.synod.archive.Archive;
import io.synod.archive.ArchiveException;
import io.synod.archive.Backup;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.BackupStart;
import io.synod.cli.FileProblem;
import io.synod.cli.JvmSetup;
import io.synod.cli.MessageText;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.DirectoryHistory;
import io.synod.cli.journal.LogReplay;
import io.synod.cli.journal.Moment;
import io.synod.cli.journal.ReplayStart;
import io.synod.cli.journal.SourceOptions;
import io.synod.cli.journal.StartOptions;
import io.synod.cli.message.MessagePrinter;
import io.synod.cli.node.SettingsOptions;
import io.synod.cli.node.SupervisedSettings;
import io.synod.paxos.AgreedSettings;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.export.ValueHandler;
import io.synod.server.internal.node.startup.RestoreSource;
import io.synod.server.internal.node.startup.RestoredData;
import io.synod.server.internal.runtime.HostLimits;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.DirectoryLock;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.agrona.IoUtil;
import org.agrona.collections.MutableLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod restore}: creates the data directory of a node of a new cluster from a history. */
@Command(
    name = "restore",
    description = {
      "Creates the data directory of one node of a new cluster from an archive, a backup, or the data directory of a stopped node. The source is only read.",
      "It starts from the newest usable snapshot, replays the log after it, and stops if that contradicts a hash that the log records. With --application, it always checks that the snapshot loads. Run it for every node, with that node's settings, a new cluster.id, and the same source and target.",
      "No snapshot is taken of an Aeron Cluster service. Its node gets a copy of the log, and replays that at its start."
    },
    exitCodeList = {
      "0:the directory is on disk, or --supervised had nothing to do",
      "1:the directory was not created; the reason is printed",
      "2:invalid arguments"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--from",
      paramLabel = "SOURCE",
      required = true,
      description =
          "A directory, s3://BUCKET/PREFIX, the file of a streamed backup, or - for standard input.")
  private String source;

  @Option(
      names = "--to-instance",
      paramLabel = "N",
      description = "Restore the state after this instance (default: the end of the log).")
  private Long toInstance;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      converter = Moment.Converter.class,
      description = "Restore the state at this cluster time, such as 2026-12-26T17:30:00Z.")
  private Moment toTime;

  @Mixin private SourceOptions sourceOptions;

  @Mixin private StartOptions starts;

  @Option(
      names = "--discard-unchosen",
      description = "From a data directory, drop the commands that are not known to be chosen.")
  private boolean discardsUnchosen;

  @Option(
      names = "--save",
      paramLabel = "DESTINATION",
      description =
          "Also write the result as a backup, to a new directory or s3://BUCKET/PREFIX. The other nodes can be restored from that.")
  private String destination;

  @Option(
      names = "--supervised",
      description =
          "For an init container, which runs at every start. Keeps the result only if synod bootstrap finds all members without data and with the same result. Does nothing if the node has data or a member is running.")
  private boolean isSupervised;

  @Mixin private ApplicationOptions applications;

  @Mixin private SettingsOptions settings;

  private LogReplay replay;

  @Override
  public Integer call() throws InterruptedException {
    final Moment target = target();
    final boolean isRestored;
    if (isSupervised) {
      final SupervisedSettings node = new SupervisedSettings(settings.builder());
      final NodeConfig founder = node.founder();
      isRestored = founder != null && restore(founder, target, node::awaitOrder);
    } else {
      isRestored = restore(SettingsOptions.build(settings.builder()), target, restored -> true);
    }
    if (!isRestored) {
      spec.commandLine()
          .getOut()
          .println("nothing was restored: this node has data, or must join its cluster");
    }
    return 0;
  }

  @SuppressWarnings("try") // The lock is only held.
  private boolean restore(
      final NodeConfig config, final Moment target, final Predicate<NodeConfig> approval) {
    JvmSetup.allowNativeLibrariesIn(config.dataDirectory());
    Path scratch = null;
    try {
      scratch = createScratch(config);
      try (ClusterHistory history = sourceOptions.open(source, scratch);
          Closeable lock = history instanceof DirectoryHistory ? lockSource(history) : null;
          ApplicationLoader loader = applications.open()) {
        RestoredData.check(config, history.clusterId());
        final RestoreSource state;
        final List<Long> revoked;
        try (Backup backup = destination == null ? null : openBackup(scratch)) {
          state = stateAt(target, history, loader, scratch);
          revoked = revocations(history, state.end());
          if (backup != null) {
            backup.keepRevoked(revoked);
            state
                .log()
                .accept(
                    BackupStart.store(
                            backup,
                            history.clusterId(),
                            history.application(),
                            history.origin(),
                            state.snapshot())
                        ::onValue);
            backup.finish(OutputStream.nullOutputStream());
          }
        }
        return create(config, history, state, revoked, approval);
      }
    } catch (final IllegalArgumentException | SnapshotException | ArchiveException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final IOException | UncheckedIOException e) {
      throw new UserException(
          "data.dir=" + config.dataDirectory() + " cannot be written: " + Directories.reason(e), e);
    } finally {
      if (scratch != null) {
        IoUtil.delete(scratch.toFile(), true);
      }
    }
  }

  /**
   * The new cluster accepts the certificates of the former one. It must refuse those that were
   * revoked at the restored moment, and those that are revoked at the end of the source.
   */
  private List<Long> revocations(final ClusterHistory history, final SnapshotMetadata end) {
    final PrintWriter err = spec.commandLine().getErr();
    final List<String> losses = new ArrayList<>();
    final Set<Long> last =
        new TreeSet<>(
            TaskProgress.during(
                "revocations", () -> history.revokedAfter(end.instance(), losses::add)));
    for (final String loss : losses) {
      err.println("warning: " + loss + ". If a certificate was revoked there, revoke it again");
    }
    final Set<Long> all = new TreeSet<>(last);
    all.addAll(end.configuration(history.origin()).agreed().revoked());
    // If both do not fit, the operator has undone the earlier revocations to make room.
    return List.copyOf(all.size() > AgreedSettings.MAX_REVOKED ? last : all);
  }

  private boolean create(
      final NodeConfig config,
      final ClusterHistory history,
      final RestoreSource state,
      final List<Long> revoked,
      final Predicate<NodeConfig> approval)
      throws IOException {
    final long length = state.snapshot() == null ? 0 : Files.size(state.snapshot());
    try (TaskProgress progress = new TaskProgress("restoring", 2 * length)) {
      if (!RestoredData.create(config, state, revoked, progress::to, approval)) {
        return false;
      }
    }
    print(config, history, state.end(), state.fullHash(), revoked);
    return true;
  }

  /** A supervisor repeats a restore that was killed, so its leftovers must not add up. */
  private Path createScratch(final NodeConfig config) throws IOException {
    final Path volume = HostLimits.nearestExisting(config.dataDirectory());
    final Path scratch =
        volume.resolve(".restore-" + (isSupervised ? config.nodeId() : UUID.randomUUID()));
    IoUtil.delete(scratch.toFile(), true);
    return Files.createDirectory(
        scratch,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private Moment target() {
    Arguments.check(
        spec,
        toInstance == null || toTime == null,
        "--to-instance and --to-time exclude each other");
    Arguments.check(
        spec,
        !discardsUnchosen || !sourceOptions.includesUnchosen(),
        "--include-unchosen and --discard-unchosen exclude each other");
    if (toInstance != null) {
      Arguments.checkPositive(spec, "--to-instance", toInstance);
      return Moment.ofInstance(toInstance);
    }
    Arguments.check(
        spec,
        toTime == null || toTime.isTime(),
        "--to-time must be a time, such as 2026-12-26T17:30:00Z");
    return toTime == null ? Moment.END : toTime;
  }

  /** A running node would go on to commit, and a node that started meanwhile would as well. */
  private Closeable lockSource(final ClusterHistory history) {
    if (history.clusterId() == ClusterHistory.UNKNOWN_CLUSTER) {
      throw new UserException(
          "the manifest in "
              + source
              + " is unreadable (synod journal verify gives details): use another source");
    }
    try {
      return DirectoryLock.takeForReading(Path.of(source));
    } catch (final JournalException e) {
      throw new UserException(e.getMessage() + ": stop the node first", e);
    } catch (final IOException e) {
      throw new UserException(source + " cannot be locked: " + FileProblem.describe(e), e);
    }
  }

  /** The result may include votes that were never chosen, so it must not join a real archive. */
  private Backup openBackup(final Path scratch) throws IOException {
    if (destination.equals(Archive.STREAM)) {
      throw new UserException("--save=- is not a location: name a directory or s3://BUCKET/PREFIX");
    }
    return new Backup(destination, sourceOptions.storeOptions(), scratch);
  }

  /** Returns a state of the source's cluster. Only a replay needs the application. */
  private RestoreSource stateAt(
      final Moment target,
      final ClusterHistory history,
      final ApplicationLoader loader,
      final Path scratch) {
    final ReplayStart start =
        starts.select(
            history,
            target,
            () -> ReplayStart.latest(history, target, spec.commandLine().getErr()));
    start.play(
        history,
        target,
        (instance, buffer, offset, length) -> {
          if (replay == null) {
            replay = new LogReplay(history, start, loader.forData(history.application(), source));
          }
          return replay.onValue(instance, buffer, offset, length);
        });
    if (replay != null) {
      replay.compareWithLaterRecords(target);
      replay.reportFailures(spec.commandLine().getErr());
    }
    if (history instanceof DirectoryHistory directory && target.equals(Moment.END)) {
      checkEnd(directory, replay == null ? start.instance() : replay.appliedThrough(), loader);
    }
    if (replay == null && start.file() == null) {
      throw new UserException(
          source
              + " holds no instance"
              + (target.isTime() ? " at or before " + target : "")
              + ": there is nothing to restore");
    }
    if (replay != null) {
      return replayedState(history, start, scratch);
    }
    SnapshotVerifier.checkLoads(start.file(), start.head(), loader);
    return hashed(start.file());
  }

  /** If nobody has asked the state machine for a snapshot, the new cluster inherits its log. */
  private RestoreSource replayedState(
      final ClusterHistory history, final ReplayStart start, final Path scratch) {
    if (replay.machine().declaration().snapshotPolicy() == SnapshotPolicy.AUTOMATIC) {
      return hashed(TaskProgress.during("saving", () -> replay.save(scratch.resolve("result"))));
    }
    if (!replay.isRepeatable()) {
      throw new UserException(
          "this application is saved only on request, and a new cluster could not replay its log, which activates a version"
              + " or contradicts a recorded hash: restore from a later snapshot, or to an earlier target");
    }
    final Moment end = Moment.ofInstance(replay.appliedThrough());
    final Consumer<ValueHandler> log =
        handler ->
            start.play(
                history,
                end,
                (instance, buffer, offset, length) -> {
                  handler.onValue(instance, buffer, offset, length);
                  return true;
                });
    return TaskProgress.during("hashing", () -> RestoreSource.of(start.file(), log, replay.head()));
  }

  private static RestoreSource hashed(final Path snapshot) {
    return TaskProgress.during("hashing", () -> RestoreSource.of(snapshot));
  }

  /** Clients may have seen commands committed that a single node knows only as votes. */
  private void checkEnd(
      final DirectoryHistory directory, final long reached, final ApplicationLoader loader) {
    final String doubt = directory.doubtAboutEnd();
    if (doubt != null) {
      throw new UserException(
          String.format(
              "%s may have held more than instance %d: %s, or accept the loss with --to-instance %2$d",
              source, reached, doubt));
    }
    final MessagePrinter printer =
        MessagePrinter.of(
            loader.formatterFor(directory.application(), source),
            loader,
            spec.commandLine().getErr());
    final PrintWriter out = spec.commandLine().getOut();
    final MutableLong count = new MutableLong();
    directory.forEachUnchosen(
        (instance, timeNs, sessionId, sequence, buffer, offset, length) -> {
          final StringBuilder text = new StringBuilder();
          if (!printer.appendText(text, MessagePrinter.Use.COMMAND, buffer, offset, length)) {
            MessageText.appendHex(text.append("payload="), buffer, offset, length);
          }
          count.increment();
          out.printf(
              "not known to be chosen: instance=%d time=%s session=%d sequence=%d %s%n",
              instance, Moment.time(timeNs), sessionId, sequence, text);
        });
    if (count.get() > 0 && !discardsUnchosen) {
      throw new UserException(
          "the node has accepted "
              + count
              + " commands after instance "
              + reached
              + " that are not known to be chosen. Clients may have seen them committed: add --include-unchosen to apply them, or --discard-unchosen");
    }
  }

  private void print(
      final NodeConfig config,
      final ClusterHistory history,
      final SnapshotMetadata head,
      final long fullHash,
      final List<Long> revoked) {
    final PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "restored node %d of cluster %d from cluster %d: %s%n",
        config.nodeId(), config.clusterId(), history.clusterId(), config.dataDirectory());
    out.println("instance      " + head.instance());
    out.println("cluster time  " + Moment.time(head.clusterTimeNs()));
    out.printf("state hash    %016x%n", head.stateHash());
    out.printf("full hash     %016x%n", fullHash);
    out.println(
        "evidence      "
            + (replay == null ? "no log after the snapshot was replayed" : replay.evidence()));
    out.println(
        "revoked       "
            + (revoked.isEmpty()
                ? "none"
                : revoked.stream()
                    .map(HexFormat.of()::toHexDigits)
                    .collect(Collectors.joining(" "))));
    out.println("Restore every other node to the same instance, full hash and revocations.");
  }
}
