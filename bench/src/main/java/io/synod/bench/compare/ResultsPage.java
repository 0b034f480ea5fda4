package io.synod.bench.compare;

import io.synod.bench.jmh.JmhSummary;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.PercentilePlot;
import io.synod.bench.report.Report;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Writes the project's results page. It has no figure and no verdict that is not computed. */
final class ResultsPage {
  private static final String INTRODUCTION =
      """
      `./ops/synod bench results` has generated this page from one run, at one commit on one machine. \
      Do not edit it. The [conditions](#conditions) name the machine, and \
      [Benchmarks](../engine/docs/internals/benchmarks.md) describes the method. The \
      [limitations](../engine/docs/reference/limitations.md#performance) explain where Synod is slow.

      Three nodes and the client share the machine's cores. If those are few, that favours Synod, whose \
      node has one polling thread, over Aeron Cluster, whose node has four. "Synod with TLS" in the setup \
      DURABLE is what `synod init` creates. REPLICATED means without fsync, which is Aeron Cluster's \
      default. The other systems have no encryption. Bare Aeron sends the messages of a \
      commit, but has no protocol and no log.

      Unless its command says otherwise, a section has three interleaved rounds, in which each load \
      is warmed up for 60 s and then measured for 60 s. A value is the median of the rounds, with their \
      range in brackets. **Bold** marks a result of a steady load that Synod loses to Aeron Cluster in the same setup, \
      and [one table](#where-synod-loses) lists all of these. The tables of failovers and large states \
      have rows of ratios instead, in which Synod's time is the longer one above 1.""";

  private final Map<Study, Results> studies;
  private final Report report;

  ResultsPage(final Map<Study, Results> studies, final Report report) {
    this.studies = studies;
    this.report = report;
  }

  /**
   * Adds all sections to the report.
   *
   * @param commit the results of the JMH suite {@code commit}.
   * @param aborted the trials that had to be repeated.
   */
  void write(final JmhSummary commit, final List<String> aborted) throws IOException {
    report.markdown(INTRODUCTION);
    for (final Map.Entry<Study, Results> study : studies.entrySet()) {
      write(study.getKey(), study.getValue());
    }
    writeCommit(commit);
    new Losses(studies.values().toArray(Results[]::new)).write(report);
    if (!aborted.isEmpty()) {
      report.markdown(
          "## Repeated trials\n\nThese trials ended early, and were run again.\n\n- "
              + String.join("\n- ", aborted));
    }
  }

  private void write(final Study study, final Results results) throws IOException {
    writeHeading(study.title, study.introduction, "compare " + study.options);
    if (!results.all().isEmpty()) {
      report.markdown(new LoadTable(results).toMarkdown());
      report.markdown(describeNoise(results.all()));
    }
    for (final LoadPlots plots : plots(study, results)) {
      if (plots.load().isOpen()) {
        plots.writeTimes(report);
      } else {
        plots.writePercentiles(report);
      }
    }
    for (final SituationSection section : results.sections()) {
      if (section.situation() != Situation.STEADY) {
        section.writeResults(report);
      }
    }
  }

  /** The comparison's own report has the plots of all loads. */
  private static List<LoadPlots> plots(final Study study, final Results results) {
    return switch (study) {
      case DEFAULTS ->
          results.loads(Contender.SYNOD.setup()).stream()
              .map(load -> LoadPlots.ofContenders(results, load))
              .toList();
      case RATES_IN_MEMORY -> {
        final Setup setup = results.setups().get(0);
        yield List.of(LoadPlots.ofSystems(results, setup, results.loads(setup).get(0)));
      }
      default -> List.of();
    };
  }

  private static String describeNoise(final List<LoadResult> loads) {
    final double steal = loads.stream().mapToDouble(LoadResult::stealShare).max().orElseThrow();
    return "Pauses of the machine in these %d measurements: %s."
            .formatted(
                loads.size(),
                loads.stream().map(LoadResult::pauses).reduce(Pauses.NONE, Pauses::plus))
        + (steal < 0
            ? ""
            : " The hypervisor took up to %.1f%% of the time.".formatted(100 * steal));
  }

  private void writeCommit(final JmhSummary commit) throws IOException {
    final String title = "The engine's own cost";
    writeHeading(
        title,
        "JMH measures one commit on three replicas in one thread, without a network.",
        "commit");
    report.markdown(commit.table().toMarkdown());
    PercentilePlot.write(
        report.plot("commit.png", "latency by percentile"),
        title,
        "sampled by JMH",
        commit.latencies());
  }

  private void writeHeading(final String title, final String introduction, final String command) {
    report.markdown(
        "## %s\n\n```sh\n./ops/synod bench %s\n```\n\n%s".formatted(title, command, introduction));
  }
}
