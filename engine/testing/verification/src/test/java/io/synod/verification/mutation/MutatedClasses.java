package io.synod.verification.mutation;

import java.util.List;
import java.util.stream.Stream;

/** Gives other tests a copy of the project's classes with a mutant applied. */
public final class MutatedClasses {
  private MutatedClasses() {}

  /**
   * Returns a loader for a mutated copy of the project's classes, including the tests.
   *
   * @param name the name of a mutant in the catalogue, or that of {@link MutantCatalogue#NO_BUG}.
   */
  public static ClassLoader with(final String name) {
    final Mutant selected =
        Stream.of(List.of(MutantCatalogue.NO_BUG), MutantCatalogue.all())
            .flatMap(List::stream)
            .filter(mutant -> mutant.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new MutationException("the catalogue has no such mutant: " + name));
    return new MutantLoader(MutantCompiler.compile(selected));
  }
}
