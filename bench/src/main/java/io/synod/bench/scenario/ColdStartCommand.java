package io.synod.bench.scenario;

import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.LinePlot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.bench.run.ScenarioOptions;
import io.synod.bench.scenario.ColdStartTrial.Outcome;
import io.synod.bench.scenario.ColdStartTrial.Period;
import io.synod.bench.scenario.ColdStartTrial.Plan;
import io.synod.bench.scenario.ColdStartTrial.Variant;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.Choice;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.process.ChildProcess;
import io.synod.cli.internal.process.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Compares the latency of new JVMs with the steady state that the same JVMs reach later. */
@Command(
    name = "cold-start",
    description = "Measures latency in a new cluster, after a failover and after a restart.")
public final class ColdStartCommand implements Callable<Integer>, Scenario {
  @Spec private CommandSpec spec;
  @Mixin private ScenarioOptions options;

  @Option(
      names = "--variants",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "warm,cold,aeron-cluster",
      description =
          "Any of warm, cold, aeron-cluster, warm-book and cold-book (default: ${DEFAULT-VALUE}).")
  private List<Variant> variants;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "50000",
      description = "Commands per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Override
  public Integer call() throws Exception {
    Arguments.checkRange(spec, "--rate", rate, 1, Pacing.MAX_RATE);
    options.run("cold-start", "Latency of new JVMs", this);
    return 0;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    final int seconds = options.isQuick() ? 2 : 8;
    final int limitS = options.isQuick() ? 1 : 60;
    report.condition("load", Pacing.open(rate) + ", " + ColdStartTrial.LENGTH + " bytes");
    final Map<Variant, Outcome> outcomes = new LinkedHashMap<>();
    try {
      for (final Variant variant : variants) {
        report.progress("measuring " + variant.title + ", which takes up to a few minutes");
        outcomes.put(variant, fork(new Plan(variant, options.port(), rate, seconds, limitS)));
        report.result(Choice.word(variant), outcomes.get(variant));
      }
    } catch (final UserException e) {
      // Keep the results of the earlier variants, which took minutes.
      summarize(report, outcomes);
      report.save();
      throw e;
    }
    summarize(report, outcomes);
  }

  private static void summarize(final Report report, final Map<Variant, Outcome> outcomes)
      throws IOException {
    final Table starts =
        new Table("system", "start s", "elections", "steady p50 µs", "host pauses");
    outcomes.forEach(
        (variant, outcome) ->
            starts.row(
                variant.title,
                "%.0f".formatted(outcome.startS()),
                Objects.toString(outcome.elections(), "unknown"),
                "%,.0f".formatted(outcome.steady().medianUs()),
                outcome.steady().pauses().toString()));
    report.table(starts);
    report.text(
        "The tables below summarise the median latency of each second, from 1 s after the event.");
    if (outcomes.containsKey(Variant.AERON_CLUSTER)) {
      report.text(
          "Aeron Cluster has no readiness probe. Its new cluster counts as ready once the"
              + " client has connected, and its restarted node once the process has started.");
    }
    addEvent(report, outcomes, "started", "After a new cluster is ready", Outcome::started);
    addEvent(report, outcomes, "failover", "After the leader is killed", Outcome::failedOver);
    addEvent(report, outcomes, "restarting", "While that node restarts", Outcome::restarting);
    addEvent(report, outcomes, "restarted", "After that node is ready", Outcome::restarted);
  }

  private static Outcome fork(final Plan plan) throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory()) {
      final Path input = directory.path().resolve("plan.json");
      final Path output = directory.path().resolve(ColdStartTrial.OUTCOME_FILE);
      Json.write(input, plan);
      try (ChildProcess client =
          ChildProcess.start(
              "the client",
              directory.path().resolve("client.log"),
              LoopbackCluster.JVM_FLAGS,
              List.of("bench-cold-start-trial", input.toString()))) {
        client.awaitEnd(4 * ColdStartTrial.READY_TIMEOUT_S);
        if (!Files.exists(output)) {
          client.checkAlive();
        }
      }
      return Json.read(output, Outcome.class);
    }
  }

  private static void addEvent(
      final Report report,
      final Map<Variant, Outcome> outcomes,
      final String name,
      final String title,
      final Function<Outcome, Period> selector)
      throws IOException {
    if (outcomes.values().stream().map(selector).allMatch(Objects::isNull)) {
      return;
    }
    final Table table =
        new Table(
            "system",
            "seconds",
            "median µs",
            "× steady",
            "worst second µs",
            "× steady",
            "host pauses");
    final LinePlot plot = LinePlot.ofTimes(title, "seconds", "median latency of each second");
    outcomes.forEach(
        (variant, outcome) -> {
          final Period period = selector.apply(outcome);
          if (period != null) {
            table.row(row(variant, period, outcome.steady().medianUs()));
            for (int i = 0; i < period.mediansUs().size(); i++) {
              plot.add(variant.title, i + 1, period.mediansUs().get(i));
            }
          }
        });
    report.heading(title);
    report.table(table);
    plot.write(report.plot("cold-start-" + name + ".png", title));
  }

  private static List<String> row(
      final Variant variant, final Period period, final double steadyUs) {
    final List<Double> all = period.mediansUs();
    final Period later =
        new Period(all.subList(Math.min(1, all.size() - 1), all.size()), period.pauses());
    final double worstUs = Collections.max(later.mediansUs());
    return List.of(
        variant.title,
        Integer.toString(all.size()),
        "%,.0f".formatted(later.medianUs()),
        "%,.1f".formatted(later.medianUs() / steadyUs),
        "%,.0f".formatted(worstUs),
        "%,.1f".formatted(worstUs / steadyUs),
        period.pauses().toString());
  }
}
