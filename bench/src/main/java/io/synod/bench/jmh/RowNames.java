package io.synod.bench.jmh;

import static java.util.Map.entry;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the benchmarks and their parameters for tables, plots and files. */
final class RowNames {
  private static final Map<String, String> NAMES =
      Map.ofEntries(
          entry("CodecBenchmark.encodeAccept", "encode an Accept"),
          entry("CodecBenchmark.encodeAcceptWithChecksum", "encode an Accept with checksum"),
          entry("CodecBenchmark.decodeAccept", "decode an Accept"),
          entry("CodecBenchmark.encodeThousandAccepts", "encode 1,000 Accepts"),
          entry("CodecBenchmark.decodeThousandAccepts", "decode 1,000 Accepts"),
          entry("JournalBenchmark.append", "append a vote"),
          entry("JournalBenchmark.readAnywhere", "read a random vote"),
          entry("JournalBenchmark.readRecent", "read a recent vote"),
          entry("JournalBenchmark.mappedWrite", "write to a plain mapped file"),
          entry("ExchangeBenchmark.flowAlone", "generate only"),
          entry("ExchangeBenchmark.flowAndApply", "generate and apply"),
          entry("profile=ITCH", "ITCH"),
          entry("profile=MARKET_MAKER", "market maker"),
          entry("MatchingBenchmark.exchange", "apply"),
          entry("mix=MOVES", "mostly price changes"),
          entry("mix=ADDS", "mostly adds and cancels"),
          entry("SessionBenchmark.command", "new command"),
          entry("SessionBenchmark.repeatedCommand", "duplicate command"),
          entry("sessions=1", "1 session"),
          entry("sessions=1000", "1,000 sessions"),
          entry("SnapshotBenchmark.save", "save a snapshot"),
          entry("SnapshotBenchmark.load", "load a snapshot"),
          entry("orders=10000", "10,000 orders"),
          entry("orders=100000", "100,000 orders"),
          entry("CommitBenchmark.commit", "commit"),
          entry("store=journal", "votes in journals"),
          entry("store=memory", "votes in memory"),
          entry("ClusterBenchmark.command", "one command"),
          entry("ClusterBenchmark.commandsTogether", "1/256 of a batch"),
          entry("stateHashIntervalMs=0", "no state hash"),
          entry("stateHashIntervalMs=20", "hash every 20 ms"),
          entry("ReadBenchmark.query", "query"),
          entry("kind=LINEARIZABLE", "linearizable"),
          entry("kind=LEASE", "lease"),
          entry("kind=STALE", "stale"));

  private RowNames() {}

  /** Returns a name such as "commit, votes in memory". An unknown part keeps its name in JMH. */
  static String of(final String benchmark, final Map<String, String> parameters) {
    return Stream.concat(
            Stream.of(benchmark),
            parameters.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()))
        .map(part -> NAMES.getOrDefault(part, part))
        .collect(Collectors.joining(", "));
  }
}
