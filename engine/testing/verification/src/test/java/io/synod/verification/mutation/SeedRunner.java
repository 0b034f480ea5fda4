package io.synod.verification.mutation;

import io.synod.verification.campaign.DrawnRuns;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.function.LongConsumer;

/** Runs simulations with the classes of one class loader, which may contain a mutant. */
final class SeedRunner {
  private final LongConsumer runs;

  /** Loads a class that runs a simulation for each seed, and passes it the arguments. */
  SeedRunner(
      final ClassLoader loader,
      final Class<? extends LongConsumer> type,
      final Object... arguments) {
    try {
      final Constructor<?> constructor =
          loader.loadClass(type.getName()).getDeclaredConstructors()[0];
      runs = (LongConsumer) constructor.newInstance(arguments);
    } catch (final ReflectiveOperationException ex) {
      throw new MutationException("cannot create " + type, ex);
    }
  }

  /** Returns the random runs among which a mutant is searched for. */
  static SeedRunner drawn(final ClassLoader loader, final Mutant mutant) {
    final List<String> faults = mutant.faults().stream().map(Enum::name).toList();
    return new SeedRunner(loader, DrawnRuns.class, faults, mutant.needsJournals());
  }

  /** Runs one seed, and returns the first line of the violation, or null if there was none. */
  String violation(final long seed) {
    try {
      runs.accept(seed);
      return null;
    } catch (final RuntimeException | AssertionError ex) {
      return firstLine(ex);
    }
  }

  /** The innermost cause names the violation. The outer ones describe the run. */
  static String firstLine(final Throwable violation) {
    Throwable innermost = violation;
    while (innermost.getCause() != null) {
      innermost = innermost.getCause();
    }
    final String text = String.valueOf(innermost.getMessage()).strip();
    final String line = text.lines().findFirst().orElse("").replaceAll("[^ -~]+", "?");
    final String kind = innermost.getClass().getSimpleName();
    return kind.equals("SimulationFailure") ? line : kind + ": " + line;
  }
}
