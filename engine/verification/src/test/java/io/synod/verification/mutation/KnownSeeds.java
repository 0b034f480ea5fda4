package io.synod.verification.mutation;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * A seed that is known to catch each mutant. The search tries it first, so most mutants are caught
 * by one run. A seed can stop working if the simulator or the core changes, and the search then
 * starts at seed 1. {@code -Dsynod.test.mutantsFromOne=true} ignores all known seeds, which takes
 * more than an hour of one core.
 */
final class KnownSeeds {
  private static final String RESOURCE = "/simulation/mutant-seeds.properties";
  private static final Properties SEEDS = load();

  private KnownSeeds() {}

  /** Returns the known seed of a mutant, or 0 if there is none. */
  static long of(final Mutant mutant) {
    return Boolean.getBoolean("synod.test.mutantsFromOne")
        ? 0
        : Long.parseLong(SEEDS.getProperty(key(mutant), "0"));
  }

  /** Returns the kept seeds that fail even without a mutant. Such a seed would prove nothing. */
  static List<Long> failingWithoutMutant(final Collection<Mutant> mutants, final String runClass) {
    final SeedRunner unchanged = new SeedRunner(runClass, KnownSeeds.class.getClassLoader());
    return mutants.parallelStream()
        .map(KnownSeeds::of)
        .distinct()
        .filter(seed -> seed > 0 && unchanged.violation(seed) != null)
        .toList();
  }

  /** Formats the seeds of the findings as the content of the resource. */
  static String text(final Collection<SeedSearch.Finding> findings) {
    return findings.stream()
        .filter(SeedSearch.Finding::isFound)
        .map(finding -> key(finding.mutant()) + "=" + finding.seed() + "\n")
        .sorted()
        .collect(Collectors.joining());
  }

  private static String key(final Mutant mutant) {
    return mutant.name().replaceAll("[^A-Za-z0-9]+", "-");
  }

  private static Properties load() {
    final Properties seeds = new Properties();
    try (Reader reader =
        new InputStreamReader(
            KnownSeeds.class.getResourceAsStream(RESOURCE), StandardCharsets.UTF_8)) {
      seeds.load(reader);
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
    return seeds;
  }
}
