package io.synod.cli.journal;

import io.synod.cli.Json;
import io.synod.cli.TaskProgress;
import io.synod.server.internal.storage.journal.HistoryFiles;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod journal verify}: verifies every record of a journal. */
@Command(
    name = "verify",
    description = "Verifies every record of a journal, and lists the corrupt ones.",
    exitCodeList = {
      "0:every record is intact or was repaired by a later record",
      "1:the journal is corrupt or cannot be read",
      "2:invalid arguments"
    })
final class VerifyCommand implements Callable<Integer>, JournalVisitor {
  private static final int CORRUPT = 1;
  private static final int SHOWN = 1000;

  @Spec private CommandSpec spec;
  @Mixin private JournalFiles files;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  private final Commands commands =
      new Commands((i, t, s, n, buffer, offset, length) -> {}, change -> {});
  private final List<JournalCorruption> corruptions = new ArrayList<>();

  /**
   * The unrepaired corrupt records by instance. A later intact record of the same instance repairs
   * them.
   */
  private final Map<Long, List<JournalCorruption>> unrepaired = new HashMap<>();

  private final Set<JournalCorruption> repaired = new HashSet<>();
  private final Set<JournalCorruption> takenAsLost = new HashSet<>();
  private JournalCorruption newest;
  private PrintWriter out;
  private TaskProgress progress;
  private long corruptionCount;
  private long repairedCount;
  private boolean hasIoError;
  private long records;
  private long firstRecord;
  private long chosenThrough;

  @Override
  public Integer call() {
    out = spec.commandLine().getOut();
    try (JournalReader journal = files.open()) {
      try (TaskProgress bar = new TaskProgress("verify", journal.totalBytes())) {
        progress = bar;
        journal.read(this);
      }
      print(journal);
    }
    return corruptionCount == repairedCount ? 0 : CORRUPT;
  }

  @Override
  public boolean onRecord(final JournalRecord record) {
    if (records++ == 0) {
      firstRecord = record.number();
    }
    chosenThrough = record.chosenThrough();
    if (record.kind().hasValue()) {
      noteRepair(record);
    }
    if (record.kind().hasValue() && record.isIntact()) {
      final String problem = commands.read(record);
      if (problem != null) {
        onCorruption(
            new JournalCorruption(
                JournalCorruption.Kind.MALFORMED, record.file(), record.fileOffset(), problem));
      }
    }
    return true;
  }

  private void noteRepair(final JournalRecord record) {
    if (!record.isIntact()) {
      unrepaired.computeIfAbsent(record.instance(), instance -> new ArrayList<>()).add(newest);
      return;
    }
    if (record.isTakenAsLost()) {
      takenAsLost.addAll(unrepaired.getOrDefault(record.instance(), List.of()));
      return;
    }
    final List<JournalCorruption> former = unrepaired.remove(record.instance());
    if (former != null) {
      repaired.addAll(former);
      repairedCount += former.size();
    }
  }

  @Override
  public void onCorruption(final JournalCorruption corruption) {
    newest = corruption;
    if (corruption.kind() == JournalCorruption.Kind.UNREADABLE) {
      hasIoError = true;
    }
    if (corruptionCount++ < SHOWN) {
      corruptions.add(corruption);
    }
  }

  @Override
  public void onProgress(final long readBytes, final long totalBytes) {
    progress.to(readBytes);
  }

  private void print(final JournalReader journal) {
    if (json) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("owner", journal.owner());
      fields.put("segments", journal.files().size());
      fields.put("bytes", journal.totalBytes());
      fields.put("firstRecord", firstRecord);
      fields.put("records", records);
      fields.put("chosenThrough", chosenThrough);
      fields.put("corruptionCount", corruptionCount);
      fields.put("repairedCount", repairedCount);
      fields.put("corruptions", corruptions.stream().map(this::fields).toList());
      out.print(Json.text(fields));
      return;
    }
    corruptions.forEach(
        corruption -> out.println(CorruptionText.line(corruption, files) + outcome(corruption)));
    if (corruptionCount > SHOWN) {
      out.println("… and " + (corruptionCount - SHOWN) + " more");
    }
    out.printf(
        Locale.ROOT,
        "%s: %,d segments, %,d bytes, %,d records from number %d, chosen through %,d: %s%n",
        journal.owner(),
        journal.files().size(),
        journal.totalBytes(),
        records,
        firstRecord,
        chosenThrough,
        state());
    if (corruptions.stream()
        .anyMatch(each -> files.name(each.file()).startsWith(HistoryFiles.DIRECTORY))) {
      out.println(
          "damage in history/ does not affect the node; for a replay across it, use another node's directory");
    }
    if (corruptionCount > repairedCount && journal.hasRedoLog()) {
      out.println(
          "the node did not shut down cleanly: its next start replays the redo log, which"
              + " may restore missing records");
    }
  }

  private String outcome(final JournalCorruption corruption) {
    if (repaired.contains(corruption)) {
      return ", repaired by a later record";
    }
    return takenAsLost.contains(corruption) ? ", accepted as lost by synod unsafe-recover" : "";
  }

  private Map<String, Object> fields(final JournalCorruption corruption) {
    final Map<String, Object> fields = CorruptionText.fields(corruption, files);
    fields.put("repaired", repaired.contains(corruption));
    fields.put("takenAsLost", takenAsLost.contains(corruption));
    return fields;
  }

  private String state() {
    if (hasIoError) {
      return "not verified because of an I/O error; check the disk and the permissions";
    }
    if (corruptionCount == repairedCount) {
      return corruptionCount == 0
          ? "intact"
          : String.format(
              Locale.ROOT, "intact, with %,d corrupt records repaired", corruptionCount);
    }
    return String.format(Locale.ROOT, "%,d corrupt", corruptionCount - repairedCount);
  }
}
