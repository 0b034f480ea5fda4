package io.synod.cli.journal;

import io.synod.cli.Arguments;
import io.synod.cli.UserException;
import java.nio.file.Path;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options with which a replay bypasses faulty snapshots. */
public final class StartOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--from-beginning",
      description =
          "Replay all the history that the source holds: from instance 1, or else from its oldest usable snapshot.")
  private boolean isFromBeginning;

  @Option(
      names = "--from-snapshot",
      paramLabel = "INSTANCE|FILE",
      description = "Start from this snapshot.")
  private String snapshot;

  @Option(
      names = "--accept-differences",
      description =
          "Continue if the replay gives other answers than the cluster has given, according to the hashes in its log.")
  private boolean acceptsDifferences;

  /**
   * Returns the start that the user has named, or else the usual one.
   *
   * @throws UserException if the start is unusable or lies after the target.
   */
  public ReplayStart select(
      final ClusterHistory history, final Moment target, final Supplier<ReplayStart> usual) {
    Arguments.check(
        spec,
        !isFromBeginning || snapshot == null,
        "--from-beginning and --from-snapshot exclude each other");
    final ReplayStart start = isFromBeginning || snapshot != null ? selected(history) : usual.get();
    if (start.head() != null && !target.includes(start.instance(), start.clusterTimeNs())) {
      throw new UserException(
          String.format(
              "the replay would start after instance %s, but its target is %s: choose a later target",
              start.instance(), target));
    }
    return start.onMismatch(description -> onMismatch(description, start));
  }

  private ReplayStart selected(final ClusterHistory history) {
    return isFromBeginning
        ? ReplayStart.earliest(history, spec.commandLine().getErr())
        : ReplayStart.of(history, snapshotFile(history));
  }

  private Path snapshotFile(final ClusterHistory history) {
    if (!snapshot.matches("[0-9]{1,18}")) {
      return Path.of(snapshot);
    }
    for (final ClusterHistory.Snapshot each : history.snapshots()) {
      if (each.instance() == Long.parseLong(snapshot)) {
        return each.file().get();
      }
    }
    throw new UserException(
        "the source has no snapshot of instance "
            + snapshot
            + ": choose one that synod snapshot list or synod archive list prints");
  }

  private void onMismatch(final String description, final ReplayStart start) {
    if (acceptsDifferences) {
      spec.commandLine()
          .getErr()
          .println(
              "warning: "
                  + description
                  + ". The replay continues as requested, and any later answer may differ too");
      return;
    }
    throw new UserException(
        description
            + ". Try the code that the cluster ran"
            + (start.head() == null || isFromBeginning ? "" : ", and --from-beginning")
            + ". If this replay is right and the cluster was wrong, or if you have corrected stateHash(), add --accept-differences");
  }
}
