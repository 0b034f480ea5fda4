package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.PercentilePlot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;

/** Writes the results of a comparison to a report. Every verdict is computed from the results. */
final class ComparisonPage {
  private static final List<SystemUnderTest> CONTRASTED =
      List.of(SystemUnderTest.SYNOD_TLS, SystemUnderTest.SYNOD);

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
      rises until the system answers less than 80% of it.""";

  /** The ratio at a rate that Synod has not run, because a lower one has overloaded it. */
  private static final Spread UNREACHED = Spread.of(DoubleStream.of(Double.POSITIVE_INFINITY));

  private final Results results;
  private final Report report;

  /** The ratio of Synod to Aeron Cluster in one statistic. */
  private record Contrast(
      SystemUnderTest system, Statistic statistic, Setup setup, Pacing load, Spread ratio) {
    double timesWorse() {
      return statistic.timesWorse(ratio.median());
    }

    boolean isWorseInEveryRound() {
      return statistic.timesWorse(ratio.min()) > 1 && statistic.timesWorse(ratio.max()) > 1;
    }
  }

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
    if (results.all().stream().anyMatch(each -> each.load().isOpen())) {
      report.markdown("## Latency by offered rate");
      for (final Setup setup : results.setups()) {
        new RateCurves(results, setup).write(report);
      }
    }
    writeLosses();
    writeRoundTrips();
    report.markdown("## " + Situation.STEADY.title);
    for (final Setup setup : results.setups()) {
      report.markdown("### " + setup);
      for (final Pacing load : results.loads(setup)) {
        writeResults(setup, load);
        writePlot(setup, load);
        TimePlot.write(results, setup, load, report);
      }
    }
  }

  private List<Contrast> contrasts(final SystemUnderTest system) {
    final List<Contrast> contrasts = new ArrayList<>();
    for (final Setup setup : results.setups()) {
      for (final Pacing load : results.loads(setup)) {
        // The latency of an overloaded system depends only on the length of the measurement.
        if (results.hasKeptUp(SystemUnderTest.AERON_CLUSTER, setup, load)) {
          final boolean isUnreached =
              load.isOpen()
                  && results.rounds(system, setup) > 0
                  && results.of(system, setup, load).isEmpty();
          for (final Statistic statistic : Statistic.forLoad(load)) {
            results
                .ratio(statistic, system, SystemUnderTest.AERON_CLUSTER, setup, load)
                .or(() -> isUnreached ? Optional.of(UNREACHED) : Optional.empty())
                .ifPresent(
                    ratio -> contrasts.add(new Contrast(system, statistic, setup, load, ratio)));
          }
        }
      }
    }
    return contrasts;
  }

  private void writeLosses() {
    final List<Contrast> contrasts =
        CONTRASTED.stream().flatMap(system -> contrasts(system).stream()).toList();
    final List<Contrast> losses =
        contrasts.stream()
            .filter(each -> each.timesWorse() > 1)
            .sorted(Comparator.comparingDouble(Contrast::timesWorse).reversed())
            .toList();
    report.markdown("## Where Synod loses");
    report.markdown(
        contrasts.isEmpty()
            ? "Synod and Aeron Cluster were not both measured."
            : "Synod is worse than Aeron Cluster in %d of %d results."
                .formatted(losses.size(), contrasts.size()));
    final Table table =
        new Table(
            "system",
            "statistic",
            "load",
            "setup",
            "Synod",
            "Aeron Cluster",
            "ratio",
            "in every round");
    for (final Contrast loss : losses) {
      final boolean isUnreached = loss.ratio().equals(UNREACHED);
      table.row(
          loss.system().toString(),
          loss.statistic().toString(),
          Trial.describeLoad(loss.load()),
          loss.setup().toString(),
          isUnreached ? "overloaded" : median(loss, loss.system()),
          median(loss, SystemUnderTest.AERON_CLUSTER),
          isUnreached ? "" : format(loss.ratio()),
          loss.isWorseInEveryRound() ? "yes" : "no");
    }
    if (!losses.isEmpty()) {
      report.markdown(table.toMarkdown());
    }
  }

  private String median(final Contrast contrast, final SystemUnderTest system) {
    final Statistic statistic = contrast.statistic();
    return statistic.format(
        results.spread(statistic, system, contrast.setup(), contrast.load()).median());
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
      for (final SystemUnderTest system : CONTRASTED) {
        if (system != reference && systems.contains(reference) && systems.contains(system)) {
          final List<String> row = new ArrayList<>(List.of(system + " / " + reference));
          for (final Statistic statistic : statistics) {
            row.add(
                results
                    .ratio(statistic, system, reference, setup, load)
                    .map(ComparisonPage::format)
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
            .map(each -> each.system() + " (round " + each.round() + ")")
            .collect(Collectors.joining(", "));
    report.markdown(
        "**"
            + Trial.describeLoad(load)
            + (overloaded.isEmpty() ? "**" : "; did not keep up:** " + overloaded));
    report.markdown(table.toMarkdown());
  }

  private void writePlot(final Setup setup, final Pacing load) throws IOException {
    final Map<String, Histogram> lines = new LinkedHashMap<>();
    for (final SystemUnderTest system : results.systems(setup, load)) {
      final Histogram sum = new Histogram(3);
      results.of(system, setup, load).forEach(each -> sum.add(each.histogram()));
      if (sum.getTotalCount() > 0) {
        lines.put(system.toString(), sum);
      }
    }
    PercentilePlot.write(
        report.plot(setup.fileName(load) + ".png", "latency by percentile"),
        Trial.describeLoad(load),
        setup + ", all rounds",
        lines);
  }

  private static String format(final Spread ratio) {
    return ratio.format(value -> "%.2f".formatted(value));
  }
}
