package io.synod.bench.compare;

import io.synod.bench.report.Report;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.TaskProgress;
import io.synod.cli.internal.UserException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the trials of a plan. The systems are interleaved, so that host noise affects them all. */
final class Comparison {
  private final Plan plan;
  private final Report report;
  private final Results results = new Results();

  /** The open-loop rate of each setup, so that all systems get the same one. */
  private final Map<Setup, Long> rates = new HashMap<>();

  private double lastPerSecond;

  Comparison(final Plan plan, final Report report) {
    this.plan = plan;
    this.report = report;
  }

  /** Saves the page after every round, because a full comparison takes over an hour. */
  void run() throws IOException, InterruptedException {
    final int trials = plan.rounds() * plan.trials(1).size();
    report.progress(
        "%d trials, about %d min"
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
          measure(trial.situation() == Situation.STEADY ? withSharedRate(trial) : trial);
          progress.to(++done);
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
    results.sections().forEach(section -> section.print(report));
  }

  private void checkAnySuccess() {
    if (results.all().isEmpty()
        && results.situations().isEmpty()
        && !results.failures().isEmpty()) {
      throw new UserException("no trial succeeded; the first: " + results.failures().get(0));
    }
  }

  private Trial withSharedRate(final Trial trial) {
    final long known = rates.getOrDefault(trial.setup(), plan.workload().ratePerSecond());
    return trial.withRate(
        known == 0 && trial.loads().get(0) == Trial.OPEN ? Math.round(lastPerSecond / 2) : known);
  }

  private void measure(final Trial trial) throws IOException, InterruptedException {
    if (trial.loads().get(0) == Trial.OPEN && trial.workload().ratePerSecond() == 0) {
      results.fail(trial, "the open loop takes its rate from the previous trial, which failed");
      return;
    }
    lastPerSecond = 0;
    final Outcome outcome;
    try {
      outcome = TrialCommand.fork(trial, plan.data());
    } catch (final UserException e) {
      results.fail(trial, e.getMessage());
      report.progress("  " + trial.subject() + " failed: " + e.getMessage());
      if (!plan.agents().isEmpty() && results.all().isEmpty()) {
        report.progress(
            "  check that all UDP ports are open between the four hosts, and that the network carries --mtu");
      }
      return;
    }
    results.add(trial, outcome);
    if (outcome.loads.isEmpty()) {
      report.progress(
          "  "
              + trial.subject()
              + (outcome.failure == null ? " is measured" : " failed: " + outcome.failure));
    }
    for (final LoadResult result : outcome.loads) {
      lastPerSecond = result.perSecond();
      if (result.load() == Trial.OPEN) {
        rates.put(result.setup(), result.ratePerSecond());
      }
      report.progress(
          "  %-22s%-16s%,10.0f/s   p50 %9s   p99 %9s   CPU %5.1f µs   pauses: %s"
              .formatted(
                  result.system(),
                  Trial.describeLoad(result.load()),
                  result.perSecond(),
                  Durations.format(result.percentileUs(50)),
                  Durations.format(result.percentileUs(99)),
                  result.cpuUs(),
                  result.pauses()));
    }
  }
}
