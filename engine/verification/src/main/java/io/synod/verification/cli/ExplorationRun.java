package io.synod.verification.cli;

import io.synod.cli.internal.Termination;
import io.synod.cli.internal.UserException;
import io.synod.verification.modelcheck.Bounds;
import io.synod.verification.modelcheck.ChangeModel;
import io.synod.verification.modelcheck.ModelChecker;
import io.synod.verification.modelcheck.Result;
import io.synod.verification.modelcheck.StepGranularity;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Model-checks several small configurations of the Paxos core, and prints the number of states in
 * each.
 */
final class ExplorationRun {
  private static final long MAX_STATES = 1L << 27;
  private static final List<Bounds> MODELS =
      List.of(
          new Bounds(3, 2, 2, 0, 0, 0, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 1, 1, 1, 0, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 1, 1, 0, 1, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 1, 1, 0, 0, StepGranularity.FINE, MAX_STATES),
          new Bounds(3, 2, 2, 0, 1, 0, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 2, 1, 0, 0, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(
              3, 2, 1, 0, 1, 0, ChangeModel.REMOVE_LEADER, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 2, 0, 0, 0, ChangeModel.SHRINK, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 3, 1, 0, 0, ChangeModel.OVERTAKEN, StepGranularity.WHOLE, MAX_STATES),
          new Bounds(3, 2, 3, 3, 0, 0, ChangeModel.STALE_VOTES, StepGranularity.WHOLE, MAX_STATES));

  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

  private ExplorationRun() {}

  /**
   * Runs the model checker. Returns the exit code, which is 0 if every model was explored
   * completely without a violation.
   */
  static int run(final PrintWriter out) {
    int incomplete = 0;
    int broken = 0;
    for (int i = 0; i < MODELS.size(); i++) {
      final Bounds bounds = MODELS.get(i);
      out.println(
          String.format(
              Locale.ROOT,
              "model %d of %d: %d acceptors, %d proposers; elections %d, extra values %d,"
                  + " crashes %d, retries %d; steps %s; change %s",
              i + 1,
              MODELS.size(),
              bounds.acceptors(),
              bounds.proposers(),
              bounds.campaigns(),
              bounds.proposals(),
              bounds.crashes(),
              bounds.ticks(),
              bounds.granularity().name().toLowerCase(Locale.ROOT),
              bounds.change().name().toLowerCase(Locale.ROOT)));
      final long[] lastTimestampNs = {System.nanoTime()};
      final Result result =
          new ModelChecker(bounds)
              .onProgress(
                  so -> {
                    if (Termination.isInProgress()) {
                      throw new UserException("stopped");
                    }
                    if (System.nanoTime() - lastTimestampNs[0] >= INTERVAL_NS) {
                      lastTimestampNs[0] = System.nanoTime();
                      out.println("  so far: " + so);
                    }
                  })
              .run();
      out.println("  " + result);
      if (result.violation() != null) {
        broken++;
        out.println(result.violation().toString());
      } else if (!result.complete()) {
        incomplete++;
      }
    }
    out.println(
        broken > 0
            ? broken + " models have a violation"
            : incomplete > 0
                ? incomplete + " models were too large to explore completely"
                : "no violations found; every model was explored completely");
    return broken + incomplete == 0 ? 0 : 1;
  }
}
