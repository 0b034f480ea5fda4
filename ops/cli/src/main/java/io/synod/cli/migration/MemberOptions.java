package io.synod.cli.migration;

import io.synod.aeron.internal.MemberActivity;
import io.synod.aeron.internal.MemberRecording;
import io.synod.aeron.internal.MemberRecording.Extent;
import io.synod.aeron.internal.MemberSnapshot;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.HostLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that select the files of a member of Aeron Cluster, and a part of its log. */
final class MemberOptions {
  private static final String CATALOG = "archive.catalog";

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
      names = "--to-position",
      paramLabel = "N",
      description = "Ignore the events after this log position (default: use the whole log).")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = "--stateless",
      description = "The service has no state, so a snapshot without a message may be used.")
  private boolean isStateless;

  MemberRecording open() throws IOException {
    requireFile("--cluster-dir", cluster, "recording.log");
    requireFile("--archive-dir", archive, CATALOG);
    if (limit < 0) {
      throw new UserException("--to-position must not be negative");
    }
    return new MemberRecording(cluster, archive);
  }

  boolean isRunning() throws IOException, InterruptedException {
    return MemberActivity.isRunning(cluster);
  }

  /** Refuses a place for output that lies within the member's directories. */
  void requireOutside(final String option, final Path output) throws IOException {
    final Path existing =
        HostLimits.nearestExisting(output.toAbsolutePath().normalize()).toRealPath();
    if (existing.startsWith(cluster.toRealPath()) || existing.startsWith(archive.toRealPath())) {
      throw new UserException(
          option + "=" + output + " is within the member's directories: name another place");
    }
  }

  MemberSnapshot newestStart(final MemberRecording member) throws IOException {
    return member.newestStart(limit, isStateless);
  }

  Extent check(final MemberRecording member, final MemberSnapshot start) throws IOException {
    // The length of a recording that was not closed is not known in advance.
    try (TaskProgress progress = new TaskProgress("checking", -1)) {
      return member.check(start, limit, progress::to);
    }
  }

  /** Says what happens to the events that the files do not show to be committed. */
  static String describeTail(final MemberRecording member, final Extent extent) {
    if (extent.endsAtHole()) {
      return "the log has a hole after position "
          + extent.end()
          + ", because it is damaged or was read while it grew";
    }
    final String origin =
        member.isClosed()
            ? ""
            : "the member was killed, or copied while it ran, so later commands may be missing; ";
    if (extent.uncertainEvents() == 0) {
      return origin + "every event is known to be committed";
    }
    return origin
        + String.format(
            "%,d events after position %d are included, because clients may have seen their answers. The last of them may be"
                + " uncommitted, and another member may have more. Stopping the cluster with ClusterTool abort settles that",
            extent.uncertainEvents(), member.committedPosition());
  }

  /** Neither start is always right, and only the team knows the history of its code. */
  static boolean needsChoice(final MemberRecording member, final MemberSnapshot newest) {
    return member.hasBeginning() && newest.logPosition() > 0;
  }

  static String describeChoice(final MemberSnapshot newest) {
    return "add --from-beginning if this code applies the whole log as the old cluster did, or --from-snapshot if the code that wrote "
        + newest
        + " saved the whole state";
  }

  /** Describes the newest snapshot if a start precedes it, and otherwise returns null. */
  static String describeSkipped(final MemberRecording member, final MemberSnapshot start) {
    return start.logPosition() >= member.newestSnapshotPosition()
        ? null
        : "Aeron's snapshot at position "
            + member.newestSnapshotPosition()
            + ", which is empty or was not chosen. If the old cluster has lost state by a restart from a snapshot, the import brings that state back";
  }

  private static void requireFile(final String option, final Path directory, final String name) {
    if (!Files.isReadable(directory.resolve(name))) {
      throw new UserException(
          option + "=" + directory + " has no readable file " + name + ": check the path");
    }
  }
}
