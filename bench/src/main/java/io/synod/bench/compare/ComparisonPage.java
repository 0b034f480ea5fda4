package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the results of a comparison to a report. Every verdict is computed from the results. */
final class ComparisonPage {
  private static final String INTRODUCTION =
      """
      All values are medians, with the minimum and maximum of the rounds in brackets. A ratio \
      divides two medians; its brackets give the range of the ratios within single rounds. *Steal* \
      is the share of each round in which the hypervisor ran other guests. Above about 1%%, it \
      determines the p99 of an open loop. *Pauses* counts, over all rounds and hosts, how often a \
      sleeping thread woke at least %d ms late. A pause of the client's JVM counts too."""
          .formatted(PauseMeter.THRESHOLD_MS);

  private static final String METHOD =
      """
      Every trial starts new JVMs in an empty directory, and warms up under each load before it \
      measures that load. Under steady load, CPU time covers all processes, including the client. \
      Bare Aeron has no log and no protocol: its leader forwards a command to two followers and \
      replies after the first acknowledgement.

      At DURABLE, Synod and bare Aeron fsync before they acknowledge, and the file sync levels of \
      Aeron Cluster's archive, catalog and consensus module are 1 instead of 0.

      All systems use the same MTU, socket buffers, term lengths and flow control (by the fastest \
      follower). Synod's client uses TCP, and the others run a media driver. Bare Aeron and Aeron \
      Cluster use Aeron's standard driver duty cycle, while Synod has its own. An Aeron Cluster node \
      has four polling threads (three if INVOKER) and the other systems have one, which explains \
      much of the difference if cores are scarce. In all systems the yielding idle strategy also \
      sleeps occasionally, and the JVMs have the flags \
      of `synod node`. An open loop measures latency from the intended send time. Its rate \
      rises until the system answers less than 80% of it. A system that answers less than 98% has not \
      kept up. Its latency then depends on the length of the measurement, and is not compared in the \
      table of losses.

      A round trip is emulated by a thread that delays and drops the packets of a private network \
      namespace. TCP uses Reno there, without slow start after idling.""";

  private final Results results;
  private final Report report;

  ComparisonPage(final Results results, final Report report) {
    this.results = results;
    this.report = report;
  }

  /** Replaces the page. Nothing goes to the console, because the page is long. */
  void write() throws IOException {
    report.clearPage();
    report.result("measured", results.all());
    report.result("failures", results.failures());
    report.result("situations", results.situations());
    report.markdown(INTRODUCTION);
    if (!results.all().isEmpty()) {
      writeSteadyLoad();
    }
    for (final SituationSection section : results.sections()) {
      section.write(report);
    }
    if (!results.failures().isEmpty()) {
      report.markdown("## Failed trials\n\n- " + String.join("\n- ", results.failures()));
    }
    report.markdown("## Method\n\n" + METHOD + "\n\n## Settings");
    results
        .settings()
        .forEach(
            (name, settings) ->
                report.markdown(
                    "<details><summary>"
                        + name
                        + "</summary>\n\n```\n"
                        + settings.strip()
                        + "\n```\n\n</details>"));
  }

  private void writeSteadyLoad() throws IOException {
    if (results.hasSeveralRates()) {
      report.markdown("## Latency by offered rate");
      for (final Setup setup : results.setups()) {
        new RateCurves(results, setup).write(report);
      }
    }
    new Losses(results).write(report);
    writeRoundTrips();
    report.markdown("## " + Situation.STEADY.title);
    for (final Setup setup : results.setups()) {
      report.markdown("### " + setup);
      for (final Pacing load : results.loads(setup)) {
        writeResults(setup, load);
        final LoadPlots plots = LoadPlots.ofSystems(results, setup, load);
        plots.writePercentiles(report);
        plots.writeTimes(report);
      }
    }
  }

  private void writeRoundTrips() {
    final List<RoundTrips.Multiple> multiples = RoundTrips.of(results);
    report.result("roundTrips", multiples);
    if (!multiples.isEmpty()) {
      report.markdown("## Latency in round trips\n\n" + RoundTrips.EXPLANATION);
      report.markdown(RoundTrips.table(multiples).toMarkdown());
    }
  }

  private void writeResults(final Setup setup, final Pacing load) {
    final List<Statistic> statistics = Statistic.forLoad(load);
    final List<SystemUnderTest> systems = results.systems(setup, load);
    final List<String> header = new ArrayList<>(List.of(""));
    statistics.forEach(statistic -> header.add(statistic.toString()));
    header.addAll(List.of("steal", "pauses"));
    final Table table = new Table(header);
    for (final SystemUnderTest system : systems) {
      final List<String> row = new ArrayList<>(List.of(system.toString()));
      statistics.forEach(
          each -> row.add(results.spread(each, system, setup, load).format(each::format)));
      row.add(
          results.of(system, setup, load).stream()
              .map(each -> each.stealShare() < 0 ? "?" : "%.1f".formatted(100 * each.stealShare()))
              .collect(Collectors.joining(", ", "", "%")));
      row.add(
          results.of(system, setup, load).stream()
              .map(LoadResult::pauses)
              .reduce(Pauses.NONE, Pauses::plus)
              .toString());
      table.row(row);
    }
    for (final SystemUnderTest reference :
        List.of(SystemUnderTest.AERON_CLUSTER, SystemUnderTest.SYNOD, SystemUnderTest.BASELINE)) {
      for (final SystemUnderTest system : Losses.CONTRASTED) {
        if (system != reference && systems.contains(reference) && systems.contains(system)) {
          final List<String> row = new ArrayList<>(List.of(system + " / " + reference));
          for (final Statistic statistic : statistics) {
            row.add(
                results
                    .ratio(statistic, system, reference, setup, load)
                    .map(Spread::formatRatio)
                    .orElse(""));
          }
          table.row(row);
        }
      }
    }
    final String overloaded =
        systems.stream()
            .flatMap(system -> results.of(system, setup, load).stream())
            .filter(each -> !each.hasKeptUp())
            .map(
                each ->
                    "%s (%,.0f/s in round %d)"
                        .formatted(each.system(), each.perSecond(), each.round()))
            .collect(Collectors.joining(", "));
    report.markdown(
        "**"
            + Trial.describeLoad(load)
            + (overloaded.isEmpty() ? "**" : "; did not keep up:** " + overloaded));
    report.markdown(table.toMarkdown());
  }
}
