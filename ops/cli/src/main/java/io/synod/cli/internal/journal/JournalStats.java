package io.synod.cli.internal.journal;

import io.synod.cli.internal.Choice;
import io.synod.cli.internal.TaskProgress;
import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.VoteRanges;
import io.synod.server.internal.journal.RecordKind;
import io.synod.server.internal.journal.tools.JournalCorruption;
import io.synod.server.internal.journal.tools.JournalReader;
import io.synod.server.internal.journal.tools.JournalRecord;
import io.synod.server.internal.journal.tools.JournalVisitor;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/** Accumulates the statistics that {@code synod journal stats} prints. */
final class JournalStats implements JournalVisitor {
  private static final int DIGITS = 3;
  private static final int SHOWN_BALLOTS = 20;
  private static final double[] PERCENTILES = {50, 90, 99, 100};

  private final RecordFilter filter;
  private final TaskProgress progress;
  private final Map<RecordKind, Sum> kinds = new EnumMap<>(RecordKind.class);
  private final Map<JournalCorruption.Kind, Long> corruptions =
      new EnumMap<>(JournalCorruption.Kind.class);
  private final Map<Long, Long> ballots = new TreeMap<>();
  private final TreeSet<Long> incarnations = new TreeSet<>();
  private final VoteRanges held = new VoteRanges();
  private final LongHashSet sessions = new LongHashSet();
  private final Histogram valueLengths = new Histogram(DIGITS);
  private final Histogram commandLengths = new Histogram(DIGITS);
  private final Histogram commandsPerValue = new Histogram(DIGITS);
  private final Commands commands = new Commands(this::onCommand, this::onChange);
  private long chosenThrough;
  private long noOps;
  private long changes;
  private long malformed;
  private long commandsOfValue;
  private long firstTimeNs = Long.MAX_VALUE;
  private long lastTimeNs;

  /** The number of records of one kind, and their total length in the file. */
  private static final class Sum {
    private long count;
    private long bytes;
  }

  JournalStats(final RecordFilter filter, final TaskProgress progress) {
    this.filter = filter;
    this.progress = progress;
  }

  @Override
  public boolean onRecord(final JournalRecord record) {
    if (!filter.isWanted(record)) {
      return true;
    }
    if (record.kind().hasValue() && !onValue(record)) {
      return true;
    }
    final Sum sum = kinds.computeIfAbsent(record.kind(), kind -> new Sum());
    sum.count++;
    sum.bytes += record.lengthInFile();
    incarnations.add(record.incarnation());
    chosenThrough = record.chosenThrough();
    if (record.ballot() > 0) {
      ballots.merge(record.ballot(), 1L, Long::sum);
    }
    return true;
  }

  @Override
  public void onCorruption(final JournalCorruption corruption) {
    corruptions.merge(corruption.kind(), 1L, Long::sum);
  }

  @Override
  public void onProgress(final long readBytes, final long totalBytes) {
    progress.to(readBytes);
  }

  /** Returns the statistics as JSON fields. */
  Map<String, Object> fields(final JournalReader journal) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("owner", journal.owner());
    fields.put("configuration", journal.membership());
    fields.put("segments", journal.files().size());
    fields.put("bytes", journal.totalBytes());
    fields.put("cleanShutdown", journal.isCleanShutdown());
    fields.put("incarnations", incarnations.size());
    final Map<String, Object> records = new LinkedHashMap<>();
    kinds.forEach(
        (kind, sum) ->
            records.put(Choice.word(kind), Map.of("count", sum.count, "bytes", sum.bytes)));
    fields.put("records", records);
    fields.put("firstInstance", held.size() == 0 ? 0 : held.first(0));
    fields.put("lastInstance", held.tail());
    fields.put("missingInstances", missing());
    fields.put("chosenThrough", chosenThrough);
    final Map<String, Object> byBallot = new LinkedHashMap<>();
    ballots.forEach((ballot, count) -> byBallot.put(Ballot.format(ballot), count));
    fields.put("ballots", byBallot);
    fields.put("noOps", noOps);
    fields.put("changes", changes);
    fields.put("malformedValues", malformed);
    fields.put("sessions", sessions.size());
    fields.put("commands", commandLengths.getTotalCount());
    fields.put("commandsPerValue", percentiles(commandsPerValue));
    fields.put("valueBytes", percentiles(valueLengths));
    fields.put("commandBytes", percentiles(commandLengths));
    if (lastTimeNs > 0) {
      fields.put("firstClusterTimeNs", firstTimeNs);
      fields.put("lastClusterTimeNs", lastTimeNs);
    }
    final Map<String, Object> byKind = new LinkedHashMap<>();
    corruptions.forEach((kind, count) -> byKind.put(Choice.word(kind), count));
    fields.put("corruptions", byKind);
    return fields;
  }

  /** Prints the statistics as text. */
  void print(final JournalReader journal, final PrintWriter out) {
    line(out, "owner", "%s", journal.owner());
    line(out, "configuration", "%s", journal.membership());
    line(
        out,
        "files",
        "%,d segments, %,d bytes, %,d incarnations, %s",
        journal.files().size(),
        journal.totalBytes(),
        incarnations.size(),
        journal.isCleanShutdown() ? "closed" : "in use, or not closed");
    kinds.forEach(
        (kind, sum) ->
            line(out, Choice.word(kind) + " records", "%,d, %,d bytes", sum.count, sum.bytes));
    line(
        out,
        "instances",
        held.size() == 0 ? "none" : "%,d to %,d, chosen through %,d, %,d missing%s",
        held.size() == 0 ? 0 : held.first(0),
        held.tail(),
        chosenThrough,
        missing(),
        missing() == 0 ? "" : ", first " + (held.last(0) + 1));
    ballots.entrySet().stream()
        .limit(SHOWN_BALLOTS)
        .forEach(
            entry ->
                line(
                    out,
                    "ballot " + Ballot.format(entry.getKey()),
                    "%,d records",
                    entry.getValue()));
    if (ballots.size() > SHOWN_BALLOTS) {
      line(out, "more ballots", "%,d (--json has all)", ballots.size() - SHOWN_BALLOTS);
    }
    line(
        out,
        "commands",
        "%,d of %,d sessions; %,d no-ops, %,d changes, %,d malformed values",
        commandLengths.getTotalCount(),
        sessions.size(),
        noOps,
        changes,
        malformed);
    line(out, "commands per value", "%s", text(commandsPerValue));
    line(out, "value bytes", "%s", text(valueLengths));
    line(out, "command bytes", "%s", text(commandLengths));
    if (lastTimeNs > 0) {
      line(
          out,
          "cluster time",
          "%s to %s",
          Instant.ofEpochSecond(0, firstTimeNs),
          Instant.ofEpochSecond(0, lastTimeNs));
    }
    corruptions.forEach(
        (kind, count) ->
            line(out, "CORRUPT " + Choice.word(kind), "%,d (journal verify lists them)", count));
  }

  /** Counts a value, and returns whether it passes the filter. */
  private boolean onValue(final JournalRecord record) {
    commandsOfValue = 0;
    final String problem = record.isIntact() ? commands.read(record) : null;
    if (filter.isOfSession() && commandsOfValue == 0) {
      return false;
    }
    malformed += problem == null ? 0 : 1;
    noOps += record.length() == 0 ? 1 : 0;
    valueLengths.recordValue(record.length());
    if (commandsOfValue > 0) {
      commandsPerValue.recordValue(commandsOfValue);
    }
    held.record(record.instance(), Ballot.NONE, VoteRanges.VOTE);
    return true;
  }

  private void onChange(final Configuration change) {
    changes += filter.isOfSession() ? 0 : 1;
  }

  private void onCommand(
      final long instance,
      final long clusterTimeNs,
      final long sessionId,
      final long sequence,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (!filter.isWanted(sessionId)) {
      return;
    }
    commandsOfValue++;
    sessions.add(sessionId);
    commandLengths.recordValue(length);
    firstTimeNs = Math.min(firstTimeNs, clusterTimeNs);
    lastTimeNs = Math.max(lastTimeNs, clusterTimeNs);
  }

  /** Returns the number of instances between the first and the last that have no record. */
  private long missing() {
    long missing = 0;
    for (int i = 1; i < held.size(); i++) {
      missing += held.first(i) - held.last(i - 1) - 1;
    }
    return missing;
  }

  private static Map<String, Object> percentiles(final Histogram histogram) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    for (final double percentile : PERCENTILES) {
      fields.put("p" + (int) percentile, histogram.getValueAtPercentile(percentile));
    }
    fields.put("mean", histogram.getTotalCount() == 0 ? 0 : histogram.getMean());
    return fields;
  }

  private static String text(final Histogram histogram) {
    return histogram.getTotalCount() == 0
        ? "none"
        : String.format(
            Locale.ROOT,
            "mean %,.1f, p50 %,d, p90 %,d, p99 %,d, max %,d",
            histogram.getMean(),
            histogram.getValueAtPercentile(50),
            histogram.getValueAtPercentile(90),
            histogram.getValueAtPercentile(99),
            histogram.getMaxValue());
  }

  private static void line(
      final PrintWriter out, final String name, final String format, final Object... values) {
    out.println(
        String.format(Locale.ROOT, "%-20s ", name) + String.format(Locale.ROOT, format, values));
  }
}
