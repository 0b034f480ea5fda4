package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MutantCatalogueTest {
  /** Finds a stale mutant at once, without the slow search for seeds. */
  @Test
  void shouldApplyEveryMutantToTheCurrentSource() {
    assertAll(mutants().map(mutant -> () -> MutantCompiler.mutatedSources(mutant)));
  }

  private static Stream<Mutant> mutants() {
    return Stream.of(
            MutantCatalogue.all(),
            JournalMutants.ALL,
            SnapshotFileMutants.ALL,
            ReconfigurationMutants.IN_MEMORY,
            ReconfigurationMutants.WITH_JOURNALS,
            CatchUpMutantsTest.ALL,
            RelayMutantsTest.ALL,
            CrashHintMutantsTest.ALL,
            DirectedMutantsTest.TAIL_LOSS.stream().map(Map.Entry::getKey).toList(),
            List.of(
                DirectedMutantsTest.REJECTS_IGNORED,
                DirectedMutantsTest.TORN_TAIL_IGNORED,
                DirectedMutantsTest.EARLY_BASE,
                DirectedMutantsTest.HIDDEN_CHANGE))
        .flatMap(List::stream);
  }
}
