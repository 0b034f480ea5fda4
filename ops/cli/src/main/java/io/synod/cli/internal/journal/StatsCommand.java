package io.synod.cli.internal.journal;

import io.synod.cli.internal.Json;
import io.synod.cli.internal.TaskProgress;
import io.synod.server.internal.journal.tools.JournalReader;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod journal stats}: summarises a journal. */
@Command(
    name = "stats",
    description =
        "Summarises a journal: records by kind, instances, ballots, commands, lengths, time.",
    exitCodeList = {
      "0:the journal was read to its end, even if it is corrupt",
      "1:the journal cannot be read",
      "2:invalid arguments"
    })
final class StatsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private JournalFiles files;
  @Mixin private RecordFilter filter;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    final PrintWriter out = spec.commandLine().getOut();
    try (JournalReader journal = files.open()) {
      final JournalStats stats;
      try (TaskProgress progress = new TaskProgress("stats", journal.totalBytes())) {
        stats = new JournalStats(filter, progress);
        journal.read(stats);
      }
      if (json) {
        out.print(Json.text(stats.fields(journal)));
      } else {
        stats.print(journal, out);
      }
    }
    return 0;
  }
}
