package io.synod.bench.scenario;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.JvmFlags;
import io.synod.cli.internal.UserException;
import io.synod.server.internal.config.Profile;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures how much Prometheus and the console disturb a cluster. Three node processes with the
 * launcher's JVM flags serve one command at a time. Unobserved and observed periods are
 * interleaved, so that other activity on the host affects both.
 */
public final class ObserveScenario implements Scenario {
  private static final int COMMAND_LENGTH = 64;
  private static final Pacing PACING = Pacing.closed(1);

  private final int port;
  private final int warmUpS;
  private final int pairs;
  private final int periodSeconds;

  /** The sum of all periods of one kind. */
  private static final class Periods {
    final Intervals intervals = new Intervals();
    final List<Double> p50sNs = new ArrayList<>();
    final List<Double> bytesPerCommit = new ArrayList<>();
    final List<Span> spans = new ArrayList<>();
  }

  private record Span(long fromMs, long toMs) {
    boolean contains(final CollectionPause pause) {
      return pause.endMs() >= fromMs && pause.endMs() < toMs;
    }
  }

  /** Creates a scenario with {@code pairs} unobserved and as many observed periods. */
  public ObserveScenario(
      final int port, final int warmUpS, final int pairs, final int periodSeconds) {
    this.port = port;
    this.warmUpS = warmUpS;
    this.pairs = pairs;
    this.periodSeconds = periodSeconds;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    report.text(
        "64-byte echo commands, one in flight. In an observed period, every node is scraped each"
            + " second and one console is open.");
    final List<String> flags = new ArrayList<>(JvmFlags.ofNode(Profile.DEFAULT));
    report.condition("flags of the nodes", String.join(" ", flags));
    final Periods warmUp = new Periods();
    final Periods unobserved = new Periods();
    final Periods observed = new Periods();
    try (WorkDirectory directory = new WorkDirectory()) {
      flags.add(CollectionPause.logFlag(directory.path()));
      try (LoopbackCluster cluster =
              LoopbackCluster.processes(
                  directory.path(), port, Map.of(), List.of("--application=echo"), flags);
          SynodConnection connection = new SynodConnection(cluster.client());
          LoadRun load =
              LoadRun.start(connection, CommandSource.echo(COMMAND_LENGTH), PACING, Idle.YIELD)) {
        final Observers observers = new Observers(cluster);
        final Second watch = () -> observers.poll(connection.leaderId());
        load.awaitFirstReply();
        observers.awaitNodes();
        report.progress("warming up for " + warmUpS + " s, while observed");
        measure(cluster, load, warmUpS, watch, warmUp);
        report.progress("measuring for " + 2 * pairs * periodSeconds + " s");
        for (int i = 0; i < 2 * pairs; i++) {
          // The order within a pair alternates, which cancels a steady drift.
          final boolean isObserved = i % 4 == 1 || i % 4 == 2;
          measure(
              cluster,
              load,
              periodSeconds,
              isObserved ? watch : () -> {},
              isObserved ? observed : unobserved);
        }
        cluster.checkAlive();
      }
      final List<CollectionPause> pauses = CollectionPause.readAll(directory.path());
      if (pauses.isEmpty()) {
        // Otherwise a JVM with another log format would seem to have no pauses.
        throw new UserException(
            "this JVM's safepoint log shows no collections, not even at the start: use OpenJDK 17 or later");
      }
      final Table table =
          new Table("", "p50", "p99", "collections", "longest pause", "node threads, bytes/commit");
      summarize(report, table, "warm-up", warmUp, pauses);
      summarize(report, table, "unobserved", unobserved, pauses);
      summarize(report, table, "observed", observed, pauses);
      report.table(table);
    }
    final Spread ratios =
        Spread.of(
            IntStream.range(0, pairs)
                .mapToDouble(i -> observed.p50sNs.get(i) / unobserved.p50sNs.get(i)));
    report.text(
        "p50, observed / unobserved, median and range of the pairs (target: at most 1.03): "
            + ratios.format(ratio -> "%.3f".formatted(ratio)));
    report.text("The collections are those of all three nodes (target: no pause above 5 ms).");
    report.result("p50Ratio", ratios.median());
  }

  /** The work at the start of each second of a period. */
  private interface Second {
    void run() throws IOException;
  }

  private static void measure(
      final LoopbackCluster cluster,
      final LoadRun load,
      final int seconds,
      final Second second,
      final Periods into)
      throws IOException, InterruptedException {
    final long bytesBefore = allocatedBytes(cluster);
    final long fromMs = System.currentTimeMillis();
    final long startNs = System.nanoTime();
    load.sample();
    for (int i = 1; i <= seconds; i++) {
      second.run();
      TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.SECONDS.toNanos(i) - System.nanoTime());
    }
    final LoadRun.Sample sample = load.sample();
    into.intervals.add(sample);
    into.p50sNs.add((double) Math.max(1, sample.latencies().getValueAtPercentile(50)));
    into.bytesPerCommit.add(
        (double) (allocatedBytes(cluster) - bytesBefore)
            / Math.max(1, sample.latencies().getTotalCount()));
    into.spans.add(new Span(fromMs, System.currentTimeMillis()));
  }

  private static long allocatedBytes(final LoopbackCluster cluster) {
    return IntStream.rangeClosed(1, LoopbackCluster.NODES)
        .mapToLong(id -> cluster.metric(id, Metric.DUTY_CYCLE_ALLOCATED_BYTES))
        .sum();
  }

  private static void summarize(
      final Report report,
      final Table table,
      final String name,
      final Periods periods,
      final List<CollectionPause> all) {
    final List<CollectionPause> pauses =
        all.stream()
            .filter(pause -> periods.spans.stream().anyMatch(span -> span.contains(pause)))
            .toList();
    final double longestUs =
        pauses.stream().mapToLong(CollectionPause::durationNs).max().orElse(0) / 1e3;
    final double p50Us = Spread.median(periods.p50sNs) / 1e3;
    final double bytesPerCommit = Spread.median(periods.bytesPerCommit);
    table.row(
        name,
        Durations.format(p50Us),
        Durations.format(periods.intervals.medianP99Us()),
        Integer.toString(pauses.size()),
        pauses.isEmpty() ? "-" : Durations.format(longestUs),
        "%.2f".formatted(bytesPerCommit));
    final Map<String, Object> results = new LinkedHashMap<>();
    results.put("p50Us", p50Us);
    results.put("latency", periods.intervals.sum(name, PACING).toJson());
    results.put("pausesUs", pauses.stream().map(pause -> pause.durationNs() / 1000).toList());
    results.put("bytesPerCommit", bytesPerCommit);
    report.result(name, results);
  }
}
