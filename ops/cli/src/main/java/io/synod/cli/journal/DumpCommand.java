package io.synod.cli.journal;

import static io.synod.cli.Table.left;

import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.Json;
import io.synod.cli.LineBuffer;
import io.synod.cli.MessageText;
import io.synod.cli.Table;
import io.synod.cli.TaskProgress;
import io.synod.cli.TimeText;
import io.synod.cli.message.MessagePrinter;
import io.synod.cli.message.SchemaOptions;
import io.synod.codec.log.EntryKind;
import io.synod.codec.log.RecordedHashDecoder;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.statemachine.EntryHandler;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod journal dump}: prints the records of a journal. */
@Command(
    name = "dump",
    description = {
      "Prints the records of a journal, one per line, each followed by its commands.",
      "Commands are formatted by the application that the directory records, if it is"
          + " on the class path."
    },
    exitCodeList = {
      "0:the journal was read to its end, even if it is corrupt",
      "1:the journal cannot be read, or belongs to another --application",
      "2:invalid arguments"
    })
final class DumpCommand implements Callable<Integer>, JournalVisitor {
  private static final Table COLUMNS = new Table(left("", 8), left("", 7), left("", 0));

  @Spec private CommandSpec spec;
  @Mixin private JournalFiles files;
  @Mixin private RecordFilter filter;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The maximum number of records (default: all).")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = "--payload",
      paramLabel = "auto|none|hex|ascii",
      defaultValue = "auto",
      description =
          "How to print the bytes of commands. The default, auto, prints hex unless the"
              + " application's formatter or SBE schema recognises the command.")
  private Payload payload;

  @Mixin private ApplicationOptions applications;

  @Mixin private SchemaOptions schemas;

  private MessagePrinter printer;
  private final List<Map<String, Object>> commands = new ArrayList<>();
  private final Commands reader = new Commands(new Entries(), this::onChange);
  private LineBuffer out;
  private TaskProgress progress;
  private long clusterTimeNs;
  private long printed;

  private enum Payload {
    AUTO,
    NONE,
    HEX,
    ASCII
  }

  @Override
  public Integer call() {
    Arguments.checkPositive(spec, "--limit", limit);
    try (JournalReader journal = files.open();
        ApplicationLoader loader = applications.open();
        LineBuffer lines = new LineBuffer(spec.commandLine().getOut())) {
      out = lines;
      printer =
          schemas.open(loader).apply(loader.formatterFor(journal.application(), files.directory()));
      try (TaskProgress bar = TaskProgress.onTerminal("dump", journal.totalBytes())) {
        progress = bar;
        journal.read(this);
      }
    }
    return 0;
  }

  @Override
  public boolean onRecord(final JournalRecord record) {
    if (!filter.isWanted(record)) {
      return true;
    }
    commands.clear();
    clusterTimeNs = 0;
    String problem = null;
    if (record.kind().hasValue() && record.isIntact()) {
      problem = reader.read(record);
      if (commands.isEmpty() && filter.isOfSession()) {
        return true;
      }
    }
    if (json) {
      Json.appendLine(out.text(), fields(record, problem));
    } else {
      print(record, problem);
    }
    printed++;
    return out.flushIfFull() && printed < limit;
  }

  @Override
  public void onCorruption(final JournalCorruption corruption) {
    final String line =
        json
            ? Json.line(CorruptionText.fields(corruption, files))
            : CorruptionText.line(corruption, files);
    out.text().append(line).append('\n');
    out.flushIfFull();
  }

  @Override
  public void onProgress(final long readBytes, final long totalBytes) {
    progress.to(readBytes);
  }

  private Map<String, Object> fields(final JournalRecord record, final String problem) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("record", record.number());
    fields.put("kind", Choice.word(record.kind()));
    fields.put("incarnation", record.incarnation());
    if (record.instance() > 0) {
      fields.put("instance", record.instance());
    }
    if (record.ballot() > 0) {
      fields.put("ballot", Ballot.format(record.ballot()));
    }
    fields.put("promised", Ballot.format(record.promised()));
    fields.put("chosenThrough", record.chosenThrough());
    fields.put("file", files.name(record.file()));
    fields.put("offset", record.fileOffset());
    fields.put("bytes", record.length());
    fields.put("intact", record.isIntact());
    if (problem != null) {
      fields.put("problem", problem);
    }
    if (!commands.isEmpty()) {
      fields.put("clusterTimeNs", clusterTimeNs);
      fields.put("commands", List.copyOf(commands));
    }
    return fields;
  }

  private void print(final JournalRecord record, final String problem) {
    final StringBuilder line = new StringBuilder();
    if (record.instance() > 0) {
      line.append(" instance=").append(record.instance());
    }
    if (record.ballot() > 0) {
      line.append(" ballot=").append(Ballot.format(record.ballot()));
    }
    line.append(" promised=").append(Ballot.format(record.promised()));
    line.append(" chosenThrough=").append(record.chosenThrough());
    if (record.kind().hasValue()) {
      line.append(record.length() == 0 ? " no-op" : " bytes=" + record.length());
    }
    if (clusterTimeNs > 0) {
      line.append(" time=").append(TimeText.of(clusterTimeNs));
    }
    line.append(" at ").append(files.name(record.file())).append(':').append(record.fileOffset());
    line.append(record.isIntact() ? "" : " CORRUPT");
    line.append(problem == null ? "" : " MALFORMED: " + problem);
    final StringBuilder lines = out.text();
    lines.append(COLUMNS.line(record.number(), Choice.word(record.kind()), line.substring(1)));
    for (final Map<String, Object> command : commands) {
      lines.append("\n         ");
      command.forEach((name, value) -> lines.append(' ').append(text(name, value)));
    }
    lines.append('\n');
  }

  private void onChange(final Configuration change) {
    if (filter.isOfSession()) {
      return;
    }
    final Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("entry", "change");
    entry.put("configuration", change.number());
    entry.put(
        "members",
        change.members().stream().map(DumpCommand::describe).collect(Collectors.joining(",")));
    entry.put("phase1", change.quorums().phase1());
    entry.put("phase2", change.quorums().phase2());
    entry.put("applicationVersion", change.agreed().applicationVersion());
    entry.put("formatVersion", change.agreed().formatVersion());
    entry.put("durability", Choice.word(change.agreed().durability()));
    entry.put("maxCommandLength", change.agreed().maxCommandLength());
    entry.put("leaseNs", change.agreed().lease().durationNs());
    commands.add(entry);
  }

  private static String describe(final Member member) {
    final String roles =
        member.roles().stream().sorted().map(Choice::word).collect(Collectors.joining("+"));
    return member.id()
        + "="
        + member.address()
        + (member.isServer() ? "" : "/" + (roles.isEmpty() ? "none" : roles));
  }

  private static String text(final String name, final Object value) {
    return name.equals("command") ? value.toString() : name + "=" + value;
  }

  /** Collects the entries of a value that pass the filter. */
  private final class Entries implements EntryHandler {
    @Override
    public void onCommand(
        final long instance,
        final long batchTimeNs,
        final long sessionId,
        final long sequence,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      clusterTimeNs = batchTimeNs;
      if (!filter.isWanted(sessionId)) {
        return;
      }
      final Map<String, Object> command = new LinkedHashMap<>();
      command.put("session", sessionId);
      command.put("sequence", sequence);
      command.put("bytes", length);
      final boolean isDecoded = decode(command, buffer, offset, length);
      if (payload == Payload.ASCII) {
        command.put("payload", MessageText.ascii(buffer, offset, length));
      } else if (payload == Payload.HEX || (payload == Payload.AUTO && !isDecoded)) {
        command.put("payload", MessageText.hex(buffer, offset, length));
      }
      commands.add(command);
    }

    private boolean decode(
        final Map<String, Object> command,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (json) {
        return printer.putJson(
            command, "command", MessagePrinter.Use.COMMAND, buffer, offset, length);
      }
      final StringBuilder text = new StringBuilder();
      final boolean isDecoded =
          printer.appendText(text, MessagePrinter.Use.COMMAND, buffer, offset, length);
      if (isDecoded) {
        command.put("command", text);
      }
      return isDecoded;
    }

    @Override
    public void onSessionOpen(
        final long batchTimeNs,
        final long sessionId,
        final long clientId,
        final long nonce,
        final long timeoutNs,
        final int window,
        final int limit,
        final String principal) {
      note(batchTimeNs, EntryKind.SESSION_OPEN, sessionId, "principal", principal);
    }

    @Override
    public void onRejectedCommand(
        final long instance,
        final long batchTimeNs,
        final long sessionId,
        final long sequence,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final String reason = buffer.getStringWithoutLengthAscii(offset, length);
      note(batchTimeNs, EntryKind.REJECTED_COMMAND, sessionId, "reason", reason);
    }

    @Override
    public void onSessionEvent(
        final long batchTimeNs, final EntryKind kind, final long sessionId, final long epoch) {
      note(batchTimeNs, kind, sessionId, "", "");
    }

    @Override
    public void onLeaderMessage(
        final long instance,
        final long batchTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      clusterTimeNs = batchTimeNs;
      if (!filter.isOfSession()) {
        final Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("entry", "leader_message");
        entry.put("payload", MessageText.hex(buffer, offset, length));
        commands.add(entry);
      }
    }

    @Override
    public void onHistory(final long salt, final long lastSafeEvent) {
      if (!filter.isOfSession()) {
        final Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("entry", "new_history");
        entry.put("lastSafeEvent", lastSafeEvent);
        commands.add(entry);
      }
    }

    @Override
    public void onTime(final long batchTimeNs) {
      addOfCluster(batchTimeNs, Map.of("entry", "time"));
    }

    @Override
    public void onTimerLimit(final long batchTimeNs, final int limit) {
      final Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("entry", "timer_limit");
      entry.put("limit", limit);
      addOfCluster(batchTimeNs, entry);
    }

    @Override
    public void onCheckpoint(final long batchTimeNs) {
      addOfCluster(batchTimeNs, Map.of("entry", "checkpoint"));
    }

    @Override
    public void onRecordedHash(final long batchTimeNs, final RecordedHashDecoder recorded) {
      final Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("entry", "recorded_hash");
      entry.put("checkpoint", recorded.instance());
      entry.put("systemHash", HexFormat.of().toHexDigits(recorded.systemHash()));
      entry.put("machineHash", HexFormat.of().toHexDigits(recorded.machineHash()));
      entry.put("build", HexFormat.of().toHexDigits(recorded.build()));
      entry.put("snapshot", recorded.snapshot());
      addOfCluster(batchTimeNs, entry);
    }

    /** Adds an entry that belongs to no session. */
    private void addOfCluster(final long batchTimeNs, final Map<String, Object> entry) {
      clusterTimeNs = batchTimeNs;
      if (!filter.isOfSession()) {
        commands.add(entry);
      }
    }

    private void note(
        final long batchTimeNs,
        final EntryKind kind,
        final long sessionId,
        final String name,
        final String text) {
      clusterTimeNs = batchTimeNs;
      if (filter.isWanted(sessionId)) {
        final Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("session", sessionId);
        entry.put("entry", kind.name().toLowerCase(Locale.ROOT));
        if (!text.isEmpty()) {
          entry.put(name, text);
        }
        commands.add(entry);
      }
    }
  }
}
