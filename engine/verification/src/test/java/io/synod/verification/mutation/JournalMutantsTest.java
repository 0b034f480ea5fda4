package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.mutation.SeedSearch.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires simulations with the real journal to catch each mutant of the journal and the snapshot
 * files within a fixed number of seeds. The table and the seeds are written to {@code target}.
 */
@Tag("slow")
@Tag("mutants")
class JournalMutantsTest {
  private static final int SEEDS = Integer.getInteger("synod.test.journalMutantSeeds", 600);
  private static final int SEEDS_WITHOUT_MUTANT = 10;
  private static final List<Mutant> ALL =
      Stream.of(JournalMutants.ALL, SnapshotFileMutants.ALL).flatMap(List::stream).toList();
  private static final ExecutorService EXECUTOR = MutationTesting.executor();
  private static final List<Finding> FINDINGS = new ArrayList<>();

  @AfterAll
  static void writeTable() throws IOException {
    EXECUTOR.shutdownNow();
    MutationTesting.write("journal-mutants", FINDINGS);
  }

  @TestFactory
  List<DynamicTest> shouldCatchEachMutant() {
    final Map<Mutant, Future<Finding>> searches = new HashMap<>();
    for (final Mutant mutant : ALL) {
      searches.put(
          mutant, EXECUTOR.submit(() -> SeedSearch.again(mutant, SeedRunner.WITH_JOURNALS, SEEDS)));
    }
    return ALL.stream()
        .map(mutant -> dynamicTest(mutant.name(), () -> check(mutant, searches.get(mutant))))
        .toList();
  }

  private static void check(final Mutant mutant, final Future<Finding> search)
      throws InterruptedException, ExecutionException {
    final Finding finding = search.get();
    FINDINGS.add(finding);
    assertTrue(
        finding.isFound(),
        () -> "the simulator did not catch the mutant: " + mutant.name() + ": " + mutant.rule());
  }

  @Test
  void shouldKeepOnlySeedsThatPassWithoutTheMutant() {
    assertEquals(List.of(), KnownSeeds.failingWithoutMutant(ALL, SeedRunner.WITH_JOURNALS));
  }

  @Test
  void shouldFindNothingWithoutAMutant() {
    assertNull(
        SeedSearch.run(MutantCatalogue.NO_BUG, SeedRunner.WITH_JOURNALS, SEEDS_WITHOUT_MUTANT)
            .violation());
  }
}
