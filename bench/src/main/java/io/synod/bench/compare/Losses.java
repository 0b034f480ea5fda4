package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.cli.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;

/** The results of steady loads in which Synod is worse than Aeron Cluster. */
final class Losses {
  static final List<SystemUnderTest> CONTRASTED =
      List.of(SystemUnderTest.SYNOD_TLS, SystemUnderTest.SYNOD);

  /** The ratio at a rate with which only Aeron Cluster has kept up. */
  private static final Spread OVERLOADED = Spread.of(DoubleStream.of(Double.POSITIVE_INFINITY));

  /** The ratio of Synod to Aeron Cluster in one statistic. */
  private record Contrast(
      Results results,
      SystemUnderTest system,
      Statistic statistic,
      Setup setup,
      Pacing load,
      Spread ratio) {
    double timesWorse() {
      return statistic.timesWorse(ratio.median());
    }

    boolean isWorseInEveryRound() {
      return statistic.timesWorse(ratio.min()) > 1 && statistic.timesWorse(ratio.max()) > 1;
    }

    String median(final SystemUnderTest of) {
      return statistic.format(results.spread(statistic, of, setup, load).median());
    }
  }

  private final List<Contrast> contrasts = new ArrayList<>();

  /** Compares the systems within each comparison. */
  Losses(final Results... comparisons) {
    for (final Results results : comparisons) {
      for (final Setup setup : results.setups()) {
        for (final Pacing load : results.loads(setup)) {
          CONTRASTED.forEach(system -> contrast(results, system, setup, load));
        }
      }
    }
  }

  boolean contains(
      final Statistic statistic,
      final SystemUnderTest system,
      final Setup setup,
      final Pacing load) {
    return losses().stream()
        .anyMatch(
            each ->
                each.statistic == statistic
                    && each.system == system
                    && each.setup.equals(setup)
                    && each.load.equals(load));
  }

  /** Adds a section that lists the losses, with the worst one first. */
  void write(final Report report) {
    final List<Contrast> losses = losses();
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
      final boolean isOverloaded = loss.ratio.equals(OVERLOADED);
      table.row(
          loss.system.toString(),
          loss.statistic.toString(),
          Trial.describeLoad(loss.load),
          loss.setup.toString(),
          isOverloaded ? "overloaded" : loss.median(loss.system),
          loss.median(SystemUnderTest.AERON_CLUSTER),
          isOverloaded ? "" : loss.ratio.formatRatio(),
          loss.isWorseInEveryRound() ? "yes" : "no");
    }
    if (!losses.isEmpty()) {
      report.markdown(table.toMarkdown());
    }
  }

  private void contrast(
      final Results results, final SystemUnderTest system, final Setup setup, final Pacing load) {
    final boolean isOverloaded =
        results.rounds(system, setup) > 0 && !results.hasKeptUp(system, setup, load);
    if (!results.hasKeptUp(SystemUnderTest.AERON_CLUSTER, setup, load)) {
      // The latency of an overloaded system depends only on the length of the measurement.
      if (isOverloaded) {
        results
            .ratio(Statistic.THROUGHPUT, system, SystemUnderTest.AERON_CLUSTER, setup, load)
            .ifPresent(
                each ->
                    contrasts.add(
                        new Contrast(results, system, Statistic.THROUGHPUT, setup, load, each)));
      }
      return;
    }
    for (final Statistic statistic : Statistic.forLoad(load)) {
      final Optional<Spread> ratio =
          isOverloaded
              ? Optional.of(OVERLOADED)
              : results.ratio(statistic, system, SystemUnderTest.AERON_CLUSTER, setup, load);
      ratio.ifPresent(
          each -> contrasts.add(new Contrast(results, system, statistic, setup, load, each)));
    }
  }

  private List<Contrast> losses() {
    return contrasts.stream()
        .filter(each -> each.timesWorse() > 1)
        .sorted(Comparator.comparingDouble(Contrast::timesWorse).reversed())
        .toList();
  }
}
