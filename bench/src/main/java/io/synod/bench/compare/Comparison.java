package io.synod.bench.compare;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.bench.report.Report;
import io.synod.cli.Durations;
import io.synod.cli.Table;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import java.io.IOException;
import java.util.List;

/** Runs the trials of a plan. The systems are interleaved, so that host noise affects them all. */
final class Comparison {
  private static final Table PROGRESS =
      new Table(
          left("", 18),
          left("", 18),
          right("", 12),
          left("", 13),
          left("", 13),
          left("", 12),
          left("", 0));

  private final Plan plan;
  private final Report report;
  private final Results results = new Results();

  Comparison(final Plan plan, final Report report) {
    this.plan = plan;
    this.report = report;
  }

  /**
   * Saves the page after every round and every trial of the first, because a full comparison takes
   * long.
   */
  Results run() throws IOException, InterruptedException {
    final int trials = plan.rounds() * plan.trials(1).size();
    report.progress(
        "trials: %d, in about %d min"
            .formatted(trials, Math.max(1, Math.round(plan.estimatedMs() / 60e3))));
    int done = 0;
    try (TaskProgress progress = TaskProgress.ofSteps("trials", trials)) {
      for (int round = 1; round <= plan.rounds(); round++) {
        String part = "";
        for (final Trial trial : plan.trials(round)) {
          if (!part.equals(trial.part())) {
            checkAnySuccess();
            part = trial.part();
            report.progress("%nround %d of %d, %s".formatted(round, plan.rounds(), part));
          }
          measure(trial);
          progress.to(++done);
          if (round == 1 && done < trials && !results.all().isEmpty()) {
            new ComparisonPage(results, report).write();
            report.save();
          }
        }
        checkAnySuccess();
        new ComparisonPage(results, report).write();
        if (round < plan.rounds()) {
          report.save();
        }
      }
    }
    final List<RoundTrips.Multiple> multiples = RoundTrips.of(results);
    if (!multiples.isEmpty()) {
      report.progress(System.lineSeparator() + RoundTrips.table(multiples));
    }
    if (results.hasSeveralRates()) {
      for (final Setup setup : results.setups()) {
        new RateCurves(results, setup)
            .sustained()
            .ifPresent(table -> report.progress("%n%s".formatted(table)));
      }
    }
    results.sections().forEach(section -> section.print(report));
    return results;
  }

  private void checkAnySuccess() {
    if (results.all().isEmpty()
        && results.situations().isEmpty()
        && !results.failures().isEmpty()) {
      throw new UserException("no trial succeeded; the first: " + results.failures().get(0));
    }
  }

  private void measure(final Trial trial) throws IOException, InterruptedException {
    final Outcome outcome;
    try {
      outcome =
          plan.runner().run(trial, step -> report.progress("  " + trial.system() + ": " + step));
    } catch (final UserException e) {
      results.fail(trial, e.getMessage());
      report.progress("  " + trial.system() + " failed: " + e.getMessage());
      if (!plan.remote().isEmpty() && results.all().isEmpty()) {
        report.progress(
            "  check that all UDP ports are open between the four hosts, and that the network carries --mtu");
      }
      return;
    }
    results.add(trial, outcome);
    if (outcome.loads.isEmpty()) {
      report.progress(
          "  "
              + trial.system()
              + (outcome.failure == null ? " is measured" : " failed: " + outcome.failure));
    }
    for (final LoadResult result : outcome.loads) {
      report.progress(
          PROGRESS.line(
              "  " + result.system(),
              Trial.describeLoad(result.load()),
              "%,.0f/s".formatted(result.perSecond()),
              "p50 " + Durations.format(result.percentileUs(50)),
              "p99 " + Durations.format(result.percentileUs(99)),
              "CPU %.1f µs".formatted(result.cpuUs()),
              "pauses: " + result.pauses() + (result.hasKeptUp() ? "" : "; did not keep up")));
    }
  }
}
