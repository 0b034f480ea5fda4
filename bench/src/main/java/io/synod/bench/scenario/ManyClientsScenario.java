package io.synod.bench.scenario;

import io.synod.bench.compare.SystemUnderTest;
import io.synod.bench.report.GrowthPlot;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.bench.scenario.ManyClientsRun.Load;
import io.synod.bench.scenario.ManyClientsRun.Sample;
import io.synod.bench.scenario.ManyClientsRun.Wait;
import io.synod.cli.internal.Durations;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Measures how idle and active sessions affect the throughput and the cost of the leader, and how
 * long many sessions take to connect and to follow a failover.
 */
public final class ManyClientsScenario implements Scenario {
  /**
   * The size of a run.
   *
   * @param few the smaller number of active sessions.
   * @param many the larger number of active sessions, and the number of idle ones.
   * @param warmUpMs the limit of the first warm-up of each system.
   */
  record Plan(int few, int many, int rounds, long warmUpMs, long measuredMs) {
    static final Plan FULL = new Plan(100, 1000, 3, 10_000, 1_000);
    static final Plan QUICK = new Plan(10, 100, 1, 1_000, 500);
  }

  private final int port;
  private final Plan plan;

  public ManyClientsScenario(final int port, final boolean isQuick) {
    this(port, isQuick ? Plan.QUICK : Plan.FULL);
  }

  ManyClientsScenario(final int port, final Plan plan) {
    this.port = port;
    this.plan = plan;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    report.text(
        "64-byte echo commands and three node processes. Every session has its own two streams."
            + " The busy client has its own media driver, and all other sessions share one."
            + " An active session has one command in flight, unless its row says otherwise.");
    final ManyClientsRun synod = new ManyClientsRun(SystemUnderTest.SYNOD, plan, report);
    final ManyClientsRun aeron = new ManyClientsRun(SystemUnderTest.AERON_CLUSTER, plan, report);
    synod.run(port);
    aeron.run(port);
    final Map<String, ManyClientsRun> runs = new LinkedHashMap<>();
    runs.put("Synod", synod);
    runs.put("Aeron Cluster", aeron);
    runs.forEach((name, run) -> summarize(report, name, run));

    report.heading("Ratios");
    ratio(
        report,
        "idleRatio",
        "Synod's throughput, " + Load.IDLE.describe(plan) + " / 1 busy",
        synod.samples(Load.IDLE),
        synod.samples(Load.BUSY),
        Sample::perSecond);
    ratio(
        report,
        "leaderCpuRatio",
        "Synod's leader CPU/command, %,d / %,d active".formatted(plan.many(), plan.few()),
        synod.samples(Load.MANY),
        synod.samples(Load.FEW),
        Sample::leaderUs);
    for (final Load load : List.of(Load.FEW, Load.MANY)) {
      ratio(
          report,
          load == Load.FEW ? "fewRatio" : "manyRatio",
          "Throughput with " + load.describe(plan) + ", Synod / Aeron Cluster",
          synod.samples(load),
          aeron.samples(load),
          Sample::perSecond);
    }
    plot(report, runs);
  }

  private void summarize(final Report report, final String name, final ManyClientsRun run) {
    report.heading(name);
    final Table table =
        new Table("sessions", "commands/s", "leader CPU/command", "p99", "host pauses");
    for (final Load load : Load.values()) {
      final List<Sample> samples = run.samples(load);
      if (!samples.isEmpty()) {
        table.row(
            load.describe(plan),
            spread(samples, Sample::perSecond).format("%,.0f"::formatted),
            spread(samples, Sample::leaderUs).format(Durations::format),
            Durations.format(spread(samples, Sample::p99Us).median()),
            samples.stream().map(Sample::pauses).reduce(Pauses.NONE, Pauses::plus).toString());
        report.result(name + ", " + load.describe(plan), samples);
      }
    }
    report.table(table);
    summarize(report, name + ", connect", "connected", run.connectWait());
    summarize(report, name + ", failover", "reached the next leader", run.failoverWait());
    if (run.failure() != null) {
      report.text("The remaining loads failed: " + run.failure());
    }
  }

  private void summarize(
      final Report report, final String key, final String event, final Wait wait) {
    if (wait != null) {
      report.text(
          "%,d sessions %s in %.1f s (host pauses: %s)."
              .formatted(plan.many(), event, wait.seconds(), wait.pauses()));
      report.result(key, wait);
    }
  }

  private void plot(final Report report, final Map<String, ManyClientsRun> runs)
      throws IOException {
    final Map<String, List<Double>> lines = new LinkedHashMap<>();
    runs.forEach(
        (name, run) ->
            lines.put(
                name,
                List.of(Load.BUSY, Load.FEW, Load.MANY).stream()
                    .map(run::samples)
                    .takeWhile(samples -> !samples.isEmpty())
                    .map(samples -> spread(samples, Sample::leaderUs).median())
                    .toList()));
    lines.values().removeIf(List::isEmpty);
    GrowthPlot.write(
        report.plot("many-clients.png", "The leader's CPU time per command, by active sessions"),
        "The leader's CPU time per command",
        "active sessions",
        List.of(1, plan.few(), plan.many()),
        lines);
  }

  /** Reports the ratio of the medians, unless a load has failed. */
  private static void ratio(
      final Report report,
      final String key,
      final String text,
      final List<Sample> above,
      final List<Sample> below,
      final ToDoubleFunction<Sample> value) {
    if (!above.isEmpty() && !below.isEmpty()) {
      report.ratio(key, text, spread(above, value).median() / spread(below, value).median());
    }
  }

  private static Spread spread(final List<Sample> samples, final ToDoubleFunction<Sample> value) {
    return Spread.of(samples.stream().mapToDouble(value));
  }
}
