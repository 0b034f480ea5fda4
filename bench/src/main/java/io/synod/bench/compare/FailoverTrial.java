package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.compare.Outcome.Chart;
import io.synod.bench.compare.Outcome.Style;
import io.synod.bench.load.Connection;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.run.WarmUpDetector;
import io.synod.cli.UserException;
import io.synod.cli.status.NodeStatus;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Measures how long a client waits after the leader is killed. Synod's leader also freezes,
 * transfers its leadership and is stopped with SIGTERM, and its wait after a kill is broken down
 * into the phases of the election.
 */
final class FailoverTrial extends SituationTrial {
  static final String TITLE = "Client wait for a new leader";
  static final String KILLED = "leader killed";
  private static final Chart CHART =
      new Chart("failover", TITLE, "events, sorted by their wait", "wait", Style.DOTS);

  /** The kills and the transfers of one trial. The other events happen once. */
  private static final int REPETITIONS = 3;

  /** The least time between two events. The client restores its standby links in less. */
  private static final int MIN_PAUSE_MS = 500;

  private static final int MAX_TRANSFER_ATTEMPTS = 5;
  private static final long GAP_RESET_MS = 5;

  /** The apparent lag, in instances, of a caught-up node that is queried before the leader. */
  private static final long CAUGHT_UP_LAG = 4096;

  /** The phases of an election, and the metrics of the new leader that record when each ended. */
  private static final List<Map.Entry<String, Metric>> PHASES =
      List.of(
          Map.entry("detection", Metric.LAST_PRE_VOTE_NANOSECONDS),
          Map.entry("pre-vote", Metric.LAST_PREPARE_NANOSECONDS),
          Map.entry("phase 1", Metric.LAST_REPROPOSAL_NANOSECONDS),
          Map.entry("re-proposal", Metric.LEADER_SINCE_NANOSECONDS));

  /** Causes an event, and returns the client's wait in nanoseconds. */
  private interface Event {
    long cause() throws IOException, InterruptedException;
  }

  private final Random random = new Random(1);
  private Connection connection;
  private LoadRun load;
  private long beganNs;

  /**
   * Synod's last restarted node, which leads again before the next event. The nodes skip their
   * warm-up to save time, so this keeps a JVM that has only just started out of the election.
   */
  private int restarted = Connection.NO_LEADER;

  FailoverTrial(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    return trial.system().isSynod() ? Map.of() : AeronClusterSettings.FAST_FAILOVER;
  }

  @Override
  void measure() throws IOException, InterruptedException {
    connection = system.connection();
    try (LoadRun run =
        LoadRun.start(connection, trial.source(), Pacing.closed(1), trial.tuning().otherIdle())) {
      load = run;
      WarmUpDetector.ofOwnProcesses().await(workload.warmUpMs());
      if (trial.system().isSynod()) {
        // A JVM that has just started keeps the host busy, so the events without a restart go
        // first.
        repeat("leadership transferred", REPETITIONS, () -> transferTo(AdminSource.ANY));
        repeat("leader frozen", 1, this::freeze);
        repeat(KILLED, REPETITIONS, this::killAndRecordPhases);
        repeat("leader stopped", 1, () -> end(system.processes()::stop));
      } else {
        repeat(KILLED, 1, this::kill);
      }
      run.finish("");
    }
  }

  private void repeat(final String name, final int count, final Event event)
      throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      settle();
      if (restarted != Connection.NO_LEADER && transferTo(restarted) > 0) {
        settle();
      }
      try (PauseMeter pauses = PauseMeter.start()) {
        final double waitUs = event.cause() / 1e3;
        outcome
            .sample(TITLE, name)
            .time("wait", waitUs)
            .ratio(
                "election timeouts", waitUs / 1e3, NodeSettings.ELECTION_TIMEOUT_MS.defaultValue())
            .pauses(pauses.take());
        outcome.point(CHART, name, 0, waitUs);
      }
    }
  }

  private long kill() throws IOException, InterruptedException {
    return end(system.processes()::kill);
  }

  /** Ends the leader's process, and restarts it after the client's wait. */
  private long end(final IntConsumer how) throws IOException, InterruptedException {
    final int leader = begin();
    how.accept(leader);
    final long waitNs = awaitNewLeader(leader);
    system.local().restart(leader);
    restarted = trial.system().isSynod() ? leader : Connection.NO_LEADER;
    return waitNs;
  }

  private long killAndRecordPhases() throws IOException, InterruptedException {
    final long waitNs = kill();
    final NodeStatus newLeader = status(awaitLeader());
    final Sample phases = outcome.sample("Phases of the wait after a kill", "");
    long startNs = beganNs;
    for (final Map.Entry<String, Metric> phase : PHASES) {
      final long endNs = Math.max(startNs, newLeader.metric(phase.getValue()));
      phases.time(phase.getKey(), (endNs - startNs) / 1e3);
      startNs = endNs;
    }
    phases.time("redirect", Math.max(0, beganNs + waitNs - startNs) / 1e3);
    return waitNs;
  }

  /** To its peers, a frozen leader looks like one whose host has failed. */
  private long freeze() throws InterruptedException {
    final int leader = begin();
    system.processes().signal("STOP", List.of(leader));
    try {
      return awaitNewLeader(leader);
    } finally {
      system.processes().signal("CONT", List.of(leader));
    }
  }

  /** Returns the client's wait, which is 0 if the successor already leads. */
  private long transferTo(final int successor) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      final int leader = begin();
      if (leader == successor) {
        return 0;
      }
      try {
        system
            .cluster()
            .admin()
            .transferLeadership(system.cluster().endpoint(leader).adminApi(), successor);
        return awaitNewLeader(leader);
      } catch (final IOException e) {
        if (attempt == MAX_TRANSFER_ATTEMPTS) {
          throw new UserException(
              "node " + leader + " did not transfer its leadership: " + e.getMessage(), e);
        }
        // On a busy host the transferee may be too slow, and the old leader continues.
        settle();
      }
    }
  }

  /** Starts a measurement, and returns the id of the leader. */
  private int begin() throws InterruptedException {
    final int leader = awaitLeader();
    load.generator().resetLongestGap();
    TimeUnit.MILLISECONDS.sleep(GAP_RESET_MS);
    beganNs = System.nanoTime();
    return leader;
  }

  private int awaitLeader() throws InterruptedException {
    int leader = connection.leaderId();
    while (leader == Connection.NO_LEADER) {
      load.await("a leader", TIMEOUT_S, () -> connection.leaderId() != Connection.NO_LEADER);
      leader = connection.leaderId();
    }
    return leader;
  }

  /** Waits for replies from another leader, and returns the client's wait in nanoseconds. */
  private long awaitNewLeader(final int leader) throws InterruptedException {
    load.await(
        "another leader",
        TIMEOUT_S,
        () -> {
          final int current = connection.leaderId();
          return current != leader && current != Connection.NO_LEADER;
        });
    // The reply to the command in flight may have been sent before the event.
    final long before = load.generator().replied();
    load.await("replies", TIMEOUT_S, () -> load.generator().replied() > before + 1);
    return load.generator().longestGapNs();
  }

  /** Waits until all nodes have caught up, then pauses randomly to avoid the heartbeat's rhythm. */
  private void settle() throws InterruptedException {
    for (final int id : LoopbackCluster.IDS) {
      load.await("node " + id + " to catch up", TIMEOUT_S, () -> isCaughtUp(id));
    }
    TimeUnit.MILLISECONDS.sleep(MIN_PAUSE_MS + random.nextInt(MIN_PAUSE_MS));
  }

  private boolean isCaughtUp(final int id) {
    if (!trial.system().isSynod()) {
      return AeronClusterNode.hasJoined(system.local().referenceDirectory(id));
    }
    final int leader = connection.leaderId();
    // Query the node before the leader, so that its lag is never underestimated.
    final NodeStatus node = status(id);
    return leader != Connection.NO_LEADER
        && node.isUp()
        && status(leader).metric(Metric.CHOSEN_INSTANCE) - node.metric(Metric.CHOSEN_INSTANCE)
            < CAUGHT_UP_LAG;
  }

  private NodeStatus status(final int id) {
    try {
      return NodeStatus.of(system.cluster().admin(), system.cluster().endpoint(id).adminApi());
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UserException("interrupted", e);
    }
  }
}
