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
import io.synod.cli.internal.Durations;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Measures how idle and active sessions affect the throughput and the cost of the leader. */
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
            + " The busy client has its own media driver, and all other sessions share one.");
    final ManyClientsRun synod = new ManyClientsRun(SystemUnderTest.SYNOD, plan, report);
    final ManyClientsRun aeron = new ManyClientsRun(SystemUnderTest.AERON_CLUSTER, plan, report);
    synod.run(port);
    aeron.run(port);
    final Map<String, ManyClientsRun> runs = new LinkedHashMap<>();
    runs.put("Synod", synod);
    runs.put("Aeron Cluster", aeron);
    runs.forEach((name, run) -> summarize(report, name, run));

    report.heading("Ratios");
    for (final Load idle : List.of(Load.IDLE, Load.IDLE_BY_DEFAULT)) {
      report.ratio(
          idle == Load.IDLE ? "idleRatio" : "defaultIdleRatio",
          "Synod's throughput, " + idle.describe(plan) + " / 1 busy",
          ratio(synod.samples(idle), synod.samples(Load.BUSY), Sample::perSecond));
    }
    report.ratio(
        "leaderCpuRatio",
        "Synod's leader CPU/command, %,d / %,d active".formatted(plan.many(), plan.few()),
        ratio(synod.samples(Load.MANY), synod.samples(Load.FEW), Sample::leaderUs));
    for (final Load load : List.of(Load.FEW, Load.MANY)) {
      if (!aeron.samples(load).isEmpty()) {
        report.ratio(
            load == Load.FEW ? "fewRatio" : "manyRatio",
            "Throughput with " + load.describe(plan) + ", Synod / Aeron Cluster",
            ratio(synod.samples(load), aeron.samples(load), Sample::perSecond));
      }
    }
    plot(report, runs);
  }

  /** Measures how long Synod's sessions take to connect at once, and to follow a failover. */
  public void runReconnect(final Report report) throws IOException, InterruptedException {
    report.text(
        "%,d sessions share one media driver and connect at once. Then the leader is killed."
            .formatted(plan.many()));
    new ManyClientsRun(SystemUnderTest.SYNOD, plan, report).runReconnect(port);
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
    if (run.failure() != null) {
      report.text("The remaining loads failed: " + run.failure());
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

  private static double ratio(
      final List<Sample> above, final List<Sample> below, final ToDoubleFunction<Sample> value) {
    return spread(above, value).median() / spread(below, value).median();
  }

  private static Spread spread(final List<Sample> samples, final ToDoubleFunction<Sample> value) {
    return Spread.of(samples.stream().mapToDouble(value));
  }
}
