package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.mutation.SeedSearch.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires the simulator to catch each mutant within a fixed number of seeds. The table and the
 * seeds are written to {@code target}.
 */
@Tag("slow")
@Tag("mutants")
class MutantsTest {
  private static final int SEEDS = Integer.getInteger("synod.test.mutantSeeds", 2000);
  private static final int SEEDS_WITHOUT_MUTANT = 50;
  private static final ExecutorService EXECUTOR = MutationTesting.executor();
  private static final List<Finding> FINDINGS = new ArrayList<>();

  @AfterAll
  static void writeTable() throws IOException {
    EXECUTOR.shutdownNow();
    MutationTesting.write("mutants", FINDINGS);
  }

  @TestFactory
  List<DynamicTest> shouldCatchEachMutant() {
    final Map<Mutant, Future<Finding>> searches = new HashMap<>();
    for (final Mutant mutant : MutantCatalogue.all()) {
      searches.put(
          mutant, EXECUTOR.submit(() -> SeedSearch.again(mutant, SeedRunner.IN_MEMORY, SEEDS)));
    }
    return MutantCatalogue.all().stream()
        .map(mutant -> dynamicTest(mutant.name(), () -> check(mutant, searches.get(mutant))))
        .toList();
  }

  @Test
  void shouldKeepOnlySeedsThatPassWithoutTheMutant() {
    assertEquals(
        List.of(), KnownSeeds.failingWithoutMutant(MutantCatalogue.all(), SeedRunner.IN_MEMORY));
  }

  @Test
  void shouldFindNothingWithoutAMutant() {
    final Finding finding =
        SeedSearch.run(MutantCatalogue.NO_BUG, SeedRunner.IN_MEMORY, SEEDS_WITHOUT_MUTANT);

    assertNull(finding.violation());
    assertEquals(SEEDS_WITHOUT_MUTANT, finding.seed());
  }

  @Test
  void shouldNameEachBugOnceAndHaveEnoughOfThem() {
    final long names = MutantCatalogue.all().stream().map(Mutant::name).distinct().count();

    assertEquals(MutantCatalogue.all().size(), names);
    assertTrue(MutantCatalogue.all().size() >= 40, "wanted=" + MutantCatalogue.all().size());
  }

  @Test
  void shouldFailWhenTheSourceNoLongerHasTheSnippet() {
    final Mutant none = Mutant.mutant("none", "-").edit("Log", "no such code", "");
    final Mutant many = Mutant.mutant("many", "-").edit("Log", "private", "");

    for (final Mutant mutant : List.of(none, many)) {
      final MutationException ex =
          assertThrows(MutationException.class, () -> MutantCompiler.compile(mutant));
      assertTrue(ex.getMessage().contains("no longer applies"), ex.getMessage());
    }
  }

  @Test
  void shouldFailWhenTheBugDoesNotCompile() {
    final Mutant mutant = Mutant.mutant("broken", "-").edit("Log", "final class Log {", "{");

    final MutationException ex =
        assertThrows(MutationException.class, () -> MutantCompiler.compile(mutant));

    assertTrue(ex.getMessage().contains("does not compile"), ex.getMessage());
  }

  private static void check(final Mutant mutant, final Future<Finding> search)
      throws InterruptedException, ExecutionException {
    final Finding finding = search.get();
    FINDINGS.add(finding);
    assertTrue(
        finding.isFound(),
        () ->
            String.format(
                Locale.ROOT,
                "the simulator did not catch the mutant in %d seeds: mutant='%s' rule='%s'",
                finding.seed(),
                mutant.name(),
                mutant.rule()));
  }
}
