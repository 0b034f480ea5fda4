package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.Json;
import io.synod.cli.Table;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.journal.ReleaseComparison.Release;
import io.synod.cli.message.MessagePrinter;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code synod journal replay}: applies a log to a new state machine, or to two. */
@Command(
    name = "replay",
    description = {
      "Applies the chosen log to a new state machine, and prints the state and its hashes, which are the same on every node at the same instance. Like a node, it continues after a command that throws, and stops if it contradicts a hash that the log records.",
      "It uses the application that the source records, and starts from the newest intact snapshot before --from, or else at or before --to."
    },
    exitCodeList = {
      "0:all requested instances were replayed",
      "1:the replay stopped early or found a difference; the reason is printed",
      "2:invalid arguments"
    })
final class ReplayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private PeriodOptions period;

  @Mixin private ApplicationOptions applications;

  @Option(
      names = "--compare-with",
      paramLabel = "PATH",
      description =
          "The class path of another release of the application. Runs both, by default over all that the source holds, and prints the first command after which their replies, events, failures or states differ.")
  private String otherClassPath;

  @Option(
      names = "--show",
      paramLabel = "KEY=VALUE",
      description =
          "An option for the application's formatter, which prints the final state. May be repeated.")
  private Map<String, String> stateOptions = new LinkedHashMap<>();

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    final boolean compares = otherClassPath != null;
    Arguments.check(spec, !json || !compares, "--compare-with cannot be used with --json");
    try (ClusterHistory history = period.open();
        ApplicationLoader loader = applications.open()) {
      final Application application = period.application(loader, history);
      final ReplayStart start = period.start(history, compares);
      if (compares) {
        return compare(history, start, release(application, loader));
      }
      final LogReplay replay = new LogReplay(history, start, application);
      // Finds invalid options before a long replay.
      formatState(application, replay);
      try {
        start.play(history, period.to(), replay);
        replay.compareWithLaterRecords(period.to());
      } catch (final UserException e) {
        print(application, start, replay);
        throw new UserException("replay stopped: " + e.getMessage(), e);
      }
      print(application, start, replay);
    }
    return 0;
  }

  private Release release(final Application application, final ApplicationLoader loader) {
    return new Release(
        application,
        MessagePrinter.of(application.formatter(), loader, spec.commandLine().getErr()));
  }

  private int compare(final ClusterHistory history, final ReplayStart start, final Release first) {
    try (ApplicationLoader loader = applications.open(otherClassPath)) {
      final Application second = period.application(loader, history);
      final StateMachine machine = first.application().createStateMachine();
      if (machine.declaration().snapshotPolicy() == SnapshotPolicy.ON_REQUEST) {
        throw new UserException(
            "--compare-with needs several instances in one process, which an Aeron Cluster service does not allow:"
                + " run synod journal print with each release, and compare the output");
      }
      final Class<?> type = machine.getClass();
      if (type.equals(second.createStateMachine().getClass())) {
        throw new UserException(
            type.getName()
                + " is on Synod's own class path, which hides the one of --compare-with: remove it there, and pass it with --class-path");
      }
      final ReleaseComparison comparison =
          new ReleaseComparison(history, start, period.to(), first, release(second, loader));
      final String difference = comparison.run();
      spec.commandLine()
          .getOut()
          .println(
              difference == null
                  ? String.format(
                      "no difference in %s calls after instance %s, of which %s failed",
                      comparison.calls(), start.instance(), comparison.failures())
                  : difference.strip());
      if (difference == null && !comparison.hasSameBytes()) {
        spec.commandLine()
            .getOut()
            .println(
                "The final snapshots differ in order or encoding. That is harmless for a hash table,"
                    + " but can hide values that have traded places, unless stateHash() covers them.");
      }
      return difference == null ? 0 : 1;
    }
  }

  private String formatState(final Application application, final LogReplay replay) {
    try {
      return application.formatter().formatState(replay.machine(), stateOptions);
    } catch (final IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--show: " + e.getMessage(), e);
    } catch (final Exception e) {
      return "the formatter cannot show the state: " + e;
    }
  }

  /** The admin API serves the first two, and a report of a divergence lists one of the others. */
  private static Map<String, String> hashes(final CommandApplier applier) {
    final HexFormat hex = HexFormat.of();
    final Map<String, String> hashes = new LinkedHashMap<>();
    hashes.put("state", hex.toHexDigits(applier.stateHash()));
    hashes.put("full", hex.toHexDigits(applier.fullStateHash(() -> {})));
    hashes.put("system", hex.toHexDigits(applier.systemHash()));
    hashes.put("machine", hex.toHexDigits(applier.machineHash()));
    return hashes;
  }

  private void print(
      final Application application, final ReplayStart start, final LogReplay replay) {
    final PrintWriter out = spec.commandLine().getOut();
    final SnapshotMetadata head = replay.head();
    final String state = formatState(application, replay);
    final Map<String, String> hashes =
        TaskProgress.during("hashing", () -> hashes(replay.applier()));
    replay.reportFailures(spec.commandLine().getErr());
    if (json) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("application", head.application());
      fields.put("applicationVersion", head.applicationVersion());
      fields.put("instance", head.instance());
      fields.put("snapshot", start.instance());
      fields.put("commands", replay.applier().commands());
      fields.put("confirmedCommands", replay.confirmedCommands());
      fields.put("failures", replay.failures());
      hashes.forEach((name, hash) -> fields.put(name + "Hash", hash));
      fields.put("clusterTimeNs", head.clusterTimeNs());
      fields.put("state", state);
      out.print(Json.text(fields));
    } else {
      final Table table = Table.labelled(12);
      table.row("application", head.application());
      table.row("version", head.applicationVersion());
      table.row("instance", head.instance());
      table.row(
          "from",
          start.head() == null ? "instance 1" : "the snapshot of instance " + start.instance());
      table.row("commands", replay.applier().commands());
      table.row("evidence", replay.evidence());
      table.row("failures", replay.failures());
      hashes.forEach((name, hash) -> table.row(name + " hash", hash));
      table.row("cluster time", Moment.time(head.clusterTimeNs()));
      out.print(table);
      if (state != null) {
        state.lines().forEach(out::println);
      }
    }
    out.flush();
  }
}
