package io.synod.cli.snapshot;

import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Json;
import io.synod.cli.SettingsSources;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.UserException;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.PrintWriter;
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

/**
 * {@code synod snapshot verify}: verifies the checksums of snapshots, and optionally their state
 * hashes.
 */
@Command(
    name = "verify",
    description = {
      "Verifies the checksums of snapshots, and prints their full hashes. The node may be running.",
      "With --application, also loads each snapshot and checks the resulting state, as a node does."
    },
    exitCodeList = {
      "0:all snapshots are intact",
      "1:a snapshot is corrupt or cannot be loaded, or there is none",
      "2:invalid arguments"
    })
final class VerifySnapshotCommand implements Callable<Integer> {
  private static final int SOME_CORRUPT = 1;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR|FILE",
      arity = "0..1",
      description = "A snapshot, a directory of them, or a node's data.dir (default: this host's).")
  private Path place;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Mixin private ApplicationOptions applications;

  @Override
  public Integer call() {
    try (ApplicationLoader loader = applications.open()) {
      return verify(loader);
    }
  }

  private int verify(final ApplicationLoader loader) {
    final PrintWriter out = spec.commandLine().getOut();
    int exitCode = 0;
    final List<Map<String, Object>> all = new ArrayList<>();
    for (final Path file : SnapshotFiles.of(SettingsSources.orDataDirectory(place, spec))) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("file", file.toString());
      String line = null;
      try {
        final SnapshotMetadata head = SnapshotVerifier.verify(file);
        final boolean isCompared = SnapshotVerifier.checkLoads(file, head, loader);
        fields.putAll(SnapshotFiles.fields(head));
        final String fullHash = HexFormat.of().toHexDigits(SnapshotReader.fullStateHash(file));
        fields.put("fullHash", fullHash);
        fields.put("stateHashChecked", isCompared);
        final String unchecked =
            loader.isSelected()
                ? "loaded, state hash not checked (code of version "
                    + head.hashVersion()
                    + " computed it)"
                : "state hash not checked (needs --application)";
        final String hash = isCompared ? "state hash matches" : unchecked;
        line =
            String.format(
                "intact: instance %s, %s, full hash %s, %s", head.instance(), hash, fullHash, file);
      } catch (final SnapshotException e) {
        fields.put("corruption", e.getMessage());
        line = "CORRUPT: " + e.getMessage();
        exitCode = SOME_CORRUPT;
      } catch (final UserException e) {
        fields.put("loadFailure", e.getMessage());
        spec.commandLine().getErr().println("synod: " + e.getMessage());
        exitCode = SOME_CORRUPT;
      }
      all.add(fields);
      if (!json && line != null) {
        out.println(line);
      }
    }
    if (json) {
      out.print(Json.text(Map.of("snapshots", all)));
    }
    return exitCode;
  }
}
