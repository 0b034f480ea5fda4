package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.disk.JournalRun;
import io.synod.verification.mutation.SeedSearch.Finding;
import io.synod.verification.workload.ReconfigurationRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires simulations that change the configuration to catch each of the {@link
 * ReconfigurationMutants}. The table and the seeds are written to {@code target}.
 */
@Tag("slow")
@Tag("mutants")
class ReconfigurationMutantsTest {
  private static final int SEEDS = Integer.getInteger("synod.test.mutantSeeds", 2000);
  private static final String IN_MEMORY = ReconfigurationRun.class.getName();
  private static final String WITH_JOURNALS = JournalRun.Reconfiguring.class.getName();
  private static final ExecutorService EXECUTOR = MutationTesting.executor();
  private static final List<Finding> FINDINGS = new ArrayList<>();

  @AfterAll
  static void writeTable() throws IOException {
    EXECUTOR.shutdownNow();
    MutationTesting.write("reconfiguration-mutants", FINDINGS);
  }

  @TestFactory
  List<DynamicTest> shouldCatchEachMutant() {
    return Stream.concat(
            ReconfigurationMutants.IN_MEMORY.stream().map(mutant -> search(mutant, IN_MEMORY)),
            ReconfigurationMutants.WITH_JOURNALS.stream()
                .map(mutant -> search(mutant, WITH_JOURNALS)))
        .toList();
  }

  @Test
  void shouldKeepOnlySeedsThatPassWithoutTheMutant() {
    assertEquals(
        List.of(), KnownSeeds.failingWithoutMutant(ReconfigurationMutants.IN_MEMORY, IN_MEMORY));
    assertEquals(
        List.of(),
        KnownSeeds.failingWithoutMutant(ReconfigurationMutants.WITH_JOURNALS, WITH_JOURNALS));
  }

  private static DynamicTest search(final Mutant mutant, final String runClass) {
    final Future<Finding> search = EXECUTOR.submit(() -> SeedSearch.again(mutant, runClass, SEEDS));
    return dynamicTest(
        mutant.name(),
        () -> {
          FINDINGS.add(search.get());
          assertTrue(
              search.get().isFound(),
              () ->
                  "the simulator did not catch the mutant: "
                      + mutant.name()
                      + ": "
                      + mutant.rule());
        });
  }
}
