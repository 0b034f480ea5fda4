package io.synod.bench.scenario;

import io.synod.bench.compare.SystemUnderTest;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.PercentilePlot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.bench.scenario.LossTrialCommand.Pair;
import io.synod.bench.scenario.LossTrialCommand.Period;
import io.synod.bench.scenario.LossTrialCommand.Schedule;
import io.synod.bench.scenario.LossTrialCommand.Series;
import io.synod.cli.internal.Durations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/**
 * Measures Synod and Aeron Cluster with one command in flight while the kernel drops datagrams at
 * random. Periods with and without loss are interleaved.
 */
public final class LossScenario implements Scenario {
  private static final int LOSS_PER_MILLION = 1000;

  private final int port;
  private final Schedule schedule;

  /** The sums of the periods of one series that have the same rate of loss. */
  record Totals(
      String name,
      double perSecond,
      double p50Us,
      double p99Us,
      double p999Us,
      double p9999Us,
      long commands,
      long datagrams,
      long dropped,
      long clientProbes,
      long leaderProbes,
      Pauses pauses) {}

  public LossScenario(final int port, final boolean quick) {
    this(
        port,
        quick
            ? new Schedule(LOSS_PER_MILLION, 4_000, 2, 1_000)
            : new Schedule(LOSS_PER_MILLION, 30_000, 5, 2_000));
  }

  LossScenario(final int port, final Schedule schedule) {
    this.port = port;
    this.schedule = schedule;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    final String loss = schedule.lossPerMillion() / 1e4 + "% loss";
    report.text(
        "One 64-byte command in flight, four processes over loopback UDP. %d periods of %d s with %s are interleaved with lossless ones."
            .formatted(schedule.pairs(), schedule.periodMs() / 1000, loss));
    final List<Series> all = new ArrayList<>();
    for (final SystemUnderTest system :
        List.of(SystemUnderTest.SYNOD, SystemUnderTest.AERON_CLUSTER)) {
      report.progress("warming up and measuring " + system + " ...");
      for (final Series series : LossTrialCommand.fork(system, port, schedule)) {
        report.progress(
            "  %s: the loss adds %s ms to the p99.9"
                .formatted(series.name(), addedMs(series).format("%.2f"::formatted)));
        all.add(series);
      }
    }
    final Map<String, Histogram> curves = new LinkedHashMap<>();
    final List<Totals> totals = new ArrayList<>();
    for (final Series series : all) {
      totals.add(sum(series.name() + ", no loss", series, Pair::lossless, curves));
      totals.add(sum(series.name() + ", " + loss, series, Pair::lossy, curves));
    }
    report.result("totals", totals);
    reportLatencies(report, totals);
    reportTraffic(report, totals);
    reportEffect(report, all);
    PercentilePlot.write(
        report.plot("loss.png", "Latency by percentile, with and without loss"),
        "Commit latency with lost datagrams",
        "one command in flight",
        curves);
  }

  private static Totals sum(
      final String name,
      final Series series,
      final Function<Pair, Period> which,
      final Map<String, Histogram> curves) {
    final List<Period> periods = series.pairs().stream().map(which).toList();
    final Histogram latencies = new Histogram(3);
    periods.forEach(period -> latencies.add(period.histogram()));
    curves.put(name, latencies);
    return new Totals(
        name,
        Spread.of(periods.stream().mapToDouble(Period::perSecond)).median(),
        latencies.getValueAtPercentile(50) / 1e3,
        latencies.getValueAtPercentile(99) / 1e3,
        latencies.getValueAtPercentile(99.9) / 1e3,
        latencies.getValueAtPercentile(99.99) / 1e3,
        latencies.getTotalCount(),
        sum(periods, period -> period.datagrams().sent()),
        sum(periods, period -> period.datagrams().dropped()),
        sum(periods, Period::clientProbes),
        sum(periods, Period::leaderProbes),
        periods.stream().map(Period::pauses).reduce(Pauses.NONE, Pauses::plus));
  }

  private static long sum(final List<Period> periods, final ToLongFunction<Period> count) {
    return periods.stream().mapToLong(count).sum();
  }

  private static void reportLatencies(final Report report, final List<Totals> totals) {
    report.heading("Latency of all periods");
    final Table table = new Table("", "commands/s", "p50", "p99", "p99.9", "p99.99", "host pauses");
    for (final Totals each : totals) {
      table.row(
          each.name(),
          "%,.0f".formatted(each.perSecond()),
          Durations.format(each.p50Us()),
          Durations.format(each.p99Us()),
          Durations.format(each.p999Us()),
          Durations.format(each.p9999Us()),
          each.pauses().toString());
    }
    report.table(table);
  }

  private static void reportTraffic(final Report report, final List<Totals> totals) {
    report.heading("Traffic per 1,000 commands");
    final Table table = new Table("", "datagrams", "dropped", "client's probes", "leader's probes");
    for (final Totals each : totals) {
      final double thousands = Math.max(1, each.commands()) / 1e3;
      table.row(
          each.name(),
          "%,.0f".formatted(each.datagrams() / thousands),
          "%.2f".formatted(each.dropped() / thousands),
          "%.2f".formatted(each.clientProbes() / thousands),
          "%.2f".formatted(each.leaderProbes() / thousands));
    }
    report.table(table);
  }

  private static void reportEffect(final Report report, final List<Series> all) {
    report.heading("Effect of the loss: median and range of the pairs of periods");
    final Table table = new Table("", "added to the p99.9, ms", "share of the throughput");
    final Map<String, Object> results = new LinkedHashMap<>();
    for (final Series series : all) {
      final Spread added = addedMs(series);
      final Spread share =
          spread(
              series, pair -> pair.lossy().perSecond() / Math.max(1, pair.lossless().perSecond()));
      table.row(series.name(), added.format("%.2f"::formatted), share.format("%.2f"::formatted));
      results.put(series.name(), Map.of("addedP999Ms", added, "throughputShare", share));
    }
    report.table(table);
    report.text("Synod's targets: at most 2 ms added, and at least 0.8 of the throughput.");
    report.result("effect", results);
  }

  private static Spread addedMs(final Series series) {
    return spread(series, pair -> p999Ms(pair.lossy()) - p999Ms(pair.lossless()));
  }

  private static double p999Ms(final Period period) {
    return period.histogram().getValueAtPercentile(99.9) / 1e6;
  }

  private static Spread spread(final Series series, final ToDoubleFunction<Pair> value) {
    return Spread.of(series.pairs().stream().mapToDouble(value));
  }
}
