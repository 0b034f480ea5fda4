package io.synod.verification.modelcheck;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.verification.mutation.MutatedClasses;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The model checker must catch the mutants of configuration changes that need three leaders in
 * turn, which a random run rarely produces.
 */
@Tag("slow")
@Tag("models")
class BrokenChangesTest {
  @ParameterizedTest
  @CsvSource({
    "change never voided, OVERTAKEN, 1",
    "change voided by any later vote, STALE_VOTES, 3",
    "values adopted after an adopted change, STALE_VOTES, 3"
  })
  void shouldFindTheMutant(final String mutant, final String change, final int proposals)
      throws ReflectiveOperationException {
    final Method explore =
        Class.forName(getClass().getName(), true, MutatedClasses.with(mutant))
            .getDeclaredMethod("explore", String.class, int.class);
    explore.setAccessible(true);

    final String outcome = (String) explore.invoke(null, change, proposals);

    assertTrue(
        outcome.contains("two values chosen")
            || outcome.contains("chosen by the wrong configuration"),
        outcome);
    System.out.println(mutant + ": " + outcome);
  }

  /** Runs in the mutant's class loader, and returns the result with the violated rule. */
  static String explore(final String change, final int proposals) {
    final Bounds bounds =
        new Bounds(
            3,
            2,
            3,
            proposals,
            0,
            0,
            ChangeModel.valueOf(change),
            StepGranularity.WHOLE,
            3_000_000);
    final Result result = new ModelChecker(bounds).run();
    return result + (result.violation() == null ? "" : " " + result.violation().rule());
  }
}
