package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.simulator.internal.run.CatchUpRun;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Mutants that waste bandwidth during catch-up. Only runs with a limited link can find them. */
@Tag("slow")
@Tag("mutants")
class CatchUpMutantsTest {
  static final List<Mutant> ALL =
      List.of(
          mutant("fetch window always open", "the window grows with the values received")
              .edit("FetchWindow", "received / GROWTH_DIVISOR", "MAX_INSTANCES"),
          mutant("timeout requests the whole window", "a timeout requests one value")
              .edit(
                  "FetchWindow",
                  "range(Request.PROBE, missing, limit, 1)",
                  "range(Request.PROBE, missing, limit, size())"),
          mutant("held votes fetched again", "only the gap is fetched")
              .edit(
                  "Learner",
                  "Math.min(announced, log.firstVoteFrom(Math.max(base, missing + 1), ballot) - 1)",
                  "announced"));

  @TestFactory
  List<DynamicTest> shouldCatchEachMutant() {
    return ALL.stream().map(mutant -> dynamicTest(mutant.name(), () -> check(mutant))).toList();
  }

  private static void check(final Mutant mutant) {
    final SeedRunner runner =
        new SeedRunner(new MutantLoader(MutantCompiler.compile(mutant)), CatchUpRun.Runs.class);
    assertTrue(
        LongStream.rangeClosed(1, CatchUpRun.RUNS).anyMatch(run -> runner.violation(run) != null),
        mutant.rule());
  }
}
