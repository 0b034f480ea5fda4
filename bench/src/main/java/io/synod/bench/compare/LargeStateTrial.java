package io.synod.bench.compare;

import io.synod.bench.compare.Outcome.Chart;
import io.synod.bench.compare.Outcome.Style;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.orders.OrderMap;
import io.synod.bench.orders.StartTimes;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.run.WarmUpDetector;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the gaps between replies while a system with a full {@link OrderMap} runs steadily,
 * takes a snapshot and restarts a follower. One open loop runs throughout.
 */
abstract class LargeStateTrial extends SituationTrial {
  static final String SNAPSHOT = "snapshot";

  private static final String STEADY = "steady load";
  private static final Chart CHART =
      new Chart(
          "large-state",
          "Longest gap between replies",
          "state in MB",
          "gap",
          Style.LOGARITHMIC_LINES);

  /** Fills the map quickly, but leaves the nodes time for their collectors. */
  private static final long FILLED_ORDERS_PER_SECOND = 200_000;

  /** A period lasts this much longer than its event, so that it includes the after-effects. */
  private static final long TAIL_MS = 2_000;

  private static final long POLL_MS = 50;

  interface Event {
    void run() throws IOException, InterruptedException;
  }

  interface Condition {
    boolean holds() throws IOException;
  }

  /** The limit of every wait. */
  final long timeoutS;

  final String size;
  private volatile int ordersPerCommand;
  private LoadRun load;

  private double longestGapUs;

  /** The elections that nothing in the trial has asked for. */
  private long unplannedElections;

  LargeStateTrial(final Trial trial) {
    super(trial);
    size = trial.setup().describeState();
    timeoutS = 5 * TIMEOUT_S + trial.setup().stateMb() / 2;
  }

  /** Returns the title of the table of a period, whose first column is the longest gap. */
  static String table(final String period) {
    return "Period: " + period;
  }

  /** Takes a snapshot from which a follower can restart, and waits until that has caught up. */
  abstract void snapshot(int follower) throws IOException, InterruptedException;

  /** Returns a number that grows with every election. All nodes must be running. */
  abstract long elections() throws IOException, InterruptedException;

  /** Measures the replacement of a node, if the system can do that. */
  void measureReplacement() throws IOException, InterruptedException {}

  /** ZGC commits the whole heap at the start, which takes minutes on some virtual machines. */
  @Override
  final void awaitLaunch(final Nodes nodes) throws IOException, InterruptedException {
    progress("starting three JVMs with heaps of %,d MiB".formatted(trial.setup().heapMib()));
    for (final int id : LoopbackCluster.IDS) {
      poll(
          "the JVM of node " + id, nodes, () -> StartTimes.isCreated(((LocalNodes) nodes).log(id)));
    }
  }

  @Override
  final int window() {
    return window(Pacing.open(workload.ratePerSecond()));
  }

  @Override
  final void measure() throws IOException, InterruptedException {
    final CommandSupplier source =
        OrderMap.commands(trial.setup().length(), () -> ordersPerCommand);
    try (LoadRun run =
        LoadRun.start(
            system.connection(),
            source,
            Pacing.open(workload.ratePerSecond()),
            trial.tuning().otherIdle())) {
      load = run;
      final long emptyStartNs = measureEmptyStart();
      // This loads the code for snapshots, and lets the next ones compact the log.
      for (final int id : followers()) {
        snapshot(id);
      }
      fill();
      period(STEADY, 0, () -> TimeUnit.MILLISECONDS.sleep(workload.measuredMs()));
      measureReplacement();
      final int follower = followers().get(0);
      period(SNAPSHOT, 0, () -> snapshot(follower));
      period("follower's restart", 0, () -> measureRestart(follower, emptyStartNs));
      run.finish("");
    }
    outcome
        .sample("The whole run", size)
        .time("longest gap", longestGapUs)
        .count("unplanned elections", (double) unplannedElections);
    outcome.point(CHART, "whole run", trial.setup().stateMb(), longestGapUs);
    if (trial.system().isSynod() && unplannedElections > 0) {
      outcome.failure = "unplanned elections: " + unplannedElections;
    }
  }

  /** Measures what the client sees during an event. */
  final void period(final String name, final int plannedElections, final Event event)
      throws IOException, InterruptedException {
    progress(name);
    final long expectedElections = elections() + plannedElections;
    load.generator().resetLongestGap();
    load.sample();
    try (PauseMeter pauses = PauseMeter.start()) {
      event.run();
      TimeUnit.MILLISECONDS.sleep(TAIL_MS);
      // A gap counts only after it has ended.
      awaitReply();
      record(name, Math.max(0, elections() - expectedElections)).pauses(pauses.take());
    }
  }

  /** Returns the id of the leader's process. */
  int leader() throws IOException, InterruptedException {
    int leader = system.connection().leaderId();
    while (leader == Connection.NO_LEADER) {
      awaitReply();
      leader = system.connection().leaderId();
    }
    return leader;
  }

  List<Integer> followers() throws IOException, InterruptedException {
    final int leader = leader();
    return LoopbackCluster.IDS.stream().filter(id -> id != leader).toList();
  }

  void kill(final int id) {
    system.processes().kill(id);
  }

  /** Waits until a new process has caught up, which must have been with the help of a snapshot. */
  final StartTimes awaitStartFromSnapshot(final int id) throws IOException, InterruptedException {
    final StartTimes times = awaitStart(id);
    if (times.loadNs() == 0) {
      throw new UserException(
          "node " + id + " has replayed the whole log instead of loading a snapshot");
    }
    return times;
  }

  final void await(final String what, final Condition condition)
      throws IOException, InterruptedException {
    poll(
        what,
        system.nodes(),
        () -> {
          load.checkFailure();
          return condition.holds();
        });
  }

  /** Polls rarely, because the conditions read files, which must not disturb the measurement. */
  private void poll(final String what, final Nodes nodes, final Condition condition)
      throws IOException, InterruptedException {
    for (long waitedMs = 0; !condition.holds(); waitedMs += POLL_MS) {
      nodes.checkAlive();
      if (waitedMs > TimeUnit.SECONDS.toMillis(timeoutS)) {
        throw new UserException("timed out waiting for " + what + ": " + timeoutS + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  /** Returns the time until a follower without orders applies its first command after a restart. */
  private long measureEmptyStart() throws IOException, InterruptedException {
    progress("warming up, and restarting an empty follower");
    for (final int id : LoopbackCluster.IDS) {
      awaitStart(id);
    }
    WarmUpDetector.ofOwnProcesses().await(workload.warmUpMs() / 2);
    final int follower = followers().get(0);
    restart(follower);
    return awaitStart(follower).engineNs();
  }

  private void fill() throws IOException, InterruptedException {
    progress("placing %,d orders".formatted(trial.setup().orders()));
    ordersPerCommand = (int) Math.max(1, FILLED_ORDERS_PER_SECOND / workload.ratePerSecond());
    final long last = load.generator().sent() + trial.setup().orders() / ordersPerCommand;
    await("a full map", () -> load.generator().replied() > last);
    ordersPerCommand = 1;
    await(
        "the backlog to clear",
        () ->
            load.generator().due() - load.generator().replied()
                <= 1 + workload.ratePerSecond() / 10);
    WarmUpDetector.ofOwnProcesses().await(workload.warmUpMs() / 2);
  }

  private void measureRestart(final int id, final long emptyStartNs)
      throws IOException, InterruptedException {
    final long startNs = restart(id);
    final StartTimes times = awaitStartFromSnapshot(id);
    // For a small state, the difference is within the noise of two starts.
    final double restUs = Math.max(0, times.engineNs() - emptyStartNs) / 1e3;
    outcome
        .sample("Restart from a snapshot", size)
        .time("restart", (times.caughtUpNs() - startNs) / 1e3)
        .time("JVM", (times.createdNs() - startNs) / 1e3)
        .time("empty start", emptyStartNs / 1e3)
        .time("replay", (times.caughtUpNs() - times.firstCommandNs()) / 1e3)
        .time("rest", restUs)
        .time("loadSnapshot", times.loadNs() / 1e3)
        .ratio("rest / loadSnapshot", restUs, times.loadNs() / 1e3);
  }

  /** Kills a node, and returns the time at which it was started again. */
  private long restart(final int id) throws IOException {
    kill(id);
    final long startNs = System.nanoTime();
    system.local().restart(id);
    return startNs;
  }

  private StartTimes awaitStart(final int id) throws IOException, InterruptedException {
    final Path log = system.local().log(id);
    final long pid = system.processes().pid(id);
    await("node " + id + " to catch up", () -> StartTimes.read(log, pid).isPresent());
    return StartTimes.read(log, pid).orElseThrow();
  }

  private void awaitReply() throws IOException, InterruptedException {
    final long before = load.generator().replied();
    await("a reply", () -> load.generator().replied() > before);
  }

  private Sample record(final String period, final long unplannedElections) {
    final double gapUs = load.generator().longestGapNs() / 1e3;
    final LoadRun.Sample interval = load.sample();
    longestGapUs = Math.max(longestGapUs, gapUs);
    this.unplannedElections += unplannedElections;
    if (period.equals(STEADY) || period.equals(SNAPSHOT)) {
      outcome.point(CHART, period, trial.setup().stateMb(), gapUs);
    }
    progress(
        "  longest gap %,.1f ms, unplanned elections: %d"
            .formatted(gapUs / 1e3, unplannedElections));
    return outcome
        .sample(table(period), size)
        .time("longest gap", gapUs)
        .time("longest latency", interval.latencies().getMaxValue() / 1e3)
        .count("unplanned elections", (double) unplannedElections)
        .time("duration", interval.seconds() * 1e6);
  }
}
