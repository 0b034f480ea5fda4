package io.synod.cli.snapshot;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.Json;
import io.synod.cli.SettingsSources;
import io.synod.cli.Table;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod snapshot list}: lists snapshots from their headers. */
@Command(
    name = "list",
    description = "Lists snapshots, newest first. Only their headers are read.",
    exitCodeList = {
      "0:listed",
      "1:a header is corrupt or unreadable, or there is no snapshot",
      "2:invalid arguments"
    })
final class ListSnapshotsCommand implements Callable<Integer> {
  private static final int SOME_CORRUPT = 1;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "A directory of snapshots, or a node's data.dir (default: this host's).")
  private Path place;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    final PrintWriter out = spec.commandLine().getOut();
    place = SettingsSources.orDataDirectory(place, spec);
    return json ? printJson(out) : print(out);
  }

  private int printJson(final PrintWriter out) throws IOException {
    int exitCode = 0;
    final List<Map<String, Object>> all = new ArrayList<>();
    for (final Path file : SnapshotFiles.of(place)) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("file", file.toString());
      fields.put("bytes", Files.size(file));
      try {
        fields.putAll(SnapshotFiles.fields(SnapshotReader.head(file)));
      } catch (final SnapshotException e) {
        fields.put(e.isIoError() ? "ioError" : "corruption", e.getMessage());
        exitCode = SOME_CORRUPT;
      }
      all.add(fields);
    }
    out.print(Json.text(Map.of("snapshots", all)));
    return exitCode;
  }

  private int print(final PrintWriter out) throws IOException {
    final List<Path> files = SnapshotFiles.of(place);
    final Table table =
        new Table(
            right("instance", 14),
            right("bytes", 12),
            right("version", 7),
            left("cluster time", 26),
            left("state hash/version", 19),
            left("file", 0));
    int exitCode = 0;
    for (final Path file : files) {
      try {
        final SnapshotMetadata head = SnapshotReader.head(file);
        table.row(
            head.instance(),
            Files.size(file),
            head.applicationVersion(),
            Instant.ofEpochMilli(TimeUnit.NANOSECONDS.toMillis(head.clusterTimeNs())),
            String.format(Locale.ROOT, "%016x/%d", head.stateHash(), head.hashVersion()),
            file.getFileName());
      } catch (final SnapshotException e) {
        table.note(e.getMessage());
        exitCode = SOME_CORRUPT;
      }
    }
    out.print(table);
    return exitCode;
  }
}
