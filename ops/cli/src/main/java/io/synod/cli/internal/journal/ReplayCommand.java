package io.synod.cli.internal.journal;

import io.synod.api.Application;
import io.synod.api.ApplicationFormatter;
import io.synod.api.StateMachine;
import io.synod.cli.internal.ApplicationLoader;
import io.synod.cli.internal.ApplicationOptions;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.MessageText;
import io.synod.cli.internal.SnapshotVerifier;
import io.synod.cli.internal.TaskProgress;
import io.synod.cli.internal.UserException;
import io.synod.server.internal.journal.tools.JournalReader;
import io.synod.server.internal.rsm.ReplySink;
import io.synod.server.internal.snapshot.SnapshotException;
import io.synod.server.internal.snapshot.SnapshotReader;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.agrona.DirectBuffer;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code synod journal replay}: applies a journal's log to a new state machine. */
@Command(
    name = "replay",
    description = {
      "Applies a journal's chosen instances to a new state machine and prints the state"
          + " hash, which is the same on every node at the same instance. It uses the"
          + " application that the directory records, and refuses any other.",
      "Starts from the newest intact snapshot at or before --until, if there is one.",
      "Stops before the first corrupt or missing instance."
    },
    exitCodeList = {
      "0:all requested instances were replayed",
      "1:the replay stopped early; the reason is printed",
      "2:invalid arguments"
    })
final class ReplayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private JournalFiles files;

  @Option(
      names = "--until",
      paramLabel = "INSTANCE",
      description = "Stop after this instance (default: the last one known to be chosen).")
  private long until = Long.MAX_VALUE;

  @ArgGroup private Beginning beginning = new Beginning();

  /** The mutually exclusive options that select the starting point. */
  private static final class Beginning {
    @Option(
        names = "--from-snapshot",
        paramLabel = "FILE",
        description = "Start from this snapshot.")
    private Path snapshot;

    @Option(names = "--from-start", description = "Start at instance 1 and ignore snapshots.")
    private boolean isStart;
  }

  @Option(
      names = "--include-unchosen",
      description = "Also apply votes that are not known to be chosen.")
  private boolean includesUnchosen;

  @Mixin private ApplicationOptions applications;

  @Option(
      names = "--show",
      paramLabel = "KEY=VALUE",
      description =
          "An option for the application's formatter, which prints the final state. May be repeated.")
  private Map<String, String> stateOptions = new LinkedHashMap<>();

  @Option(names = "--replies", description = "Print the reply to each command.")
  private boolean printsReplies;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    Arguments.checkPositive(spec, "--until", until);
    Arguments.check(spec, !json || !printsReplies, "--replies cannot be used with --json");
    try (JournalReader journal = files.open();
        ApplicationLoader loader = applications.open()) {
      final Application application = loader.forData(journal.application(), files.directory());
      final StateMachine machine = application.createStateMachine();
      final ApplicationFormatter formatter = application.formatter();
      // Finds invalid options before a long replay.
      formatState(formatter, machine);
      final LogReplay replay;
      final Path snapshot = beginning.isStart ? null : startingSnapshot();
      try (TaskProgress progress = new TaskProgress("replay", journal.totalBytes())) {
        replay =
            new LogReplay(journal, files, machine, new ReplyPrinter(formatter), until, progress);
        if (snapshot != null) {
          replay.load(snapshot, application.name());
        } else {
          replay.startAt(firstVersion(machine));
        }
        replay.run(includesUnchosen);
      }
      print(application.name(), replay, snapshot, formatState(formatter, machine));
      if (replay.stop() != null) {
        throw new UserException("replay stopped: " + replay.stop());
      }
    }
    return 0;
  }

  private int firstVersion(final StateMachine machine) {
    // Code that has never been upgraded can even replay a directory whose manifest is lost.
    try {
      return files.firstVersion();
    } catch (final UserException e) {
      if (machine.maxVersion() == 1) {
        return 1;
      }
      throw e;
    }
  }

  private String formatState(final ApplicationFormatter formatter, final StateMachine machine) {
    try {
      return formatter.formatState(machine, stateOptions);
    } catch (final IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--show: " + e.getMessage(), e);
    }
  }

  /** Returns a verified snapshot, or null if the replay must start at instance 1. */
  private Path startingSnapshot() {
    if (beginning.snapshot != null) {
      checkSnapshot(beginning.snapshot);
      return beginning.snapshot;
    }
    for (final Path file : files.snapshots()) {
      try {
        if (SnapshotReader.head(file).instance() <= until) {
          SnapshotVerifier.verify(file);
          return file;
        }
      } catch (final SnapshotException e) {
        spec.commandLine().getErr().println(e.getMessage() + "; trying an older snapshot");
      }
    }
    return null;
  }

  private void checkSnapshot(final Path file) {
    final long instance;
    try {
      instance = SnapshotVerifier.verify(file).instance();
    } catch (final SnapshotException e) {
      throw new UserException(e.getMessage(), e);
    }
    if (instance > until) {
      throw new ParameterException(
          spec.commandLine(),
          String.format(
              "--from-snapshot is of instance %d, after --until=%d: use an older snapshot",
              instance, until));
    }
  }

  private void print(
      final String application, final LogReplay replay, final Path snapshot, final String state) {
    final PrintWriter out = spec.commandLine().getOut();
    final String hash = String.format(Locale.ROOT, "%016x", replay.stateHash());
    if (json) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("application", application);
      fields.put("applicationVersion", replay.applicationVersion());
      fields.put("instance", replay.appliedThrough());
      fields.put("snapshot", replay.restoredThrough());
      fields.put("chosenThrough", replay.chosenThrough());
      fields.put("commands", replay.commands());
      fields.put("stateHash", hash);
      fields.put("clusterTimeNs", replay.clusterTimeNs());
      fields.put("state", state);
      out.print(Json.text(fields));
    } else {
      out.println("application   " + application);
      out.println("version       " + replay.applicationVersion());
      out.println("instance      " + replay.appliedThrough());
      out.println(
          "from          " + (snapshot == null ? "instance 1" : "the snapshot " + snapshot));
      out.println("commands      " + replay.commands());
      out.println("state hash    " + hash);
      out.println(
          "cluster time  "
              + (replay.clusterTimeNs() == 0
                  ? "-"
                  : Instant.ofEpochSecond(0, replay.clusterTimeNs())));
      if (state != null) {
        state.lines().forEach(out::println);
      }
    }
    out.flush();
  }

  private final class ReplyPrinter implements ReplySink {
    private final ApplicationFormatter formatter;

    ReplyPrinter(final ApplicationFormatter formatter) {
      this.formatter = formatter;
    }

    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (printsReplies) {
        final String text = MessageText.format(formatter::formatReply, buffer, offset, length);
        spec.commandLine()
            .getOut()
            .printf(
                "instance=%d session=%d sequence=%d %s%n",
                instance,
                sessionId,
                sequence,
                text == null ? "payload=" + MessageText.hex(buffer, offset, length) : text);
      }
    }

    @Override
    public void onBatchApplied() {}
  }
}
