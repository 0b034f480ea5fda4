package io.synod.verification.mutation;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Searches for a seed that catches a mutant. */
final class SeedSearch {
  /**
   * The result of a search.
   *
   * @param seed the seed that caught the mutant, or else the last seed that was tried.
   * @param violation the first line of the failure, or null if the mutant was not caught.
   */
  record Finding(Mutant mutant, long seed, double seconds, String violation) {
    boolean isCaught() {
      return violation != null;
    }
  }

  /** The violations of the unchanged code, by the arguments of {@code synod simulate}. */
  private static final Map<String, Optional<String>> CONTROLS = new ConcurrentHashMap<>();

  private SeedSearch() {}

  /**
   * Tries the seeds from 1 until a run fails as the mutant requires.
   *
   * @throws MutationException if that run also fails without the mutant.
   */
  static Finding run(final Mutant mutant, final long seeds) {
    final long startNs = System.nanoTime();
    final SeedRunner runner =
        SeedRunner.drawn(new MutantLoader(MutantCompiler.compile(mutant)), mutant);
    for (long seed = 1; seed <= seeds; seed++) {
      final String violation = runner.violation(seed);
      if (violation != null && violation.contains(mutant.violation())) {
        checkControl(mutant, seed);
        return new Finding(mutant, seed, (System.nanoTime() - startNs) / 1e9, violation);
      }
    }
    return new Finding(mutant, seeds, (System.nanoTime() - startNs) / 1e9, null);
  }

  private static void checkControl(final Mutant mutant, final long seed) {
    final String arguments =
        "--seed "
            + seed
            + (mutant.needsJournals() ? " --journal" : "")
            + mutant.faults().stream()
                .map(fault -> " --fault " + fault)
                .collect(Collectors.joining());
    final SeedRunner unchanged = SeedRunner.drawn(SeedSearch.class.getClassLoader(), mutant);
    CONTROLS
        .computeIfAbsent(arguments, key -> Optional.ofNullable(unchanged.violation(seed)))
        .ifPresent(
            violation -> {
              throw new MutationException(
                  "the unchanged code fails: ./ops/synod simulate " + arguments + ": " + violation);
            });
  }
}
