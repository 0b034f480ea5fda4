package io.synod.cli.migration;

import io.synod.aeron.internal.MemberRecording;
import io.synod.aeron.internal.MemberRecording.Extent;
import io.synod.aeron.internal.MemberSnapshot;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod trial}: tries a service of Aeron Cluster on its own recorded log. */
@Command(
    name = "trial",
    description = {
      "Tries a ClusteredService on the log that an Aeron Cluster member has recorded. The member's files are only read, and may be a copy.",
      "It replays the log straight through in one process, and with restarts from snapshots in others, and compares what the service sends. It reports unsupported calls, the first differing answer, the slowest callbacks, the longest messages and the settings that the service needs.",
      "The processes get the JVM flags of this command, which SYNOD_TOOL_OPTS sets."
    },
    exitCodeList = {
      "0:the service has given the same answers in every process",
      "1:the trial has found a problem or could not run; the reason is printed",
      "2:invalid arguments"
    })
public final class ServiceTrialCommand implements Callable<Integer> {
  private static final int MAX_RESTARTS = 1000;

  @Spec private CommandSpec spec;

  @Mixin private MemberOptions source;

  @Mixin private ApplicationOptions applications;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      description = "The number of restarts, which are spread over the log (default: 4).")
  private int restarts = 4;

  @Option(
      names = "--from-snapshot",
      description =
          "Replay only the log after the snapshot that synod import would use (default: the whole log, if the member has it).")
  private boolean isFromSnapshot;

  @Option(
      names = "--as-follower",
      description =
          "Do not tell the service that it leads. Use this if a leader acts on other systems.")
  private boolean isFollower;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "A directory with room for the service's answers and four snapshots (default: the temporary directory).")
  private Path workDirectory = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = TrialProcesses.CHILD_OPTION, hidden = true)
  private Path parentDirectory;

  private TrialReport report;
  private TrialProcesses processes;

  @Override
  public Integer call() throws Exception {
    Arguments.check(
        spec,
        restarts >= 1 && restarts <= MAX_RESTARTS,
        "--restarts must be from 1 to " + MAX_RESTARTS);
    try (ApplicationLoader loader = applications.openGiven()) {
      final MemberRecording member = source.open();
      if (parentDirectory != null) {
        new TrialPass(parentDirectory).run(member, loader.forNode(""), !isFollower);
        // The service's shutdown hooks may wait for a container that does not exist.
        Runtime.getRuntime().halt(0);
      }
      source.requireOutside("--work-dir", workDirectory);
      final String application = loader.forNode("").name();
      return Termination.guard(() -> run(member, application)) ? 0 : 1;
    } catch (final IllegalArgumentException | SnapshotException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final IOException | UncheckedIOException e) {
      throw new UserException("the trial cannot run: " + Directories.reason(e), e);
    }
  }

  private boolean run(final MemberRecording member, final String application)
      throws IOException, InterruptedException {
    final MemberSnapshot newest = source.newestStart(member);
    final MemberSnapshot start =
        member.hasBeginning() && !isFromSnapshot ? member.beginning() : newest;
    final Extent extent = source.check(member, start);
    report = new TrialReport(spec.commandLine().getOut());
    report.row(
        "log",
        String.format("%,d events from %s to position %d", extent.events(), start, extent.end()));
    report.row("tail", MemberOptions.describeTail(member, extent));
    report.row(
        "an import starts",
        MemberOptions.needsChoice(member, newest)
            ? "where you choose: " + MemberOptions.describeChoice(newest)
            : "from " + newest);
    final String skipped = MemberOptions.describeSkipped(member, newest);
    if (skipped != null) {
      report.row("it does not use", skipped);
    }
    try (OwnedDirectory owned = OwnedDirectory.temporary(workDirectory, "replay")) {
      final Path directory = owned.path();
      final List<String> arguments = spec.root().commandLine().getParseResult().originalArgs();
      processes = new TrialProcesses(directory, arguments, start.logPosition(), extent.end());
      final Path first =
          RecordedReplay.saveStart(start, extent, application, directory.resolve("first"));
      final Findings straight = runStraight(first);
      if (!straight.hasFault()
          && runWithRestarts(first)
          && newest.logPosition() > start.logPosition()) {
        runAsImported(
            RecordedReplay.saveStart(newest, extent, application, directory.resolve("newest")));
      }
      return report.finish(straight);
    }
  }

  private Findings runStraight(final Path first) throws IOException, InterruptedException {
    final String label = "straight through";
    final Findings straight = pass(first, List.of());
    if (straight.hasFault()) {
      report.fault(label, straight, "A node would stop in the same way.");
    } else if (straight.messages + straight.requests == 0) {
      report.problem(
          label,
          "the service has sent nothing, so the trial proves nothing: use a log with commands that it answers"
              + (isFollower
                  ? ", or omit --as-follower on a host that cannot reach the other systems"
                  : ""));
    } else {
      report.row(label, String.format("%,d messages to clients", straight.messages));
      if (!isFollower
          && straight.requests > 0
          && straight.requests != processes.countRequestsOfFollower(first)) {
        report.row(
            "role", "some timers or own messages depend on the role, so import with --as-leader");
      }
    }
    return straight;
  }

  /**
   * Each process continues from the snapshot of the one before. Returns false if the service is not
   * deterministic.
   */
  private boolean runWithRestarts(final Path first) throws IOException, InterruptedException {
    final String label = "with restarts";
    Findings last = pass(first, processes.spread(restarts, -1));
    int done = 0;
    for (; last.savedSnapshot != null; done++) {
      final Path saved = Path.of(last.savedSnapshot);
      last = pass(saved, processes.spread(restarts, last.savedFor));
      Files.delete(saved);
    }
    if (!last.hasFault()) {
      report.row(
          label, "the same answers in other processes, with " + done + " restarts from snapshots");
      return true;
    }
    final Findings withoutRestart = done == 0 ? last : pass(first, List.of());
    if (withoutRestart.hasFault()) {
      report.fault(
          "in another process",
          withoutRestart,
          "The service is not deterministic, or keeps state outside its process.");
      return false;
    }
    report.fault(
        label,
        last,
        "Restart "
            + done
            + " precedes this, so the snapshot is incomplete or does not load.\nImport with --from-beginning, and take no snapshot until you have corrected it.");
    return true;
  }

  private void runAsImported(final Path snapshot) throws IOException, InterruptedException {
    final String label = "Aeron's snapshot";
    final Findings findings = pass(snapshot, List.of());
    if (findings.hasFault()) {
      report.fault(
          label,
          findings,
          "If that snapshot is incomplete, import with --from-beginning.\nIf other code has run the log before it, repeat the trial with --from-snapshot.");
    } else if (findings.messages == 0) {
      report.row(
          label,
          "it loads, but no later answer shows that it is complete: import with --from-beginning to be sure");
    } else {
      report.row(
          label,
          String.format("it loads, and the %,d messages after it are the same", findings.messages));
    }
  }

  private Findings pass(final Path snapshot, final List<Long> saves)
      throws IOException, InterruptedException {
    final Findings findings = processes.run(snapshot, saves);
    report.collect(findings);
    if (findings.saveFailure != null) {
      report.row(
          "a snapshot failed",
          findings.saveFailure
              + (findings.savedSnapshot == null
                  ? ""
                  : "\nA later snapshot has succeeded, so the state may only have been empty."));
    }
    return findings;
  }
}
