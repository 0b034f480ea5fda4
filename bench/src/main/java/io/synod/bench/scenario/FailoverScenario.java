package io.synod.bench.scenario;

import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.compare.Deployment;
import io.synod.bench.compare.RunningSystem;
import io.synod.bench.compare.Setup;
import io.synod.bench.compare.SystemUnderTest;
import io.synod.bench.compare.Tuning;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.LinePlot;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.Progress;
import io.synod.cli.internal.status.NodeStatus;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a client waits after the leader is killed, freezes, transfers its leadership or
 * is stopped with SIGTERM. The wait after a kill is broken down into the phases of the election,
 * and compared with that of Aeron Cluster.
 */
public final class FailoverScenario implements Scenario {
  private static final int LENGTH = 64;

  private static final String TRANSFERRED = "leadership transferred";
  private static final String FROZEN = "leader frozen (no crash hint)";
  private static final String KILLED = "leader killed";
  private static final String REDIRECT = "- redirect";
  private static final String STOPPED = "leader stopped";
  private static final String SHARED = "leader killed, shared driver";
  private static final String AERON_CLUSTER = "Aeron Cluster, leader killed";

  /** A phase of an election, and the metric of the new leader that records when it ended. */
  private record Phase(String name, Metric end) {}

  private static final List<Phase> PHASES =
      List.of(
          new Phase("- detection", Metric.LAST_PRE_VOTE_NANOSECONDS),
          new Phase("- pre-vote", Metric.LAST_PREPARE_NANOSECONDS),
          new Phase("- phase 1", Metric.LAST_REPROPOSAL_NANOSECONDS),
          new Phase("- re-proposal", Metric.LEADER_SINCE_NANOSECONDS));

  /** Causes an event, and returns the client's wait in nanoseconds. */
  private interface Event {
    long cause() throws IOException, InterruptedException;
  }

  private final int port;
  private final int rounds;
  private final int fewRounds;
  private final long warmUpS;
  private final Map<String, List<Double>> waitsMs = new LinkedHashMap<>();
  private final Map<String, Pauses> pauses = new LinkedHashMap<>();
  private PauseMeter pauseMeter;
  private Progress progress;
  private int events;
  private RunningSystem system;
  private ClientWait wait;

  /**
   * Synod's last restarted node, which leads again before the next event. The nodes skip their
   * warm-up to save time, so this keeps a JVM that has only just started out of the election.
   */
  private int restarted = Connection.NO_LEADER;

  /**
   * Creates the scenario.
   *
   * @param rounds the number of kills and of transfers. Other events occur a third as often.
   * @param warmUpS how long a new cluster runs before the first event.
   */
  public FailoverScenario(final int port, final int rounds, final long warmUpS) {
    this.port = port;
    this.rounds = rounds;
    this.warmUpS = warmUpS;
    fewRounds = Math.max(1, rounds / 3);
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    report.text(
        "One 64-byte command in flight, three node processes. Both systems have Synod's default"
            + " heartbeat interval and election timeout.");
    try (PauseMeter meter = PauseMeter.start();
        Progress steps = Progress.ofSteps("failovers", 2L * rounds + 4L * fewRounds)) {
      pauseMeter = meter;
      progress = steps;
      measureSynod();
      measureAeronCluster();
    }
    summarize(report);
  }

  private void measureSynod() throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory();
        RunningSystem running = start(SystemUnderTest.SYNOD, directory, Map.of())) {
      try (LoadRun load = startLoad(running.connection())) {
        TimeUnit.SECONDS.sleep(warmUpS);
        // A JVM that has just started keeps the host busy, so the events without a restart go
        // first.
        repeat(TRANSFERRED, rounds, wait::transfer);
        repeat(FROZEN, fewRounds, this::freeze);
        repeat(KILLED, rounds, this::killAndRecordPhases);
        repeat(STOPPED, fewRounds, this::stop);
        load.finish(KILLED);
      }
      measureSharedDriver();
    }
  }

  /** The first client to connect is the scout, and the measured one follows it. */
  private void measureSharedDriver() throws IOException, InterruptedException {
    try (Connection scout = new SynodConnection(system.cluster().client().sharedDriver(true));
        LoadRun scoutLoad =
            LoadRun.start(
                scout, CommandSource.echo(LENGTH).first(1), Pacing.closed(1), Idle.BACK_OFF)) {
      scoutLoad.awaitFirstReply();
      try (Connection other = new SynodConnection(system.cluster().client().sharedDriver(true));
          LoadRun load = startLoad(other)) {
        repeat(SHARED, fewRounds, this::kill);
        load.finish(SHARED);
      }
    }
  }

  private void measureAeronCluster() throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory();
        RunningSystem running =
            start(SystemUnderTest.AERON_CLUSTER, directory, AeronClusterSettings.SYNOD_TIMEOUTS);
        LoadRun load = startLoad(running.connection())) {
      TimeUnit.SECONDS.sleep(warmUpS);
      repeat(AERON_CLUSTER, fewRounds, this::kill);
      load.finish(AERON_CLUSTER);
    }
  }

  private RunningSystem start(
      final SystemUnderTest kind, final WorkDirectory directory, final Map<String, String> settings)
      throws IOException {
    final Deployment deployment =
        new Deployment(kind, new Setup(false, false, LENGTH), Tuning.DEFAULT, port);
    restarted = Connection.NO_LEADER;
    system = new RunningSystem(deployment, directory.path(), 1, settings);
    return system;
  }

  private LoadRun startLoad(final Connection connection) {
    final LoadRun load =
        LoadRun.start(connection, CommandSource.echo(LENGTH), Pacing.closed(1), Idle.YIELD);
    wait = new ClientWait(system, connection, load);
    return load;
  }

  private void repeat(final String name, final int count, final Event event)
      throws IOException, InterruptedException {
    waitsMs.put(name, new ArrayList<>());
    for (int i = 0; i < count; i++) {
      wait.settle();
      if (restarted != Connection.NO_LEADER && restarted != wait.leader()) {
        wait.transferTo(restarted);
        wait.settle();
      }
      pauseMeter.take();
      record(name, event.cause());
      pauses.merge(name, pauseMeter.take(), Pauses::plus);
      progress.to(++events);
    }
  }

  private long kill() throws IOException, InterruptedException {
    final int leader = wait.begin();
    system.kill(leader);
    final long waitNs = wait.awaitNewLeader(leader);
    restart(leader);
    return waitNs;
  }

  private long killAndRecordPhases() throws IOException, InterruptedException {
    final long waitNs = kill();
    final NodeStatus newLeader =
        NodeStatus.of(AdminClient.PLAIN, system.cluster().endpoint(wait.leader()));
    long startNs = wait.beganNs();
    for (final Phase phase : PHASES) {
      final long endNs = Math.max(startNs, newLeader.metric(phase.end()));
      record(phase.name(), endNs - startNs);
      startNs = endNs;
    }
    record(REDIRECT, Math.max(0, wait.beganNs() + waitNs - startNs));
    return waitNs;
  }

  /** To its peers, a frozen leader looks like one whose host has failed. */
  private long freeze() throws IOException, InterruptedException {
    final int leader = wait.begin();
    system.cluster().signal("STOP", List.of(leader));
    try {
      return wait.awaitNewLeader(leader);
    } finally {
      system.cluster().signal("CONT", List.of(leader));
    }
  }

  private long stop() throws IOException, InterruptedException {
    final int leader = wait.begin();
    system.cluster().stop(leader);
    final long waitNs = wait.awaitNewLeader(leader);
    restart(leader);
    return waitNs;
  }

  private void restart(final int id) throws IOException {
    system.restart(id);
    restarted = system.cluster() == null ? Connection.NO_LEADER : id;
  }

  private void record(final String event, final long waitNs) {
    waitsMs.computeIfAbsent(event, key -> new ArrayList<>()).add(waitNs / 1e6);
  }

  private void summarize(final Report report) throws IOException {
    final Table table = new Table("client wait", "events", "min", "median", "max", "host pauses");
    final LinePlot plot =
        LinePlot.ofTimes("Client wait for a new leader", "events, sorted by their wait", "wait")
            .withDots();
    waitsMs.forEach(
        (event, waits) -> {
          final double[] sorted = waits.stream().mapToDouble(ms -> 1e3 * ms).sorted().toArray();
          table.row(
              event,
              Integer.toString(sorted.length),
              Durations.format(sorted[0]),
              Durations.format(1e3 * Spread.median(waits)),
              Durations.format(sorted[sorted.length - 1]),
              pauses.containsKey(event) ? pauses.get(event).toString() : "");
          for (int i = 0; i < sorted.length && pauses.containsKey(event); i++) {
            plot.add(event, i + 1, sorted[i]);
          }
        });
    report.table(table);
    final double killedMs = Spread.median(waitsMs.get(KILLED));
    report.ratio(
        "electionTimeoutRatio",
        "Median after a kill / election timeout (target: at most 0.2)",
        killedMs / NodeSettings.ELECTION_TIMEOUT_MS.defaultValue());
    report.ratio(
        "aeronClusterRatio",
        "Median after a kill, Synod / Aeron Cluster",
        killedMs / Spread.median(waitsMs.get(AERON_CLUSTER)));
    report.result("waitsMs", waitsMs);
    report.result("pauses", pauses);
    plot.write(report.plot("failover.png", "Client wait for a new leader"));
  }
}
