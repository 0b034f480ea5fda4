package io.synod.cli.snapshot;

import io.synod.api.Application;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Json;
import io.synod.cli.SettingsSources;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.DirectoryHistory;
import io.synod.cli.journal.Rehearsal;
import io.synod.cli.journal.ReplayStart;
import io.synod.server.internal.statemachine.SystemState;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod snapshot verify}: verifies the checksums of snapshots, and rehearses a restart. */
@Command(
    name = "verify",
    description = {
      "Verifies the checksums of snapshots, and prints their full hashes. The node may be running.",
      "If it has the application, it also rehearses a restart in its own process: it loads the newest intact snapshot, or FILE, replays the log after it, and compares with the hashes that the log records. It changes none of the node's files."
    },
    exitCodeList = {
      "0:all snapshots are intact, and any rehearsal has passed",
      "1:a snapshot is corrupt or unreadable, the rehearsal failed, or there is no snapshot",
      "2:invalid arguments"
    })
final class VerifySnapshotCommand implements Callable<Integer> {
  private static final int FAILED = 1;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR|FILE",
      arity = "0..1",
      description = "A snapshot, a directory of them, or a node's data.dir (default: this host's).")
  private Path place;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Mixin private ApplicationOptions applications;

  private final Map<String, Object> report = new LinkedHashMap<>();

  /** The newest intact snapshot, or null. */
  private ReplayStart newest;

  /** The intact snapshot before it, or null. */
  private Path previous;

  private int exitCode;

  @Override
  public Integer call() {
    try (ApplicationLoader loader = applications.open()) {
      final List<Map<String, Object>> snapshots = new ArrayList<>();
      for (final Path file : SnapshotFiles.of(SettingsSources.orDataDirectory(place, spec))) {
        snapshots.add(verifyBytes(file));
      }
      report.put("snapshots", snapshots);
      if (newest != null
          && (applications.isGiven() || loader.provides(newest.head().application()))) {
        report.put("checked", "restart");
        reportRehearsal(loader);
      } else {
        report.put("checked", "bytes");
        if (newest != null) {
          say(Rehearsal.BYTES_ONLY);
        }
      }
    }
    if (json) {
      spec.commandLine().getOut().print(Json.text(report));
    }
    return exitCode;
  }

  private Map<String, Object> verifyBytes(final Path file) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("file", file.toString());
    try {
      final SnapshotMetadata head = SnapshotVerifier.verify(file);
      final String fullHash =
          HexFormat.of()
              .toHexDigits(
                  TaskProgress.during("hashing", () -> SnapshotReader.fullStateHash(file)));
      fields.putAll(SnapshotFiles.fields(head));
      fields.put("fullHash", fullHash);
      say(String.format("intact: instance %s, full hash %s, %s", head.instance(), fullHash, file));
      if (newest == null) {
        newest = new ReplayStart(file, head);
      } else if (previous == null) {
        previous = file;
      }
    } catch (final SnapshotException e) {
      // A running node may have dropped its oldest snapshot meanwhile.
      if (!Files.notExists(file)) {
        fields.put(e.isIoError() ? "ioError" : "corruption", e.getMessage());
        say((e.isIoError() ? "UNREADABLE: " : "CORRUPT: ") + e.getMessage());
        exitCode = FAILED;
      }
    }
    return fields;
  }

  private void reportRehearsal(final ApplicationLoader loader) {
    try {
      final Rehearsal rehearsal =
          rehearse(loader.forData(newest.head().application(), newest.file()));
      report.put("rehearsal", rehearsal);
      say(rehearsal.toString());
      if (rehearsal.commands() == 0 && previous != null) {
        say("To check an older snapshot against its log, repeat this command with " + previous);
      }
    } catch (final UserException e) {
      report.put("rehearsalFailure", e.getMessage());
      spec.commandLine().getErr().println("synod: " + e.getMessage());
      exitCode = FAILED;
    }
  }

  /** A snapshot outside a data directory has no log, so it can only be loaded. */
  private Rehearsal rehearse(final Application application) {
    final Path manifest =
        newest
            .file()
            .toAbsolutePath()
            .normalize()
            .getParent()
            .resolveSibling(Journal.MANIFEST_FILE_NAME);
    if (!Files.exists(manifest)) {
      SnapshotVerifier.load(
          newest.file(),
          newest.head(),
          application.name(),
          application.createStateMachine(),
          new SystemState());
      return new Rehearsal(newest.instance(), 0, 0, "");
    }
    try (ClusterHistory history = new DirectoryHistory(manifest.getParent(), false)) {
      return Rehearsal.run(history, ReplayStart.of(history, newest.file()), application);
    }
  }

  private void say(final String line) {
    if (!json) {
      spec.commandLine().getOut().println(line);
    }
  }
}
