package io.synod.bench.scenario;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.Report;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.Progress;
import io.synod.cli.internal.status.NodeStatus;
import io.synod.server.internal.latency.HiccupMeter;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyEventLog;
import io.synod.server.internal.latency.StageHistograms;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a client waits after the leader is killed, transfers its leadership or is
 * stopped with SIGTERM. The wait after a kill is broken down into the phases of the election.
 */
public final class FailoverScenario implements Scenario {
  private static final int LENGTH = 64;
  private static final long SETTLE_S = 10;

  private static final String KILLED = "leader killed";
  private static final String REDIRECT = "- redirect";
  private static final String TRANSFERRED = "leadership transferred";
  private static final String STOPPED = "leader stopped";

  /** A phase of an election, and the metric of the new leader that records when it ended. */
  private record Phase(String name, Metric end) {}

  private static final List<Phase> PHASES =
      List.of(
          new Phase("- detection", Metric.LAST_PRE_VOTE_NANOSECONDS),
          new Phase("- pre-vote", Metric.LAST_PREPARE_NANOSECONDS),
          new Phase("- phase 1", Metric.LAST_REPROPOSAL_NANOSECONDS),
          new Phase("- re-proposal", Metric.LEADER_SINCE_NANOSECONDS));

  private final int port;
  private final int rounds;
  private final Map<String, List<Double>> waitsMs = new LinkedHashMap<>();
  private final LatencyEventLog hiccups = new LatencyEventLog(0);
  private long lastHiccup;
  private long worstTransferNs;
  private long worstTransferHiccupUs;
  private LoopbackCluster cluster;
  private SynodConnection connection;
  private ClientWait wait;

  public FailoverScenario(final int port, final int rounds) {
    this.port = port;
    this.rounds = rounds;
  }

  @Override
  @SuppressWarnings("try") // The hiccup meter runs while it is open.
  public void run(final Report report) throws IOException, InterruptedException {
    report.text("One 64-byte command in flight, three node processes, default timeouts.");
    try (WorkDirectory directory = new WorkDirectory();
        LoopbackCluster nodes =
            LoopbackCluster.processes(
                directory.path(), port, Map.of(), List.of("--application=echo"));
        SynodConnection client = new SynodConnection(nodes.client());
        LoadRun load =
            LoadRun.start(client, CommandSource.echo(LENGTH), Pacing.closed(1), Idle.YIELD);
        HiccupMeter ignored =
            new HiccupMeter(0, HiccupMeter.SLEEP_NS, new StageHistograms(), hiccups);
        Progress progress = Progress.ofSteps("failovers", 3L * rounds)) {
      cluster = nodes;
      connection = client;
      wait = new ClientWait(cluster, connection, load, LoopbackCluster.NODES);
      load.awaitFirstReply();
      // A JVM that has just started keeps the host busy. Wait for the first three, and measure
      // transfers before any node is restarted.
      TimeUnit.SECONDS.sleep(SETTLE_S);
      for (int i = 1; i <= rounds; i++) {
        settle();
        recordTransfer(TRANSFERRED, wait.transfer());
        progress.to(i);
      }
      for (int i = 1; i <= rounds; i++) {
        settle();
        kill();
        settle();
        stop();
        progress.to(rounds + 2L * i);
      }
      load.finish("failover");
    }
    summarize(report);
  }

  private void kill() throws InterruptedException {
    final int leader = wait.begin();
    final long killedNs = System.nanoTime();
    cluster.kill(leader);
    final long gapNs = wait.awaitNewLeader(leader);
    record(KILLED, gapNs);

    final NodeStatus newLeader =
        NodeStatus.of(AdminClient.PLAIN, cluster.endpoint(connection.leaderId()));
    long startNs = killedNs;
    for (final Phase phase : PHASES) {
      final long endNs = Math.max(startNs, newLeader.metric(phase.end()));
      record(phase.name(), endNs - startNs);
      startNs = endNs;
    }
    record(REDIRECT, Math.max(0, killedNs + gapNs - startNs));
    cluster.start(leader);
  }

  private void stop() throws InterruptedException {
    final int leader = wait.begin();
    cluster.stop(leader);
    recordTransfer(STOPPED, wait.awaitNewLeader(leader));
    cluster.start(leader);
  }

  private void record(final String event, final long waitNs) {
    waitsMs.computeIfAbsent(event, key -> new ArrayList<>()).add(waitNs / 1e6);
  }

  /** For the slowest transfer, also records the longest pause of the host in the same period. */
  private void recordTransfer(final String event, final long gapNs) {
    record(event, gapNs);
    if (gapNs > worstTransferNs) {
      worstTransferNs = gapNs;
      worstTransferHiccupUs =
          hiccups.after(lastHiccup).stream()
              .filter(hiccup -> hiccup.kind() == LatencyEvent.Kind.PAUSE)
              .mapToLong(LatencyEvent::durationUs)
              .max()
              .orElse(0);
    }
  }

  /** Prepares the next event, and discards the host's earlier pauses. */
  private void settle() throws InterruptedException {
    wait.settle();
    for (final LatencyEvent hiccup : hiccups.after(lastHiccup)) {
      lastHiccup = hiccup.number();
    }
  }

  private void summarize(final Report report) {
    final Table table = new Table("client wait", "min", "p50", "p90", "max");
    waitsMs.forEach(
        (event, waits) -> {
          Collections.sort(waits);
          table.row(
              event,
              percentile(waits, 0),
              percentile(waits, 50),
              percentile(waits, 90),
              percentile(waits, 100));
        });
    report.table(table);
    report.text(
        "Targets: after a kill, p50 at most 300 ms and max at most 600 ms; after a transfer or a stop, max at most 50 ms.");
    report.text(
        "During the slowest transfer or stop, the host itself paused for up to "
            + Durations.format((double) worstTransferHiccupUs)
            + ".");
    report.result("waitsMs", waitsMs);
  }

  private static String percentile(final List<Double> sortedMs, final int percent) {
    final int rank = (int) Math.ceil(sortedMs.size() * percent / 100.0);
    return Durations.format(1e3 * sortedMs.get(Math.max(0, rank - 1)));
  }
}
