package io.synod.cli.snapshot;

import io.synod.cli.Json;
import io.synod.cli.SettingsSources;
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
    out.printf(
        Locale.ROOT,
        "%14s%14s%9s  %-28s%-21s%s%n",
        "instance",
        "bytes",
        "version",
        "cluster time",
        "state hash/version",
        "file");
    int exitCode = 0;
    for (final Path file : files) {
      try {
        final SnapshotMetadata head = SnapshotReader.head(file);
        out.printf(
            Locale.ROOT,
            "%14d%14d%9d  %-28s%016x/%-3d %s%n",
            head.instance(),
            Files.size(file),
            head.applicationVersion(),
            Instant.ofEpochMilli(TimeUnit.NANOSECONDS.toMillis(head.clusterTimeNs())),
            head.stateHash(),
            head.hashVersion(),
            file.getFileName());
      } catch (final SnapshotException e) {
        out.println(e.getMessage());
        exitCode = SOME_CORRUPT;
      }
    }
    return exitCode;
  }
}
