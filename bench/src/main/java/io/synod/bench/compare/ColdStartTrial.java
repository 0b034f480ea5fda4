package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.compare.Outcome.Chart;
import io.synod.bench.compare.Outcome.Style;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Spread;
import io.synod.bench.run.WarmUp;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.server.ClientWarmUp;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/** Compares the latency of new JVMs with the steady state that the same JVMs reach later. */
final class ColdStartTrial extends SituationTrial {
  private static final long DEFAULT_RATE = 50_000;
  private static final long READY_TIMEOUT_S = 180;
  private static final long READY_POLL_MS = 200;

  /** The median latency of each second, in microseconds, and the pauses of the host meanwhile. */
  private record Period(List<Double> mediansUs, Pauses pauses) {}

  /** The first second after an event is left out, so a period has at least two. */
  private final long seconds = Math.max(2, TimeUnit.MILLISECONDS.toSeconds(workload.measuredMs()));

  private long startNs;
  private double steadyUs;

  ColdStartTrial(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    final long limitMs = Math.max(1_000, workload.warmUpMs());
    if (trial.warmsUp()) {
      ClientWarmUp.run(Duration.ofMillis(limitMs));
    }
    startNs = System.nanoTime();
    return trial.system().isSynod()
        ? Map.of("warm.up", trial.warmsUp() ? "auto" : "off", "warm.up.timeout.ms", "" + limitMs)
        : AeronClusterSettings.SYNOD_TIMEOUTS;
  }

  @Override
  int window() {
    return Pacing.MAX_WINDOW;
  }

  @Override
  void measure(final Path directory) throws IOException, InterruptedException {
    while (trial.system().isSynod() && !LoopbackCluster.IDS.stream().allMatch(this::isReady)) {
      TimeUnit.MILLISECONDS.sleep(READY_POLL_MS);
    }
    final double startUs = (System.nanoTime() - startNs) / 1e3;
    final long rate = workload.ratePerSecond() > 0 ? workload.ratePerSecond() : DEFAULT_RATE;
    try (LoadRun load = start(system.connection(), Pacing.open(rate))) {
      final Period started = record(load, count -> count == seconds);
      WarmUp.ofOwnProcesses().await(workload.warmUpMs() / 2);
      final Period steady = record(load, count -> count == seconds);
      steadyUs = Spread.median(steady.mediansUs());
      final Sample start =
          outcome.sample("Start, and the steady state at %,d commands/s".formatted(rate), "");
      start.time("start", startUs).time("steady p50", steadyUs).pauses(steady.pauses());
      if (trial.system().isSynod()) {
        start.count("elections", (double) system.sum(Metric.ELECTIONS_WON));
      }
      report("started", "After a new cluster is ready", started);

      final int leader = awaitLeader(system.connection(), load);
      system.processes().kill(leader);
      report("failover", "After the leader is killed", record(load, count -> count == seconds));

      startNs = System.nanoTime();
      system.local().restart(leader);
      if (trial.system().isSynod()) {
        report("restarting", "While that node restarts", record(load, count -> isReady(leader)));
      }
      report("restarted", "After that node is ready", record(load, count -> count == seconds));
    }
  }

  /** A second without any reply counts as a latency of one second, which is a lower bound. */
  private static Period record(final LoadRun load, final IntPredicate isComplete)
      throws InterruptedException {
    load.restartMeasurement();
    try (PauseMeter pauses = PauseMeter.start()) {
      final List<Double> mediansUs = new ArrayList<>();
      do {
        TimeUnit.SECONDS.sleep(1);
        final LoadRun.Sample second = load.sample();
        mediansUs.add(
            second.latencies().getTotalCount() == 0
                ? second.seconds() * 1e6
                : second.latencies().getValueAtPercentile(50) / 1e3);
      } while (!isComplete.test(mediansUs.size()));
      return new Period(mediansUs, pauses.take());
    }
  }

  private void report(final String name, final String title, final Period period) {
    final List<Double> all = period.mediansUs();
    final Spread later =
        Spread.of(all.stream().skip(Math.min(1, all.size() - 1)).mapToDouble(us -> us));
    outcome
        .sample(title, "")
        .count("seconds", all.size())
        .time("median", later.median())
        .ratio("median / steady", later.median(), steadyUs)
        .time("worst second", later.max())
        .ratio("worst / steady", later.max(), steadyUs)
        .pauses(period.pauses());
    final Chart chart =
        new Chart(
            "cold-start-" + name, title, "seconds", "median latency of each second", Style.LINES);
    for (int i = 0; i < all.size(); i++) {
      outcome.point(chart, "", i + 1, all.get(i));
    }
  }

  private boolean isReady(final int id) {
    system.processes().checkAlive();
    if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(READY_TIMEOUT_S)) {
      throw new UserException("node " + id + " is not ready after " + READY_TIMEOUT_S + " s");
    }
    return system.cluster().isReady(id);
  }
}
