package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MutantCatalogueTest {
  /** Finds a stale mutant at once, without the slow search for seeds. */
  @Test
  void shouldApplyEveryMutantToTheCurrentSource() {
    assertAll(mutants().map(mutant -> () -> MutantCompiler.mutatedSources(mutant)));
  }

  private static Stream<Mutant> mutants() {
    return MutantCatalogue.all().stream();
  }

  @Test
  void shouldNameOnlyTestClassesThatExist() {
    final ClassLoader loader = getClass().getClassLoader();
    assertAll(
        mutants()
            .map(Mutant::test)
            .filter(test -> !test.isEmpty())
            .map(test -> () -> loader.loadClass(test.substring(0, test.indexOf('#')))));
  }

  @Test
  void shouldNameEachMutantOnce() {
    assertEquals(mutants().count(), mutants().map(Mutant::name).distinct().count());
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
}
